package reportpages

import (
	"context"
	"slices"

	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

func isSigned(book *register.View, m report.Months) bool {
	return report.SignedReport(book, m.Form(), m) != nil
}

// unsignedLonger returns the longer periods that end with m and are still to be signed, and whether m is signed.
func (s *Pages) unsignedLonger(ctx context.Context, m report.Months) (longer []report.Months, signed bool, err error) {
	err = s.View(ctx, func(book *register.View) error {
		longer = slices.DeleteFunc(pagekit.LongerPeriods(m), func(l report.Months) bool { return !s.Owes(book, l) })
		signed = isSigned(book, m)
		return nil
	})
	return longer, signed, err
}

// signedLonger returns links to the signed reports of the longer periods that end with m.
func signedLonger(w localui.Localizer, book *register.View, m report.Months) (links []localui.Link) {
	for _, l := range pagekit.LongerPeriods(m) {
		if isSigned(book, l) {
			links = append(links, localui.Link{Href: pagekit.ReportURL(l, ""), Label: w.PeriodName(l)})
		}
	}
	return links
}

// nextSigning returns the address of the page that signs what is due at the end of a quarter, or "".
func (s *Pages) nextSigning(w localui.Localizer, book *register.View, quarter report.Months) string {
	month := report.Months{From: quarter.To, To: quarter.To}
	for _, m := range append([]report.Months{month}, pagekit.LongerPeriods(month)...) {
		if s.Owes(book, m) && len(s.blockers(w, book, m)) == 0 {
			return pagekit.SignURL(m)
		}
	}
	return ""
}
