package uplink

import (
	"cmp"
	"maps"
	"os"
	"sync"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/store/inventory"
	"tramxa/replication/downlink"
	"tramxa/replication/orders"
	"tramxa/service/node/process/config"
)

// choicesFileName holds the settings that the station has chosen. Older versions reject unknown keys in
// the configuration file, and drop "metered = false" when they rewrite it.
const choicesFileName = inventory.ChoicesName

type choicesFile struct {
	Version int             `json:"version"`
	Own     orders.Settings `json:"own"`
}

// settingsState holds the station's own choices.
type settingsState struct {
	mu       sync.Mutex
	own      orders.Settings
	noGather bool // gather has been removed from the configuration since it was read

	applying sync.Mutex
	send     string // the schedule of the running connections
}

// loadOrders reads the log of requests and the station's choices. The configuration overrides the choices.
func (u *Uplink) loadOrders() {
	u.requests.wake = make(chan struct{}, 1)
	if u.readState(requestsFileName, &u.requests.file) != nil {
		for _, r := range downlink.Orders.Get(u.documents()).Requests {
			u.requests.doubtful = append(u.requests.doubtful, r.ID)
		}
	}
	var f choicesFile
	_ = u.readState(choicesFileName, &f) // it logs the error, and the defaults apply
	u.settings.own = make(orders.Settings)
	maps.Copy(u.settings.own, f.Own)
	if f.Own[orders.Metered] == "yes" { // the configuration always has this value, unless it was edited
		delete(u.settings.own, orders.Metered)
	}
	if u.Config.Metered {
		u.settings.own[orders.Metered] = "yes"
	} else if os.Getenv("TRAMXA_METERED") != "" {
		u.settings.own[orders.Metered] = "no"
	} else if config.HasSetting(u.Dir, "metered") && f.Own[orders.Metered] != "no" {
		u.settings.own[orders.Metered] = "no"
		_ = u.writeState(choicesFileName, choicesFile{1, u.settings.own}) // the configuration still has it
	}
	u.applySettings()
}

// Settings returns the settings that apply at the station, and who has chosen them.
func (u *Uplink) Settings() orders.Applied {
	province := downlink.Orders.Get(u.documents())
	u.settings.mu.Lock()
	defer u.settings.mu.Unlock()
	own := maps.Clone(u.settings.own)
	if !u.settings.noGather {
		own[orders.Send] = cmp.Or(u.Config.Gather, own[orders.Send])
	}
	return province.Apply(own)
}

func (u *Uplink) sendSetting() string { return u.Settings()[orders.Send].Value }

// applySettings restarts the connections if their settings have changed.
func (u *Uplink) applySettings() {
	u.settings.applying.Lock()
	defer u.settings.applying.Unlock()
	s := u.Settings()
	metered, send := s[orders.Metered].Value == "yes", s[orders.Send].Value
	if metered == u.Metered() && send == u.settings.send {
		return
	}
	u.conn.mu.Lock()
	u.conn.metered, u.conn.dialer, u.settings.send = metered, nil, send
	u.conn.mu.Unlock()
	u.conn.reconnect()
	u.conn.district.reconnect()
}

// Choose stores the station's own value of a setting and applies it immediately. An empty value returns
// to the province's default. It fails if an environment variable overrides the setting.
func (u *Uplink) Choose(by access.Caller, name, text string) error {
	value, err := orders.Parse(name, text)
	if err := cmp.Or(by.Require(access.Operate), err); err != nil {
		return err
	}
	if name == orders.Lock {
		return i18n.NewError("Trưởng trạm bật khóa ở trang “Khóa chống trộm”.", "Only the province sets this. Use 'tramxa station lock on' or 'off'.")
	}
	if env := map[string]string{orders.Metered: "TRAMXA_METERED", orders.Send: "TRAMXA_GATHER"}[name]; os.Getenv(env) != "" {
		return i18n.NewError("Kỹ thuật viên đã đặt sẵn điều này cho máy ("+env+"). Hãy hỏi kỹ thuật viên.",
			"The technician has set this for the machine ("+env+"). Ask the technician.")
	}
	defer u.applySettings()
	s := &u.settings
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case name == orders.Metered && value != "": // also for a version that the station may roll back to
		err = config.SetMetered(u.Dir, value == "yes")
	case name == orders.Metered:
		err = config.RemoveSetting(u.Dir, "metered")
	case name == orders.Send:
		err = config.RemoveSetting(u.Dir, "gather")
	}
	if err != nil {
		return err
	}
	s.own[name], s.noGather = value, s.noGather || name == orders.Send
	return u.writeState(choicesFileName, choicesFile{1, s.own})
}
