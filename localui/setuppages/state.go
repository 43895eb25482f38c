package setuppages

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"tramxa/appliance/lib/strictjson"
	"tramxa/localui"
)

// setupVersion is the format version of the saved state. Any other version restarts the setup.
const setupVersion = 1

const maxSetupState = 64 << 10

// setupState is the user's input, saved across requests and restarts. It never holds a password
// or the recovery code.
type setupState struct {
	Version  int        `json:"version"`
	Known    setupKnown `json:"known"` // defaults that the user has not confirmed
	Language string     `json:"language,omitempty"`
	Unit     string     `json:"unit,omitempty"`
	UnitName string     `json:"unit_name,omitempty"`
	Province string     `json:"province,omitempty"`
	Place    string     `json:"place,omitempty"`
	Clock    setupClock `json:"clock"`
	Machine  bool       `json:"machine,omitempty"` // the hardware step is done
	Station  uint32     `json:"station,omitempty"`
	Mint     uint32     `json:"mint,omitempty"`
	Hub      []string   `json:"hub,omitempty"`
	HubPin   string     `json:"hub_pin,omitempty"`
	Metered  bool       `json:"metered,omitempty"`
	KeyFile  bool       `json:"key_file,omitempty"`
	Name     string     `json:"name,omitempty"` // of the head
	Login    string     `json:"login,omitempty"`
	Lock     bool       `json:"lock,omitempty"`
	Sheet    string     `json:"sheet,omitempty"` // codeHash of the verified recovery code
	Data     string     `json:"data,omitempty"`
}

// setupKnown is the saved form of Prefill.
type setupKnown struct {
	Language string   `json:"language,omitempty"`
	Station  uint32   `json:"station,omitempty"`
	Mint     uint32   `json:"mint,omitempty"`
	Unit     string   `json:"unit,omitempty"`
	UnitName string   `json:"unit_name,omitempty"`
	Place    string   `json:"place,omitempty"`
	Hub      []string `json:"hub,omitempty"`
	HubPin   string   `json:"hub_pin,omitempty"`
	District string   `json:"district,omitempty"`
}

// setupClock is the saved result of the clock step: the confirmed Unix time, the PC's offset in
// seconds, and whether the PC's clock was set.
type setupClock struct {
	At      int64 `json:"at,omitempty"`
	Off     int64 `json:"off,omitempty"`
	Set     bool  `json:"set,omitempty"`
	Battery bool  `json:"battery,omitempty"`
}

var errSetupState = errors.New("invalid setup state")

// parseSetup decodes a saved state. Empty input gives a new state.
func parseSetup(b []byte) (setupState, error) {
	if len(b) == 0 {
		return setupState{Version: setupVersion}, nil
	}
	if len(b) > maxSetupState {
		return setupState{}, fmt.Errorf("%w: the saved state has %d bytes, but the limit is %d", errSetupState, len(b), maxSetupState)
	}
	var st setupState
	if err := strictjson.Unmarshal(b, &st); err != nil {
		return setupState{}, fmt.Errorf("%w: %w", errSetupState, err)
	}
	if err := st.check(); err != nil {
		return setupState{}, err
	}
	// JSON escaping can make the state grow, and it must still be readable once saved again.
	if out, err := json.Marshal(st); err != nil || len(out) > maxSetupState {
		return setupState{}, fmt.Errorf("%w: the re-encoded state has %d bytes, but the limit is %d", errSetupState, len(out), maxSetupState)
	}
	return st, nil
}

func (st *setupState) check() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", errSetupState, what) }
	switch {
	case st.Version != setupVersion:
		return bad(fmt.Sprintf("version %d, this program reads %d", st.Version, setupVersion))
	case st.Language != localui.SupportedLanguage(st.Language) || st.Known.Language != localui.SupportedLanguage(st.Known.Language):
		return bad("language")
	case st.Unit != "" && (!isUnitCode(st.Unit) || st.UnitName == "" || st.Place == ""):
		return bad("unit")
	case (len(st.Hub) == 0) != (st.HubPin == ""):
		return bad("hub and pin must be set together")
	case st.Station > maxStation || st.Mint > maxStation:
		return bad("station number")
	case st.Login != "" && !localui.ValidLogin(st.Login):
		return bad("login")
	case st.Data != "" && !slices.Contains(setupData, st.Data):
		return bad("data")
	case st.Clock.At < 0 || st.Clock.At > 1<<40 || st.Clock.Off > 1<<40 || st.Clock.Off < -1<<40:
		return bad("clock")
	}
	for _, s := range append([]string{st.UnitName, st.Province, st.Place, st.Name, st.Sheet}, st.Hub...) {
		if len(s) > 4*maxPlace || !utf8.ValidString(s) {
			return bad("text")
		}
	}
	return nil
}

func (k *setupKnown) merge(p Prefill) {
	k.Language = cmp.Or(localui.SupportedLanguage(p.Language), k.Language)
	if p.Unit != "" {
		k.Unit, k.UnitName = p.Unit, p.UnitName
	}
	k.Place = cmp.Or(p.Place, k.Place)
	k.HubPin = cmp.Or(p.HubPin, k.HubPin)
	if p.Station != 0 {
		k.Station, k.Mint = p.Station, p.Mint
	}
	if len(p.Hub) > 0 {
		k.Hub = slices.Clone(p.Hub)
	}
}

// corrected applies the user's correction to the PC's time. It returns false if the clock was
// never confirmed or has since gone back by more than ten minutes, as with a dead battery.
func (c setupClock) corrected(now time.Time) (time.Time, bool) {
	if !c.Set {
		now = now.Add(time.Duration(c.Off) * time.Second)
	}
	return now, c.At != 0 && now.Unix() > c.At-600
}

// codeHash returns 40 bits of a recovery code's hash: enough to tell codes apart, too few to
// reveal one.
func codeHash(code string) string {
	sum := sha256.Sum256([]byte("tramxa setup sheet\x00" + code))
	return hex.EncodeToString(sum[:5])
}
