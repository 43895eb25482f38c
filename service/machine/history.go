package machine

import (
	"fmt"
	"slices"
	"time"
)

// History is a bounded record of a machine's boots and health measurements, built from
// observations. Entries are in observation order; their times come from the PC's clock and may
// be wrong.
type History struct {
	Version int                `json:"version"`
	Print   Fingerprint        `json:"print"`
	Moved   bool               `json:"moved"` // the fingerprint changed to another machine's; cleared by MoveAccepted
	Boots   []BootRecord       `json:"boots"` // oldest first; the last is the current boot
	Days    []DailyMeasurement `json:"days"`  // oldest first
	Smart   *Smart             `json:"smart,omitempty"`
	Tested  *DiskResult        `json:"tested,omitempty"` // the last disk test
	Cuts    int                `json:"cuts"`             // number of power-cut tests that the disk passed
}

const (
	historyVersion = 1
	keptBoots      = 16
	keptDays       = 120
	maxReasons     = 64
)

// BootRecord records one boot of the system during which the station ran.
type BootRecord struct {
	ID       string        `json:"id,omitempty"`
	Uptime   time.Duration `json:"uptime"` // at the last start of the program
	Clock    time.Time     `json:"clock"`
	BadClock bool          `json:"bad_clock"` // the clock was earlier than a previously known time
	NoRTC    bool          `json:"no_rtc,omitempty"`
	Clean    bool          `json:"clean"`             // the last run ended with a clean stop
	Crashes  int           `json:"crashes,omitempty"` // starts of the program after an unclean exit
}

// DailyMeasurement holds one day's measurements.
type DailyMeasurement struct {
	At          time.Time     `json:"at"`
	Flush       time.Duration `json:"flush,omitempty"` // median of a synced write; 0 not measured
	Free        uint64        `json:"free,omitempty"`
	Reserve     uint64        `json:"reserve,omitempty"` // free space below which the station stops writing
	Reallocated int64         `json:"reallocated"`       // -1: not reported; likewise Pending and CRC
	Pending     int64         `json:"pending"`
	CRC         int64         `json:"crc"`
	Heat        float64       `json:"heat,omitempty"` // of the processor
}

// An Observation is an event that updates a [History]: Started, Stopped, Measured, Tested or MoveAccepted.
type Observation interface{ see(*History) }

// Started records a start of the program.
type Started struct {
	Boot  Boot
	Clock time.Time // the PC's clock
	Floor time.Time // the latest previously trusted time; see package clock
	NoRTC bool
	Print Fingerprint
}

// Stopped records a clean exit of the program.
type Stopped struct{}

// Measured records the results of the nightly health check.
type Measured struct {
	At            time.Time
	Smart         *Smart // nil: not queried
	Flush         time.Duration
	Free, Reserve uint64
	Heat          float64
}

// Tested records the result of a disk test.
type Tested struct{ Result DiskResult }

// MoveAccepted records a technician's confirmation that the station was moved to this machine.
type MoveAccepted struct{}

// Observe returns the history with o applied. It does not modify h.
func (h History) Observe(o Observation) History {
	h.Version = historyVersion
	h.Boots, h.Days = slices.Clone(h.Boots), slices.Clone(h.Days)
	o.see(&h)
	h.Boots = h.Boots[max(0, len(h.Boots)-keptBoots):]
	h.Days = h.Days[max(0, len(h.Days)-keptDays):]
	return h
}

func (s Started) see(h *History) {
	if Compare(h.Print, s.Print) == Different {
		h.Moved = true
	}
	h.Print = h.Print.with(s.Print)
	if n := len(h.Boots); n > 0 && h.Boots[n-1].same(s.Boot) {
		b := &h.Boots[n-1]
		if !b.Clean {
			b.Crashes++
		}
		b.Clean, b.Uptime = false, s.Boot.Uptime
		return
	}
	h.Boots = append(h.Boots, BootRecord{ID: s.Boot.ID, Uptime: s.Boot.Uptime, Clock: s.Clock.UTC().Round(0),
		BadClock: s.Clock.Before(s.Floor), NoRTC: s.NoRTC})
}

// with adds the known fields of the fingerprint now to p, because privileged and unprivileged processes
// see different fields. If now is from another machine, it returns now.
func (p Fingerprint) with(now Fingerprint) Fingerprint {
	if Compare(p, now) == Different {
		return now
	}
	for i := range printParts {
		if now.part(i) != [4]byte{} {
			copy(p[4*i:], now[4*i:4*i+4])
		}
	}
	return p
}

// same reports whether b and now are the same boot. Without boot IDs it checks that uptime has not decreased.
func (b BootRecord) same(now Boot) bool {
	if b.ID != "" || now.ID != "" {
		return b.ID == now.ID
	}
	return now.Uptime >= b.Uptime && now.Uptime > 0
}

func (Stopped) see(h *History) {
	if n := len(h.Boots); n > 0 {
		h.Boots[n-1].Clean = true
	}
}

// sameDay is the interval within which two measurements count as one.
const sameDay = 20 * time.Hour

func (m Measured) see(h *History) {
	d := DailyMeasurement{At: m.At.UTC().Round(0), Flush: m.Flush, Free: m.Free, Reserve: m.Reserve, Heat: m.Heat, Reallocated: -1, Pending: -1, CRC: -1}
	if m.Smart != nil {
		s := *m.Smart
		h.Smart = &s
		d.Reallocated, d.Pending, d.CRC = s.Counts.Reallocated, s.Counts.Pending, s.Counts.CRC
	}
	if n := len(h.Days); n > 0 {
		if since := m.At.Sub(h.Days[n-1].At); since >= 0 && since < sameDay {
			d.At = h.Days[n-1].At // otherwise hourly measurements would extend the day forever
			h.Days[n-1] = d
			return
		}
	}
	h.Days = append(h.Days, d)
}

func (t Tested) see(h *History) {
	r := t.Result
	if r.Verdict == Durable {
		h.Cuts++
	}
	proven := h.Tested != nil && h.Tested.Verdict != Unproven
	if proven && r.Verdict == Unproven { // an inconclusive test does not override an earlier verdict
		r.Verdict, r.Cut = h.Tested.Verdict, h.Tested.Cut
	}
	h.Tested = &r
}

func (MoveAccepted) see(h *History) { h.Moved = false }

func (h History) check() error {
	switch {
	case h.Version != historyVersion:
		return fmt.Errorf("%w: history of version %d, this program reads %d", ErrDamaged, h.Version, historyVersion)
	case len(h.Boots) > keptBoots || len(h.Days) > keptDays:
		return fmt.Errorf("%w: the machine history has too many entries: %d boots and %d days", ErrDamaged, len(h.Boots), len(h.Days))
	case h.Smart != nil && len(h.Smart.Reasons) > maxReasons, h.Tested != nil && len(h.Tested.Reasons) > maxReasons:
		return fmt.Errorf("%w: the machine history lists too many reasons for a disk's verdict", ErrDamaged)
	}
	return nil
}
