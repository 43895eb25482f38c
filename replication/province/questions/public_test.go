package questions

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/report"
)

// oddProvince returns communes that each have six births in every month from 2016 to 2025, and residents whose
// years of birth are partly unknown or mistyped.
func oddProvince(communes int) query.Source {
	today, first, last := population.MonthPeriod(2026, 2).First(), population.MonthPeriod(2016, 1), population.MonthPeriod(2025, 12)
	f := &facts.Facts{Persons: make([]population.ID, 200), Households: make([]population.ID, 1), Areas: make([]population.ID, 1),
		Details: []facts.Detail{{Order: 1}, {Order: 2}, {Order: 3}, {}, {Order: 200}}}
	sexes := []population.Sex{population.Male, population.Female, 0}
	born := []population.Date{{}, {Year: population.MinYear}, {Year: 1894}, {Year: 1990}, {Year: 2007, Month: 6}, {Year: 2025}, {Year: 2090}}
	for i := range 100 {
		f.Residents = append(f.Residents, facts.Spell{Person: uint32(1 + i), From: first, To: last + 12, Traits: facts.Traits{Sex: sexes[i%3], Born: born[i%7]}})
	}
	for m := first; m <= last; m++ {
		for range 6 {
			i := len(f.Events)
			f.Events = append(f.Events, facts.Event{Kind: facts.Birth, Period: m, Date: m.First(), Person: 1, Detail: uint32(i % 5),
				MotherBorn: born[i%7], Traits: facts.Traits{Sex: sexes[i%3], Born: m.First()}})
		}
	}
	r := &query.Region{AtHub: true}
	for i := range communes {
		code := fmt.Sprint(99001 + i)
		r.Communes = append(r.Communes, query.Commune{Code: code, Name: "Xã " + code, Kind: []string{"xa", "phuong", ""}[i%3]})
		r.Books = append(r.Books, query.Book{Station: uint32(1 + i), Facts: f, Territory: new(territory.Map), Communes: []string{code},
			Span: coverage.Span{Opened: first.First(), Last: last, Closed: last, Today: today}})
	}
	return query.Source{Today: today, Load: func(context.Context, population.Period, population.Period) (*query.Region, error) { return r, nil }}
}

// yearTotals is a publicFilter that shows only the counts of whole years for all sexes and ages, or none.
type yearTotals struct{ none bool }

func (f yearTotals) Shows(k disclosure.Key, m report.Months) bool {
	return !f.none && k.Sex == disclosure.AllSexes && k.Age == 0 && m == report.YearOf(m.From)
}

func (yearTotals) HidesAges(population.Period, int, []int, ...string) bool { return true }

func (yearTotals) HidesEvents(string, int, report.Months, ...string) bool { return false }

// publish returns table as Prepare would at a hub whose public counts are the yearTotals.
func publish(t testing.TB, src query.Source, table *query.Table, before []*Published) *Published {
	t.Helper()
	public, err := countPublic(t.Context(), src, table)
	p := &Published{Audited: true, Table: table, Hidden: hiddenCells(table, nil, nil, public...)}
	if err := cmp.Or(err, hideCombinations(t.Context(), src, p, before, yearTotals{})); err != nil {
		t.Fatalf("%s: got %v, want no error", table.Question.Encode(), err)
	}
	return p
}

func TestPublicCountsOfLongPeriods(t *testing.T) {
	src := oddProvince(168)
	for _, when := range []string{"2021..2025", "2016..2025", "1975-12..2025-11"} {
		q, err := query.ParseQuery("subject=events&event=birth&rows=birth-order&when=" + when)
		if err != nil {
			t.Fatal(err)
		}
		table, err := query.Run(t.Context(), src, q)
		if err != nil {
			t.Fatal(err)
		}
		public, err := countPublic(t.Context(), src, table)
		if err != nil {
			t.Errorf("%s: got %v, want no error", when, err)
			continue
		}
		got := 0
		for cell, n := range public[0].places[wholeProvince] {
			if cell.month <= int(table.To-januaryOf(table)) {
				got += n
			}
		}
		if got != int(table.Total) {
			t.Errorf("%s: got %d births in the public counts, want %d", when, got, table.Total)
		}
	}
}

func TestRandomQuestionsCanBeCompared(t *testing.T) {
	src, compared := oddProvince(3), 0
	var before []*Published
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 0))
		pick := func(list ...string) string { return list[r.IntN(len(list))] }
		q := query.Question{Subject: query.Subjects[r.IntN(len(query.Subjects))],
			When: query.When(pick("2025", "2025-Q2", "2024-02", "2024-11..2025-02", "2015..2016", "2026-01"))}
		if q.Subject == query.Events {
			q.Filters = []query.Filter{{Field: "event", Values: []string{"birth", "death"}[:1+r.IntN(2)]}}
		}
		for range r.IntN(5) {
			fields := query.Fields(q.Subject)
			f := query.FieldOf(q.Subject, pick("age", "birth-year", "mother-age", "birth-order", "sex", "commune", "urban", "month", "quarter", "year"))
			if f == nil || r.IntN(4) == 0 {
				f = fields[r.IntN(len(fields))]
			}
			group, value := query.Group(f.Code), pick("99001", query.Unknown)
			switch f.Kind {
			case query.Number:
				group += query.Group(pick("", ":1", ":7", ":1/3"))
				value = pick("0", "2+", "-19", "15-49", "130+", "200+", "49-15", "1900-1990", "2025+", "2090", query.Unknown, query.NotApplicable)
			case query.Choice:
				value = f.Values()[r.IntN(len(f.Values()))].Key
			}
			switch {
			case f.Code == "hamlet" || f.Code == "area" || f.Code == "former-commune": // the books have no territory
			case r.IntN(3) == 0:
				q.Filters = append(q.Filters, query.Filter{Field: f.Code, Values: []string{value}})
			case r.IntN(3) == 0:
				q.Column = group
			default:
				q.Rows = append(q.Rows, group)
			}
		}
		table, err := query.Run(t.Context(), src, q)
		if err != nil || table.Total == query.NoData || (1+len(table.Rows))*(1+len(table.Columns)) > maxCells {
			continue
		}
		before = append(before, publish(t, src, table, before[max(0, len(before)-10):]))
		compared++
	}
	if compared < 100 {
		t.Errorf("got %d tables, want at least 100", compared)
	}
}
