package provincetest

import (
	"fmt"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/replicationtest"
)

// Empty returns a fixture whose hub knows the communes 99001, 99002 and so on, and has no station. Its
// clock is at the start of the month first.
func Empty(t testing.TB, communes int, first population.Period) *Fixture {
	t.Helper()
	w := &Fixture{Province: &synthetic.Province{First: first}, t: t}
	w.SetDay(first.First())
	w.openHub(nil)
	var units []fsm.UnitRow
	for i := 1; i <= communes; i++ {
		units = append(units, fsm.UnitRow{Code: fmt.Sprint(99000 + i), Kind: "xa", Name: fmt.Sprint("Thử ", i), Province: synthetic.ProvinceCode})
	}
	w.must(w.Hub.AddUnits(t.Context(), units))
	return w
}

// A Book is a register of one household whose events a test dictates, so that it knows the right totals.
type Book struct {
	Station journal.Station

	w         *Fixture
	ids       uint32
	household population.ID
	adults    []population.ID // the living ones
}

// Join sets the clock to day, registers a station for the commune unit, and opens its book with some adults.
func (w *Fixture) Join(unit uint32, day population.Date, adults int) *Book {
	w.t.Helper()
	w.SetDay(day)
	b := &Book{Station: journal.Station(len(w.Stations) + 1), w: w}
	s := replicationtest.NewStation(b.Station, 1)
	s.SetGenesis(uint32(b.Station), fmt.Sprintf("%05d", unit), w.Now())
	w.must(w.Hub.RegisterStation(w.t.Context(), s.Registration(), fmt.Sprint("Trạm y tế ", unit)))
	w.Stations, w.sent = append(w.Stations, s), append(w.sent, 0)

	area := population.AreaDefined{ID: b.newID(), Number: 1, Unit: unit, Hamlet: "Thôn 1", Date: day}
	b.household = b.newID()
	home := population.HouseholdOpened{ID: b.household, Area: area.ID, Number: population.HouseholdNumber{Number: 1}, Date: day, Period: population.PeriodOf(day)}
	for range adults {
		m := b.newMember(population.Date{Year: 1980, Month: 1, Day: 1})
		home.Members, b.adults = append(home.Members, m), append(b.adults, m.ID)
	}
	w.Write(b.Station, area, home)
	return b
}

func (b *Book) newID() population.ID {
	b.ids++
	return population.NewID(population.Mint(b.Station), b.ids)
}

func (b *Book) newMember(born population.Date) (m population.Member) {
	m.ID, m.Name, m.Sex, m.Born = b.newID(), "Nguyễn Văn Thử", population.Male, born
	return m
}

// Record sets the clock to the end of a month, and writes its births and deaths.
func (b *Book) Record(month population.Period, births, deaths int) {
	b.w.SetDay(month.Last())
	var entries []population.Entry
	for range births {
		entries = append(entries, population.Birth{Household: b.household, Child: b.newMember(month.Last()), Order: 1, Period: month})
	}
	for range deaths {
		last := len(b.adults) - 1
		entries = append(entries, population.Death{Person: b.adults[last], Date: month.Last(), Period: month})
		b.adults = b.adults[:last]
	}
	b.w.Write(b.Station, entries...)
}

// Close sets the clock to the day after a month, and closes the month.
func (b *Book) Close(month population.Period) {
	b.w.SetDay(month.Next().First())
	b.w.Write(b.Station, population.PeriodClosed{Period: month})
}

// NameFormer names the former commune of the area with which the book opened.
func (b *Book) NameFormer(name string) {
	b.w.Write(b.Station, population.AreaOriginSet{Area: population.NewID(population.Mint(b.Station), 1), Former: name})
}

// AddArea sets the clock to day, and adds an area of a former commune with one household of one adult.
// Later births are in that household.
func (b *Book) AddArea(unit, number uint32, former string, day population.Date) {
	b.w.SetDay(day)
	area := population.AreaDefined{ID: b.newID(), Number: number, Unit: unit, Hamlet: fmt.Sprint("Thôn ", number), Date: day}
	b.household = b.newID()
	home := population.HouseholdOpened{ID: b.household, Area: area.ID, Number: population.HouseholdNumber{Number: 1}, Date: day, Period: population.PeriodOf(day)}
	home.Members = append(home.Members, b.newMember(population.Date{Year: 1980, Month: 1, Day: 1}))
	b.w.Write(b.Station, area, home, population.AreaOriginSet{Area: area.ID, Former: former})
}
