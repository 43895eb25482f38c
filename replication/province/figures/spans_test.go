package figures_test

import (
	"fmt"
	"math"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

func date(s string) population.Date {
	d, err := population.ParseDate(s)
	if err != nil {
		panic(err)
	}
	return d
}

// A handBook is a register whose entries a test writes one by one.
type handBook struct {
	w       *provincetest.Fixture
	station journal.Station
	serial  uint32
	homes   []population.HouseholdOpened
}

func (b *handBook) id() population.ID {
	b.serial++
	return population.NewID(population.Mint(b.w.Stations[b.station-1].Origin.Mint), b.serial)
}

func (b *handBook) code() string { return b.w.Places[b.station-1].Code() }

// register adds an area with n households, each of a couple born on the given day.
func (b *handBook) register(day string, n int, born string) *handBook {
	area := population.AreaDefined{ID: b.id(), Number: b.serial, Unit: 99000 + uint32(b.station), Hamlet: fmt.Sprint("Thôn ", b.serial), Date: date(day)}
	entries := []population.Entry{area}
	for range n {
		h := population.HouseholdOpened{ID: b.id(), Type: population.KindFamily, Area: area.ID, Number: population.HouseholdNumber{Number: b.serial},
			Date: area.Date, Period: population.PeriodOf(area.Date)}
		for i, sex := range []population.Sex{population.Male, population.Female} {
			h.Members = append(h.Members, population.Member{ID: b.id(), Relation: population.Code(i + 1),
				Facts: population.Facts{Name: "Lê An", Sex: sex, Born: date(born), Marital: population.Married, Residence: population.ResPresent}})
		}
		b.homes, entries = append(b.homes, h), append(entries, h)
	}
	return b.write(entries...)
}

func (b *handBook) write(entries ...population.Entry) *handBook {
	b.w.Write(b.station, entries...)
	return b
}

func (b *handBook) wife(home int) population.ID { return b.homes[home].Members[1].ID }

// birth returns the birth of a first child, which counts no earlier than the month in which the book opened.
func (b *handBook) birth(home int, day string) population.Birth {
	return population.Birth{Household: b.homes[home].ID, Order: 1, Period: max(population.PeriodOf(date(day)), b.homes[0].Period),
		Child: population.Member{ID: b.id(), Relation: 3, Facts: population.Facts{Name: "Lê Na", Sex: population.Female, Born: date(day), Residence: population.ResPresent, Mother: b.wife(home)}}}
}

// births writes one birth in each of the months from first through last of 2025.
func (b *handBook) births(first, last int) *handBook {
	for month := first; month <= last; month++ {
		b.write(b.birth(month, fmt.Sprintf("2025-%02d-20", month)))
	}
	return b
}

func (b *handBook) close(month string) *handBook {
	return b.write(population.PeriodClosed{Period: population.PeriodOf(date(month + "-01"))})
}

func check(person population.ID, what population.Code, day string, diseases ...population.Code) population.HealthChecked {
	e := population.HealthChecked{Person: person, What: what, Date: date(day), Period: population.PeriodOf(date(day))}
	for _, d := range diseases {
		e.Results = append(e.Results, population.ScreeningResult{Disease: d, Found: population.FoundNormal})
	}
	return e
}

// personYears returns the person-years of a population that gains one person in each of the months
// from first through last of 2025, by the rule for months other than the opening month.
func personYears(persons, first, last int) (years float64) {
	for month := first; month <= last; month++ {
		years += (float64(persons+month-first) + .5) * float64(population.MonthPeriod(2025, month).Last().Day) / 365
	}
	return years
}

func TestFiguresCoverTheObservedSpans(t *testing.T) {
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 16, Persons: 50, Months: 20, Signed: -1}))
	w.SetDay(w.Today)
	var last journal.Station
	book := func() *handBook { last++; return &handBook{w: w, station: last} }
	const young, old = "1995-01-01", "1950-01-01"

	whole := book().register("2024-12-31", 20, young).births(1, 12).close("2025-12")
	backlog := book().register("2025-10-16", 20, young).births(1, 12).close("2025-12")
	silent := book().register("2024-12-31", 20, young).births(1, 3).close("2025-03")
	open := book().register("2024-12-31", 20, young).births(1, 12)
	mute := book().register("2024-12-31", 20, young)
	apart := book().register("2024-12-31", 20, young).register("2025-07-01", 20, young)
	apart.write(apart.birth(0, "2025-02-20"), apart.birth(25, "2025-02-20"), apart.birth(26, "2025-08-20")).close("2025-12")
	elders := book().register("2024-12-31", 2, old)
	elders.write(check(elders.wife(0), 4, "2025-02-05"), check(elders.wife(1), 4, "2025-03-05"), check(elders.wife(1), 4, "2026-01-05"),
		population.Death{Person: elders.wife(0), Date: date("2025-06-05"), Period: population.MonthPeriod(2025, 6)}).close("2026-03")
	health := book().register("2024-12-31", 10, young)
	third, vague := health.birth(0, "2025-05-20"), health.birth(1, "2025-06-20")
	third.Order, vague.Order = 3, 0
	health.write(third, vague, health.birth(2, "2025-07-20"), check(third.Child.ID, 2, "2025-06-02", 5, 6, 7, 8, 9),
		check(health.wife(0), 1, "2025-01-10", 1, 2), check(health.wife(0), 1, "2025-02-10", 3, 4))
	for home := 5; home < 10; home++ {
		health.write(population.ContraceptionStarted{Person: health.wife(home), Method: 1, How: 3, Date: date("2025-02-01"), Period: population.MonthPeriod(2025, 2)})
	}
	health.write(check(health.wife(3), 1, "2025-11-10", 1, 2, 3, 4), check(health.wife(4), 1, "2025-11-10", 1, 2, 3, 4)).close("2025-12")
	replaced := book().register("2024-12-31", 20, young).births(1, 3).close("2025-03")
	successor := book().register("2025-07-01", 20, young).births(7, 12).close("2025-12")
	merged, absorbed := book().register("2024-12-31", 5, young).close("2025-12"), book()
	extended, imported := book().register("2024-12-31", 5, young).register("2025-09-01", 5, young).close("2025-12"), book()
	skipping := book().register("2024-12-31", 20, young).births(1, 3).close("2025-03").births(12, 12)
	families := book().register("2023-12-31", 10, young)
	born := func(home int, day string, order uint8, sex population.Sex) population.Entry {
		b := families.birth(home, day)
		b.Order, b.Child.Sex = order, sex
		return b
	}
	wedding := func(a, b population.ID, counselled bool) population.Entry {
		return population.Marriage{A: a, B: b, Counselled: counselled, Date: date("2025-05-05"), Period: population.MonthPeriod(2025, 5)}
	}
	const boy, girl = population.Male, population.Female
	families.write(born(0, "2024-02-01", 1, boy), born(1, "2024-03-01", 1, boy), born(2, "2024-04-01", 1, boy), born(3, "2024-05-01", 1, girl), born(4, "2024-06-01", 1, girl),
		born(0, "2025-06-01", 2, boy), born(5, "2025-07-01", 1, boy), born(5, "2025-07-01", 2, girl), born(6, "2025-08-01", 3, girl), born(7, "2025-09-01", 0, girl),
		wedding(families.wife(8), families.homes[9].Members[0].ID, true), wedding(families.wife(9), 0, false)).close("2025-12")

	if err := docstore.Write(t.Context(), w.Hub, hub.Successions.Set(hub.SuccessionsKey, []hub.Succession{{Old: replaced.station, New: successor.station, From: population.MonthPeriod(2025, 7)}})); err != nil {
		t.Fatal(err)
	}
	for _, pair := range [][2]*handBook{{merged, absorbed}, {extended, imported}} {
		if err := w.Hub.Fence(t.Context(), pair[1].station, 1); err != nil { // it never had a book
			t.Fatal(err)
		}
		if _, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2025-07-01", From: []string{pair[0].code(), pair[1].code()}, To: pair[0].code()}); err != nil {
			t.Fatal(err)
		}
	}
	var land figures.Snapshot
	var cover report.Cover
	err := figures.Read(t.Context(), submissions.FromHub(w.Hub), w.Today, w.Today, func(s figures.Snapshot) (err error) {
		land = s
		cover, err = s.Cover(report.Months{From: population.MonthPeriod(2025, 9), To: population.MonthPeriod(2025, 12)}, "")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	sum := func(period string, books ...*handBook) *indicator.Sum {
		m, _ := report.ParseMonths(period)
		var places []indicator.Place
		for _, b := range books {
			p, _ := land.Find(b.code())
			places = append(places, p)
		}
		return indicator.Merge(places...).Sum(m.From, m.To)
	}
	for _, c := range []struct {
		name, code string
		sum        *indicator.Sum
		count      int
		of         float64 // -1 if the figure is unknown
	}{
		{"a whole year", "birth_rate", sum("2025", whole), 12, personYears(40, 1, 12)},
		{"backlog, opened in mid-month", "birth_rate", sum("2025", backlog), 3, 50*16/365. + personYears(50, 11, 12)},
		{"a silent book", "birth_rate", sum("2025", whole, silent), 15, personYears(40, 1, 12) + personYears(40, 1, 3)},
		{"a silent book keeps its persons", "population", sum("2025", whole, silent), 52 + 43, 0},
		{"unreported months", "births", sum("2025-Q3", silent), 0, -1},
		{"open months with events", "birth_rate", sum("2025", open), 0, -1},
		{"open months have counts", "births", sum("2025", open), 12, 0},
		{"skipped months", "birth_rate", sum("2025", whole, skipping), 15, personYears(40, 1, 12) + personYears(40, 1, 3)},
		{"only skipped months", "births", sum("2025-Q3", skipping), 0, -1},
		{"twins are one delivery", "second_births", sum("2025", families), 2, 3},
		{"a couple counts once", "premarital_couples", sum("2025", families), 1, 2},
		{"no base year", "sex_ratio_at_birth_fall", sum("2024", families), 3, -1},
		{"nothing reported", "death_rate", sum("2025", mute), 0, -1},
		{"a hamlet imported later", "births", sum("2025", apart), 2, 0},
		{"a succession with a gap", "birth_rate", sum("2025", replaced, successor), 9, personYears(40, 1, 3) + 41*31/365. + personYears(41, 8, 12)},
		{"a checked person dies", "elderly_check", sum("2025", elders), 1, 3},
		{"checks in two calendar years", "elderly_check", sum("2025-03..2026-02", elders), 1, 3},
		{"no check in the period", "elderly_check", sum("2025-Q4", elders), 0, 3},
		{"methods never recorded", "any_method", sum("2025", whole), 0, -1},
		{"one book records methods", "any_method", sum("2025", whole, health), 5, 10},
		{"an unknown birth order", "third_births", sum("2025", health), 1, 2},
		{"screened women who have not given birth", "prenatal_screening", sum("2025", whole, health), 1, 3},
		{"a newborn screened a month later", "newborn_screening", sum("2025-05", whole, health), 1, 1},
	} {
		i, _ := indicator.ByCode(c.code)
		if f := i.Of(c.sum); f.Known != (c.of >= 0) || f.Count != c.count || math.Abs(f.Of-max(c.of, 0)) > 1e-9 {
			t.Errorf("%s: %s is %+v, want %d of %v", c.name, c.code, f, c.count, c.of)
		}
	}
	if got, want := sum("2025", whole, backlog, silent, open, mute).Extent, (indicator.Extent{Books: 5, Reporting: 4, Late: 1, Silent: 2, SilentPersons: 83, Open: true, Backlog: 9}); got != want {
		t.Errorf("extent %+v, want %+v", got, want)
	}
	if got, want := sum("2025", whole, skipping).Extent, (indicator.Extent{Books: 2, Reporting: 2, WithGaps: 1, Open: true}); got != want {
		t.Errorf("got the extent %+v, want %+v", got, want)
	}
	fall, _ := indicator.ByCode("sex_ratio_at_birth_fall")
	if got, want := fall.Of(sum("2025", families)), 100*(3/2.-2/3.); math.Abs(got.Value-want) > 1e-9 || got.Low > 0 || got.High < want {
		t.Errorf("got the fall %+v, want %.1f with an interval that includes 0", got, want)
	}

	for b, want := range map[*handBook]coverage.State{whole: coverage.Closed, backlog: coverage.Partial, silent: coverage.Partial, open: coverage.Open,
		mute: coverage.Partial, skipping: coverage.Partial, replaced: coverage.NotJoined, merged: coverage.Partial, extended: coverage.Closed} {
		if got := cover.ByCommune[b.code()]; got != want {
			t.Errorf("station %d is %s, want %s", b.station, got, want)
		}
	}
}
