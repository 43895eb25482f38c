package reportpages

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// pageOptions returns the report that a page asks for, by default that of the working month.
// The report's CSV, XLSX and PDF files default to the current month, as they do in released programs.
func (s *Pages) pageOptions(r *http.Request) (report.Options, error) {
	q := r.URL.Query()
	if q.Get("ky") == "" {
		err := s.View(r.Context(), func(book *register.View) error {
			q.Set("ky", s.WorkingMonth(book).Month.String())
			return nil
		})
		if err != nil {
			return report.Options{}, err
		}
	}
	return s.ReportOptions(q)
}

type periodGroup struct {
	Label   string
	Options []localui.OptionView
}

// periodsOffered lists recent months, quarters and years, newest first, and the year up to the
// end of m. It always includes m, and the month, quarter and year that m ends in.
// It omits other periods that end before the month first.
func periodsOffered(w localui.Localizer, m report.Months, first, now population.Period) (groups []periodGroup) {
	add := func(key string, list []report.Months) {
		smallsort.Func(list, func(a, b report.Months) int { return cmp.Or(cmp.Compare(b.To, a.To), cmp.Compare(b.From, a.From)) })
		g := periodGroup{Label: w.Text(key)}
		for _, p := range slices.Compact(list) {
			g.Options = append(g.Options, localui.OptionView{Value: p.String(), Label: w.PeriodName(p), On: p == m})
		}
		if len(list) > 0 {
			groups = append(groups, g)
		}
	}
	recent := func(of func(population.Period) report.Months, n int) []report.Months {
		list := []report.Months{of(m.To)}
		if list[0] != m { // fewer of the kinds that are not shown
			n = max(n/4, 2)
		}
		for i := range n {
			if p := of(now).Step(-i); p.To >= first {
				list = append(list, p)
			}
		}
		return list
	}
	add("months.to_month", recent(func(p population.Period) report.Months { return report.Months{From: p, To: p} }, 24))
	add("months.to_quarter", recent(report.QuarterOf, 8))
	add("months.to_year", recent(report.YearOf, 5))
	others := []report.Months{m, {From: report.YearOf(m.To).From, To: m.To}}
	add("months.to_date", slices.DeleteFunc(others, func(p report.Months) bool { return p.Form() != "" }))
	return groups
}

// scopeName returns the query parameter value that selects a report's hamlet or area.
func scopeName(s report.Scope) string {
	if s.Hamlet != "" {
		return pagekit.HamletScope + s.Hamlet
	}
	return s.Area.String()
}

// scopesOffered returns the hamlets and then the areas that exist at the end of a report's period.
func scopesOffered(w localui.Localizer, book *register.View, o report.Options) []localui.OptionView {
	on := o.To.Last()
	out := hamletOptions(book, book.Territory().FindHamlet(o.Scope.Hamlet, on), on)
	for i := range out {
		out[i].Value = pagekit.HamletScope + out[i].Value
	}
	for _, a := range book.Territory().Areas(on) {
		out = append(out, localui.OptionView{Value: a.ID.String(), Label: pagekit.AreaNameOn(w, book, a.ID, on), On: a.ID == o.Scope.Area})
	}
	return out
}

// otherForm returns the requested report layout, or "" if it is the default for the period.
func otherForm(o report.Options) string {
	if o.Layout == (report.Months{From: o.From, To: o.To}).Form() {
		return ""
	}
	return o.Layout
}

// noForm shows an error page if err means that the period is invalid or has no report form. It
// returns other errors unchanged.
func (s *Pages) noForm(w http.ResponseWriter, v *localui.Visit, name string, err error) error {
	if errors.Is(err, report.ErrOptions) {
		return s.Show(w, v, http.StatusNotFound, "problem", name, localui.ErrorPageData{Title: name, Hint: v.Text("sum.wrong_months")})
	}
	if !errors.Is(err, report.ErrLayout) {
		return err
	}
	return s.Show(w, v, http.StatusNotFound, "problem", name, localui.ErrorPageData{Title: name, Hint: v.Text("months.no_form")})
}

// reportFile returns the handler that sends a report as csv or xlsx.
func (s *Pages) reportFile(format string) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		o, err := s.ReportOptions(r.URL.Query())
		if err != nil {
			return err
		}
		rep, file, err := ExportReport(r.Context(), s.Actions(v), v.Caller(), o, format, true)
		if err != nil {
			return s.noForm(w, v, v.PeriodName(report.Months{From: o.From, To: o.To}), err)
		}
		localui.SetAttachment(w, tablewriter.ContentType(format), rep.Form+"-"+report.Months{From: rep.From, To: rep.To}.String()+"."+format)
		_, _ = w.Write(file)
		return nil
	}
}

// hamletOptions lists by name the hamlets that exist on a date, and the chosen one even if it does not.
func hamletOptions(book *register.View, chosen *territory.Hamlet, on population.Date) (out []localui.OptionView) {
	list := book.Territory().Hamlets(on)
	if chosen != nil && !slices.Contains(list, chosen) {
		list = append(list, chosen)
	}
	for _, h := range list {
		out = append(out, localui.OptionView{Value: h.Name(on), Label: h.Name(on), On: h == chosen})
	}
	return out
}
