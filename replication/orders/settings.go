package orders

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/lib/i18n"
)

// Settings maps the names of settings to values as Parse returns them. Readers ignore unknown names.
type Settings map[string]string

// The names of the settings.
const (
	Metered    = "metered"     // "yes" or "no"
	Send       = "send"        // a delay such as "2h", or times of day such as "11:00,16:00"
	BackupDays = "backup_days" // the age of a backup that raises a warning
	Lock       = "lock"        // "yes" if the province asks for a lock; only the head switches it on
)

// DefaultBackupDays is the value of BackupDays if none is set, at station, district and hub.
const DefaultBackupDays = 3

// Names lists the settings. Health records name them by position, so add a new one at the end; see docs/extending.md.
var Names = []string{Metered, Send, BackupDays, Lock}

// builtIn has the values that apply if nobody has chosen. The readers of the others have their own.
var builtIn = Settings{Metered: "no"}

// Parse checks a user's value for a setting, and returns it in canonical form. An empty value means no choice.
func Parse(name, text string) (string, error) {
	switch text = strings.ToLower(strings.TrimSpace(text)); {
	case text == "" && slices.Contains(Names, name):
		return "", nil
	case name == Metered, name == Lock:
		if v := map[string]string{"yes": "yes", "true": "yes", "no": "no", "false": "no"}[text]; v != "" {
			return v, nil
		}
		return "", i18n.NewError("Hãy chọn có hoặc không.", name+" must be yes or no")
	case name == Send:
		if times := Times(text); times != nil {
			var list []string
			for _, t := range times {
				list = append(list, time.Time{}.Add(t).Format("15:04"))
			}
			return strings.Join(list, ","), nil
		}
		// "16h" and "8h" are also how Vietnamese write a time of day.
		if d, err := time.ParseDuration(text); err == nil && d >= time.Second && d <= 6*time.Hour && len(text) < 12 {
			return text, nil
		}
		return "", i18n.NewError("Gõ tối đa bốn giờ gửi, ví dụ 11:00, 16:00; hoặc thời gian chờ đến 6 giờ, ví dụ 30m hay 2h.",
			"give up to four times of day, such as 11:00,16:00, or a delay of up to six hours, such as 30m or 2h")
	case name == BackupDays:
		if n, err := strconv.Atoi(text); err == nil && n >= 2 && n <= 90 { // backups are nightly
			return strconv.Itoa(n), nil
		}
		return "", i18n.NewError("Số ngày là từ 2 đến 90.", "the age of a backup must be 2 to 90 days")
	}
	valid := strings.Join(Names, ", ")
	return "", i18n.NewError("Không có thiết lập này. Chỉ có: "+valid+".", "there is no such setting; the settings are "+valid)
}

// Times returns the times since midnight in a value of Send, in order, or nil if it has none.
func Times(send string) (list []time.Duration) {
	for _, text := range strings.FieldsFunc(send, func(r rune) bool { return r == ',' || r == ';' || r == ' ' }) {
		t, err := time.Parse("15:04", text)
		if err != nil || len(list) == 4 {
			return nil
		}
		list = append(list, time.Duration(t.Hour())*time.Hour+time.Duration(t.Minute())*time.Minute)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// A Source says who has chosen the value of a setting.
type Source string

// The values of Source, the strongest first.
const (
	FromStation  Source = "station"
	FromProvince Source = "province"
	FromProgram  Source = "program"
)

// A Setting is the value that applies at a station.
type Setting struct {
	Value    string `json:"value"`
	Source   Source `json:"source"`
	Province string `json:"province,omitempty"` // the province's default, even if it does not apply
}

// Applied maps each of Names to its Setting.
type Applied map[string]Setting

// Apply returns the settings of a station with the given choices of its own. It ignores invalid defaults.
func (o Orders) Apply(own Settings) Applied {
	a := make(Applied)
	for _, name := range Names {
		province, _ := Parse(name, cmp.Or(o.Defaults[name], o.All[name]))
		switch {
		case own[name] != "":
			a[name] = Setting{own[name], FromStation, province}
		case province != "":
			a[name] = Setting{province, FromProvince, province}
		default:
			a[name] = Setting{builtIn[name], FromProgram, ""}
		}
	}
	return a
}

// Days returns the value of BackupDays, or 0 if nobody has chosen one.
func (a Applied) Days() int {
	days, _ := strconv.Atoi(a[BackupDays].Value)
	return days
}

// BackupAge returns the age above which a backup raises a warning at the station.
func (a Applied) BackupAge() time.Duration {
	return time.Duration(cmp.Or(a.Days(), DefaultBackupDays)) * 24 * time.Hour
}

// Codes returns the chosen values for a health record, such as "s0yes": the first letter of the
// source, the index in Names, and the value with "_" for ":" and "+" for ",".
func (a Applied) Codes() (codes []string) {
	for i, name := range Names {
		if s := a[name]; s.Source != FromProgram {
			codes = append(codes, string(s.Source[:1])+strconv.Itoa(i)+strings.NewReplacer(":", "_", ",", "+").Replace(s.Value))
		}
	}
	return codes
}

// ParseCodes returns the values in the result of Codes that the station has chosen, and the defaults that it uses.
func ParseCodes(codes []string) (own, defaults Settings) {
	own, defaults = make(Settings), make(Settings)
	for _, code := range codes {
		for i, name := range Names {
			for source, to := range map[string]Settings{"s": own, "p": defaults} {
				if value, ok := strings.CutPrefix(code, source+strconv.Itoa(i)); ok {
					to[name] = strings.NewReplacer("_", ":", "+", ",").Replace(value)
				}
			}
		}
	}
	return own, defaults
}
