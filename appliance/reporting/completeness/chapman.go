package completeness

import "math"

// An Estimate is the share of all events that a register has, with a 95 % interval.
type Estimate struct {
	Value float64 `json:"value"` // from 0 to 1, like Low and High
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
	Total float64 `json:"total"` // the estimated number of events, including those that both sources missed
}

// IsSmall reports whether a list has too few events for its estimate to tell much.
func IsSmall(both, onlyList uint32) bool { return uint64(both)+uint64(onlyList) < 20 }

// Chapman estimates a register's completeness from its overlap with another list of the same events. It
// reports false if the list has no events, or if the two have none in common, which suggests that they
// cover different places or dates.
//
// The estimate assumes that the list was made independently of the register. Lists that copy each other
// overstate it.
func Chapman(both, onlyList, onlyBook uint32) (Estimate, bool) {
	if both == 0 {
		return Estimate{}, false
	}
	m, list, book := float64(both), float64(both)+float64(onlyList), float64(both)+float64(onlyBook)
	e := Estimate{Total: (list+1)*(book+1)/(m+1) - 1}
	e.Value = book / e.Total

	// The usual variance is 0 if either source missed nothing, so the interval inverts a test instead. If the
	// register missed x events, the list is a sample from book+x events, and onlyList is hypergeometric. The
	// interval has each x whose mid-p value is at least 2.5 % in both tails.
	below := func(x float64) float64 { return midP(book, x, list, float64(onlyList)) }
	fewest := firstFrom(float64(onlyList), func(x float64) bool { return below(x) <= 0.975 })
	most := firstFrom(fewest, func(x float64) bool { return below(x) < 0.025 }) - 1
	e.Low, e.High = min(book/(book+most), e.Value), max(book/(book+fewest), e.Value)
	return e, true
}

// firstFrom returns the lowest whole number from lo on for which ok is true. ok must stay true for all higher ones.
func firstFrom(lo float64, ok func(float64) bool) float64 {
	const limit = 1 << 50 // whole numbers are exact up to here
	hi := lo
	for step := 1.0; hi < limit && !ok(hi); step *= 2 {
		lo, hi = hi+1, hi+step
	}
	for lo < hi {
		if mid := math.Floor((lo + hi) / 2); ok(mid) {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return hi
}

// midP returns P(K < k) + P(K = k)/2, where K is the number of missed events in a random sample of n from
// the recorded and the missed ones.
func midP(recorded, missed, n, k float64) float64 {
	first, last := max(0, n-recorded), min(n, missed)
	mode := min(max(math.Floor((n+1)*(missed+1)/(recorded+missed+2)), first), last)
	var sum, tail float64 // of probabilities relative to that of the mode
	add := func(i, p float64) {
		sum += p
		if i < k {
			tail += p
		} else if i == k {
			tail += p / 2
		}
	}
	next := func(i float64) float64 { return (missed - i) * (n - i) / ((i + 1) * (recorded - n + i + 1)) } // P(i+1) / P(i)
	const negligible = 1e-9
	for i, p := mode, 1.0; i <= last && p > negligible; i, p = i+1, p*next(i) {
		add(i, p)
	}
	for i, p := mode, 1.0; i > first && p > negligible; i-- {
		p /= next(i - 1)
		add(i-1, p)
	}
	return tail / sum
}
