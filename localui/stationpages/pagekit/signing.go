package pagekit

import "tramxa/appliance/reporting/report"

// TogetherField asks the signing page to sign the [LongerPeriods] too.
const TogetherField = "ky-chung"

// LongerPeriods returns the quarter and the year that end with m and are longer than it, in signing order.
func LongerPeriods(m report.Months) (list []report.Months) {
	for _, longer := range []report.Months{report.QuarterOf(m.To), report.YearOf(m.To)} {
		if longer.To == m.To && longer.From < m.From {
			list = append(list, longer)
		}
	}
	return list
}

// SignURL returns the address of the page that signs the reports for m and its [LongerPeriods].
func SignURL(m report.Months) string {
	href := "/thang/khoa?ky=" + m.String()
	if len(LongerPeriods(m)) > 0 {
		href += "&" + TogetherField + "=1"
	}
	return href
}
