package paperpages

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/localui"
	"tramxa/localui/sheetgrid"
	"tramxa/replication/province/paperentry"
)

const (
	gridPrefix = "chi."     // and a sheet's ID begin the names of a grid's fields
	shownField = "da-xem"   // of a grid: the fields as the page showed them
	gridButton = "xem-bang" // its value is the ID of the sheet to show
	gridRows   = 12
	maxGrids   = 5 // of sheets that are not understood; the others follow when these are answered
)

// A pointer reads and shows the grids in which the user points at the columns of an upload's sheets.
type pointer struct {
	w       localui.Localizer
	form    url.Values
	choices map[string]sheetgrid.Choice // the posted ones, by the sheet's ID
}

func newPointer(w localui.Localizer, form url.Values) *pointer {
	return &pointer{w, form, make(map[string]sheetgrid.Choice)}
}

type gridView struct {
	*sheetgrid.View
	Lines                  []sheetgrid.Line
	Title, Question, Shown string
	Open                   bool
}

func prefixOf(sheetID string) string { return gridPrefix + sheetID + "." }

func (p *pointer) grid(s *paperentry.Sheet, meanings []formtotals.Meaning) sheetgrid.Grid {
	g := sheetgrid.Grid{Prefix: prefixOf(s.ID), Sheets: []*tablereader.Sheet{s.Source}, Rows: gridRows}
	for _, m := range meanings {
		g.Meanings = append(g.Meanings, sheetgrid.Meaning{Value: m.ID, Label: m.Name.In(p.w.Lang)})
	}
	return g
}

// asRead returns the choice that describes how s was read.
func asRead(s *paperentry.Sheet) sheetgrid.Choice {
	return sheetgrid.Choice{HeaderRow: s.Read.HeaderRow, Columns: s.ColumnMeanings()}
}

// point implements paperentry.Upload.Point.
func (p *pointer) point(s *paperentry.Sheet) formtotals.Pointing {
	if !p.form.Has(prefixOf(s.ID) + sheetgrid.ShownField) {
		return formtotals.Pointing{}
	}
	c, ok := p.grid(s, s.AllMeanings()).Parse(p.form)
	if !ok {
		return formtotals.Pointing{}
	}
	p.choices[s.ID] = c
	var pointing formtotals.Pointing
	if !c.SameLayout(asRead(s)) {
		pointing = formtotals.PointAt(c.HeaderRow, c.Columns)
	}
	pointing.Lines = sheetgrid.ParseLines(prefixOf(s.ID), p.form)
	return pointing
}

// changed reports whether a posted grid differs from the one that the page showed.
func (p *pointer) changed() bool {
	for id, c := range p.choices {
		if p.form.Get(prefixOf(id)+shownField) != p.describe(id, c) {
			return true
		}
	}
	return false
}

func (p *pointer) describe(sheetID string, c sheetgrid.Choice) string {
	return fmt.Sprint(c.HeaderRow, c.Columns, sheetgrid.ParseLines(prefixOf(sheetID), p.form))
}

// posted reports whether the form has a grid.
func (p *pointer) posted() bool {
	for name := range p.form {
		if strings.HasPrefix(name, gridPrefix) {
			return true
		}
	}
	return false
}

// views returns a grid for each layout that is not understood, and for the sheets that the user has asked to see.
func (p *pointer) views(results []paperentry.Result) (views []gridView) {
	shown := make(map[string]bool) // by the sheet's ID
	asked := make(map[string]bool) // by layout
	for _, r := range results {
		s := r.Origin
		if s == nil || shown[s.ID] {
			continue
		}
		layout := cmp.Or(s.Key, strconv.Itoa(s.Source.Len())) // without known headings, a template shows in its length
		ask := r.Hold == paperentry.HoldLayout && !asked[layout] && len(asked) < maxGrids
		open := ask || p.form.Get(gridButton) == s.ID
		c, posted := p.choices[s.ID]
		if !open && !posted {
			continue
		}
		if !posted {
			c = asRead(s)
		}
		if ask {
			asked[layout] = true
		}
		shown[s.ID] = true
		view := gridView{View: p.grid(s, s.Meanings()).View(c), Title: r.File, Question: s.Question.In(p.w.Lang), Shown: p.describe(s.ID, c), Open: open}
		view.Lines = sheetgrid.Lines(s.Form, prefixOf(s.ID), p.w.Lang, p.form)
		if !s.Alone {
			view.Title += ", " + s.Sheet
		}
		views = append(views, view)
	}
	return views
}
