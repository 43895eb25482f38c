package register

import "tramxa/appliance/population"

// Comparison is a live ListCompared entry.
type Comparison struct {
	Seq uint64
	population.ListCompared
}

// Comparisons returns the comparisons with other offices' lists, in the order they were recorded.
func (v *View) Comparisons() []Comparison {
	var list []Comparison
	for _, l := range v.LiveEntries(population.ComparisonsRef) {
		if e, ok := l.Entry.(population.ListCompared); ok {
			list = append(list, Comparison{l.Seq, e})
		}
	}
	return list
}
