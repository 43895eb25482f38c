package paperentry

import (
	"context"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/submissions"
)

// A Line is a commune with its paper report for one period.
type Line struct {
	Commune
	Report *paper.Report `json:"report"` // nil if none was entered

	Hub bool `json:"hub,omitempty"` // the hub of the province has sent figures for the period

	// Unconfirmed is set by List if Report is not added because the book may hold its former commune under another name.
	Unconfirmed bool `json:"unconfirmed,omitempty"`

	// Incomplete is set by List if Report lacks births or the population.
	Incomplete bool `json:"incomplete,omitempty"`

	// Rechecks is set by AddRechecks.
	Rechecks []Recheck `json:"rechecks,omitempty"`

	// Doubt is set by AddDoubts.
	Doubt *submissions.Doubt `json:"book_doubt,omitempty"`
}

// HasFigures reports whether there are stations or a hub to compare the paper report with.
func (l Line) HasFigures() bool { return len(l.Stations) > 0 || l.Hub }

// List returns the communes of a period. It includes those that have a report but have left the province's list,
// so that the report can be withdrawn, and the office's own total if there is one.
func List(ctx context.Context, o Office, m report.Months) ([]Line, error) {
	lines := []Line{}
	err := view(ctx, o, func(p *province) error {
		for _, c := range p.communes(m) {
			lines = append(lines, Line{Commune: c, Hub: p.hasHub(ctx, c.Code, m)})
		}
		layout, _ := p.layout(m) // a period without a form has no reports
		docs, err := paper.Reports.List(p.v, docstore.Range{Prefix: paper.Key("", m)})
		for _, d := range docs {
			if i := slices.IndexFunc(lines, func(l Line) bool { return l.Code == d.Value.Commune }); i >= 0 {
				lines[i].Report = &d.Value
				lines[i].Unconfirmed = !d.Value.Withdrawn && len(p.match(d.Value).Unconfirmed) > 0
				lines[i].Incomplete = !d.Value.Withdrawn && len(formtotals.MissingMainRows(layout, d.Value.Totals)) > 0
			} else {
				lines = append(lines, Line{Commune: communeOf(borders.Unit{Code: d.Value.Commune}), Report: &d.Value})
			}
		}
		return err
	})
	return slices.DeleteFunc(lines, func(l Line) bool { return l.IsOwn() && l.Report == nil }), err
}

// A Form is a commune's form for one period, with the values that the province has.
type Form struct {
	Line
	Name   string `json:"form"`
	Period string `json:"period"`
	Rows   []Row  `json:"rows"`

	// Compare sets these.
	Compared    int  `json:"compared"`    // rows that both sources have for the whole period
	Differences int  `json:"differences"` // among them
	Closed      bool `json:"closed"`      // the station has closed the period
}

// A Row is a row of a Form. A nil value is unknown.
type Row struct {
	Code string `json:"code"`
	i18n.Text
	Heading    bool `json:"heading,omitempty"`
	Paper      *int `json:"paper"`
	Previous   *int `json:"previous"` // on paper, in the period before
	Station    *int `json:"station"`
	Partial    bool `json:"partial,omitempty"` // Station lacks months or persons
	Difference *int `json:"difference"`        // Station − Paper

	Unit    i18n.Text `json:"-"`
	formula string
}

// Read returns a commune's form with its paper values, even if they are withdrawn.
func Read(ctx context.Context, o Office, code string, m report.Months) (f Form, err error) {
	err = view(ctx, o, func(p *province) error {
		layout, err := p.layout(m)
		if err != nil {
			return err
		}
		f.Name, f.Period = layout.Form, m.String()
		f.Commune, err = p.commune(code, m)
		d := p.stored(f.Code, m)
		if d.Found() {
			f.Report = &d.Value
		} else if err != nil {
			return err
		}
		f.Hub = p.hasHub(ctx, f.Code, m)
		previous := p.totals(f.Code, m.Step(-1))
		for _, r := range layout.Rows {
			row := Row{Code: r.Code, Text: i18n.Text{Vi: r.Vi, En: r.En}, Unit: i18n.Text{Vi: r.UnitVi, En: r.UnitEn}, Heading: r.Heading, formula: r.Formula}
			if n, ok := d.Value.Totals[r.Formula]; ok {
				row.Paper = &n
			}
			if n, ok := previous[r.Formula]; ok {
				row.Previous = &n
			}
			f.Rows = append(f.Rows, row)
		}
		return nil
	})
	return f, err
}

// Compare is like Read, and adds the values of the province's hub or the commune's stations, even if their books do not count yet.
func Compare(ctx context.Context, o Office, code string, m report.Months) (Form, error) {
	f, err := Read(ctx, o, code, m)
	if err != nil || !f.HasFigures() {
		return f, err
	}
	var own *submissions.Line
	err = view(ctx, o, func(p *province) error {
		own = p.ownFigures(ctx, submissions.WithAllBooks(p.figures), code, m)
		return nil
	})
	if err != nil || own == nil {
		return f, err
	}
	f.Closed = own.Closed
	lacksCommunes := f.Hub && !own.Reported
	counted := own.Report.Rows
	for i := range f.Rows {
		row := &f.Rows[i]
		k := slices.IndexFunc(counted, func(r report.Row) bool { return r.Formula == row.formula })
		if k < 0 || counted[k].Cell() == "" {
			continue
		}
		incomplete := counted[k].Incomplete || lacksCommunes
		row.Station, row.Partial = new(counted[k].Value), incomplete || counted[k].Unclassified > 0
		if row.Paper != nil && !incomplete {
			row.Difference = new(*row.Station - *row.Paper)
			f.Compared++
			if *row.Difference != 0 {
				f.Differences++
			}
		}
	}
	return f, nil
}
