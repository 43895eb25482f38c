package submissions

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
)

// A Doubt is the open question whether a commune's books or its paper count: the books have closed a month with
// a population that differs by a tenth from that of the nearest form. The commune is incomplete in that month
// until the province answers with a paper.BookStart.
type Doubt struct {
	Commune borders.Unit      `json:"commune"` // in the borders of Month
	Month   population.Period `json:"month"`
	Form    string            `json:"form_period"`
	paper.Gap

	stations []journal.Station
}

// Text returns the question.
func (d Doubt) Text() i18n.Text {
	form, _ := report.ParseMonths(d.Form) // a stored report has a valid period
	return i18n.Sprintf("%s: sổ có %d người, báo cáo giấy %s ghi %d. Tính theo sổ hay theo giấy?",
		"%s: the book has a population of %d, and the paper report of %s has %d. Which one counts?",
		d.Commune.Title(), d.Book, formtotals.PeriodName(form), d.Paper)
}

// Concerns reports whether a station holds one of the books in doubt.
func (d Doubt) Concerns(s journal.Station) bool { return slices.Contains(d.stations, s) }

// doubtReach is the number of months before and after a form to which its population applies. Monthly forms
// have none, and some communes send only the yearly one.
const doubtReach = 12

// OpenDoubts returns the doubts that keep communes incomplete in the months m: the latest of each commune.
// Only a hub has any.
func OpenDoubts(ctx context.Context, s Source, m report.Months) (list []Doubt, err error) {
	err = s.View(ctx, func(v View) error {
		all, err := Doubts(v, m)
		list = LatestDoubts(all)
		return err
	})
	return list, err
}

// LatestDoubts returns the last doubt of each commune in a result of [Doubts].
func LatestDoubts(all []Doubt) (list []Doubt) {
	for _, d := range all {
		if i := slices.IndexFunc(list, func(o Doubt) bool { return o.Commune.Code == d.Commune.Code }); i >= 0 {
			list[i] = d
		} else {
			list = append(list, d)
		}
	}
	return list
}

// Doubts returns the doubts about each of the months m, earliest first. unsaved has the populations of reports
// that are about to be saved.
func Doubts(v View, m report.Months, unsaved ...paper.Population) (list []Doubt, _ error) {
	base := hubReaderOf(v)
	if base == nil {
		return nil, nil
	}
	r := &hubReader{h: base.h, v: base.v, allBooks: base.allBooks, doubts: doubtFinder{unsaved: unsaved}}
	for p := m.From; p <= min(m.To, population.PeriodOf(r.today())); p++ {
		more, err := r.doubtsIn(p)
		if err != nil {
			return nil, err
		}
		list = append(list, more...)
	}
	return list, nil
}

// A doubtFinder caches what a hubReader needs to find doubts.
type doubtFinder struct {
	unsaved []paper.Population

	forms   []paper.Population
	changes []borders.Change
	lands   map[int]*borders.Map // by the number of changes that precede them
	found   map[population.Period][]Doubt
}

func (r *hubReader) loadDoubtFinder() error {
	f := &r.doubts
	if f.found != nil {
		return nil
	}
	stored, err1 := paper.Populations(r.v)
	changes, err2 := r.Changes()
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	isReplaced := func(p paper.Population) bool {
		return slices.ContainsFunc(f.unsaved, func(u paper.Population) bool { return u.Commune == p.Commune && u.Months == p.Months })
	}
	f.forms = append(slices.DeleteFunc(stored, isReplaced), f.unsaved...)
	f.changes = changes
	f.lands = make(map[int]*borders.Map)
	f.found = make(map[population.Period][]Doubt)
	return nil
}

func (r *hubReader) doubtedMonths(k source) (months []population.Period, _ error) {
	for p := max(k.months.From, k.First); k.Peopled && p <= min(k.months.To, k.Closed); p++ {
		doubts, err := r.doubtsIn(p)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(doubts, func(d Doubt) bool { return d.Concerns(k.Station) }) {
			months = append(months, p)
		}
	}
	return months, nil
}

func (r *storedReader) doubtedMonths(k source) ([]population.Period, error) {
	isOutside := func(p population.Period) bool { return p < k.months.From || p > k.months.To }
	return slices.DeleteFunc(slices.Clone(k.station.Doubted), isOutside), nil
}

// doubtsIn returns the doubts about the month p, by commune code.
func (r *hubReader) doubtsIn(p population.Period) (list []Doubt, err error) {
	if err := r.loadDoubtFinder(); err != nil {
		return nil, err
	}
	f := &r.doubts
	if list, ok := f.found[p]; ok {
		return list, nil
	}
	nearest := f.nearestForms(p)
	if len(nearest) == 0 {
		f.found[p] = nil
		return nil, nil
	}
	done := slices.DeleteFunc(slices.Clone(f.changes), func(c borders.Change) bool { return population.PeriodOf(c.Day) > p })
	if f.lands[len(done)] == nil {
		if f.lands[len(done)], err = r.Map(p.Last()); err != nil {
			return nil, err
		}
	}
	land := f.lands[len(done)]
	books, err := communeView{r}.registersOf(land, report.Months{From: p, To: p})
	if err != nil {
		return nil, err
	}
	parts := make(map[string]int) // the persons of former communes that report separately
	for code, form := range nearest {
		commune, _, _ := paper.CutPart(code)
		if whole := successor(done, commune); whole != code {
			parts[whole] += form.Persons
		}
	}
	for _, c := range land.Communes {
		form, ok := nearest[c.Code]
		if !ok || !complete(books[c.Code]) { // a form takes precedence over books that are open or lack a part
			continue
		}
		d := Doubt{Commune: c.Unit, Month: p, Form: form.Months.String(), Gap: paper.Gap{Paper: form.Persons}}
		if d.Book, err = r.populationOf(land, c.Code, books[c.Code], p); err != nil {
			return nil, err
		}
		accepted := false
		for _, k := range books[c.Code] {
			d.stations = append(d.stations, k.Station)
			accepted = accepted || slices.ContainsFunc(r.accepted[k.Station], func(g paper.Gap) bool { return g.Covers(d.Gap) })
		}
		withParts := paper.Gap{Book: d.Book + parts[c.Code], Paper: d.Paper}
		if d.IsWide() && withParts.IsWide() && !accepted {
			list = append(list, d)
		}
	}
	f.found[p] = list
	return list, nil
}

// nearestForms returns the population that applies to the month p, by paper.Report.Commune.
func (f *doubtFinder) nearestForms(p population.Period) map[string]paper.Population {
	outside := func(form paper.Population) int { return max(0, int(form.From)-int(p), int(p)-int(form.To)) }
	fromEnd := func(form paper.Population) int { return max(int(form.To)-int(p), int(p)-int(form.To)) }
	nearest := make(map[string]paper.Population)
	for _, form := range f.forms {
		commune, _, _ := paper.CutPart(form.Commune)
		changesBorders := func(c borders.Change) bool {
			month := population.PeriodOf(c.Day)
			return min(p, form.To) < month && month <= max(p, form.To) && c.Alters(commune)
		}
		if outside(form) > doubtReach || slices.ContainsFunc(f.changes, changesBorders) {
			continue
		}
		best, ok := nearest[form.Commune]
		if !ok || cmp.Or(outside(form)-outside(best), fromEnd(form)-fromEnd(best)) < 0 {
			nearest[form.Commune] = form
		}
	}
	return nearest
}

// populationOf returns the persons that the books have in a commune at the end of the month p.
func (r *hubReader) populationOf(land *borders.Map, code string, books []source, p population.Period) (n int, _ error) {
	for _, k := range books {
		share := land.Of(k.Station)
		series, _, err := r.series(k.station, share, population.PeriodOf(r.today()))
		if err != nil {
			return 0, err
		}
		for commune, s := range series {
			if cmp.Or(commune, share.Commune) == code {
				n += s.At(p).Stock.Total()
			}
		}
	}
	return n, nil
}

// isDoubted reports whether a [Doubt] concerns a commune with the given registers.
func isDoubted(books []source) bool {
	return slices.ContainsFunc(books, func(k source) bool { return k.doubted })
}
