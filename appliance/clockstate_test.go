package appliance_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
)

// clockStation is a station that is restarted under different clocks.
type clockStation struct {
	*appliance.Station
	t    *testing.T
	o    appliance.Options
	keys uint64
}

func newClockStation(t *testing.T) *clockStation {
	s := &clockStation{t: t, o: options(t, at(begun)), keys: 1}
	s.Station = open(t, s.o)
	firstUser(t, s.Station, 0)
	return s
}

// restart reopens the station with the system clock set to days after begun. forget removes the
// clock file, which older versions did not write.
func (s *clockStation) restart(days int, forget bool) {
	s.t.Helper()
	if err := s.Close(); err != nil {
		s.t.Fatal(err)
	}
	if forget {
		if err := os.Remove(filepath.Join(s.o.Dir, appliance.ClockFile)); err != nil {
			s.t.Fatal(err)
		}
	}
	s.o.Now = at(begun.AddDate(0, 0, days))
	s.Station = open(s.t, s.o)
}

func (s *clockStation) record(e population.Entry, want registrar.Status) {
	s.t.Helper()
	s.keys++
	a, err := s.Registrar().Record(s.t.Context(), 1, registrar.Command{Key: registrar.Key{Device: 1, Seq: s.keys}, Entries: []population.Entry{e}})
	if err != nil || a.Status != want {
		s.t.Fatalf("%v: %+v, %v; want %s", e.Kind(), a, err, want)
	}
}

func (s *clockStation) save(month uint8) {
	s.t.Helper()
	s.record(population.AreaDefined{Number: uint32(s.keys), Unit: 23764, Hamlet: "Thôn Một", Date: population.Date{Year: 2027, Month: month, Day: 1}},
		registrar.StatusRecorded)
}

func (s *clockStation) want(today string, trusted bool) {
	s.t.Helper()
	if st := s.Status(); st.Today.String() != today || st.Trusted != trusted {
		s.t.Errorf("today is %v, trusted %v; want %s, %v", st.Today, st.Trusted, today, trusted)
	}
}

func TestSaveWithClockAYearAheadDoesNotMoveFloor(t *testing.T) {
	s := newClockStation(t)
	s.restart(365, false)
	s.want("2027-03-05", false)
	s.save(3)
	s.record(population.PeriodClosed{Period: population.MonthPeriod(2027, 2)}, registrar.StatusRefused)
	s.restart(1, false)
	s.want("2027-03-06", true)
}

func TestClosingMonthAfterDowntimeNeedsConfirmedTime(t *testing.T) {
	s := newClockStation(t)
	s.restart(92, false)
	s.want("2027-06-05", false)
	s.save(6)
	closing := population.PeriodClosed{Period: population.MonthPeriod(2027, 3)}
	s.record(closing, registrar.StatusRefused)
	if err := s.ConfirmClock(access.Console, s.o.Now()); err != nil {
		t.Fatal(err)
	}
	s.restart(93, false)
	s.record(closing, registrar.StatusRecorded)
}

func TestRecoveryFromWrongYear(t *testing.T) {
	for name, c := range map[string]struct {
		days    int
		recover func(*clockStation) error
		today   string
	}{
		"by its journal": {2, nil, "2027-03-07"},
		"by the user":    {40, func(s *clockStation) error { return s.ConfirmClock(access.Console, s.o.Now()) }, "2027-04-14"},
		"by the hub": {40, func(s *clockStation) error {
			head, hash := s.Outbox().Head()
			return s.Outbox().SetAcked(s.t.Context(), head, hash, s.o.Now().Add(time.Second))
		}, "2027-04-14"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newClockStation(t)
			s.restart(365, false)
			if err := s.ConfirmClock(access.Console, s.o.Now()); err != nil {
				t.Fatal(err)
			}
			s.save(3) // a trusted record in the wrong year
			s.restart(c.days, true)
			if c.recover != nil {
				s.want("2028-03-04", false)
				if err := c.recover(s); err != nil {
					t.Fatal(err)
				}
			}
			s.restart(c.days, false)
			s.want(c.today, true)
		})
	}
}
