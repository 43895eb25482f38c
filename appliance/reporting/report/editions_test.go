package report_test

import (
	"fmt"
	"reflect"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
)

func (b *book) due() (due []report.DueEdition) {
	b.view(func(v *register.View) { due = must(report.DueEditions(v)) })
	return due
}

func describe(due []report.DueEdition) (text string) {
	for _, d := range due {
		text += d.String() + ":"
		for _, c := range d.Changes() {
			text += fmt.Sprintf(" %s %s>%s;", c.En, c.Was, c.Is)
		}
		text += "\n"
	}
	return text
}

// signThrough signs the month p, and the quarter and year that end with it.
func (b *book) signThrough(p population.Period) {
	for _, m := range []report.Months{{From: p, To: p}, report.QuarterOf(p), report.YearOf(p)} {
		if m.To == p {
			b.sign(report.Options{From: m.From, To: m.To, Layout: m.Form()}, 1)
		}
	}
}

// signedBook returns a synthetic book whose first months are signed.
func signedBook(t testing.TB, seed int64, persons, months int) *book {
	c, b := synthetic.New(synthetic.Options{Seed: seed, Persons: persons, Mint: mint, Errors: synthetic.TypicalErrorRates()}), newBook(t, 7)
	entries, first := entriesOf(c, 0)
	b.write(append(entries, c.ContraceptionEntries()...)...)
	for p := first; p < first+population.Period(months); p++ {
		var list []population.Entry
		for _, e := range append(c.GenerateMonth(p), c.HealthEvents(p)...) {
			list = append(list, e.Entry)
		}
		b.write(list...)
		b.signThrough(p)
	}
	return b
}

func TestDueEditions(t *testing.T) {
	jan, feb, mar, apr := month("2026-01"), month("2026-02"), month("2026-03"), month("2026-04")
	death := func(person uint32, date string, p population.Period) population.Entry {
		return population.Death{Person: id(person), Date: day(date), Period: p}
	}
	const seq = 2 // of the death
	for _, c := range []struct {
		name  string
		entry population.Entry
		want  []string
	}{
		{"late death", death(3, "2026-02-11", apr), nil},
		{"late marriage", population.Marriage{A: id(4), Date: day("2026-02-11"), Period: apr}, nil},
		{"late method", population.ContraceptionStarted{Person: id(5), Method: 1, How: 1, Date: day("2026-02-11"), Period: apr}, nil},
		{"late pregnancy", population.PregnancyNoticed{Person: id(5), Date: day("2026-02-11"), Period: apr}, nil},
		{"other day", population.Amendment{Target: seq, By: death(2, "2026-02-20", feb)}, nil},
		{"other sex", population.Amendment{Target: seq, By: death(3, "2026-02-10", feb)}, []string{"2026-02", "2026-03", "2026-Q1"}},
		{"other month", population.Amendment{Target: seq, By: death(2, "2026-03-10", mar)}, []string{"2026-02", "2026-03"}},
		{"annulled", population.Annulment{First: seq, Last: seq}, []string{"2026-02", "2026-03", "2026-Q1"}},
		{"written into a closed month", death(3, "2026-03-11", mar), []string{"2026-03", "2026-Q1"}},
		{"manual zero", population.FiguresGiven{Period: mar, Figures: []population.Figure{{What: 1}}}, []string{"2026-Q1"}},
		{"next quarter's figure", population.FiguresGiven{Period: apr, Figures: []population.Figure{{What: 9, Value: 2}}}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			b, wife := newBook(t, 7), member(5, population.RelOther, "Võ Thị Duyên", population.Female, "1995-01-15")
			wife.Marital = population.Married
			b.write(population.HouseholdOpened{ID: id(10), Type: population.KindFamily, Date: jan.First(), Period: jan, Members: []population.Member{
				member(1, population.RelHead, "Lê Văn An", population.Male, "1970-01-15"),
				member(2, population.RelOther, "Lê Văn Tài", population.Male, "1940-01-15"),
				member(3, population.RelOther, "Hà Thị Mận", population.Female, "1952-01-15"),
				member(4, population.RelOther, "Lê Thị Nga", population.Female, "2000-01-15"), wife,
			}}, death(2, "2026-02-10", feb))
			for p := jan; p <= mar; p++ {
				b.signThrough(p)
			}
			b.write(c.entry)
			var got []string
			for _, d := range b.due() {
				got = append(got, d.String())
			}
			if !reflect.DeepEqual(got, c.want) {
				t.Errorf("got\n%swant %v", describe(b.due()), c.want)
			}
		})
	}
}

// BenchmarkDueEditions recounts three years of reports of a usual commune.
func BenchmarkDueEditions(b *testing.B) {
	book, cache := signedBook(b, 1, 27_000, 0), new(facts.Cache)
	view := func(fn func(*register.View)) { book.view(func(v *register.View) { facts.Attach(v, cache); fn(v) }) }
	var entries []population.Entry
	view(func(v *register.View) {
		for p := month("2026-01"); p <= month("2028-12"); p++ {
			for _, m := range []report.Months{{From: p, To: p}, report.QuarterOf(p), report.YearOf(p)} {
				if m.To == p {
					entries = append(entries, report.Sign(must(report.Compute(v, report.Options{From: m.From, To: m.To, Layout: m.Form()}))))
				}
			}
		}
	})
	book.write(entries...)
	b.Run("recount", func(b *testing.B) {
		for b.Loop() {
			view(func(v *register.View) { must(report.DueEditions(v)) })
		}
	})
	b.Run("digest", func(b *testing.B) { // what an EditionCache does after an ordinary save
		for b.Loop() {
			cache.Latest().Digest(month("2028-12"))
		}
	})
}
