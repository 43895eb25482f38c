package borders_test

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// A story adds hamlets to the register of station 1 and moves them to two new communes, 99060 and
// 99061. Each household has another power of two as its size, so a count identifies the households.
type story struct {
	world
	next uint32
}

func newStory(t *testing.T) *story {
	s := &story{world: newWorld(t), next: 900_000}
	s.must(s.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "99060", Kind: "xa", Name: "Đông", Province: "99"}, {Code: "99061", Kind: "xa", Name: "Tây", Province: "99"}}))
	s.SetDay(population.Date{Year: 2026, Month: 12, Day: 20})
	return s
}

func fifth(month int) population.Date {
	return population.Date{Year: 2026, Month: uint8(month), Day: 5}
}

func (s *story) id() population.ID {
	s.next++
	return population.ID(1<<32 | uint64(s.next))
}

func (s *story) area(number uint32, hamlet string, month int) population.ID {
	id := s.id()
	s.Write(1, population.AreaDefined{ID: id, Number: number, Unit: 99001, Hamlet: hamlet, Date: fifth(month)})
	return id
}

// household opens, in July, a household whose number is its size.
func (s *story) household(area population.ID, size int) population.ID {
	e := population.HouseholdOpened{ID: s.id(), Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: uint32(size)},
		Date: fifth(7), Period: population.PeriodOf(fifth(7))}
	for i := range size {
		e.Members = append(e.Members, population.Member{ID: s.id(),
			Facts: population.Facts{Name: fmt.Sprint("Lê Văn ", i), Sex: population.Male, Born: population.Date{Year: 1980, Month: 1, Day: 1}}})
	}
	s.Write(1, e)
	return e.ID
}

func (s *story) move(home, area population.ID, month int) {
	s.Write(1, population.HouseholdChanged{Household: home, Area: area, Date: fifth(month), Period: population.PeriodOf(fifth(month))})
}

// want checks the population of 99060 and 99061 at the ends of July to December, each month in its own
// borders, in the form and in the monthly series.
func (s *story) want(want string) {
	s.t.Helper()
	var got []string
	for month := 7; month <= 12; month++ {
		p := population.PeriodOf(fifth(month))
		region, err := figures.ProvinceTotals(s.t.Context(), submissions.FromHub(s.Hub), fifth(12), p.Last())
		s.must(err)
		var ends [2]int
		for i, code := range []string{"99060", "99061"} {
			sum, err := submissions.Aggregate(s.t.Context(), submissions.FromHub(s.Hub), submissions.Query{Months: report.Months{From: p, To: p}, Communes: []string{code}})
			s.must(err)
			ends[i] = sum.Line("end").Total
			if err := sum.Check(); err != nil {
				s.t.Errorf("%s in %s: %v", code, p, err)
			}
			place, _ := region.Find(code)
			if n := place.At(p).Total(); n != ends[i] {
				s.t.Errorf("%s in %s: the series has %d persons, the form %d", code, p, n, ends[i])
			}
		}
		got = append(got, fmt.Sprint(ends[0], "/", ends[1]))
	}
	if got := strings.Join(got, " "); got != want {
		s.t.Errorf("July to December: %s, want %s", got, want)
	}
}

func TestLaterEventsLeaveEarlierMonthsUnchanged(t *testing.T) {
	s := newStory(t)
	kep, moi := s.area(51, "Làng Kép", 7), s.area(52, "Làng Mới", 7)
	one, two, four := s.household(moi, 1), s.household(moi, 2), s.household(kep, 4)
	s.enter(order(borders.Split, "2026-08-01", "99001", "99060", "Làng Mới"))
	s.want("0/0 3/0 3/0 3/0 3/0 3/0")

	s.move(four, moi, 9)
	s.move(one, kep, 10)
	s.want("0/0 3/0 7/0 6/0 6/0 6/0")

	// The two hamlets swap their names and numbers.
	s.Write(1, population.AreaDefined{ID: moi, Number: 53, Unit: 99060, Hamlet: "Thôn Ba", Date: fifth(10)},
		population.AreaDefined{ID: kep, Number: 52, Unit: 99001, Hamlet: "Làng Mới", Date: fifth(10)})
	s.want("0/0 3/0 7/0 6/0 6/0 6/0")

	// Areas that are split off a transferred one stay in its commune, with or without a hamlet of their own.
	s.move(two, s.area(54, "Thôn Ba", 11), 11)
	s.move(four, s.area(55, "Thôn Bốn", 11), 11)
	s.want("0/0 3/0 7/0 6/0 6/0 6/0")

	second := s.enter(order(borders.Split, "2026-12-01", "99060", "99061", "55-4"))
	s.want("0/0 3/0 7/0 6/0 6/0 2/4")
	s.must(borders.Remove(t.Context(), s.Hub, staff.AtConsole, second.ID))
	s.want("0/0 3/0 7/0 6/0 6/0 6/0")
}

func TestListedHouseholdCountsWhereItLived(t *testing.T) {
	s := newStory(t)
	kep, moi, tay := s.area(51, "Làng Kép", 7), s.area(52, "Làng Mới", 7), s.area(53, "Làng Tây", 7)
	one, two, four := s.household(kep, 1), s.household(kep, 2), s.household(kep, 4)
	s.household(kep, 8)
	s.enter(order(borders.Split, "2026-07-01", "99001", "99061", "53")) // still empty
	s.enter(order(borders.Split, "2026-08-01", "99001", "99060", "51-1\n51-2\n51-4"))
	july := s.on("2026-07-31").Of(1).Communes
	s.move(one, moi, 9)
	s.move(two, tay, 10)
	s.move(four, s.area(54, "Làng Kép 2", 11), 11)
	s.want("0/0 7/0 6/0 4/2 4/2 4/2")
	if now := s.on("2026-07-31").Of(1).Communes; fmt.Sprint(now) != fmt.Sprint(july) {
		t.Errorf("the register had the communes %v in July, and now %v", july, now)
	}
}

func TestRenumberingInSuccessorChangesNothing(t *testing.T) {
	w := newWorld(t)
	listed, number := w.home(2, 0)
	w.enter(order(borders.Split, "2026-03-01", "99001", "99060 Xã Mới", number))
	w.must(docstore.Write(t.Context(), w.Hub, hub.Successions.Set(hub.SuccessionsKey, []hub.Succession{{Old: 1, New: 2, From: w.Last}})))
	var area *population.Area
	w.must(w.Hub.Register(2, func(book *register.View) error { area = book.Area(book.AreaByNumber(1)); return nil }))
	w.Write(2, population.HouseholdChanged{Household: listed, Number: population.HouseholdNumber{Number: 900}, Date: fifth(7)},
		population.AreaDefined{ID: area.ID, Number: 77, Unit: area.Unit, Hamlet: area.Hamlet, Date: fifth(7)})
	if got := w.on("2026-06-30").Of(2).Household(listed); got != "99060" {
		t.Errorf("the renumbered household is in %s", got)
	}
}
