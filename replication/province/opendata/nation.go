package opendata

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// Nation publishes the open data of the nation, its regions and its provinces. It is safe for concurrent use.
//
// A province's rows are those that its hub would publish from the same data, unless the nation's report takes
// the province from paper or from an edition.
type Nation struct {
	Store  docstore.Store
	Scopes func(context.Context) ([]submissions.Scope, error) // see submissions.Archive.Scopes
	Now    func() time.Time

	Editions bool // take the totals from the nation's edition, or else from those of the provinces
}

// Preview builds the open data file of a past year without publishing it.
func (n *Nation) Preview(ctx context.Context, m report.Months) (Edition, []byte, error) {
	today, year := submissions.VietnamDate(n.Now()), m.From.Year()
	if m != Year(year) {
		return Edition{}, nil, i18n.Errorf("Trung ương chỉ công bố theo năm. Hãy ghi một năm đã hết.", "the nation publishes only years: give a year that is over")
	}
	all, err := n.Scopes(ctx)
	if err != nil {
		return Edition{}, nil, err
	}
	explain := func(err error) error {
		for _, s := range all {
			if s.Level == coverage.Nation {
				return explainYear(ctx, s.Source, today, err)
			}
		}
		return err
	}
	if err := checkYear(year, today); err != nil {
		return Edition{}, nil, explain(err)
	}
	official, err := n.official(ctx, all[0].Source, m)
	if err != nil {
		return Edition{}, nil, err
	}
	values, states := make(map[string]counts), make(map[string]coverage.Counts)
	books := make(map[string]coverage.Counts) // states without carried totals and paper
	for _, s := range all {
		if s.Level != coverage.Province {
			continue
		}
		p, err := read(ctx, s.Source, today, m)
		if err == nil {
			values[s.Code], states[s.Code], books[s.Code] = p.sum, p.cover.States, p.books.States
		} else if !errors.As(err, new(*i18n.Error)) { // otherwise no commune has figures
			return Edition{}, nil, fmt.Errorf("province %s: %w", s.Code, err)
		}
		i := slices.IndexFunc(official.Lines, func(l submissions.Line) bool { return l.Code == s.Code })
		if i < 0 {
			continue
		}
		l := official.Lines[i]
		if official.Cover.Edition == nil && l.Edition == 0 && l.Communes.PaperProvinces == 0 {
			states[s.Code] = withUnlisted(states[s.Code], l)
			books[s.Code] = withUnlisted(books[s.Code], l)
			continue
		}
		// The nation has only the total of an edition or of a form.
		delete(values, s.Code)
		if hasFigures(l) {
			values[s.Code] = communeOf(l, false).counts
		}
		states[s.Code] = l.Communes
		if l.Communes.Closed <= books[s.Code].Closed {
			books[s.Code] = l.Communes
		}
	}
	if len(values) == 0 {
		return Edition{}, nil, explain(i18n.Errorf("Chưa tỉnh nào có số liệu năm %d.", "no province has figures of %d", year))
	}
	e := Edition{Year: year, Counted: today, Signed: official.Cover.Edition.Issue()}
	rows := [][]string{header}
	for _, s := range all {
		if s.Level == coverage.Regions {
			continue
		}
		c := statesOf(s, states)
		closed := statesOf(s, books).Closed
		u := unit{level: cmp.Or(string(s.Level), "province"), code: s.Unit, name: withoutComma(c.Title(s.Name).Vi)}
		if n := c.Total(); n > 0 {
			u.complete = closed == n
			u.covered = c.Reported() == n
		}
		if c.WithFigures() == 0 {
			u.name = s.Name
		}
		if s.Level == coverage.Nation {
			e.Place, e.Communes, e.Complete = u.name, c.Total(), closed
			e.Paper, e.PaperComplete = c.Paper, max(0, c.Reported()-closed)
		}
		var sum counts
		known := false
		for _, code := range s.Provinces {
			c, ok := values[code]
			sum.add(c)
			known = known || ok
		}
		rows = append(rows, u.rows(m, &sum, slices.Concat(sum.tables()...), known)...)
	}
	csv, err := e.encode(rows)
	return e, csv, err
}

// withUnlisted adds to c the communes that a province's line has and the list of its hub lacks.
func withUnlisted(c coverage.Counts, l submissions.Line) coverage.Counts {
	if c.Total() > 0 {
		c.NotJoined += max(0, l.Communes.Total()-c.Total())
	}
	return c
}

// official returns the nation's report for m. It has no lines if the year is older than the forms.
func (n *Nation) official(ctx context.Context, whole submissions.Source, m report.Months) (*submissions.Sum, error) {
	if n.Editions {
		whole = editions.Office{Store: n.Store, Source: whole, Now: n.Now}.Signed()
	}
	sum, err := submissions.Aggregate(ctx, whole, submissions.Query{Months: m})
	if errors.Is(err, report.ErrLayout) || err == nil && sum.Form != m.Form() {
		return &submissions.Sum{Report: &report.Report{Cover: new(report.Cover)}}, nil
	}
	return sum, err
}

// statesOf counts the parts of s by state, given the states of each province's communes.
func statesOf(s submissions.Scope, communes map[string]coverage.Counts) coverage.Counts {
	if s.Level == coverage.Province {
		return communes[s.Code]
	}
	c := coverage.Counts{Level: s.Level}
	for _, code := range s.Provinces {
		p := communes[code]
		c.Add(p.State())
		c.AddCommunes(p)
		if p.Paper > 0 {
			c.AddPaper(p.State(), p.Paper, p.Reported() == p.Total())
		}
	}
	return c
}

// Publish builds and publishes a year's file. It fails if the year is already published or, unless
// incomplete is set, if a province is not complete.
func (n *Nation) Publish(ctx context.Context, by string, m report.Months, incomplete bool) (Edition, error) {
	e, csv, err := n.Preview(ctx, m)
	if err != nil {
		return e, err
	}
	if e.Reported() < e.Communes && !incomplete {
		return e, i18n.Errorf("Mới có %d trong %d tỉnh, thành phố đủ số liệu cả năm. Hãy chờ, hoặc chọn công bố dù chưa đủ.",
			"only %d of %d provinces are complete for the whole year: wait, or publish it as incomplete", e.Reported(), e.Communes)
	}
	return e, store(ctx, n.Store, staff.Entry{At: n.Now(), Who: by}, e, csv)
}

// Withdraw removes the published file of a year.
func (n *Nation) Withdraw(ctx context.Context, by string, m report.Months) error {
	return remove(ctx, n.Store, staff.Entry{At: n.Now(), Who: by}, m)
}
