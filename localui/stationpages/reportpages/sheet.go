package reportpages

import (
	"bytes"
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// sheetBody is the data of the page with the monthly sheet of hamlets.
type sheetBody struct {
	Groups     []localui.OptionView // Value is the URL
	XLSX       string
	Unassigned int // hamlets whose former commune is unknown, if the user can enter it
	Table      report.SheetTable
}

func sheetHref(month population.Period) string { return pagekit.SheetPath + "?ky=" + month.String() }

// sheet returns the sheet for the last month of the requested period that has begun.
func (s *Pages) sheet(r *http.Request, v *localui.Visit) (sheet *report.Sheet, err error) {
	o, err := s.pageOptions(r)
	if err != nil {
		return nil, err
	}
	err = s.Actions(v).Read(r.Context(), v.Caller(), access.WholeBook, func(book *register.View) error {
		sheet, err = report.ComputeSheet(book, max(o.From, min(o.To, s.ThisMonth())))
		return err
	})
	return sheet, err
}

// sheetPage shows one table of a month's sheet by hamlet. The parameter nhom numbers the tables from 1.
func (s *Pages) sheetPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	sheet, err := s.sheet(r, v)
	if err != nil {
		return s.noForm(w, v, v.Text("hamletsheet.title"), err)
	}
	month, tables := sheet.Month, sheet.Tables(v.Lang)
	n, _ := strconv.Atoi(r.URL.Query().Get("nhom"))
	n = min(max(n, 1), len(tables))
	err = s.View(r.Context(), func(book *register.View) error {
		v.OfferPeriods(localui.PeriodChoice{Path: pagekit.SheetPath, Kept: url.Values{"nhom": {strconv.Itoa(n)}}, Kinds: localui.Months,
			Shown: report.Months{From: month, To: month}, First: s.firstOffered(book), Last: s.ThisMonth()})
		return nil
	})
	if err != nil {
		return err
	}
	b := sheetBody{Table: tables[n-1], XLSX: pagekit.SheetPath + ".xlsx?ky=" + month.String()}
	for i, t := range tables {
		b.Groups = append(b.Groups, localui.OptionView{Value: sheetHref(month) + "&nhom=" + strconv.Itoa(i+1), Label: t.Title, On: i+1 == n})
	}
	if unknown, all := sheet.Unassigned(); all > 1 && s.MayOpen(v, "/xa-cu") && s.CanRecord(population.KindAreaOriginSet) {
		b.Unassigned = unknown
	}
	for _, l := range b.Table.Lines {
		for i, c := range l.Cells {
			if c.Number {
				l.Cells[i].Text = v.Num(int(c.Value))
			}
		}
	}
	return s.Show(w, v, http.StatusOK, "hamlet-sheet", v.Text("hamletsheet.title"), b)
}

func (s *Pages) sheetFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	sheet, err := s.sheet(r, v)
	if err != nil {
		return s.noForm(w, v, v.Text("hamletsheet.title"), err)
	}
	var file bytes.Buffer
	if err := sheet.WriteXLSX(&file, v.Lang, s.Place); err != nil {
		return err
	}
	if err := s.LogAccess(r.Context(), v, access.KindExport, 0); err != nil {
		return err
	}
	localui.SetAttachment(w, tablewriter.ContentType("xlsx"), "theo-thon-"+sheet.Month.String()+".xlsx")
	_, _ = file.WriteTo(w) // fails only if the client has disconnected
	return nil
}
