package reportpages

import (
	"slices"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
)

// A foldedReport is a report on a signing page that would be too long to read with its tables open.
type foldedReport struct {
	reports.View
	Totals string // shown while it is folded
}

// foldReports returns the reports and their caveats, which are shown outside the folds. Each caveat occurs
// once, and names its forms unless it applies to all.
func foldReports(w localui.Localizer, list []*report.Report) (folded []foldedReport, caveats []string) {
	forms := make(map[string][]string)
	for _, rep := range list {
		var f foldedReport
		f.Fill(w, rep, "")
		m := report.Months{From: rep.From, To: rep.To}
		f.Ky, f.Period = m.String(), w.PeriodName(m)
		f.Unfolded = true                    // so that one click shows all that is signed
		if !rep.NoData && !rep.OpensBook() { // otherwise the balance covers only a part of the period
			f.Totals = w.Text("close.totals", "births", w.Num(rep.Line("births").Total), "deaths", w.Num(rep.Line("deaths").Total),
				"end", w.Num(rep.Line("end").Total))
		}
		for _, c := range f.Caveats {
			if !slices.Contains(caveats, c) {
				caveats = append(caveats, c)
			}
			forms[c] = append(forms[c], rep.Form)
		}
		f.Caveats = nil
		folded = append(folded, f)
	}
	for i, c := range caveats {
		if len(forms[c]) < len(list) {
			caveats[i] = strings.Join(forms[c], ", ") + " · " + c
		}
	}
	return folded, caveats
}
