package cliout

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"tramxa/appliance/clock"
)

// ClockStatus is the output of 'station clock' and 'hub clock'.
type ClockStatus struct {
	Time     time.Time `json:"time"`   // the time that tramxa uses
	System   time.Time `json:"system"` // the machine's clock
	Trusted  bool      `json:"trusted"`
	Doubt    string    `json:"doubt,omitempty"`   // ahead, behind
	LastGood time.Time `json:"last_good"`         // the latest time known to have passed
	Hub      time.Time `json:"hub,omitzero"`      // the hub's clock, if the station does not follow it
	Problem  string    `json:"problem,omitempty"` // set by hub nodes only
}

// NewClockStatus converts a clock.Status to command output, with times in Vietnam's zone.
func NewClockStatus(s clock.Status) ClockStatus {
	local := func(t time.Time) time.Time { return t.Truncate(time.Second).In(clock.Country) }
	return ClockStatus{Time: local(s.Time), System: local(s.Wall), Trusted: s.Doubt == "", Doubt: string(s.Doubt), LastGood: local(s.Floor), Hub: local(s.Hub)}
}

const clockLayout = "2006-01-02 15:04"

// ShowClock writes c to w as text.
func ShowClock(w io.Writer, c ClockStatus) error {
	show := func(t time.Time) string { return t.In(clock.Country).Format(clockLayout) }
	text := fmt.Sprintf("time: %s (Vietnam)\nsystem clock: %s\n", show(c.Time), show(c.System))
	if c.Trusted {
		text += "trusted: yes\n"
	} else {
		text += fmt.Sprintf("trusted: no, the system clock is %s; the last good time is %s\n"+
			"hint: correct the system clock; or use --confirm if it is right, or --set 'YYYY-MM-DD HH:MM'\n", c.Doubt, show(c.LastGood))
	}
	if !c.Hub.IsZero() {
		text += fmt.Sprintf("hub's clock: %s, not followed\n", show(c.Hub))
	}
	if c.Problem != "" {
		text += "problem: " + c.Problem + "\n"
	}
	_, err := io.WriteString(w, text)
	return err
}

// ConfirmClock calls confirm with the time in the request's "set" parameter, read in Vietnam's time
// zone, or with the system time if the parameter is empty. It does nothing unless r is a POST request.
func ConfirmClock(r *http.Request, system time.Time, confirm func(time.Time) error) (err error) {
	if r.Method != http.MethodPost {
		return nil
	}
	t := system
	if set := r.URL.Query().Get("set"); set != "" {
		if t, err = time.ParseInLocation(clockLayout, set, clock.Country); err != nil {
			return Usagef("--set needs the date and time in Vietnam as 'YYYY-MM-DD HH:MM', not %q", set)
		}
	}
	if err = confirm(t); errors.Is(err, clock.ErrImplausible) {
		return Refusedf("%s: %v", t.In(clock.Country).Format(clockLayout), err)
	}
	return err
}
