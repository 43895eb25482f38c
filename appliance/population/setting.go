package population

// Maximum sizes in bytes of a station setting's name and value.
const (
	maxSettingName  = 32
	maxSettingValue = 200
)

// SettingChanged sets one of the station's settings. Settings are entries so that backups and
// the hub have them, and so that a signed report can be printed with the values of its time.
// Readers ignore names they do not know.
type SettingChanged struct {
	Common
	Name  string
	Value string // "" restores the default
}

func (e *SettingChanged) visit(v visitor) {
	e.Name = v.text("name", e.Name, maxSettingName)
	e.Value = v.text("value", e.Value, maxSettingValue)
	e.Common.visit(v)
}

func (SettingChanged) Kind() Kind      { return KindSettingChanged }
func (SettingChanged) When() Date      { return Date{} }
func (SettingChanged) Counted() Period { return 0 }
func (SettingChanged) Refs() []Ref     { return refs(nil).add(TypeSettings, 1) }
