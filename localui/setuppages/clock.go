package setuppages

import (
	"context"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/population"
	"tramxa/localui"
)

// clockView is the data of the clock step. Shown is posted back with the form, so that a page
// left open is not mistaken for a clock correction.
type clockView struct {
	Weekday    string
	Date, Time string
	Shown      string
	Trusted    bool
	Off        string // if not "", the PC's clock error, to be confirmed again
	Battery    bool
}

var weekdays = [7]string{"setup.sunday", "setup.monday", "setup.tuesday", "setup.wednesday", "setup.thursday", "setup.friday", "setup.saturday"}

// batteryOff is the clock offset that suggests a dead CMOS battery. A clock set by hand is off by
// minutes, a reset one by years.
const batteryOff = 24 * time.Hour

func clockDone(s *setup, _ context.Context) bool {
	now, _ := s.o.Clock()
	_, ok := s.state.Clock.corrected(now)
	return ok
}

func viewClock(s *setup, v *setupVisit) (any, error) {
	pc, trusted := s.o.Clock()
	now := s.now()
	date, hour := population.DateOf(now).Vi(), now.Format("15:04")
	b := clockView{Weekday: v.Text(weekdays[now.Weekday()]), Trusted: trusted, Battery: s.state.Clock.Battery,
		Shown: strconv.FormatInt(pc.Unix(), 10) + " " + date + " " + hour}
	b.Date, b.Time = v.fieldValue("date", date), v.fieldValue("time", hour)
	return b, nil
}

// postClock handles the clock step. Unchanged fields confirm the PC's clock; changed ones give
// its offset.
func postClock(s *setup, v *setupVisit) error {
	pc, _ := s.o.Clock()
	date, hour := v.sent("date"), v.sent("time")
	at, c := s.now(), s.state.Clock
	if _, ok := c.corrected(pc); !ok {
		c = setupClock{Battery: c.Battery || c.At != 0} // the clock was reset since it was confirmed
	}
	if _, as, _ := strings.Cut(v.sent("shown"), " "); as != date+" "+hour {
		var ok bool
		if at, ok = parseDateTime(v, date, hour); !ok {
			return nil
		}
		off := at.Sub(pc)
		if off.Abs() < 2*time.Minute {
			off, at = 0, pc.In(clock.Country)
		}
		c = setupClock{Off: int64(off / time.Second), Battery: c.Battery || off.Abs() >= batteryOff}
	}
	if at.Before(earliest) || at.After(latest) {
		v.fieldError("date", "setup.clock.far", "from", earliest.Year(), "to", latest.Year())
		return nil
	}
	c.At = at.Unix()
	if c.Off != 0 && !c.Set && s.o.SetClock != nil {
		if err := s.o.SetClock(v.r.Context(), at); err != nil {
			s.o.Log.Warn("setup: cannot set the PC's clock", "error", err)
		} else {
			c.Set = true
		}
	}
	warn := c.Battery && !s.state.Clock.Battery
	s.state.Clock = c
	if warn { // warn once, on the same page
		if err := s.save(); err != nil {
			return err
		}
		v.r.PostForm = nil
		return s.showAgain(v, "dong-ho")
	}
	return nil
}

func parseDateTime(v *setupVisit, date, hour string) (time.Time, bool) {
	day, err := population.ParseViDate(date)
	if err != nil || day.Day == 0 {
		v.fieldError("date", "setup.clock.date_wrong")
	}
	h, minute, ok := localui.ParseTimeOfDay(hour)
	if !ok {
		v.fieldError("time", "setup.clock.time_wrong")
	}
	if len(v.faults) > 0 {
		return time.Time{}, false
	}
	return time.Date(int(day.Year), time.Month(day.Month), int(day.Day), h, minute, 0, 0, clock.Country), true
}

// The plausible range of today's date. Anything outside it is a typo.
var (
	earliest = time.Date(2026, 1, 1, 0, 0, 0, 0, clock.Country)
	latest   = time.Date(2060, 1, 1, 0, 0, 0, 0, clock.Country)
)

// showAgain shows a step again without field errors. It returns errShown on success.
func (s *setup) showAgain(v *setupVisit, slug string) error {
	for i, st := range setupSteps() {
		if st.slug == slug {
			if err := s.showStep(v, st, i); err != nil {
				return err
			}
		}
	}
	return errShown
}
