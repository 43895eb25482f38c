package narrative

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"tramxa/localui/rates"
	"tramxa/replication/province/yearplan"
)

// worseSides holds the indicators by which a draft judges the parts, and the sides on which a part is worse.
var worseSides = map[string][]rates.Side{
	"fertility":          {rates.Below, rates.Above}, // policy aims at replacement from both sides
	"third_births":       {rates.Above},
	"sex_ratio_at_birth": {rates.Above},
	"elderly_check":      {rates.Below},
	"any_method":         {rates.Below},
	"modern_method":      {rates.Below},
	"prenatal_screening": {rates.Below},
	"newborn_screening":  {rates.Below},
	"premarital_check":   {rates.Below},
}

const (
	replacementFertility = 2.1
	minCases             = 30 // a part with a smaller denominator is not judged
	maxLaggards          = 5  // named in one sentence
)

// A standing is a part's figure, and its side of the other parts.
type standing struct {
	rates.Figure
	name string
	side rates.Side
}

// judge compares each part with the others in every indicator of worseSides. A comparison with a goal would name
// the largest parts of a territory that misses the goal everywhere.
func (p *period) judge() {
	p.standings = make(map[string][]standing)
	comparisons := 0
	for code := range worseSides {
		if list := p.judgeable(itemOf(code)); len(list) > 1 {
			p.standings[code] = list
			comparisons += len(list)
		}
	}
	for code, list := range p.standings {
		var figures []rates.Figure
		for _, s := range list {
			figures = append(figures, s.Figure)
		}
		for n, side := range rates.AgainstOthers(indicatorOf(itemOf(code)), figures, comparisons) {
			list[n].side = side
		}
	}
}

// judgeable returns the parts whose value of an item can be compared.
func (p *period) judgeable(item yearplan.Item) (list []standing) {
	i := indicatorOf(item)
	for _, l := range p.known {
		if l.Doubted || l.Communes.IsPilot() { // a doubted book may hold only one hamlet
			continue
		}
		f := p.rates.Of(i, l.Code, p.query.Months)
		fewEvents := i.PerYear && f.Small // a rate's denominator is person-years, which say nothing of the number of cases
		if f.Known && !f.Minor && !fewEvents && f.Of >= minCases && !(f.Partial && isCumulative(item)) {
			list = append(list, standing{Figure: f, name: l.Title()})
		}
	}
	return list
}

// isCumulative reports whether a rate grows with the number of months that it covers.
func isCumulative(item yearplan.Item) bool { return item.Code == "elderly_check" }

// laggards names the parts that are clearly worse than the others in an item, whose value for all parts is whole.
func (p *period) laggards(item yearplan.Item, whole float64) string {
	var sentences []string
	for _, side := range worseSides[item.Code] {
		found := slices.DeleteFunc(slices.Clone(p.standings[item.Code]), func(s standing) bool {
			towardsReplacement := item.Code == "fertility" && (s.Value > replacementFertility) != (side == rates.Above)
			return s.side != side || towardsReplacement || round(item, s.Value) == round(item, whole)
		})
		if len(found) == 0 {
			continue
		}
		slices.SortStableFunc(found, func(a, b standing) int { return cmp.Compare(math.Abs(b.Value-whole), math.Abs(a.Value-whole)) })
		var list []string
		for _, s := range found[:min(len(found), maxLaggards)] {
			list = append(list, s.name+" ("+amount(item, s.Value)+")")
		}
		text := "Cao"
		if side == rates.Below {
			text = "Thấp"
		}
		text += " hơn rõ rệt so với mức chung: " + strings.Join(list, ", ")
		if more := len(found) - len(list); more > 0 {
			text += fmt.Sprintf(" và %d %s khác", more, p.parts)
		}
		sentences = append(sentences, text+".")
	}
	return strings.Join(sentences, " ")
}

const highestIs = "Cao nhất là "

// highest names the part with the highest value of a ceiling, and says whether chance can explain it. A province with
// few cases is left out. A commune is not, because nearly every commune has few.
func (p *period) highest(item yearplan.Item) string {
	ofProvinces := p.sum.Cover.States.Level.OfProvinces()
	list := slices.DeleteFunc(slices.Clone(p.standings[item.Code]), func(s standing) bool { return s.Small && ofProvinces })
	if !isCeiling(item) || len(list) < 2 {
		return ""
	}
	top := slices.MaxFunc(list, func(a, b standing) int { return cmp.Compare(a.Value, b.Value) })
	var leaders []string
	for _, s := range list {
		if round(item, s.Value) == round(item, top.Value) {
			leaders = append(leaders, s.name)
		}
	}
	if len(leaders) > maxLaggards || len(leaders) == len(list) {
		return ""
	}
	text := highestIs + strings.Join(leaders, ", ") + " (" + amount(item, top.Value) + ")"
	if len(list) < len(p.known) { // one of the others may be higher
		text += fmt.Sprintf(" trong %d %s so sánh được", len(list), p.parts)
	}
	if top.side != rates.Above {
		text += ", nhưng chênh lệch với mức chung có thể do ngẫu nhiên"
	}
	if !slices.ContainsFunc(p.standings[item.Code], func(s standing) bool { return s.side == rates.Above }) {
		text += "; chưa thể kết luận nơi nào cao hơn mức chung"
	}
	return text + "."
}

// extremes returns the sentences on the highest part and on the laggards. It names a sole laggard only once.
func (p *period) extremes(item yearplan.Item, whole float64) string {
	highest, laggards := p.highest(item), p.laggards(item, whole)
	above := slices.DeleteFunc(slices.Clone(p.standings[item.Code]), func(s standing) bool { return s.side != rates.Above })
	if len(above) == 1 && laggards != "" && strings.HasPrefix(highest, highestIs+above[0].name+" (") {
		return strings.TrimSuffix(highest, ".") + ", cao hơn rõ rệt so với mức chung."
	}
	return highest + " " + laggards
}
