package rates

import (
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
)

// terms holds a numerator and a denominator that cover the same places and months.
type terms struct {
	count, less int     // less is the second count of a net rate
	base        float64 // persons, events or person-years
	unknown     int     // see indicator.Figure
	unrecorded  int

	fromReport, exceedsBooks, lacksMonths bool // see Figure
	unpaired                              bool // see share
}

func (t *terms) add(o terms) {
	t.count += o.count
	t.less += o.less
	t.base += o.base
	t.unknown += o.unknown
	t.unrecorded += o.unrecorded
	t.fromReport = t.fromReport || o.fromReport
	t.exceedsBooks = t.exceedsBooks || o.exceedsBooks
	t.lacksMonths = t.lacksMonths || o.lacksMonths
	t.unpaired = t.unpaired || o.unpaired
}

// bookTerms returns the terms of i in the totals of some books. ok is false if the books do not count in it.
func bookTerms(i indicator.Indicator, s *indicator.Sum) (t terms, ok bool) {
	f := i.Of(s)
	if !i.PerYear {
		noCases := s.Extent.Reporting > 0 && f.Unrecorded == 0
		return terms{count: f.Count, base: f.Of, unknown: f.Unknown, unrecorded: f.Unrecorded}, f.Known || noCases
	}
	flows := crudeRates[i.Code]
	t = terms{count: int(s.Closed.Events[flows[0].event]), base: f.Of, lacksMonths: f.Known && (f.Partial || s.Extent.Open)}
	if len(flows) > 1 {
		t.less = int(s.Closed.Events[flows[1].event])
	}
	return t, f.Known
}

// figure returns the value of i.
func (t terms) figure(i indicator.Indicator) (f indicator.Figure) {
	// Package indicator has some formulas only for a Sum, so build the smallest one that has the two numbers.
	var s indicator.Sum
	n, of := int32(t.count), int32(t.base)
	switch {
	case len(crudeRates[i.Code]) == 1:
		f = indicator.Rate(t.count, t.base, 1000)
	case i.PerYear:
		f = indicator.NetRate(t.count, t.less, t.base)
	case i.Code == sexRatioAtBirth:
		f = odds(n, of)
	case i.Code == "sex_ratio":
		s.End.Persons[population.Male][0], s.End.Persons[population.Female][0] = n, of
		f = i.Of(&s)
	case i.Code == "elderly_share":
		byAge := &s.End.Persons[population.SexUnknown]
		byAge[60], byAge[0] = n, of-n
		f = i.Of(&s)
	default: // a period can have more screenings than births
		f = indicator.Share(min(t.count, int(of)), int(of))
		f.Count = t.count
		if t.unpaired {
			ratio := odds(n, of)
			f.Low, f.High = min(ratio.Low, 100), min(ratio.High, 100)
		}
	}
	f.Unknown, f.Unrecorded = t.unknown, t.unrecorded
	return f
}

// odds returns n per hundred of others, with the confidence interval of a ratio of two independent counts.
func odds(n, others int32) indicator.Figure {
	var s indicator.Sum
	s.Events[indicator.Boys], s.Events[indicator.Girls], s.Events[indicator.Births] = n, others, n+others
	i, _ := indicator.ByCode(sexRatioAtBirth)
	return i.Of(&s)
}

// Disclosed recomputes f, a value of i that is FromReport, from the counts that a rule allows for a place.
func (f Figure) Disclosed(i indicator.Indicator, rule disclosure.Rule, level disclosure.Level) indicator.Figure {
	if !f.Known || i.Health && !rule.AllowsSensitive(level) {
		return indicator.Figure{Unrecorded: f.Unrecorded}
	}
	var hidden, rounded bool
	disclose := func(measure string, n int) int {
		if n != f.totals[measure] { // the difference from the total may be one commune's few events
			measure = ""
		}
		c := rule.Total(measure, level, n)
		hidden = hidden || c.Status == disclosure.Hidden
		rounded = rounded || c.Status == disclosure.Rounded
		return c.N
	}
	t := f.terms
	if flows := crudeRates[i.Code]; flows != nil {
		t.count = disclose(flows[0].row, t.count)
		t.less = disclose(flows[len(flows)-1].row, t.less)
		if level == disclosure.BelowCommune { // the population of a larger place is public
			t.base = float64(disclose("", int(t.base)))
		}
	} else {
		t.count = disclose("", t.count)
		t.base = float64(disclose("", int(t.base)))
	}
	if hidden {
		return indicator.Figure{Hidden: true}
	}
	t.unknown = rule.Count(t.unknown).N
	shown := t.figure(i)
	shown.Open, shown.Partial, shown.Rounded = f.Open, f.Partial, rounded
	return shown
}
