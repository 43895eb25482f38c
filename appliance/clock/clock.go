package clock

import (
	"cmp"
	"errors"
	"math"
	"sync"
	"time"

	"tramxa/appliance/population"
)

const day = 24 * time.Hour

const (
	// MaxGap is how long a PC may be off or asleep before its clock is distrusted. It is longer
	// than the Tết holiday and shorter than the error of a mistyped month.
	MaxGap = 21 * day
	// LongGap is the longest forward jump of the system clock that is attributed to a PC that
	// was off rather than to a wrong year.
	LongGap = 190 * day
	// Horizon is used instead of MaxGap by a Clock that has no saved state.
	Horizon = 10 * 365 * day
	// Tolerance is the largest difference between two clocks that agree.
	Tolerance = time.Hour
	// slack is the largest step of the system clock that is not a jump.
	slack = time.Minute
)

// Earliest is the date this code was written. No correct clock shows an earlier time.
var Earliest = time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)

// Country is Vietnam's time zone. It is used instead of the PC's zone, which is often wrong.
var Country = time.FixedZone("+07", 7*60*60)

// Doubt is the reason why the system clock is not trusted, or "" if it is.
type Doubt string

// The reasons for distrusting the system clock.
const (
	Behind Doubt = "behind" // before the floor
	Ahead  Doubt = "ahead"  // too far after the floor
)

// State holds the values that a Clock saves across restarts, such as the latest time known to have passed.
type State struct {
	Floor    time.Time     `json:"floor"`             // zero: no history
	Verified time.Time     `json:"verified,omitzero"` // when the system clock last agreed with the hub
	Offset   time.Duration `json:"offset_ns"`         // added to the system clock
	Boot     string        `json:"boot,omitempty"`    // if set, Offset is valid only during this boot
	Lost     bool          `json:"lost,omitempty"`    // the clock fell behind, and the time has not been given since
}

// Options configure a Clock. The zero value is the system clock without history.
type Options struct {
	Now    func() time.Time     // nil: time.Now
	Uptime func() time.Duration // a monotonic clock; nil: that of the values of Now
	Floor  time.Time            // a time known to have passed, perhaps years ago
	MaxGap time.Duration        // 0: MaxGap
	Board  func() Board         // reads the hardware clock; nil: only Now is checked
	State  State
}

// A Clock provides the current time and reports whether it can be trusted. It is safe for concurrent use.
type Clock struct {
	o        Options
	earliest time.Time

	mu       sync.Mutex
	wall     time.Time     // the last reading of the system clock
	uptime   time.Duration // at that reading
	floor    time.Time
	history  bool // floor is recent, not only the program's date
	offset   time.Duration
	doubt    Doubt
	verified time.Time
	synced   bool          // the system clock agreed with the hub and has not jumped since
	hubSkew  time.Duration // the hub's time minus the floor, if the hub was not followed

	boot   string
	lag    time.Duration // subtracted from the system clock, to undo a guess of the operating system
	polled time.Time     // wall at the last call of Options.Board
	lost   bool
}

// New returns a Clock that resumes from o.State and checks the system clock against it.
func New(o Options) *Clock {
	if o.Now == nil {
		o.Now = time.Now
	}
	o.MaxGap = cmp.Or(o.MaxGap, MaxGap)
	c := &Clock{o: o, earliest: later(Earliest, o.Floor.Round(0)), wall: o.Now(), offset: o.State.Offset, verified: o.State.Verified}
	c.floor, c.history = later(c.earliest, o.State.Floor), !o.State.Floor.Before(c.earliest)
	if o.Uptime != nil {
		c.uptime = o.Uptime()
	}
	if o.Board != nil {
		c.startFromBoard()
	} else if c.offset > day && !c.corrected().After(c.floor) {
		c.offset = 0 // a dead battery has reset the system clock again
	}
	c.evaluate()
	return c
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// WithinTolerance reports whether the times a and b differ by at most Tolerance.
func WithinTolerance(a, b time.Time) bool { return a.Round(0).Sub(b).Abs() <= Tolerance }

// update reads the system clock and detects jumps by comparing it with the monotonic clock.
func (c *Clock) update() {
	wall := c.o.Now().Add(-c.lag)
	elapsed := wall.Sub(c.wall)
	if c.o.Uptime != nil {
		uptime := c.o.Uptime()
		elapsed, c.uptime = uptime-c.uptime, uptime
	}
	if elapsed < 0 || elapsed > Horizon { // Now has no monotonic reading
		elapsed = 0
	}
	step := wall.Round(0).Sub(c.wall) - elapsed
	// The floor waits for a clock that is only hours behind.
	if c.history && (c.doubt != Behind || c.floor.Sub(c.corrected()) > day) {
		c.floor = c.floor.Add(elapsed)
	}
	c.wall = wall
	if jumped := step.Abs() > slack; c.pollBoard(jumped) || jumped {
		c.synced, c.hubSkew = false, 0
	} else if c.doubt == "" {
		c.floor = c.corrected()
		return
	}
	c.evaluate()
}

func (c *Clock) corrected() time.Time { return c.wall.Round(0).Add(c.offset) }

// evaluate decides whether to trust the system clock after a start or a jump.
func (c *Clock) evaluate() {
	gap := c.o.MaxGap
	if !c.history {
		gap = Horizon
	}
	wall := c.wall.Round(0)
	plausible := func(t time.Time) bool { return c.within(t, gap) }
	// A system clock that has been corrected needs no offset.
	if plausible(wall) && (!plausible(c.corrected()) || wall.Sub(c.floor).Abs() < min(Tolerance, c.corrected().Sub(c.floor).Abs()-slack)) {
		c.offset = 0
	}
	switch t := c.corrected(); {
	case plausible(t):
		c.floor, c.history, c.doubt = t, true, ""
		if c.lost {
			c.doubt = Behind
		}
	case t.Before(c.floor):
		if c.doubt != Behind && c.o.Board != nil {
			c.fallBehind()
		}
		c.doubt = Behind
	default:
		c.doubt = Ahead
	}
}

func (c *Clock) within(t time.Time, gap time.Duration) bool {
	d := t.Sub(c.floor)
	return d >= -slack && d <= gap
}

func (c *Clock) estimate() time.Time {
	if t := c.corrected(); c.doubt == Ahead && c.within(t, LongGap) {
		return t
	}
	return c.floor
}

func (c *Clock) set(t time.Time) {
	t = t.Round(0)
	c.floor, c.history, c.offset, c.doubt, c.hubSkew = t, true, t.Sub(c.wall), "", 0
	c.lost = false
	if c.verified.After(t) {
		c.verified = t
	}
}

// SyncToHub passes the hub's current time to the Clock and reports whether the Clock adopted
// it. The hub can be wrong too, so the Clock adopts only a time that agrees with the system
// clock or that the last restart or jump can explain.
func (c *Clock) SyncToHub(t time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.update()
	if !c.follows(t) {
		c.hubSkew = t.Round(0).Sub(c.floor)
		return false
	}
	c.set(t)
	if WithinTolerance(t, c.wall) {
		c.verified, c.synced = c.floor, true
	}
	return true
}

func (c *Clock) follows(t time.Time) bool {
	ahead := t.Round(0).Sub(c.floor)
	switch {
	case t.Before(Earliest):
		return false
	case WithinTolerance(t, c.wall), c.doubt == "" && WithinTolerance(t, c.floor):
		return true
	case c.synced, t.Before(c.verified.Add(-Tolerance)):
		return false
	case !c.history:
		return ahead <= Horizon
	case c.doubt != "":
		return ahead <= LongGap
	}
	return ahead <= c.o.MaxGap
}

// ObservePastHubTime passes the Clock a hub timestamp t that is hours or weeks old, from a courier
// file. It restores trust if the system clock is shortly after t, and advances Floor to t if Floor is
// shortly before t. It ignores any other t, because the hub's clock may be wrong.
func (c *Clock) ObservePastHubTime(t time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.update()
	age := c.wall.Round(0).Sub(t)
	switch {
	case t.Before(c.earliest):
	case c.doubt != "" && !c.lost && age >= -Tolerance && age <= c.o.MaxGap:
		c.set(c.wall)
	case t.Sub(c.floor) > Tolerance && !c.synced && c.follows(t):
		c.floor, c.history = t.Round(0), true
		c.evaluate()
	}
}

// ErrImplausible is returned by Confirm for a time that cannot be the present.
var ErrImplausible = errors.New("the time is implausible: it is before this program was written, or decades later")

// Confirm sets the Clock to t, which a user has stated to be the current time.
func (c *Clock) Confirm(t time.Time) error {
	if t.Before(Earliest) || t.Sub(Earliest) > 4*Horizon {
		return ErrImplausible
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.update()
	if t.Round(0).Sub(c.wall).Abs() <= 2*slack { // users type whole minutes
		t = c.wall
	}
	c.set(t)
	c.synced = false
	return nil
}

// Status is a snapshot of a Clock: the system time, the most likely time and any reason for distrust.
type Status struct {
	Wall  time.Time // the system clock, or the hardware clock if the system clock is a guess
	Time  time.Time // the most likely time
	Floor time.Time // the latest time known to have passed
	Doubt Doubt
	Hub   time.Time // the hub's clock if the Clock does not follow it, else zero
}

// Status returns the Clock's current state.
func (c *Clock) Status() Status {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.update()
	s := Status{Wall: c.wall, Time: c.estimate(), Floor: c.floor, Doubt: c.doubt}
	if c.hubSkew != 0 {
		s.Hub = c.floor.Add(c.hubSkew)
	}
	return s
}

// State returns the values to save and to pass in Options.State after a restart.
func (c *Clock) State() State {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.update()
	if !c.history {
		return State{}
	}
	s := State{Floor: c.floor.UTC(), Verified: c.verified.UTC(), Offset: c.offset, Lost: c.lost}
	if c.offset > MaxGap {
		s.Boot = c.boot
	}
	return s
}

// Time returns the most likely time and whether it is trusted. Use it for dates and expiries.
func (c *Clock) Time() (t time.Time, trusted bool) {
	s := c.Status()
	return s.Time, s.Doubt == ""
}

// Now returns the uncorrected system time, and whether the corrected time (see Time) is trusted.
func (c *Clock) Now() (wall time.Time, trusted bool) {
	s := c.Status()
	return s.Wall, s.Doubt == ""
}

// Floor returns the latest time known to have passed.
func (c *Clock) Floor() time.Time { return c.Status().Floor }

// Today returns the most likely date in Vietnam and whether it is trusted. While it is not, rules
// against future dates only ask for confirmation, and no month can be closed.
func (c *Clock) Today() (day population.Date, trusted bool) {
	t, trusted := c.Time()
	return population.DateOf(t.In(Country)), trusted
}

// A Reading is a record's timestamp: the system time, its correction and whether the clock was trusted.
type Reading struct {
	At      int64 // the system clock in Unix seconds; Time if the offset is too large to store
	Offset  int32 // seconds from At to Time
	Trusted bool
}

// Read returns the timestamp for a record that is written now.
func (c *Clock) Read() Reading {
	s := c.Status()
	r := Reading{At: s.Wall.Unix(), Trusted: s.Doubt == ""}
	if offset := int64(s.Time.Sub(s.Wall) / time.Second); offset >= math.MinInt32 && offset <= math.MaxInt32 {
		r.Offset = int32(offset)
	} else {
		r.At = s.Time.Unix()
	}
	return r
}

// RecordTime returns a record's corrected time in Vietnam's zone, given Reading.At and Reading.Offset.
func RecordTime(at int64, offset int32) time.Time { return time.Unix(at+int64(offset), 0).In(Country) }
