package reportpages

import (
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// A signing form carries the figures that it showed, so that a refusal can say which have changed.
// Only the digest decides whether the form is refused.

// shownFigures returns the names and values of rep's rows and balance, and a prefix that identifies their order.
func shownFigures(rep *report.Report) (prefix string, names []i18n.Text, cells []string) {
	for _, r := range rep.Rows {
		names = append(names, i18n.Text{Vi: r.Code + " · " + r.Vi, En: r.Code + " · " + r.En})
		cells = append(cells, r.Cell())
	}
	for _, l := range rep.Balance {
		names = append(names, i18n.Text{Vi: l.Vi, En: l.En})
		cells = append(cells, strconv.Itoa(l.Total))
	}
	return report.Months{From: rep.From, To: rep.To}.String() + ":" + rep.Layout + ":", names, cells
}

// encodeShown returns the form value that holds the figures of the reports.
func encodeShown(list []*report.Report) string {
	var parts []string
	for _, rep := range list {
		prefix, _, cells := shownFigures(rep)
		parts = append(parts, prefix+strings.Join(cells, ","))
	}
	return strings.Join(parts, ";")
}

// changedSince returns the reports' figures that differ from shown, a result of encodeShown.
func changedSince(w localui.Localizer, shown string, list []*report.Report) (changed []editionView) {
	for _, rep := range list {
		prefix, names, cells := shownFigures(rep)
		_, part, found := strings.Cut(";"+shown, ";"+prefix)
		part, _, _ = strings.Cut(part, ";")
		was := strings.Split(part, ",")
		if !found || len(was) != len(cells) {
			continue
		}
		e := editionView{Name: w.PeriodName(report.Months{From: rep.From, To: rep.To})}
		for i, is := range cells {
			if was[i] != is {
				e.Rows = append(e.Rows, changedRow{names[i].In(w.Lang), cellText(w, was[i]), cellText(w, is)})
			}
		}
		if len(e.Rows) > 0 {
			changed = append(changed, e)
		}
	}
	return changed
}
