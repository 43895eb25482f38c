package movers

import (
	"fmt"
	"slices"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// merge joins communes to Bến Trăng, the commune of station 2, from today.
func (s *scenario) merge(codes ...string) borders.Change {
	c := must(borders.Apply(s.t.Context(), s.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: s.Today.String(), From: append(codes, "99002"), To: "99002"}))
	s.recordParts()
	return c
}

// recordParts notifies the stations, and records their communes' names as a station does.
func (s *scenario) recordParts() {
	must(s.l.NotifyStations(s.t.Context()))
	for at := journal.Station(1); at <= 3; at++ {
		s.items(at)
		names, _ := s.lists[at].PartNames()
		var entries []population.Entry
		must(0, s.Hub.Register(at, func(v *register.View) error { entries = names.Entries(v); return nil }))
		if entries != nil {
			s.Write(at, entries...)
		}
	}
}

func TestMovesWithinACommune(t *testing.T) {
	s := newScenario(t)
	month, terms := s.Last+1, []string{"arrivals", "departures", "moved_in", "moved_out"}
	check := func(when string, from, to population.Period, want ...int) {
		t.Helper()
		q := submissions.Query{Form: report.Form02DSX, Months: report.Months{From: from, To: to}, Communes: []string{"99002"}}
		sum := must(submissions.Aggregate(t.Context(), submissions.FromHub(s.Hub), q))
		var got []int
		for _, term := range terms {
			got = append(got, sum.Line(term).Total)
		}
		if err := sum.Check(); err != nil || !slices.Equal(got, want) || sum.PartOfCommune {
			t.Errorf("%s: got %v = %v (%v), want %v in a balanced report of the whole commune", when, terms, got, err, want)
		}
	}
	s.leave(2, s.enter(2, woman("Vi Thị Xoan", ""), ""), "Xã Đồi Sim")
	s.Today = s.Today.AddDays(1)
	s.SetDay(s.Today)
	mover := woman("Lò Thị Mận", "064195000111")
	s.leave(2, s.enter(2, mover, ""), "Xã Đồi Sim")
	check("before the province records the merger", month, month, 0, 2, 0, 0)
	merger := s.merge("99003")
	check("one departure before the merger, one after", month, month, 0, 1, 0, 1)
	if names, _ := s.lists[1].PartNames(); names != nil {
		t.Errorf("got %v for a commune's only station, want no names", names)
	}

	s.Last, s.Today = month, (month + 1).First()
	s.SetDay(s.Today)
	s.enter(3, mover, "Bến Trăng")
	check("the arrival's month", month+1, month+1, 0, 0, 1, 0)
	check("both months", month, month+1, 0, 1, 1, 1)
	if flows := must(s.l.Update(t.Context())).Flows(0); slices.ContainsFunc(flows, func(f Flow) bool { return f.From == f.To }) {
		t.Errorf("got the flows %v, want none within a commune", flows)
	}
	s.takeBack(3)
	check("the arrival annulled", month, month+1, 0, 1, 0, 1)

	must(0, borders.Remove(t.Context(), s.Hub, staff.AtConsole, merger.ID))
	s.recordParts()
	check("the merger removed", month, month+1, 0, 2, 0, 0)
}

func TestPregnancyReachesOnlyTheReceivingStation(t *testing.T) {
	for _, c := range []struct {
		merged       []string
		along, after bool // the pregnancy comes with the handover, or after an arrival that was typed by hand
	}{{nil, false, false}, {[]string{"99003"}, true, true}, {[]string{"99001", "99003"}, false, true}} {
		t.Run(fmt.Sprint(c.merged), func(t *testing.T) {
			s := newScenario(t)
			if c.merged != nil {
				s.merge(c.merged...)
			}
			mover, g := woman("Lò Thị Mận", "064195000111"), unmatched.Pregnancy{Noticed: s.Today, Due: s.Today.AddDays(200), Order: 2}
			id := s.enter(2, mover, "")
			s.Write(2, population.PregnancyNoticed{Person: id, Date: g.Noticed, Due: g.Due, Order: g.Order, Period: s.Last + 1})
			s.leave(2, id, "Xã Đồi Sim")
			s.recordParts()
			if got := s.only(3, unmatched.Coming).Theirs[0].Pregnancy; (got == g) != c.along {
				t.Errorf("got %v in the handover, want the pregnancy: %t", got, c.along)
			}
			s.enter(3, mover, "Làng Kép")
			s.recordParts()
			items := s.items(3)
			health := slices.ContainsFunc(items, func(it unmatched.Item) bool { return it.Kind == unmatched.HealthMissed && it.Theirs[0].Pregnancy == g })
			inside := slices.ContainsFunc(items, func(it unmatched.Item) bool { return it.Kind == unmatched.Inside })
			if others := len(s.items(1)) + len(s.items(2)); health != c.after || inside != c.after || others > 0 {
				t.Errorf("got %+v and %d items elsewhere, want the pregnancy and a question about the origin (%t), and none elsewhere", items, others, c.after)
			}
		})
	}
}

func TestSuccessorDoesNotShareItsCommune(t *testing.T) {
	s := newScenario(t)
	s.merge("99003")
	for _, c := range []struct {
		from    population.Period
		counted journal.Station
	}{{0, 3}, {s.Last + 1, 2}} {
		must(0, docstore.Write(t.Context(), s.Hub, hub.Successions.Set(hub.SuccessionsKey, []hub.Succession{{Old: 3, New: 2, From: c.from}})))
		s.recordParts()
		if names, _ := s.lists[c.counted].PartNames(); names != nil {
			t.Errorf("station %d: got %v, want no names for the commune's only counted book", c.counted, names)
		}
	}
}
