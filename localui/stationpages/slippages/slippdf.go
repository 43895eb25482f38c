package slippages

import (
	"bytes"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/printout/p0form"
	"tramxa/localui/stationpages/pagekit"
)

// linesOfTable is the number of rows of each table on a blank slip, sized for a month in an
// area of about 130 households.
var linesOfTable = map[int]int{1: 5, 2: 4, 3: 4, 4: 8, 5: 6, 6: 8, 7: 6, 8: 5, 9: 6, 10: 4, 11: 10, 12: 3}

var columnWidths = map[slipentry.Kind]float64{slipentry.Home: 1.3, slipentry.Day: 2, slipentry.Number: 2.2, slipentry.Choice: 2, slipentry.Text: 3.5, slipentry.Person: 4, slipentry.Persons: 4}

func (s *Pages) slipPaper(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	k, now, err := s.requestedSlip(r)
	if err != nil {
		return err
	}
	return s.printSlips(w, r, v, "phieu-thu-tin-"+k.Month.String()+".pdf", []slip.Slip{now}, false)
}

func (s *Pages) blankSlips(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var month population.Period
	if month.UnmarshalText([]byte(r.PathValue("ky"))) != nil || month == 0 {
		return localui.ErrNotFound
	}
	var all []slip.Slip
	err := s.View(r.Context(), func(book *register.View) error {
		for _, a := range book.Areas() {
			if !a.Closed {
				all = append(all, slip.Slip{Key: slip.Key{Area: a.ID, Month: month}})
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.printSlips(w, r, v, "phieu-trang-"+month.String()+".pdf", all, true)
}

func (s *Pages) printSlips(w http.ResponseWriter, r *http.Request, v *localui.Visit, name string, list []slip.Slip, blank bool) error {
	if !blank {
		if err := s.LogAccess(r.Context(), v, access.KindExport, 0); err != nil {
			return err
		}
	}
	words := v.Localizer
	words.Locale, words.Lang = s.Locales["vi"], "vi" // printouts are always in Vietnamese
	foot := ""
	var out bytes.Buffer
	err := s.View(r.Context(), func(book *register.View) error {
		if s.HeadCode != nil && !blank {
			code, err := s.HeadCode(uint64(book.Applied()))
			if err != nil {
				return err
			}
			foot = "Mã sổ " + code
		}
		papers := make([]p0form.Slip, len(list))
		for i, now := range list {
			papers[i] = s.slipOnPaper(slipView{Localizer: words, view: book, book: s.slipBook(book, now), now: now}, blank)
		}
		return p0form.Write(&out, foot, papers...)
	})
	if err != nil {
		return err
	}
	localui.ServePDF(w, name, out.Bytes())
	return nil
}

func (s *Pages) slipOnPaper(sv slipView, blank bool) p0form.Slip {
	sv.paper, sv.level = true, s.Registrar.Level()
	a := sv.book.V.Area(sv.now.Key.Area)
	paper := p0form.Slip{Commune: s.Place, Area: pagekit.AreaNameOn(sv.Localizer, sv.view, a.ID, sv.now.Key.Month.Last()), Month: "Tháng " + sv.Period(sv.now.Key.Month)}
	paper.Collaborator = pagekit.CollaboratorName(sv.view, a.ID, sv.now.Key.Month.Last())
	for _, t := range slipentry.Tables() {
		if !s.OffersForm(s.Forms[t.Form]) {
			continue
		}
		shown := sv.table(t, sv.row)
		table := p0form.Table{Title: shown.Title}
		if blank {
			table.Blank = linesOfTable[t.No]
		}
		for _, c := range shown.Columns {
			share := columnWidths[c.Kind]
			if c.LabelBy != "" { // the heading names each kind's date
				share = columnWidths[slipentry.Text]
			}
			table.Columns = append(table.Columns, p0form.Column{Head: c.Label, Share: share})
		}
		for _, row := range shown.Rows {
			table.Rows = append(table.Rows, row.Cells)
		}
		paper.Tables = append(paper.Tables, table)
	}
	return paper
}
