package hubpages

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/editionpages"
	"tramxa/localui/narrative"
	"tramxa/localui/paperpages"
	"tramxa/localui/printout/document"
	"tramxa/localui/printout/dsx"
	"tramxa/localui/reports"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// sumBody is the template data of a report summed over communes, with the selection controls.
type sumBody struct {
	reports.View
	Asked   url.Values
	Choices []localui.Choice
	Places  []localui.OptionView
	Sum     *submissions.Sum // nil if Error is set
	Error   string
	Place   string // the territory of Sum
	Notes   []string
	Hub     bool // the hub's own pages are available

	Edition *editionpages.State // nil unless the server signs such a sum
	Doubts  []paperpages.DoubtView

	scope selection
}

// offer adds the menu that sets a parameter of the report.
func (b *sumBody) offer(param, label string, options []localui.OptionView) {
	href := func(value string) string { return b.latest().At("/tong-hop", param, value) }
	c := localui.NewChoice(param, label, href, localui.OptionGroup{Options: options})
	c.Named = true
	b.Choices = append(b.Choices, c)
}

// latest returns b without an edition's number, which means nothing in another period, form or borders.
func (b sumBody) latest() sumBody {
	if b.Asked.Has(editionpages.Param) {
		b.Asked = maps.Clone(b.Asked)
		b.Asked.Set(editionpages.Param, editionpages.Latest)
	}
	return b
}

// PartHref returns the link from a part to its own report.
func (b sumBody) PartHref(code string) string {
	if b.Sum.Cover.Edition != nil { // the part's own scope would show its current figures
		return b.At("/tong-hop", "xa", code)
	}
	return b.scope.partHref("/tong-hop", b.query(), "xa", code)
}

// Printed returns the URL of the PDF or Word file, which is that of the edition if the period is signed.
func (b sumBody) Printed(ending string) string {
	if b.Edition != nil && b.Edition.PrintsSigned {
		return b.At("/tong-hop."+ending, editionpages.Param, editionpages.Latest)
	}
	return b.At("/tong-hop."+ending, "ky", b.Ky)
}

// At returns the URL of page with the current query and one parameter replaced, or removed if value is "".
func (b sumBody) At(page, key, value string) string {
	q := b.query()
	q.Set(key, value)
	if value == "" {
		q.Del(key)
	}
	return page + "?" + q.Encode()
}

func (b sumBody) query() url.Values {
	q := maps.Clone(b.Asked)
	q.Del("tu")
	q.Del("den")
	q.Del("xong")
	q.Set("ky", b.Ky)
	return q
}

// sumOf computes the report that the request asks for. The returned query can be displayed even
// after an error.
func (h *hubPages) sumOf(r *http.Request) (submissions.Query, *submissions.Sum, error) {
	q := r.URL.Query()
	m, err := reports.MonthsFromQuery(q, h.defaultMonth(r))
	a := submissions.Query{Form: q.Get("mau"), Months: m, Communes: q["xa"]}
	if day := q.Get("diagioi"); day != "" && err == nil {
		a.Borders, err = borders.ParseDay(day)
	}
	if a.Form != "" && !report.IsForm(a.Form) {
		err = report.ErrLayout
	}
	if err != nil {
		return a, nil, err
	}
	source, err := h.sumSource(selectionOf(r.Context()), a.Months)
	if err != nil {
		return a, nil, err
	}
	sum, err := submissions.Aggregate(r.Context(), source, a)
	if err == nil && sum.Cover.Edition == nil && h.namesEdition(selectionOf(r.Context())) { // it has another form or other borders
		return a, nil, editions.ErrNoEdition
	}
	return a, sum, err
}

// sumPage shows the sum of the reports for the requested period and place. It explains a
// request that has no sum on the same page, with the status 404.
func (h *hubPages) sumPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if r.URL.Query().Get("tram") != "" && h.tier == nil {
		return h.rollUp(w, r, v)
	}
	a, sum, err := h.sumOf(r)
	b := sumBody{Asked: r.URL.Query(), Hub: h.tier == nil, scope: selectionOf(r.Context())}
	status := http.StatusNotFound
	fault, wrongDay := errors.AsType[*borders.Error](err)
	switch {
	case err == nil:
		b.Sum, status = sum, http.StatusOK
		b.Fill(v.Localizer, sum.Report, "")
		b.describe(v.Lang, a, h.provinceName())
		if h.nation != nil && a.Months.To > h.newestMonth() {
			b.Notes = append(b.Notes, v.Text("atlas.ended_months"))
		}
		if b.Edition, err = h.editionState(r, v, a, sum); err != nil {
			return err
		}
		if err := cmp.Or(h.addYearBefore(r, &b, a), h.addDoubts(r, v, &b, a)); err != nil {
			return err
		}
	case errors.Is(err, editions.ErrNoEdition):
		b.Error = v.Text("edition.not_found")
	case errors.Is(err, submissions.ErrNotSummarized):
		b.Error = v.Text("hindrance.not_summarized.hint")
	case errors.Is(err, report.ErrLayout):
		b.Error = v.Text("months.no_form")
	case errors.Is(err, report.ErrOptions):
		b.Error = v.Text("sum.wrong_months")
	case errors.Is(err, submissions.ErrCommune):
		b.Error = v.Text("sum.wrong_commune")
	case wrongDay:
		b.Error = v.Text("problem.border.day", "what", fault.What)
	default:
		return err
	}
	b.Ky, b.Period = a.Months.String(), v.PeriodName(a.Months)
	kinds := localui.AllPeriods
	if !b.Hub {
		kinds = totalsPeriods
	}
	kept := keptParams(b.latest().Asked, "mau", "diagioi", "xa", sheetParam, editionpages.Param)
	v.OfferPeriods(localui.PeriodChoice{Path: "/tong-hop", Kept: kept, Kinds: kinds, Shown: a.Months, First: firstMonth, Last: h.newestMonth(),
		Without: func(m report.Months) string { return b.missingCommunesParam(r.Context(), a, m) }})
	if errors.Is(err, report.ErrOptions) {
		v.Picker.Open, v.Picker.From, v.Picker.To = true, b.Asked.Get("tu"), b.Asked.Get("den")
	}
	var forms []localui.OptionView
	for _, form := range append([]string{""}, report.Forms()...) {
		forms = append(forms, localui.OptionView{Value: form, Label: cmp.Or(form, v.Text("sum.of_period")), On: form == a.Form})
	}
	b.offer("mau", v.Text("sum.form"), forms)
	if err := b.offerPlaces(r.Context(), v.Localizer, a); err != nil {
		return err
	}
	return h.Show(w, v, status, "sum", v.Text("sum.title", "period", b.Period), b)
}

// addDoubts adds the open questions that keep communes of b.Sum incomplete.
func (h *hubPages) addDoubts(r *http.Request, v *localui.Visit, b *sumBody, q submissions.Query) error {
	if !h.may(v, seeWork) || !slices.ContainsFunc(b.Sum.Lines, func(l submissions.Line) bool { return l.Doubted }) {
		return nil
	}
	doubts, err := submissions.OpenDoubts(r.Context(), b.scope.Source, q.Months)
	doubts = slices.DeleteFunc(doubts, func(d submissions.Doubt) bool {
		// After a merger or split, the question names another commune than the line.
		concerns := func(l submissions.Line) bool {
			return l.Code == d.Commune.Code || slices.ContainsFunc(l.Stations, d.Concerns)
		}
		return len(q.Communes) > 0 && !slices.ContainsFunc(b.Sum.Lines, concerns)
	})
	b.Doubts = paperpages.DoubtViews(v.Localizer, doubts, q.Months, h.may(v, staff.EnterReports))
	return err
}

// missingCommunesParam returns the parameter that chooses communes if one of those in a does not exist in the
// months m, and otherwise "". The link to m then leads to the whole territory.
func (b sumBody) missingCommunesParam(ctx context.Context, a submissions.Query, m report.Months) string {
	if len(a.Communes) == 0 || !a.Borders.IsZero() {
		return ""
	}
	land, _, err := submissions.ReadParts(ctx, b.scope.Source, m.To.Last()) // the other page reports an error
	if err == nil && slices.ContainsFunc(a.Communes, func(code string) bool { _, ok := land.Commune(code); return !ok }) {
		return "xa"
	}
	return ""
}

// describe sets the place and the notes of b.Sum.
func (b *sumBody) describe(lang string, a submissions.Query, province string) {
	c := b.Sum.Cover
	for _, n := range c.EditionNotes() {
		if n.Key != "edition" { // it has its own notice
			b.Notes = append(b.Notes, i18n.Text{Vi: n.Vi, En: n.En}.In(lang))
		}
	}
	b.Place = c.Place
	if b.Hub {
		if whole := c.States.Title(province); whole.Vi == c.Place {
			b.Place = whole.In(lang)
		}
		return
	}
	if len(a.Communes) == 0 && (c.Communes > 1 || b.scope.Level.OfProvinces()) {
		b.Place = c.States.Title(b.scope.Name).In(lang)
	}
	for _, n := range c.LevelNotes() {
		b.Notes = append(b.Notes, i18n.Text{Vi: n.Vi, En: n.En}.In(lang))
	}
	if b.scope.Level == coverage.Province && c.Communes > 1 {
		b.Notes = append(b.Notes, coverage.Province.InnerMoves().In(lang))
	}
}

// ScopeName returns the name of the selected region or province, or "" for the server's whole territory.
func (b sumBody) ScopeName() string {
	if b.scope.Code == "" {
		return ""
	}
	return b.scope.Name
}

// offerPlaces fills in b's options: the communes, and the days before and after each change of borders.
func (b *sumBody) offerPlaces(ctx context.Context, w localui.Localizer, a submissions.Query) error {
	land, changes, err := submissions.ReadParts(ctx, b.scope.Source, cmp.Or(a.Borders, a.Months.To.Last()))
	if err != nil {
		return err
	}
	byName := func(a, b borders.Commune) int {
		return cmp.Compare(localui.SortKey(a.Name), localui.SortKey(b.Name))
	}
	for _, c := range slices.SortedFunc(slices.Values(land.Communes), byName) {
		b.Places = append(b.Places, localui.OptionView{Value: c.Code, Label: c.Title(), On: slices.Contains(a.Communes, c.Code)})
	}
	if len(changes) == 0 && a.Borders.IsZero() {
		return nil
	}
	days := []localui.OptionView{{Label: w.Text("sum.of_period"), On: a.Borders.IsZero()}}
	offer := func(day population.Date, label string) {
		if !day.IsZero() && !slices.ContainsFunc(days, func(o localui.OptionView) bool { return o.Value == day.String() }) {
			days = append(days, localui.OptionView{Value: day.String(), Label: label, On: day == a.Borders})
		}
	}
	for i, c := range slices.Backward(changes) {
		offer(c.Day, w.Text("sum.since", "date", w.Date(c.Day)))
		if i == 0 {
			offer(c.Day.AddDays(-1), w.Text("sum.before", "date", w.Date(c.Day)))
		}
	}
	offer(a.Borders, w.Date(a.Borders))
	b.offer("diagioi", w.Text("border.title"), days)
	return nil
}

// fileWords returns the words for the whole and the parts of a scope in file names.
func fileWords(s submissions.Scope) (whole, part string) {
	switch s.Level {
	case coverage.District:
		return "khu-vuc", "xa"
	case coverage.Nation:
		return "ca-nuoc", "tinh"
	case coverage.Regions:
		return "ca-nuoc", "vung"
	case coverage.Region:
		return s.Code, "tinh"
	}
	return strings.TrimSuffix("tinh-"+s.Code, "-"), "xa"
}

// fileName returns the period, the place and the completeness of a sum, for the name of a file.
func fileName(r *http.Request, a submissions.Query, sum *submissions.Sum) string {
	place, part := fileWords(selectionOf(r.Context()).Scope)
	if n := len(a.Communes); n == 1 {
		place = a.Communes[0]
	} else if n > 1 {
		place = fmt.Sprintf("%d-%s", len(sum.Lines), part)
	}
	name := fmt.Sprintf("%s-%s-du-%d-tren-%d", a.Months, place, sum.Cover.Reported(), sum.Cover.Communes)
	if e := sum.Cover.Edition; e != nil {
		name += fmt.Sprintf("-ky-lan-%d", e.Number)
	}
	return name
}

// sender returns the name of the office that issues the server's reports.
func (h *hubPages) sender() string {
	if h.tier != nil {
		return h.o.Place
	}
	return submissions.SenderName
}

// sumDOCX serves the narrative report on the sum that the request asks for.
func (h *hubPages) sumDOCX(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if r.URL.Query().Get("tram") != "" && h.tier == nil {
		return localui.ErrNotFound
	}
	a, sum, err := h.sumOf(r)
	if err != nil {
		return h.sumPage(w, r, v) // the page shows the error
	}
	source, err := h.sumSource(selectionOf(r.Context()), a.Months)
	if err != nil {
		return err
	}
	d, err := narrative.Period(r.Context(), source, a, h.sender(), submissions.VietnamDate(h.o.Now()))
	if err != nil {
		return err
	}
	localui.SetAttachment(w, document.DOCXType, "bao-cao-"+fileName(r, a, sum)+".docx")
	return d.WriteDOCX(w)
}

func (h *hubPages) sumFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	ending := strings.TrimPrefix(path.Ext(r.URL.Path), ".")
	if r.URL.Query().Get("tram") != "" && h.tier == nil {
		if ending != "csv" {
			return localui.ErrNotFound
		}
		return h.rollUpCSV(w, r, v)
	}
	a, sum, err := h.sumOf(r)
	if err != nil {
		return h.sumPage(w, r, v) // the page shows the error
	}
	name := fmt.Sprintf("%s-%s.%s", sum.Form, fileName(r, a, sum), ending)
	switch ending {
	case "csv":
		return reports.SendCSV(w, sum.Report, name)
	case "xlsx":
		localui.SetAttachment(w, tablewriter.ContentType(ending), name)
		return sum.WriteXLSX(w)
	}
	var out bytes.Buffer
	if err := dsx.ProvinceDocument(sum.Report, h.sender(), sum.Columns()).Write(&out); err != nil {
		return err
	}
	localui.ServePDF(w, name, out.Bytes())
	return nil
}
