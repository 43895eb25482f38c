package paypages

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/pay"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type listBody struct {
	Error             string
	Parts             []localui.OptionView // Value is the URL
	PDF, XLSX, Values string

	Span         string
	Steps        []step
	Cautions     []string
	Rows         []listRow
	Total, Words string
	Rules        []string
}

type listRow struct {
	Number              int
	Name, Href, Hamlets string
	Formula             []string
	Amount, Missing     string
}

func (s *Pages) listPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var working, opened population.Period
	err := s.View(r.Context(), func(book *register.View) error {
		working, opened = s.WorkingMonth(book).Month, book.Opening().Period
		return nil
	})
	if err != nil {
		return err
	}
	q := r.URL.Query()
	request := parseRequest(q, working)
	periods := localui.PeriodChoice{Path: pagekit.PayPath, Kinds: localui.AllPeriods, First: report.YearOf(cmp.Or(opened, working)).From, Last: s.ThisMonth()}
	b := listBody{Values: valuesPath}
	for _, key := range ruleKeys {
		b.Rules = append(b.Rules, v.Text(key))
	}
	list, err := s.compute(r, v, request)
	if errors.Is(err, pay.ErrMonths) {
		v.OfferPeriods(periods)
		v.Picker.Label, v.Picker.Open = v.Text("months.kind"), true
		v.Picker.From, v.Picker.To = q.Get("tu"), q.Get("den")
		b.Error = errorText(v.Localizer, err)
		return s.Show(w, v, http.StatusUnprocessableEntity, "pay", v.Text("pay.title"), b)
	}
	if err != nil {
		return err
	}
	periods.Shown = request.Months
	if list.Part != pay.Earned {
		periods.Kept = url.Values{"phan": {partWords[list.Part]}}
	}
	v.OfferPeriods(periods)
	b.PDF, b.XLSX, b.Values = href(pagekit.PayPath+".pdf", request), href(pagekit.PayPath+".xlsx", request), href(valuesPath, request)
	if request.Splits() {
		for part, key := range partKeys {
			other := pay.Request{Months: request.Months, Part: pay.Part(part)}
			b.Parts = append(b.Parts, localui.OptionView{Value: href(pagekit.PayPath, other), Label: v.Text(key), On: other.Part == request.Part})
		}
	}
	for i, row := range list.Rows {
		b.Rows = append(b.Rows, listRow{i + 1, row.Collaborator.Name, personHref(row.Collaborator.Number, request), hamletNames(row.Months...),
			formula(v.Localizer, list.Part, row.Months...), amountText(v.Localizer, row.Sum), missingText(v.Localizer, row.Gaps)})
	}
	b.Steps, b.Cautions = linkedSteps(v.Localizer, request, list.Rows...), cautions(v.Localizer, list)
	b.Span, b.Total, b.Words = monthsText(v.Localizer, list.Months), amountText(v.Localizer, list.Sum), totalInWords(v.Localizer, list.Sum)
	return s.Show(w, v, http.StatusOK, "pay", v.Text("pay.title"), b)
}

// linkedSteps returns the steps that rows need, each with the page on which the user takes it.
func linkedSteps(w localui.Localizer, request pay.Request, rows ...pay.Row) []step {
	var all pay.Sum
	for _, row := range rows {
		all.Add(row.Sum)
	}
	list := steps(w, all.Gaps)
	for i, s := range list {
		first := slices.IndexFunc(rows, func(r pay.Row) bool {
			return slices.ContainsFunc(r.Gaps, func(g pay.Gap) bool { return g.Need == s.need })
		})
		values := href(valuesPath, request)
		list[i].Href = cmp.Or(map[pay.Need]string{
			pay.NeedOldRate:  values + "#tinh",
			pay.NeedClass:    values + "#thon",
			pay.NeedSize:     values + "#thon",
			pay.NeedHamlet:   "/dia-ban",
			pay.NeedJoined:   pagekit.CollaboratorsPath,
			pay.NeedContract: personHref(rows[first].Collaborator.Number, request) + "#hop-dong",
		}[s.need], values)
	}
	return list
}
