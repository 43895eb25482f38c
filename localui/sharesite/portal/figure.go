package portal

import (
	"math"
	"slices"
)

// A status says how well a figure is known. A result has the lowest status of its operands.
type status int

const (
	missing status = iota
	hidden
	rounded
	exact
)

// A figure is a cell of a file, or is computed from cells. The zero figure is missing.
type figure struct {
	value  float64
	status status
}

func (f figure) known() bool { return f.status >= rounded }

// plot returns the value for a chart, which is NaN unless f is known.
func (f figure) plot() float64 {
	if !f.known() {
		return math.NaN()
	}
	return f.value
}

func (f figure) minus(g figure) figure { return figure{f.value - g.value, min(f.status, g.status)} }

func sum(list []figure) figure {
	total := figure{status: exact}
	for _, f := range list {
		total = figure{total.value + f.value, min(total.status, f.status)}
	}
	return total
}

// percent returns 100×n÷of, which is missing if of is not positive.
func percent(n, of figure) figure {
	f := figure{status: min(n.status, of.status)}
	if f.known() {
		if of.value <= 0 {
			return figure{}
		}
		f.value = 100 * n.value / of.value
	}
	return f
}

// ageShare returns the percentage of the age groups [from, to) among the persons of known age.
func (p *place) ageShare(from, to int) figure {
	ages := p.persons[bothSexes]
	all := ages[allAges].minus(ages[unknownAge])
	if !all.known() {
		all = sum(ages[:ageGroups])
	}
	return percent(sum(ages[from:to]), all)
}

// A measure is a figure that the portal shows of a place. Files have no person-years, so the portal
// has no birth or death rates: its own would differ from the yearbook's.
type measure struct {
	id         string // in URLs
	name, unit string // locale keys
	decimals   int
	of         func(*place) figure
}

// needsAges reports whether m is computed from the age groups.
func (m measure) needsAges() bool { return m.id == children.id || m.id == elderly.id }

func total(label string) func(*place) figure {
	i := slices.Index(totalLabels[:], label)
	return func(p *place) figure { return p.totals[i] }
}

var (
	persons    = measure{"dan-so", "portal.population", "portal.persons", 0, func(p *place) figure { return p.persons[bothSexes][allAges] }}
	households = measure{"ho", "portal.households", "portal.households_unit", 0, total("households")}
	births     = measure{"sinh", "portal.births", "portal.births_unit", 0, total("births")}
	deaths     = measure{"chet", "portal.deaths", "portal.persons", 0, total("deaths")}
	arrivals   = measure{"den", "portal.arrivals", "portal.persons", 0, total("arrivals")}
	departures = measure{"di", "portal.departures", "portal.persons", 0, total("departures")}
	married    = measure{"ket-hon", "portal.married", "portal.persons", 0, total("married")}
	divorced   = measure{"ly-hon", "portal.divorced", "portal.persons", 0, total("divorced")}
	children   = measure{"tre-em", "portal.children", "portal.percent", 1, func(p *place) figure { return p.ageShare(0, 15/5) }}
	elderly    = measure{"cao-tuoi", "portal.elderly", "portal.percent", 1, func(p *place) figure { return p.ageShare(60/5, ageGroups) }}
	sexRatio   = measure{"gioi-tinh", "portal.sex_ratio", "portal.sex_ratio_unit", 1, func(p *place) figure {
		return percent(p.persons[male][allAges], p.persons[female][allAges])
	}}
)
