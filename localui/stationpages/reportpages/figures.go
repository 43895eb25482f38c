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
	"tramxa/localui/stationpages/pagekit"
)

// figuresPart holds the hand-entered figures that one report needs, and their values in the previous period.
type figuresPart struct {
	months report.Months
	wanted []report.ManualFigure
	before []report.ManualFigure
}

// figuresOf returns the manual figures needed for a quarter: those of the quarterly form and,
// in the last quarter, those found only on the yearly form.
func figuresOf(book *register.View, quarter report.Months) ([]figuresPart, error) {
	spans := []report.Months{quarter}
	if quarter.To.Month() == 12 {
		spans = append(spans, report.YearOf(quarter.To))
	}
	var parts []figuresPart
	for _, m := range spans {
		p := figuresPart{months: m}
		var err error
		if p.wanted, err = report.ManualFigures(book, m); err != nil {
			return nil, err
		}
		if p.before, err = report.ManualFigures(book, m.Step(-1)); err != nil && !errors.Is(err, report.ErrLayout) {
			return nil, err
		}
		for _, other := range parts {
			p.wanted = slices.DeleteFunc(p.wanted, func(w report.ManualFigure) bool { return find(other.wanted, w.What) != nil })
		}
		parts = append(parts, p)
	}
	return parts, nil
}

func find(list []report.ManualFigure, what population.Code) *report.ManualFigure {
	if i := slices.IndexFunc(list, func(w report.ManualFigure) bool { return w.What == what }); i >= 0 {
		return &list[i]
	}
	return nil
}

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

// FigureTodos returns the home page's to-do line for the hand-entered figures that the last quarter's
// report lacks, if that quarter has entries.
func (s *Pages) FigureTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	if !s.CanRecord(population.KindFiguresGiven) {
		return nil, nil
	}
	quarter, happened := report.QuarterOf(s.ThisMonth()).Step(-1), false
	for p := quarter.From; p <= quarter.To && !happened; p++ {
		if err := book.EntriesOfPeriod(p, func(population.LiveEntry) bool { happened = true; return false }); err != nil {
			return nil, err
		}
	}
	if !happened {
		return nil, nil
	}
	return s.MissingFigureTodos(v, book, quarter)
}

// figuresLink returns the link from a report to its manual figures, or nil if it has none or
// the user may not enter them.
func (s *Pages) figuresLink(v *localui.Visit, book *register.View, m report.Months) (*localui.Link, error) {
	if m.From == m.To || m.Form() == "" || !pagekit.MayWrite(v.User) || !s.CanRecord(population.KindFiguresGiven) {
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

type figuresBody struct {
	Ky       string
	Parts    []figuresTable
	Proposes bool
	Key      string
	Saved    uint64 // the entry just saved
	Again    bool   // the page redisplays a submitted form
	Message  string
	Findings []pagekit.Finding
	Changes  *pagekit.SignedChanges // replaces the text of the only finding; may be nil
	Unasked  []localui.HiddenField
	Back     string
	Sign     string // the signing page, if it is the next step
}

type figuresTable struct {
	Title, Before string
	Rows          []figureRow
}

// figureRow is the input row of a hand-entered report figure. Was is its stored value when the form was
// opened; only changed values are recorded.
type figureRow struct {
	Row, Label, Code string
	State            bool
	Before           string
	Value, Was       string
	Proposed         bool
	Fault            string
}

// requestedQuarter returns the quarter in the URL. The default is that of the working month or, because a
// quarter's figures are entered after its end, that of last month if it is earlier.
func (s *Pages) requestedQuarter(r *http.Request) (report.Months, error) {
	ky := r.URL.Query().Get("ky")
	if ky == "" {
		quarter := report.QuarterOf(s.ThisMonth().Prev())
		err := s.View(r.Context(), func(book *register.View) error {
			if working := report.QuarterOf(s.WorkingMonth(book).Month); working.To < quarter.To && s.Owes(book, working) {
				quarter = working
			}
			return nil
		})
		return quarter, err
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

// figuresShow renders the form for a quarter's typed figures. After a rejected submission it shows the user's input and
// faults, which is keyed by figure code.
func (s *Pages) figuresShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b figuresBody, faults map[population.Code]string) error {
	quarter, err := s.requestedQuarter(r)
	if err != nil {
		return err
	}
	if err := s.RequireDataLevel(population.KindFiguresGiven); err != nil {
		return err
	}
	if b.Key == "" {
		if b.Key, err = s.NewFormKey(v); err != nil {
			return err
		}
	}
	b.Unasked = pagekit.UnaskedReasons(r.PostForm, b.Findings)
	b.Ky = quarter.String()
	b.Back = pagekit.ReportURL(quarter, "")
	err = s.View(r.Context(), func(book *register.View) error {
		v.OfferPeriods(localui.PeriodChoice{Path: pagekit.FiguresPath, Kinds: localui.Quarters, Shown: quarter, First: s.firstOffered(book), Last: s.ThisMonth()})
		if e, _ := book.Entry(b.Saved); e == nil || e.Kind() != population.KindFiguresGiven {
			b.Saved = 0 // report only entries that exist as saved
		} else {
			b.Sign = s.nextSigning(v.Localizer, book, quarter)
		}
		parts, err := figuresOf(book, quarter)
		if err != nil {
			return err
		}
		for _, p := range parts {
			t := figuresTable{
				Title:  v.Text("figures.year", "period", v.PeriodName(p.months)),
				Before: v.PeriodName(p.months.Step(-1)),
			}
			if p.months == quarter {
				t.Title = v.Text("figures.quarter", "period", v.PeriodName(quarter))
			}
			for _, wanted := range p.wanted {
				row := figureOf(v.Localizer, wanted, find(p.before, wanted.What))
				if b.Again {
					row.Value = r.PostForm.Get("so." + row.Code)
					row.Was = r.PostForm.Get("cu." + row.Code)
					row.Proposed = false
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
		return s.noForm(w, v, v.PeriodName(quarter), err)
	}
	return s.Show(w, v, status, "figures", v.Text("figures.title"), b)
}

// figureOf returns the input row of a hand-entered report figure. A figure that describes a state
// rather than counting events defaults to its last value.
func figureOf(w localui.Localizer, f report.ManualFigure, before *report.ManualFigure) figureRow {
	row := figureRow{Row: f.Line.Code, Label: w.Code("figure", f.What), Code: strconv.Itoa(int(f.What)), State: f.State}
	if row.Label == "" { // a figure introduced by a new form
		row.Label = f.Line.Vi
		if w.Lang == "en" {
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
