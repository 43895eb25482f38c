package dashboard

import (
	"math"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/chart"
)

// exactParam is the query parameter that asks for the office's own edition of the yearbook.
const exactParam = "so-nho"

// hiddenMark replaces a figure that the disclosure rule hides.
const hiddenMark = "×"

// applyDisclosure sets v.rule if the document leaves the office: for users of other agencies, and for
// a yearbook unless the exact edition is requested.
func (v *view) applyDisclosure() {
	if !v.external && (v.path != YearbookPath || v.param(exactParam) != "") {
		return
	}
	if v.rule = v.land.Disclosure; v.rule == nil {
		v.rule = v.land.DisclosureCache.NewFilter(v.land.Region)
	}
}

// legend explains the marks that a table can have.
func (v *view) legend() string {
	if v.rule == nil {
		return v.Text("atlas.star")
	}
	return v.Text("atlas.star") + " " + v.Text("atlas.cross")
}

// of returns indicator i for place p and months m, as far as it may be disclosed.
func (v *view) of(i indicator.Indicator, p indicator.Place, m report.Months) indicator.Figure {
	f := i.Of(v.sum(p, m))
	if v.rule == nil || p.Subset == "" || !f.Known {
		return v.rule.Figure(i, f, m, p.Code)
	}
	// A comparison covers some books and months. It is shown if it equals a sum of whole places.
	if whole, _ := v.land.Find(p.Code); v.countOf(i, whole, m) == f.Count && i.Of(v.sum(whole, m)).Of == f.Of {
		return v.rule.Figure(i, f, m, p.Code)
	}
	if !slices.ContainsFunc(v.land.Parts, func(part indicator.Place) bool { return len(part.Months) > 0 && !part.SharesBook(p) }) {
		return indicator.Figure{Hidden: true} // all parts add up to the whole, which differs
	}
	var codes []string
	count := 0
	for _, part := range v.land.Parts {
		if part.SharesBook(p) {
			codes, count = append(codes, part.Code), count+v.rule.PartCount(i, part, m)
		}
	}
	if codes == nil || count != f.Count {
		return indicator.Figure{Hidden: true}
	}
	return v.rule.Figure(i, f, m, codes...)
}

// explainHidden adds a sentence to a line chart that lacks hidden values. If only zeros remain, the sentence replaces the chart.
func (v *view) explainHidden(p *panel) {
	if p.plotted == 0 || p.bars {
		return
	}
	hidden, shown := false, false
	for _, row := range p.Rows {
		for _, c := range row[1 : 1+p.plotted] {
			hidden, shown = hidden || c.Text == hiddenMark, shown || c.value != 0
		}
	}
	if hidden && shown {
		p.Sentences = v.texts("atlas.hidden_points")
	} else if hidden {
		*p = panel{Title: p.Title, Sentences: v.texts("atlas.hidden_chart"), Links: p.Links, Half: true}
	}
}

// disclosedAges returns the population of the selected place at the end of a month by age group. Under
// the disclosure rule it has the groups of the open data, and NaN for a hidden count.
func (v *view) disclosedAges(end population.Period) chart.Ages {
	persons := &v.place.At(end).Persons
	a := agesOf(end, persons[population.Male][:], persons[population.Female][:])
	if v.rule == nil {
		return a
	}
	const oldest = disclosure.AgeGroups - 2
	for i, sex := range []int{disclosure.Male, disclosure.Female} {
		a.Sexes[i] = append(a.Sexes[i][:oldest], a.Sexes[i][oldest]+a.Sexes[i][oldest+1])
		for group := range a.Sexes[i] {
			if v.rule.HidesAgeGroup(end, sex, group, v.place.Code) {
				a.Sexes[i][group] = math.NaN()
			}
		}
	}
	return a
}

// hidesPopulation reports whether the population of the selected place at the end of a month is hidden.
func (v *view) hidesPopulation(end population.Period) bool {
	return v.rule != nil && v.of(named("population"), v.place, report.Months{From: end, To: end}).Hidden
}

// disclosedSeries returns those of the series whose forecast reveals no hidden count. The first years of
// a forecast are close to today's persons of the matching ages.
func (v *view) disclosedSeries(f forecast.Forecast, list ...series) []series {
	if v.rule == nil {
		return list
	}
	const schoolAge = 6
	start := f.Years[0].End
	if v.hidesPopulation(start) {
		return nil
	}
	young := v.of(named("births"), v.place, report.YearOf(start)).Hidden
	for age := range schoolAge {
		young = young || v.rule.HidesAge(start, population.Male, age, v.place.Code) || v.rule.HidesAge(start, population.Female, age, v.place.Code)
	}
	hidesOld := func(sex int) bool { return v.rule.HidesAgeGroup(start, sex, disclosure.AgeGroups-2, v.place.Code) }
	old := hidesOld(disclosure.AllSexes) || hidesOld(disclosure.UnknownSex) // a forecast has only males and females
	return slices.DeleteFunc(slices.Clone(list), func(n series) bool {
		return n.key == firstGrade.key && young || n.key == oldest.key && old ||
			n.key != screening.key && slices.ContainsFunc(f.Years, func(y forecast.Year) bool { return disclosure.Small(n.of(y)) })
	})
}
