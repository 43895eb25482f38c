//go:build e2e

package round

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"tramxa/appliance/fieldwork/questionnaire"
)

func TestIntervalsCoverTruth(t *testing.T) {
	t.Run("binary", func(t *testing.T) { testCoverage(t, func(*rand.Rand) int { return 1 }) })
	t.Run("skewed", func(t *testing.T) { testCoverage(t, func(rnd *rand.Rand) int { return 1 + int(20*rnd.ExpFloat64()) }) })
}

// testCoverage samples communes in which some persons have a positive amount and the others 0.
func testCoverage(t *testing.T, amount func(*rand.Rand) int) {
	rnd := rand.New(rand.NewPCG(5, 9))
	questions := []*questionnaire.Item{{Name: "a", Type: questionnaire.SelectOne}, {Name: "n", Type: questionnaire.Integer}}
	var communes [][]int // the amount of each person
	var yes, total, all float64
	for _, size := range []int{90, 150, 400, 700, 1200, 2500, 5000, 9000} {
		persons, share := make([]int, size), 0.1+0.5*rnd.Float64()
		for i := range int(share * float64(size)) {
			persons[i], yes = amount(rnd), yes+1
			total += float64(persons[i])
		}
		communes, all = append(communes, persons), all+float64(size)
	}
	const samples = 4000 // with 1,000, chance alone moves the rate by up to 1.5 points
	var shares, means int
	for range samples {
		sum := new(Result)
		for _, persons := range communes {
			res, n := &Result{Frame: len(persons)}, 35+rnd.IntN(15)
			for i := range n {
				j := i + rnd.IntN(len(persons)-i)
				persons[i], persons[j] = persons[j], persons[i]
				res.Total.count(Answered, questions, map[string]string{"a": strconv.Itoa(min(1, persons[i])), "n": strconv.Itoa(persons[i])})
			}
			res.weigh(n, true)
			sum.Add(res)
		}
		if e := sum.Total.Questions["a"].Share("1"); e.Low <= yes/all && yes/all <= e.High {
			shares++
		}
		if e := sum.Total.Questions["n"].Mean(); e.Low <= total/all && total/all <= e.High {
			means++
		}
	}
	t.Logf("of %d intervals, %d of shares and %d of means cover the truth", samples, shares, means)
	if low, high := samples*93/100, samples*97/100; min(shares, means) < low || max(shares, means) > high {
		t.Errorf("got %d for shares and %d for means, want %d to %d", shares, means, low, high)
	}
}
