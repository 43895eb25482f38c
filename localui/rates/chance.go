package rates

import (
	"math"
	"slices"

	"tramxa/appliance/reporting/indicator"
)

// A Side says whether a figure is clearly below or above a level.
type Side int

// The values of Side.
const (
	Below   Side = -1
	Unclear Side = 0 // chance can explain the difference
	Above   Side = 1
)

// risk is the highest chance that a page or draft calls any place clearly different although none is. Each comparison
// gets an equal share of it, half for each side: the Bonferroni method (Bland and Altman, BMJ 1995;310:170).
const risk = 0.05

// AgainstGoal compares f with a goal: a share or ratio by the exact binomial test, and a rate by
// Poisson's. comparisons is the number of all comparisons that the reader sees together.
func AgainstGoal(i indicator.Indicator, f Figure, goal float64, comparisons int) Side {
	if !f.Known || i.PerYear && f.Value <= 0 {
		return Unclear
	}
	if i.PerYear {
		return poisson(f.Count, float64(f.Count)*goal/f.Value, comparisons)
	}
	p, ratio := goal/100, isRatio(i, f)
	if ratio {
		p = goal / (goal + 100)
	}
	k, n := trials(i, f, ratio)
	return binomial(k, n, p, comparisons)
}

// AgainstOthers compares each of the known figures with all the others together: a share or ratio by
// Fisher's exact test, and a rate by the binomial test of its share of all events. A rate must be positive.
// comparisons is as for [AgainstGoal].
func AgainstOthers(i indicator.Indicator, figures []Figure, comparisons int) []Side {
	ratio := slices.ContainsFunc(figures, func(f Figure) bool { return isRatio(i, f) })
	var events, cases int
	var exposure float64
	for _, f := range figures {
		k, n := trials(i, f, ratio)
		events += k
		cases += n
		if i.PerYear {
			exposure += float64(k) / f.Value
		}
	}
	sides := make([]Side, len(figures))
	for at, f := range figures {
		k, n := trials(i, f, ratio)
		if i.PerYear {
			sides[at] = binomial(k, events, float64(k)/f.Value/exposure, comparisons)
			continue
		}
		hypergeometric := func(x int) float64 {
			return math.Exp(logChoose(events, x) + logChoose(cases-events, n-x) - logChoose(cases, n))
		}
		sides[at] = sideOf(k, float64(n)*float64(events)/float64(cases), hypergeometric, comparisons)
	}
	return sides
}

// isRatio reports whether the numerator of f is not a part of its denominator.
func isRatio(i indicator.Indicator, f Figure) bool {
	return i.Code == sexRatioAtBirth || f.terms.unpaired
}

// trials returns f as k events in n cases. The cases of a ratio are both its counts. n has no meaning for a rate.
func trials(i indicator.Indicator, f Figure, ratio bool) (k, n int) {
	switch {
	case i.PerYear:
		return f.Count, 0
	case ratio:
		return f.Count, f.Count + int(f.Of)
	}
	return min(f.Count, int(f.Of)), int(f.Of)
}

func poisson(k int, mean float64, comparisons int) Side {
	chance := func(x int) float64 { return math.Exp(float64(x)*math.Log(mean) - mean - logFactorial(x)) }
	return sideOf(k, mean, chance, comparisons)
}

func binomial(k, n int, p float64, comparisons int) Side {
	chance := func(x int) float64 {
		return math.Exp(logChoose(n, x) + float64(x)*math.Log(p) + float64(n-x)*math.Log1p(-p))
	}
	return sideOf(k, float64(n)*p, chance, comparisons)
}

// sideOf returns the side of the mean on which k is, if a count so far out is unlikely in a unimodal distribution.
func sideOf(k int, mean float64, chance func(x int) float64, comparisons int) Side {
	side := Above
	switch {
	case math.Abs(float64(k)-mean) < 0.5:
		return Unclear
	case float64(k) < mean:
		side = Below
	}
	limit, tail := risk/2/float64(max(1, comparisons)), 0.0
	for x := k; tail <= limit; x += int(side) {
		term := chance(x)
		if term < limit*1e-9 || math.IsNaN(term) { // the rest is negligible or impossible
			return side
		}
		tail += term
	}
	return Unclear
}

// logChoose returns the logarithm of the binomial coefficient.
func logChoose(n, k int) float64 {
	if k < 0 || k > n {
		return math.Inf(-1)
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}

// logFactorial returns +Inf for a negative x.
func logFactorial(x int) float64 {
	y, _ := math.Lgamma(float64(x + 1))
	return y
}
