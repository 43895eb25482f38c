package editions

import (
	"math"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/localui/rates"
	"tramxa/replication/docstore"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/submissions"
)

// TestProvinceByHand follows the year 2026 of three communes from their entries to the signed report and its rates.
//
//	commune           households  families  start  births  deaths  arrivals  departures    end  person-years
//	99001, a book              3         2     20       4       1         2           5     20          20
//	99002, a book              4         3     73     1+1       2         3           2     74          66.8
//	99003, on paper          260       250    990      30       8        12          14  1,010       1,000
//
// The second book has not closed December, which has its second birth. That birth counts in the report, but not
// in the rates. Its 73 persons count for the 334 days until the end of November: 73 × 334 / 365 = 66.8 years.
func TestProvinceByHand(t *testing.T) {
	w := provincetest.Empty(t, 3, in2026(1).Prev())
	p := province{w, Office{Store: w.Hub, Source: submissions.FromHub(w.Hub), Now: w.Now}, t}
	first := openHandBook(w, 99001, 8, 2)
	second := openHandBook(w, 99002, 55, 3)

	first.Record(in2026(3), 4, 1)
	first.migrate(in2026(3), 2, 5)
	second.Record(in2026(6), 1, 2)
	second.migrate(in2026(6), 3, 2)
	second.Close(in2026(11))
	second.Record(in2026(12), 1, 0)
	first.Close(in2026(12))
	p.file(99003, "2026", map[string]int{
		"households": 260, "families": 250, "end": 1010, "births": 30, "deaths": 8, "arrivals": 12, "departures": 14, "married": 6,
	})

	p.sign("2026", "")
	sum := p.read(Latest, submissions.Query{Months: months("2026")})

	t.Run("the rows add books and paper", func(t *testing.T) {
		for formula, want := range map[string]int{
			"households": 267, "families": 255, "end": 1104, "births": 36, "deaths": 11, "arrivals": 17, "departures": 21, "married": 6,
		} {
			if row, ok := sum.Total(formula); !ok || row.Value != want {
				t.Errorf("%s: got %q, want %d", formula, row.Cell(), want)
			}
		}
	})

	t.Run("the balance adds the books", func(t *testing.T) {
		if sum.Households != 7 || sum.Families != 5 {
			t.Errorf("got %d households and %d families, want 7 and 5", sum.Households, sum.Families)
		}

		for term, want := range map[string]report.Count{
			"start":      {Total: 93, Male: 63, Female: 30},
			"births":     {Total: 6, Male: 6},
			"deaths":     {Total: 3, Male: 3},
			"arrivals":   {Total: 5, Female: 5},
			"departures": {Total: 7, Female: 7},
			"end":        {Total: 94, Male: 66, Female: 28},
		} {
			if got := sum.Line(term); got != want {
				t.Errorf("%s: got %+v, want %+v", term, got, want)
			}
		}
	})

	t.Run("the age groups add the books", func(t *testing.T) {
		males := func(n int) report.Count { return report.Count{Total: n, Male: n} }
		females := func(n int) report.Count { return report.Count{Total: n, Female: n} }
		want := []report.AgeBalance{
			{From: 0, To: 4, In: males(6), End: males(6)},
			{From: 30, To: 34, Start: females(30), In: females(5), Out: females(7), End: females(28)},
			{From: 45, To: 49, Start: males(63), Out: males(3), End: males(60)},
		}

		isEmpty := func(a report.AgeBalance) bool { return a == report.AgeBalance{From: a.From, To: a.To} }
		if got := slices.DeleteFunc(slices.Clone(sum.Ages), isEmpty); !slices.Equal(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})

	t.Run("the rates omit the open month", func(t *testing.T) {
		const personYears = 20 + 66.8 + 1000
		land := p.territory(sum)
		for code, events := range map[string]float64{
			"birth_rate": 35, "death_rate": 11, "natural_increase": 35 - 11, "net_migration": 17 - 21, "marriage_rate": 6,
		} {
			rate, _ := indicator.ByCode(code)
			got := land.Of(rate, "", months("2026"))
			if want := 1000 * events / personYears; !got.Known || math.Abs(got.Value-want) > 1e-6 {
				t.Errorf("%s: got %v (known: %t), want %v", code, got.Value, got.Known, want)
			}
		}
	})

	t.Run("an edition is closed only if every book is", func(t *testing.T) {
		if head := p.head("2026", 1); head.Closed || head.First != in2026(1).Prev() {
			t.Errorf("got closed %t from %s, want an open edition from 2025-12", head.Closed, head.First)
		}

		second.Close(in2026(12))
		p.sign("2026", "xã đã khóa sổ")
		if !p.head("2026", 2).Closed {
			t.Error("got an open edition after both books had closed December, want a closed one")
		}
	})
}

// A handBook opens on 1 December 2025. Its men, born in 1980, share a household that is no family. Each of its
// families has six women born in 1994. All its babies are boys, only men die, and only women migrate.
type handBook struct {
	*provincetest.Book
	w      *provincetest.Fixture
	serial uint32                     // of the last id
	family population.HouseholdOpened // the one whose women migrate
}

func openHandBook(w *provincetest.Fixture, unit uint32, men, families int) *handBook {
	opened := population.Date{Year: 2025, Month: 12, Day: 1}
	b := &handBook{Book: w.Join(unit, opened, men), w: w, serial: 1000} // above the ids that Book gives out

	area := population.AreaDefined{ID: b.newID(), Number: 2, Unit: unit, Hamlet: "Thôn 2", Date: opened}
	w.Write(b.Station, area)
	for n := range families {
		b.family = population.HouseholdOpened{ID: b.newID(), Type: population.KindFamily, Area: area.ID,
			Number: population.HouseholdNumber{Number: uint32(n + 1)}, Date: opened, Period: population.PeriodOf(opened)}
		for range 6 {
			b.family.Members = append(b.family.Members, b.newWoman())
		}
		w.Write(b.Station, b.family)
	}
	return b
}

func (b *handBook) newID() population.ID {
	b.serial++
	return population.NewID(population.Mint(b.Station), b.serial)
}

func (b *handBook) newWoman() population.Member {
	born := population.Date{Year: 1994, Month: 1, Day: 1}
	return population.Member{ID: b.newID(), Facts: population.Facts{Name: "Lê Thị Thử", Sex: population.Female, Born: born}}
}

// migrate writes arrivals and departures on the last day of a month. It may be called once.
func (b *handBook) migrate(month population.Period, arrivals, departures int) {
	for range arrivals {
		b.w.Write(b.Station, population.Arrival{Household: b.family.ID, Member: b.newWoman(), Date: month.Last(), Period: month})
	}
	for _, woman := range b.family.Members[:departures] {
		b.w.Write(b.Station, population.Departure{Household: b.family.ID, Persons: []population.ID{woman.ID}, Date: month.Last(), Period: month})
	}
}

// territory returns the source of the rates of sum, as the narrative report builds it.
func (p province) territory(sum *submissions.Sum) *rates.Territory {
	today := submissions.VietnamDate(p.Fixture.Now())
	region, err := figures.ProvinceTotals(p.t.Context(), p.Source, today, sum.To.Last())
	must(p.t, err)

	var parts []rates.Part
	for _, l := range sum.Lines {
		parts = append(parts, rates.Part{Code: l.Code, Report: l.Report, Complete: l.Reported, Paper: l.Paper})
	}

	return &rates.Territory{
		Today: today,
		Parts: func(m report.Months) []rates.Part {
			if m.From != sum.From || m.To != sum.To {
				return nil
			}
			return parts
		},
		Books: func(code string, m report.Months) *indicator.Sum {
			if code == "" {
				return region.Sum(m.From, m.To)
			}
			commune, _ := region.Find(code)
			return commune.Sum(m.From, m.To)
		},
	}
}

// head returns the part of an edition that the hub sends to the nation.
func (p province) head(period string, number int) summary.Issued {
	var head summary.Issued
	must(p.t, p.Store.ViewDocuments(func(v docstore.Reader) error {
		doc, err := submissions.IssuedReports.Get(v, submissions.IssuedKey(months(period), number))
		head = doc.Value
		return err
	}))
	return head
}
