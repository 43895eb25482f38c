package station

import (
	"math/rand/v2"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/replication/spoke"
)

// When a station sends and looks in. On a free line what is saved leaves within a
// minute. On one that costs by volume it waits for more, until noon and the end of
// the working day, because the contact costs more than what it carries.
const (
	gatherFree    = 45 * time.Second
	gatherMetered = 4 * time.Hour
	gatherEnough  = 500            // records that do not wait: a contact is a small part of them
	dayEnds       = 16 * time.Hour // with up to dayEndsOver after it, in the country
	dayEndsOver   = 30 * time.Minute
	nearEnd       = 90 * time.Minute // what would leave so shortly before the end of the day waits for it
	lookAgain     = 10 * time.Minute // a free line that was cut with nothing to send; up to twice that
)

// schedule is when one station contacts the province by itself.
type schedule struct {
	metered bool
	gather  time.Duration // of the configuration; negative: none is given
	ends    time.Duration // of the working day, after midnight: not all stations at once
	again   time.Duration
	clock   *clock.Clock
}

func newSchedule(station journal.Station, metered bool, gather string, c *clock.Clock) schedule {
	const steps = 61 // neighbours in number are spread over the whole span
	s := schedule{metered: metered, gather: -1, clock: c,
		ends:  dayEnds + dayEndsOver*time.Duration(station%steps)/steps,
		again: lookAgain + rand.N(lookAgain)}
	if d, err := time.ParseDuration(gather); err == nil {
		s.gather = d
	}
	return s
}

func (s schedule) pace() spoke.Pace {
	p := spoke.Pace{Leave: s.leave, Enough: gatherEnough, Look: s.look}
	if s.gather == 0 {
		p.Leave = nil
	}
	return p
}

// leave is when records go that wait since a moment.
func (s schedule) leave(since time.Time) time.Time {
	wait := gatherFree
	if s.metered {
		wait = gatherMetered
	}
	if s.gather > 0 {
		wait = s.gather
	}
	at := since.Add(wait)
	if end, known := s.evening(since); s.metered && known && at.After(end.Add(-min(nearEnd, wait/2))) {
		return end
	}
	return at
}

// look is when the province is contacted with nothing to send: on a metered line at
// the end of each working day without another contact.
func (s schedule) look(last time.Time) time.Time {
	if !s.metered {
		return last.Add(s.again)
	}
	end, known := s.evening(last)
	if !known {
		return last.Add(24 * time.Hour)
	}
	if sameDay(end, last, s.offset()) {
		end = end.Add(24 * time.Hour)
	}
	return end
}

// evening is the first end of a working day after a moment; known is false while
// the clock cannot be believed.
func (s schedule) evening(after time.Time) (end time.Time, known bool) {
	if _, trusted := s.clock.Now(); !trusted {
		return time.Time{}, false
	}
	there := after.Add(s.offset()).In(clock.Country)
	end = time.Date(there.Year(), there.Month(), there.Day(), 0, 0, 0, 0, clock.Country).Add(s.ends - s.offset())
	if !end.After(after) {
		end = end.Add(24 * time.Hour)
	}
	return end, true
}

// offset is what the province's clock is ahead of this PC's.
func (s schedule) offset() time.Duration { return time.Duration(s.clock.Read().Offset) * time.Second }

func sameDay(a, b time.Time, offset time.Duration) bool {
	day := func(t time.Time) string { return t.Add(offset).In(clock.Country).Format(time.DateOnly) }
	return day(a) == day(b)
}
