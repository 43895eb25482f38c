package reportpages

import (
	"cmp"
	"net/url"
	"strconv"

	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// laterField holds the first later period that came from running totals, or the token that says that none did.
// The register does not record which did, so the page asks whenever an earlier period changes.
const laterField = "tru-lai"

// A subtraction is the new value of a stored cell, if that came from a running total.
type subtraction struct {
	row  formtotals.Row
	at   formtotals.Cell
	text string // "" if it is unknown; a negative number becomes a fault of the cell
}

// subtractions returns the cells of m that values keep, although they change the earlier periods.
func (g *totalsGrid) subtractions(m report.Months, values map[formtotals.Cell]int) (list []subtraction) {
	for _, row := range g.rows {
		at := formtotals.Cell{Months: m, Key: row.Key()}
		was, stored := g.stored[at]
		if n, kept := values[at]; !stored || !kept || n != was {
			continue
		}
		switch change, known := formtotals.EarlierChange(row, m, g.stored, values); {
		case !known:
			list = append(list, subtraction{row, at, ""})
		case change != 0:
			list = append(list, subtraction{row, at, strconv.Itoa(was - change)})
		}
	}
	return list
}

// subtractAgain writes into form the new values of the period in its laterField, as if the user had typed them.
func (g *totalsGrid) subtractAgain(w localui.Localizer, form url.Values) {
	m, err := report.ParseMonths(form.Get(laterField))
	if err != nil {
		return
	}
	in := g.input(form)
	for _, s := range g.subtractions(m, g.parse(w, &in)) {
		form.Set(totalField(s.at), s.text)
	}
}

// laterOptions returns the answers to offer in laterField, or nil if there is nothing to ask. Months and quarters run
// separately, so an answer that names a month leaves the quarters open.
func (g *totalsGrid) laterOptions(w localui.Localizer, values map[formtotals.Cell]int, answer string) (list []localui.OptionView) {
	chosen, err := report.ParseMonths(answer)
	for _, m := range g.periods {
		isAnswered := err == nil && m.Form() == chosen.Form()
		changes := g.subtractions(m, values)
		if isAnswered || changes == nil {
			continue
		}
		s := changes[0]
		label := w.Text("totals.later.subtract", "period", w.PeriodName(m), "row", totalLabel(w, s.row),
			"was", w.Num(g.stored[s.at]), "n", cmp.Or(s.text, "?"))
		list = append(list, localui.OptionView{Value: m.String(), Label: label})
	}
	if list == nil {
		return nil
	}
	none := questionToken(list)
	return append(list, localui.OptionView{Value: none, Label: w.Text("totals.later.none"), On: answer == none})
}
