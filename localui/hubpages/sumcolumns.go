package hubpages

import (
	"fmt"
	"slices"
	"strconv"

	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/printout/dsx"
	"tramxa/replication/province/submissions"
)

// sheetParam is the query parameter that shows a report with a column for each commune. Its value is the
// number of the sheet, as in the PDF's annex.
const sheetParam = "cot"

// A sumSheet is the template data of a report with the columns of some communes.
type sumSheet struct {
	Lines  []submissions.Line
	Sheets []localui.OptionView
	total  *report.Report
}

// Sheet returns the sheet that the query asks for, or nil if it asks for the total.
func (b sumBody) Sheet() *sumSheet {
	number, _ := strconv.Atoi(b.Asked.Get(sheetParam))
	if number < 1 || b.Sum == nil || len(b.Sum.Lines) < 2 {
		return nil
	}
	sheets := slices.Collect(slices.Chunk(b.Sum.Lines, dsx.SheetColumns))
	number = min(number, len(sheets))
	s := &sumSheet{Lines: sheets[number-1], total: b.Sum.Report}
	for i, lines := range sheets {
		s.Sheets = append(s.Sheets, localui.OptionView{Value: b.At("/tong-hop", sheetParam, strconv.Itoa(i+1)), On: i+1 == number,
			Label: fmt.Sprintf("%d–%d", i*dsx.SheetColumns+1, i*dsx.SheetColumns+len(lines))})
	}
	return s
}

// Cells returns row i of the total and of each commune.
func (s *sumSheet) Cells(i int) []report.Row {
	cells := []report.Row{s.total.Rows[i]}
	for _, l := range s.Lines {
		if l.Report == nil {
			cells = append(cells, report.Row{Heading: cells[0].Heading, Blank: true})
		} else {
			cells = append(cells, l.Report.Rows[i])
		}
	}
	return cells
}
