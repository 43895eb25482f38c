package reportpages

import (
	"errors"
	"net/http"
	"slices"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages/pagekit"
)

// writesFigures reports whether this station writes such entries yet.
func (s *Pages) writesFigures() bool {
	return population.KindFiguresGiven.Level() <= max(1, int(s.Status().Level))
}

// figuresPart is what one form wants of the office, with how it was the time before.
type figuresPart struct {
	months report.Months
	wanted []report.Wanted
	before []report.Wanted
}

// figuresOf is what the reports want of a quarter: those of the quarterly form, and with
// the last one what only the yearly form has.
func figuresOf(book *register.View, quarter report.Months) ([]figuresPart, error) {
	spans := []report.Months{quarter}
	if quarter.To.Month() == 12 {
		spans = append(spans, report.YearOf(quarter.To))
	}
	var parts []figuresPart
	for _, m := range spans {
		p := figuresPart{months: m}
		var err error
		if p.wanted, err = report.WantedOf(book, m); err != nil {
			return nil, err
		}
		if p.before, err = report.WantedOf(book, m.Step(-1)); err != nil && !errors.Is(err, report.ErrLayout) {
			return nil, err
		}
		for _, other := range parts {
			p.wanted = slices.DeleteFunc(p.wanted, func(w report.Wanted) bool { return find(other.wanted, w.What) != nil })
		}
		parts = append(parts, p)
	}
	return parts, nil
}

func find(list []report.Wanted, what population.Code) *report.Wanted {
	if i := slices.IndexFunc(list, func(w report.Wanted) bool { return w.What == what }); i >= 0 {
		return &list[i]
	}
	return nil
}

// missing counts what the office has still to say of a quarter.
func missing(parts []figuresPart) (n int) {
	for _, p := range parts {
		for _, w := range p.wanted {
			if !w.Known {
				n++
			}
		}
	}
	return n
}

// FigureTodos are those of the quarter that ended last, if anything happened in it.
func (s *Pages) FigureTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	if !s.writesFigures() {
		return nil, nil
	}
	quarter, happened := report.QuarterOf(s.ThisMonth()).Step(-1), false
	for p := quarter.From; p <= quarter.To && !happened; p++ {
		if err := book.EntriesOfPeriod(p, func(population.Located) bool { happened = true; return false }); err != nil {
			return nil, err
		}
	}
	if !happened {
		return nil, nil
	}
	parts, err := figuresOf(book, quarter)
	if errors.Is(err, report.ErrLayout) {
		return nil, nil
	}
	n := missing(parts)
	if err != nil || n == 0 {
		return nil, err
	}
	return []pagekit.Todo{{Text: v.Text("todo.figures", "period", reports.MonthsName(v.Words, quarter), "n", n), Href: pagekit.FiguresURL(quarter)}}, nil
}

// figuresLink leads from a report to what the office has to say for it; nil where it has
// nothing to say, or the user may not.
func (s *Pages) figuresLink(v *localui.Visit, book *register.View, m report.Months) (*localui.Link, error) {
	if m.From == m.To || m.Form() == "" || !pagekit.MayWrite(v.User) || !s.writesFigures() {
		return nil, nil
	}
	quarter := report.QuarterOf(m.To)
	parts, err := figuresOf(book, quarter)
	if err != nil {
		return nil, err
	}
	l := &localui.Link{Href: pagekit.FiguresURL(quarter), Label: v.Text("figures.title")}
	if n := missing(parts); n > 0 {
		l.Label = v.Text("figures.link_missing", "n", n)
	}
	return l, nil
}

// figuresBody is the page.
type figuresBody struct {
	Ky, Name   string
	Prev, Next string
	Parts      []figuresTable
	Proposes   bool
	Key        string
	By         uint32
	Saved      uint64 // the entry written just before
	Again      bool   // it answers a form sent
	Message    string
	Findings   []pagekit.Finding
	Back       string
}

type figuresTable struct {
	Title, Before string
	Rows          []figureRow
}

// figureRow is one number. Was is what the form said was given when it was opened: only
// what differs from it is written.
type figureRow struct {
	Row, Label, Code string
	State            bool
	Before           string
	Value, Was       string
	Proposed         bool
	Fault            string
}

// quarterAsked is the quarter that the address names; without one, that of last month.
func (s *Pages) quarterAsked(r *http.Request) (report.Months, error) {
	ky := r.URL.Query().Get("ky")
	if ky == "" {
		return report.QuarterOf(s.ThisMonth().Prev()), nil
	}
	m, err := report.ParseMonths(ky)
	if err != nil {
		return m, localui.ErrNotFound
	}
	return report.QuarterOf(m.To), nil
}

func (s *Pages) figuresPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := figuresBody{}
	if n, err := strconv.ParseUint(r.URL.Query().Get("saved"), 10, 64); err == nil {
		b.Saved = n
	}
	return s.figuresShow(w, r, v, http.StatusOK, b, nil)
}

// figuresShow writes the page; after a form that was not recorded with all that was typed
// and what is wrong with it, by code.
func (s *Pages) figuresShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b figuresBody, faults map[population.Code]string) error {
	quarter, err := s.quarterAsked(r)
	if err != nil {
		return err
	}
	if !s.writesFigures() {
		return localui.ErrNotFound
	}
	if b.Key == "" {
		if b.Key, err = s.NewFormKey(v); err != nil {
			return err
		}
	}
	b.Ky, b.Name, b.By = quarter.String(), reports.MonthsName(v.Words, quarter), v.User.Number
	b.Prev, b.Next, b.Back = pagekit.FiguresURL(quarter.Step(-1)), pagekit.FiguresURL(quarter.Step(1)), pagekit.ReportURL(quarter, "")
	err = s.View(r.Context(), func(book *register.View) error {
		if e, _ := book.Entry(b.Saved); e == nil || e.Kind() != population.KindFiguresGiven {
			b.Saved = 0 // never "saved" of what is not in the book
		}
		parts, err := figuresOf(book, quarter)
		if err != nil {
			return err
		}
		for _, p := range parts {
			t := figuresTable{Title: v.Text("figures.year", "period", reports.MonthsName(v.Words, p.months)), Before: reports.MonthsName(v.Words, p.months.Step(-1))}
			if p.months == quarter {
				t.Title = v.Text("figures.quarter", "period", b.Name)
			}
			for _, wanted := range p.wanted {
				row := figureOf(v.Words, wanted, find(p.before, wanted.What))
				if b.Again {
					row.Value, row.Was, row.Proposed = r.PostForm.Get("so."+row.Code), r.PostForm.Get("cu."+row.Code), false
				}
				row.Fault = faults[wanted.What]
				b.Proposes = b.Proposes || row.Proposed
				t.Rows = append(t.Rows, row)
			}
			if len(t.Rows) > 0 {
				b.Parts = append(b.Parts, t)
			}
		}
		return nil
	})
	if err != nil {
		return s.noForm(w, v, b.Name, err)
	}
	return s.Show(w, v, status, "figures", v.Text("figures.title")+" · "+b.Name, b)
}

// figureOf is the row of a figure. A state that was not given for these months is
// proposed as it was.
func figureOf(w localui.Words, f report.Wanted, before *report.Wanted) figureRow {
	row := figureRow{Row: f.Line.Code, Label: w.Code("figure", f.What), Code: strconv.Itoa(int(f.What)), State: f.State}
	if row.Label == "" { // a new form wants something new
		if row.Label = f.Line.Vi; w.Lang == "en" {
			row.Label = f.Line.En
		}
	}
	if f.CountsCommunes() {
		row.Label += " " + w.Text("figures.commune")
	}
	if before != nil && before.Known {
		row.Before = w.Num(before.Value)
	}
	if f.Known {
		row.Value = w.Num(f.Value)
	}
	if f.Given {
		row.Was = row.Value
	} else {
		row.Proposed = row.Value != ""
	}
	return row
}
