package dashboard

import (
	"math"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/reports"
)

// A Target is an item of a region's yearly plan: a row of the report if Row is set, and otherwise the indicator Code.
type Target struct {
	Code, Row  string
	Name, Unit i18n.Text
	Value      float64
}

func (v *view) readPlan() (err error) {
	if v.land.Plan != nil {
		v.plan, err = v.land.Plan(v.end().Year())
	}
	return err
}

// planned returns the plan's target for a rate or share, or 0 if it has none for the selected months.
func (v *view) planned(i indicator.Indicator) float64 {
	if i.Code == "elderly_check" && v.end()-v.months.From < 11 { // the share grows over the year
		return 0
	}
	for _, t := range v.plan {
		if t.Code == i.Code && t.Row == "" {
			return t.Value
		}
	}
	return 0
}

// decimalsOf returns the number of decimals with which a target was typed.
func decimalsOf(target float64) int {
	_, fraction, _ := strings.Cut(strconv.FormatFloat(target, 'f', -1, 64), ".")
	return len(fraction)
}

func (v *view) target(value float64) string { return v.Decimal(value, decimalsOf(value)) }

// planMonths returns the longest period from January that has a report and does not end after the selected months.
func (v *view) planMonths() report.Months {
	m := report.YearOf(v.end())
	for m.To = min(m.To, v.months.To); m.TotalsForm() == ""; {
		m.To--
	}
	return m
}

// planTable returns the results since January against the yearly plan, or nil if the page has no plan.
func (v *view) planTable() []panel {
	if len(v.plan) == 0 || v.place.Code != "" || v.external {
		return nil
	}
	m := v.planMonths()
	p := panel{ID: "ke-hoach", Title: v.Text("atlas.plan", "year", m.To.Year()),
		Heads: []string{v.Text("atlas.indicator"), v.period(m), v.Text("atlas.plan_target"), v.Text("atlas.plan_share")}}
	for _, t := range v.plan {
		reached, target, share := v.reached(t, m), v.cell(t.Value, decimalsOf(t.Value)), cell{Text: dash}
		if t.Code == "sex_ratio_at_birth" {
			target.Below = v.Text("atlas.plan_limit")
		}
		if reached.number {
			scale := math.Pow10(reached.decimals) // readers check the share against the printed numbers
			share = v.cell(100*math.Round(reached.value*scale)/scale/t.Value, 1)
		}
		p.Rows = append(p.Rows, []cell{{Text: t.Name.In(v.Lang) + " (" + t.Unit.In(v.Lang) + ")"}, reached, target, share})
	}
	return []panel{p}
}

// reached returns the whole region's result for a target in the months m.
func (v *view) reached(t Target, m report.Months) (c cell) {
	incomplete := false
	if t.Row == "" {
		i := named(t.Code)
		f := v.rate(i, v.place, m)
		if f.Minor {
			return cell{Text: dash, Below: v.Text("atlas.key_few_books")}
		}
		c, incomplete = v.figure(i, f.Figure), f.Partial
	} else {
		whole := v.reportsOf(m)[""]
		row := reports.RowOf(whole, t.Row)
		if !reports.IsKnown(row) {
			return cell{Text: dash}
		}
		c, incomplete = v.count(row.Value), row.Incomplete || v.lacksPart(v.place, m)
	}
	if incomplete && c.number {
		c.Below = v.Text("atlas.key_incomplete")
	}
	return c
}
