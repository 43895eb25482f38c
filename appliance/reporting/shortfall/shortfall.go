// Package shortfall ranks the areas that report improbably few births and deaths. It is a statistical
// model: it shows where to ask, and changes no figure. DESIGN.md has the method and its error rates.
package shortfall

import (
	"cmp"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
)

// A Verdict is the model's conclusion about an area.
type Verdict string

// The values of Verdict.
const (
	Low     Verdict = "low"     // improbably few, even for one of so many areas
	Unknown Verdict = "unknown" // too little evidence either way
	NoSign  Verdict = "no_sign" // within the usual range, which does not prove that no event is missing
)

const (
	falseDiscoveries = 0.1  // the accepted share of complete areas among those that are Low
	unusual          = 0.05 // a smaller chance is outside the usual range
	minExpected      = 3    // with fewer expected events, reporting none is within the usual range
)

// A Count compares the reported events of one kind with the expected number.
type Count struct {
	Reported int     `json:"reported"`
	Expected float64 `json:"expected"`
}

// An Area is the result for one area.
type Area struct {
	Commune string          `json:"commune,omitempty"` // set by the hub, like Station
	Station journal.Station `json:"station,omitempty"`
	ID      population.ID   `json:"id"`
	Number  uint32          `json:"number"`
	Hamlet  string          `json:"hamlet"`

	Months  int               `json:"months"` // observed; if 0, the counts are unknown
	Through population.Period `json:"through"`
	Births  Count             `json:"births"`
	Deaths  Count             `json:"deaths"`
	Chance  float64           `json:"chance"`  // of so few events in an area that reports all; 1 if too few are expected
	Verdict Verdict           `json:"verdict"` // set by Rank
}

func (a *Area) expected() float64 { return a.Births.Expected + a.Deaths.Expected }

// Tested reports whether enough events are expected for Chance to have a meaning.
func (a *Area) Tested() bool { return a.expected() >= minExpected }

// Unusual reports whether the area is below the usual range, as one complete area in 20 is by chance.
func (a *Area) Unusual() bool { return a.Chance < unusual }

// A Ranking lists areas, the least probable first.
type Ranking struct {
	Verdicts map[Verdict]int `json:"verdicts"` // the number of areas with each
	Areas    []Area          `json:"areas"`
}

// Rank sorts the areas of one or more books in place and sets their verdicts. It allows for their number
// by the procedure of Benjamini and Hochberg.
func Rank(areas []Area) Ranking {
	smallsort.StableFunc(areas, func(a, b Area) int { return cmp.Compare(a.Chance, b.Chance) })
	tested, low := 0, 0
	for _, a := range areas {
		if a.Tested() {
			tested++
		}
	}
	for i, a := range areas {
		if a.Unusual() && a.Chance*float64(tested) <= falseDiscoveries*float64(i+1) {
			low = i + 1
		}
	}
	r := Ranking{map[Verdict]int{Low: 0, Unknown: 0, NoSign: 0}, areas}
	for i := range areas {
		a := &areas[i]
		switch {
		case i < low:
			a.Verdict = Low
		case !a.Tested() || a.Unusual() || float64(a.Births.Reported+a.Deaths.Reported) <= a.expected()/2:
			a.Verdict = Unknown
		default:
			a.Verdict = NoSign
		}
		r.Verdicts[a.Verdict]++
	}
	return r
}
