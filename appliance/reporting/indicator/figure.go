package indicator

import (
	"math"

	"tramxa/appliance/population"
)

// Figure is the value of an indicator for a place and a period.
type Figure struct {
	Known bool    `json:"known"` // false if the register is empty or the denominator is 0
	Value float64 `json:"value"`
	Count int     `json:"count"`           // the numerator
	Of    float64 `json:"of,omitempty"`    // the denominator; 0 for a plain count
	Low   float64 `json:"low,omitempty"`   // lower bound of the 95% confidence interval
	High  float64 `json:"high,omitempty"`  // upper bound; both bounds are 0 for an exact count
	Small bool    `json:"small,omitempty"` // based on too few cases to be compared

	Unknown    int  `json:"unknown,omitempty"`             // cases that lack a fact that the indicator needs
	Unrecorded int  `json:"books_not_recording,omitempty"` // books left out because they have never recorded this
	Open       bool `json:"open,omitempty"`                // includes months that are not closed
	Partial    bool `json:"partial,omitempty"`             // a book has not reported a part of the period or, for a rate, closed it
	Hidden     bool `json:"hidden,omitempty"`              // package disclosure withholds the figure, which is then not known
	Rounded    bool `json:"rounded,omitempty"`             // package disclosure has rounded a count, and the value comes from the result
}

// HasWideInterval reports whether the confidence interval is wide enough to be worth displaying.
func (f Figure) HasWideInterval() bool {
	return f.High > f.Low && (f.Small || f.High-f.Low > math.Abs(f.Value)/20)
}

const (
	z = 1.96
	// A share of fewer than fewCases, or a rate of fewer than fewEvents, is small.
	fewCases  = 200
	fewEvents = 20
)

// without returns f with the number of cases that it leaves out as unknown.
func (f Figure) without(unknown int) Figure {
	f.Unknown = unknown
	return f
}

func count(n int) Figure { return Figure{Known: true, Value: float64(n), Count: n} }

// quotient returns a ratio of exact counts, which has no confidence interval.
func quotient(n int, of, scale float64) Figure {
	if of <= 0 {
		return Figure{Count: n}
	}
	return Figure{Known: true, Value: float64(n) / of * scale, Count: n, Of: of, Small: of < fewCases}
}

// Rate returns a rate with the confidence interval of a Poisson count, by Byar's approximation.
func Rate(n int, of, scale float64) Figure {
	f := quotient(n, of, scale)
	if !f.Known {
		return f
	}
	byar := func(x, z float64) float64 { return x * math.Pow(1-1/(9*x)+z/(3*math.Sqrt(x)), 3) / of * scale }
	if n > 0 {
		f.Low = byar(float64(n), -z)
	}
	f.High, f.Small = byar(float64(n+1), z), f.Small || n < fewEvents
	return f
}

// NetRate returns a net rate per thousand person-years, such as births minus deaths.
func NetRate(more, fewer int, years float64) Figure {
	f := quotient(more-fewer, years, 1000)
	if f.Known {
		half := z * math.Sqrt(float64(more+fewer)) / years * 1000
		f.Low, f.High, f.Small = f.Value-half, f.Value+half, more+fewer < fewEvents
	}
	return f
}

// wilson returns the Wilson score interval of a proportion.
func wilson(n, of int) (low, high float64) {
	x, all := float64(n), float64(of)
	half := z * math.Sqrt(x*(all-x)/all+z*z/4)
	return max(0, (x+z*z/2-half)/(all+z*z)), min(1, (x+z*z/2+half)/(all+z*z))
}

// Share returns n as a percentage of the total, with a confidence interval.
func Share(n, of int) Figure {
	f := quotient(n, float64(of), 100)
	if f.Known {
		low, high := wilson(n, of)
		f.Low, f.High = low*100, high*100
	}
	return f
}

// odds returns n per hundred of others, as in boys per hundred girls, with a confidence interval.
func odds(n, others int) Figure {
	f := quotient(n, float64(others), 100)
	if f.Known {
		low, high := wilson(n, n+others)
		f.Low, f.High = low/(1-low)*100, high/(1-high)*100
	}
	return f
}

// Fall returns then minus now, with the counts of now. The confidence interval is Newcombe's for a difference.
func Fall(then, now Figure) Figure {
	if !then.Known || !now.Known {
		return Figure{Count: now.Count}
	}
	f := now
	f.Value, f.Small = then.Value-now.Value, then.Small || now.Small
	f.Low = f.Value - math.Hypot(then.Value-then.Low, now.High-now.Value)
	f.High = f.Value + math.Hypot(then.High-then.Value, now.Value-now.Low)
	return f
}

// The first and last age groups of mothers, 15 to 49.
const firstMothers, lastMothers = 3, 9

// BirthsByGroup distributes the births of closed months over the age groups from 15 to 49, in proportion to the
// births whose mother is known to be in each group. It returns zeros if there are no such
// births.
func (s *Sum) BirthsByGroup() (births [Groups]float64) {
	known := total(s.Closed.Mothers[firstMothers : lastMothers+1])
	for g := firstMothers; g <= lastMothers && known > 0; g++ {
		births[g] = float64(s.Closed.Mothers[g]) * float64(s.Closed.Events[Births]) / float64(known)
	}
	return births
}

// fertility returns the total fertility rate. Its relative confidence interval is that of the
// number of births. Women of unknown age are distributed over the ages of the others.
func fertility(s reading) Figure {
	scale := s.WomenScale()
	womenYears := scale * s.PersonYearsBySex(population.Female, 15, 49)
	f := Rate(s.closedEvents(Births), s.roundYears("", s.End.Of(population.Female, 15, 49), womenYears), 35)
	f.Unknown = int(s.Closed.Events[Births]) - total(s.Closed.Mothers[firstMothers:lastMothers+1])
	children := 0.0
	for g, births := range s.BirthsByGroup() {
		if years := s.PersonYearsBySex(population.Female, g*5, g*5+4); years > 0 {
			children += 5 * births / (scale * years)
		}
	}
	if f.Count == 0 {
		return f
	}
	if children == 0 || !f.Known {
		return Figure{Count: f.Count, Unknown: f.Unknown}
	}
	children *= float64(f.Count) / float64(s.Closed.Events[Births]) * (womenYears / f.Of) // 1 unless they are rounded
	f.Low, f.High, f.Value = f.Low/f.Value*children, f.High/f.Value*children, children
	return f
}

// Rank returns the rank of f among others, highest first, and the number of known values including f's.
// Equal values share a rank.
func Rank(f Figure, others []Figure) (place, of int) {
	if !f.Known {
		return 0, 0
	}
	place, of = 1, 1
	for _, o := range others {
		if o.Known {
			of++
			if o.Value > f.Value {
				place++
			}
		}
	}
	return place, of
}
