package shortfall

import "math"

const (
	// priorEvents is the shape of the gamma priors. It assumes that books differ from the nation, and
	// areas from their book, by about 20%.
	priorEvents = 25
	// minLevel bounds a book's rates as a share of the nation's, so that silence in all its areas does
	// not pass for a low rate.
	minLevel = 0.6
	// Counts with a chance below suspect estimate no rate, because they would excuse further silence.
	suspect = 0.01
)

// Indexes of counts.
const (
	births = iota
	deaths
)

// counts holds an area's births and deaths in one period.
type counts [2]Count

func (c *counts) add(o counts, times int) {
	for k := range c {
		c[k].Reported += times * o[k].Reported
		c[k].Expected += float64(times) * o[k].Expected
	}
}

// posterior returns the mean of the ratio of the true rate to the expected one, and its relative variance.
func (c Count) posterior() (ratio, variance float64) {
	shape := priorEvents + float64(c.Reported)
	return shape / (priorEvents + c.Expected), 1 / shape
}

// A prediction holds an area's counts, with the numbers that the model expects, and the chance of so few.
type prediction struct {
	counts
	chance float64
}

// credible returns the counts c, which p predicts, or none if they are suspect.
func (p prediction) credible(c counts) counts {
	if p.chance < suspect {
		return counts{}
	}
	return c
}

// predict adjusts the numbers that national rates give for a book's areas: by the other areas in the same
// period, and by each area's own earlier period, unless earlier is nil.
func predict(national []counts, earlier []prediction) []prediction {
	list := make([]prediction, len(national))
	for i := range list {
		list[i].chance = 1
	}
	for range 2 { // the first pass finds the suspect areas
		var book counts
		for i, c := range national {
			book.add(list[i].credible(c), 1)
		}
		for i, c := range national {
			others, history := book, counts{}
			others.add(list[i].credible(c), -1)
			if earlier != nil {
				history = earlier[i].credible(earlier[i].counts)
			}
			list[i] = predictArea(c, others, history)
		}
	}
	return list
}

func predictArea(c, others, history counts) prediction {
	var mean, variance float64 // of the true mean of births plus deaths
	for k := range c {
		level, v1 := others[k].posterior()
		own, v2 := history[k].posterior()
		c[k].Expected *= max(level, minLevel) * own
		mean += c[k].Expected
		variance += c[k].Expected * c[k].Expected * (v1 + v2)
	}
	if mean < minExpected {
		return prediction{c, 1}
	}
	return prediction{c, lowerTail(c[births].Reported+c[deaths].Reported, mean, mean*mean/variance)}
}

// lowerTail returns the mid-p value P(X < n) + P(X = n)/2 of a negative binomial X.
func lowerTail(n int, mean, shape float64) (p float64) {
	logTerm := -shape * math.Log1p(mean/shape) // P(X = 0) underflows in a very large area
	for x := range n {
		p += math.Exp(logTerm)
		logTerm += math.Log((shape + float64(x)) / float64(x+1) * mean / (mean + shape))
	}
	return min(1, p+math.Exp(logTerm)/2)
}
