package reportpages

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"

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

// offerRangeAgain gives the page that refuses a report's range a picker with the user's input.
func (s *Pages) offerRangeAgain(v *localui.Visit, q url.Values) {
	now := s.ThisMonth()
	c := localui.PeriodChoice{Path: "/thang", Kinds: localui.AllPeriods, First: report.YearOf(now.Prev()).From, Last: now}
	if scope := q.Get("diaban"); scope != "" {
		c.Kept = url.Values{"diaban": {scope}}
	}
	v.OfferPeriods(c)
	v.Picker.Label, v.Picker.From, v.Picker.To = v.Text("period.again"), q.Get("tu"), q.Get("den")
}

// firstOffered returns the first month of the period pickers. The months of the opening year before the
// book opened are offered too, because they may have totals carried in.
func (s *Pages) firstOffered(book *register.View) population.Period {
	return report.YearOf(cmp.Or(book.Opening().Period, s.ThisMonth())).From
}

// scopeName returns the query parameter value that selects a report's hamlet or area.
func scopeName(s report.Scope) string {
	if s.Hamlet != "" {
		return pagekit.HamletScope + s.Hamlet
	}
	return s.Area.String()
}

// scopeChoice returns the menu of the whole book, and of the hamlets and areas that exist at the end of a
// report's period. The error is localui.ErrNotFound if the book has no such hamlet or area.
func scopeChoice(w localui.Localizer, book *register.View, o report.Options, partOfCommune bool) (localui.Choice, error) {
	on := o.To.Last()
	options := []localui.OptionView{{Label: w.Text("month.commune"), On: o.Scope.Whole()}}
	if partOfCommune {
		options[0].Label = w.Text("month.station")
	}
	for _, h := range hamletOptions(book, book.Territory().FindHamlet(o.Scope.Hamlet, on), on) {
		h.Value = pagekit.HamletScope + h.Value
		options = append(options, h)
	}
	for _, a := range book.Territory().Areas(on) {
		options = append(options, localui.OptionView{Value: a.ID.String(), Label: pagekit.AreaNameOn(w, book, a.ID, on), On: a.ID == o.Scope.Area})
	}
	if !slices.ContainsFunc(options, func(o localui.OptionView) bool { return o.On }) {
		return localui.Choice{}, localui.ErrNotFound
	}
	href := func(scope string) string { return pagekit.ReportURL(report.Months{From: o.From, To: o.To}, scope) }
	return localui.NewChoice("diaban", w.Text("month.scope"), href, localui.OptionGroup{Options: options}), nil
}

// otherFormLinks returns links that show the months m on each form but the one shown.
func otherFormLinks(w localui.Localizer, m report.Months, scope, shown string) (links []localui.Link) {
	for _, form := range report.Forms() {
		if form != shown {
			links = append(links, localui.Link{Href: pagekit.ReportURL(m, scope) + "&mau=" + form, Label: w.Text("month.on_form", "form", form)})
		}
	}
	return links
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
