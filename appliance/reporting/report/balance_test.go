package report_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
)

// entriesOf returns all entries of a commune for a number of months.
func entriesOf(c *synthetic.Commune, months int) (entries []population.Entry, from population.Period) {
	for _, e := range c.Areas {
		entries = append(entries, e)
	}
	for _, e := range c.Users {
		entries = append(entries, e)
	}
	for _, e := range c.Households {
		entries = append(entries, e)
	}
	from = population.PeriodOf(c.Options().Start)
	for p := from; p < from+population.Period(months); p++ {
		for _, e := range c.GenerateMonth(p) {
			entries = append(entries, e.Entry)
		}
	}
	return entries, from
}

// scopes lists the commune, and every area, hamlet and collaborator of it.
func scopes(v *register.View) []report.Scope {
	list := []report.Scope{{}}
	seen := make(map[report.Scope]bool)
	for _, a := range v.Areas() {
		for _, s := range []report.Scope{{Area: a.ID}, {Hamlet: a.Hamlet}, {Collaborator: a.Collaborator}} {
			if !s.Whole() && !seen[s] {
				seen[s] = true
				list = append(list, s)
			}
		}
	}
	return list
}

// TestBalance checks, for synthetic communes and all periods and scopes, that the balance holds
// by sex and age, that start and end match a direct count of persons, and that the rows match a
// direct count of entries. TRAMXA_LONG=1 uses 200 communes and one of 27,000 persons.
func TestBalance(t *testing.T) {
	flavours := []synthetic.Region{synthetic.GiaLai, synthetic.ThaiBinh, synthetic.DongNai}
	communes := len(flavours)
	if os.Getenv("TRAMXA_LONG") != "" {
		communes = 200
		balances(t, synthetic.Options{Seed: 1, Persons: 27_000, Flavour: synthetic.GiaLai}, 3)
	}
	for n := range communes {
		balances(t, synthetic.Options{Seed: int64(n + 1), Persons: 700, Flavour: flavours[n%len(flavours)]}, 9)
	}
}

// balances checks the reports of one commune over some months.
func balances(t *testing.T, o synthetic.Options, months int) {
	t.Helper()
	o.Mint, o.Errors = mint, synthetic.TypicalErrorRates()
	c := synthetic.New(o)
	entries, first := entriesOf(c, months)
	end := first + population.Period(months)
	b := newBook(t, 7)
	b.write(entries...)
	b.view(func(v *register.View) {
		for _, s := range scopes(v) {
			for from := first; from < end; from += 3 {
				for _, to := range []population.Period{from, from + 2} {
					r := compute(t, v, report.Options{From: from, To: to, Scope: s})
					checkStock(t, v, r)
					if s.Whole() {
						checkRows(t, v, r, entries)
					}
				}
			}
		}
		checkParts(t, v, first)
		r := compute(t, v, report.Options{From: first, To: end - 1})
		if value(r, "end") != c.PersonCount() {
			t.Errorf("seed %d: the generator counts %d persons, the report %d: %v", o.Seed, c.PersonCount(), value(r, "end"), summary(r))
		}
	})
}

func compute(t *testing.T, v *register.View, o report.Options) *report.Report {
	t.Helper()
	r, err := report.Compute(v, o)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Check(); err != nil {
		t.Fatalf("%s–%s %+v: %v", o.From, o.To, o.Scope, err)
	}
	return r
}

func line(r *report.Report, term string) report.Count {
	for _, l := range r.Balance {
		if l.Term == term {
			return l.Count
		}
	}
	panic("no term " + term)
}

func value(r *report.Report, term string) int { return line(r, term).Total }

func summary(r *report.Report) (s string) {
	for _, l := range r.Balance {
		s += fmt.Sprintf("%s %d ", l.Term, l.Total)
	}
	return s
}

// checkStock recounts start and end from the persons' stays and the areas of their households.
func checkStock(t *testing.T, v *register.View, r *report.Report) {
	t.Helper()
	houses := make(map[population.ID]*population.Household)
	if err := v.Households(func(h *population.Household) bool { houses[h.ID] = h; return true }); err != nil {
		t.Fatal(err)
	}
	areas := make(map[population.ID]*population.Area)
	for _, a := range v.Areas() {
		areas[a.ID] = a
	}
	in := func(p *population.Person, per population.Period) bool {
		for _, s := range p.Stays {
			unborn := (s.In == population.CauseBirth || s.In == population.CauseRegistered) && population.PeriodOf(p.Born) > per
			if s.FromPer > per || population.PeriodOf(s.From) > per || unborn {
				return false
			}
			if s.Out != population.CauseNone && s.ToPer <= per && population.PeriodOf(s.To) <= per {
				continue
			}
			if r.Scope.Whole() {
				return true
			}
			h := houses[s.Household]
			if h == nil {
				return false
			}
			area := h.Moves[0].Area
			for _, m := range h.Moves {
				if m.FromPer <= per {
					area = m.Area
				}
			}
			a := areas[area]
			return a != nil && (r.Scope.Area == 0 || a.ID == r.Scope.Area) &&
				(r.Scope.Hamlet == "" || a.Hamlet == r.Scope.Hamlet) && (r.Scope.Collaborator == 0 || a.Collaborator == r.Scope.Collaborator)
		}
		return false
	}
	var start, end report.Count
	count := func(c *report.Count, sex population.Sex) {
		c.Total++
		switch sex {
		case population.Male:
			c.Male++
		case population.Female:
			c.Female++
		default:
			c.Unknown++
		}
	}
	children := 0
	err := v.Persons(func(p *population.Person) bool {
		if in(p, r.From-1) {
			count(&start, p.Sex)
		}
		if in(p, r.To) {
			count(&end, p.Sex)
			if p.Born.Year != 0 && p.Born.First().Before(r.To.Last().AddDays(1)) == population.Yes {
				if _, age := p.Born.First().AgeOn(r.To.Last()); age < 5 {
					children++
				}
			}
		}
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	if start != line(r, "start") || end != line(r, "end") {
		t.Fatalf("%s–%s %+v: counted %+v at the start and %+v at the end, the report has %+v and %+v",
			r.From, r.To, r.Scope, start, end, line(r, "start"), line(r, "end"))
	}
	if r.Ages[0].End.Total != children {
		t.Fatalf("%s–%s %+v: %d children under 5, the report has %d", r.From, r.To, r.Scope, children, r.Ages[0].End.Total)
	}
	var byHamlet report.Count
	for _, h := range r.Hamlets {
		byHamlet.Total, byHamlet.Male, byHamlet.Female, byHamlet.Unknown = byHamlet.Total+h.Total, byHamlet.Male+h.Male, byHamlet.Female+h.Female, byHamlet.Unknown+h.Unknown
	}
	if byHamlet != end {
		t.Fatalf("%s–%s %+v: hamlets have %+v, the end %+v", r.From, r.To, r.Scope, byHamlet, end)
	}
}

// checkRows recounts the rows from the entries.
func checkRows(t *testing.T, v *register.View, r *report.Report, entries []population.Entry) {
	t.Helper()
	want := make(map[string]int)
	for _, e := range entries {
		if p := e.Counted(); p < r.From || p > r.To {
			continue
		}
		switch e := e.(type) {
		case population.HouseholdOpened:
			want["registered"] += len(e.Members)
		case population.PersonRegistered:
			want["registered"]++
		case population.Birth:
			want["4"]++
			want[map[population.Sex]string{population.Male: "4.1", population.Female: "4.2"}[e.Child.Sex]]++
			if e.Order == 2 {
				want["4.3"]++
			}
			if e.Order > 2 {
				want["4.4"]++
			}
			if m := v.Person(e.Child.Mother); m != nil {
				if _, age := m.Born.AgeOn(e.Child.Born); age < 20 {
					want["4.5"]++
				}
			}
		case population.Death:
			want["5"]++
		case population.Marriage:
			for _, id := range []population.ID{e.A, e.B} {
				p := v.Person(id)
				if p == nil {
					continue
				}
				want["6"]++
				if _, age := p.Born.AgeOn(e.Date); p.Sex == population.Male && age < 20 || p.Sex == population.Female && age < 18 {
					want["6.1"]++
				}
				if e.Kin {
					want["6.2"]++
				}
			}
			if e.Counselled {
				want["7"]++
			}
		case population.Divorce:
			for _, id := range []population.ID{e.A, e.B} {
				if id != 0 {
					want["8"]++
				}
			}
		case population.Arrival:
			want["9"]++
		case population.Departure:
			want["10"] += len(e.Persons)
		case population.ScopeCorrection:
			want[[...]string{"", "missed", "double", "out_of_scope"}[e.Scope]]++
		}
	}
	for _, row := range compute(t, v, report.Options{From: r.From, To: r.To, Layout: "02-DSX"}).Rows {
		if no, _, _ := strings.Cut(row.Code, "."); row.Heading || len(no) == 1 && no < "4" || len(no) == 2 && no > "10" {
			continue // stocks and health, which the entries do not have
		}
		if row.Value != want[row.Code] {
			t.Fatalf("%s–%s row %s (%s): %d, the entries say %d", r.From, r.To, row.Code, row.En, row.Value, want[row.Code])
		}
	}
	for _, term := range []string{"registered", "missed", "double", "out_of_scope"} {
		if value(r, term) != want[term] {
			t.Fatalf("%s–%s %s: %d, the entries say %d", r.From, r.To, term, value(r, term), want[term])
		}
	}
	if value(r, "moved_in") != 0 || value(r, "moved_out") != 0 {
		t.Fatalf("%s–%s: moves inside the commune count for the commune", r.From, r.To)
	}
}

// checkParts checks that the areas add up to the commune, so that every person is in exactly one area.
func checkParts(t *testing.T, v *register.View, first population.Period) {
	t.Helper()
	o := report.Options{From: first + 1, To: first + 8}
	whole := compute(t, v, o)
	sum := make([]int, len(whole.Rows))
	for _, a := range v.Areas() {
		o.Scope = report.Scope{Area: a.ID}
		for i, row := range compute(t, v, o).Rows {
			sum[i] += row.Value
		}
	}
	for i, row := range whole.Rows {
		if row.Value != sum[i] {
			t.Fatalf("row %s (%s): %d, the areas have %d", row.Code, row.En, row.Value, sum[i])
		}
	}
}

// People must return as many persons as each number counts.
func TestPeopleMatchesCounts(t *testing.T) {
	c := synthetic.New(synthetic.Options{Seed: 8, Persons: 600, Mint: mint, Errors: synthetic.TypicalErrorRates()})
	entries, first := entriesOf(c, 4)
	b := newBook(t, 7)
	b.write(entries...)
	b.view(func(v *register.View) {
		for i, s := range append(scopes(v)[:3], report.Scope{}, report.Scope{}) {
			o := report.Options{From: first + 1, To: first + 3, Scope: s, Layout: []string{"", "", "", report.Form02DSX, report.Form03DSX}[i]}
			r := compute(t, v, o)
			open := func(code string, want int) {
				ids, err := report.People(v, o, code)
				if err != nil || len(ids) != want {
					t.Errorf("%s opens to %d persons, it says %d (%v)", code, len(ids), want, err)
				}
			}
			for _, row := range r.Rows {
				if !row.Heading && !strings.HasPrefix(row.Formula, "figure") { // collaborators are no persons of the book
					open(row.Code, row.Value)
				}
			}
			for _, l := range r.Balance {
				open("balance."+l.Term, l.Total)
			}
		}
		if _, err := report.People(v, report.Options{From: first}, "99"); err == nil {
			t.Error("a number that is not in the form opens")
		}
	})
}

func BenchmarkCompute(b *testing.B) {
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: 60_000, Mint: mint})
	entries, first := entriesOf(c, 2)
	bk := newBook(b, 7)
	bk.write(entries...)
	b.ResetTimer()
	for range b.N {
		bk.view(func(v *register.View) {
			if _, err := report.Compute(v, report.Options{From: first + 1}); err != nil {
				b.Fatal(err)
			}
		})
	}
}
