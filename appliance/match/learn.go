package match

import "math"

// weights holds the log odds, in bits, that the duplicate search learns from the register.
type weights struct {
	Name    [len(nameLevels)]float64
	Born    [len(bornLevels)]float64
	Profile [features][profileLevels]float64
	Named   [joined + 1]float64 // the prior of each setting
	Unnamed [joined + 1]float64 // the same if one name is a placeholder
}

// shared returns the part of a pair's log odds that does not depend on the two households.
func (w *weights) shared(c *comparison) float64 {
	bits := w.Name[c.name] + w.Born[c.born]
	for f, level := range c.profile[:featureArea] {
		bits += w.Profile[f][level]
	}
	return bits
}

func (w *weights) prior(c *comparison, s setting) float64 {
	if c.name == nameOneMissing {
		return w.Unnamed[s]
	}
	return w.Named[s]
}

// alone returns the log odds that a pair is one person, ignoring the households.
func (w *weights) alone(c *comparison) float64 {
	return w.prior(c, apart) + w.shared(c) + c.fixed.stranger
}

// inFamily returns the log odds that a pair is one person rather than two members of one family.
func (w *weights) inFamily(c *comparison, s setting) float64 {
	return w.prior(c, s) + w.shared(c) + c.fixed.kin
}

// bits returns the log odds that a pair is one person.
func (w *weights) bits(c *comparison) float64 {
	if c.setting != apart {
		return w.inFamily(c, c.setting)
	}
	bits := w.alone(c) + c.kin
	for f := featureArea; f < features; f++ {
		bits += w.Profile[f][c.profile[f]]
	}
	if c.siblings {
		bits = min(bits, w.inFamily(c, joined)-2)
	}
	if c.distinct { // namesakes born on one day are more common than persons with two numbers
		bits = min(bits, -2)
	}
	return bits
}

const (
	rounds = 5 // of scoring and learning

	// initialPairs is how many duplicates the initial shares count for.
	initialPairs = 40

	// These are the least duplicates per person that the priors assume. Without them
	// the remaining pairs would fade as the officer merges the clear ones.
	minApart    = 0.02
	minTogether = 0.006

	housemates = 3.4 // of an average person
)

// learn sets the weights from the current similarities. It is the maximization step of the EM
// algorithm: each pair counts as a duplicate in proportion to its similarity.
func (s *search) learn() {
	var (
		name           [nameOneMissing]float64
		born           [bornBothRough]float64
		profile        [features][profileLevels]float64
		named, unnamed [joined + 1]float64
	)
	for k := range s.pairs {
		c := &s.pairs[k]
		if c.name == nameOneMissing {
			unnamed[c.setting] += c.similarity
		} else {
			named[c.setting] += c.similarity
		}
		if c.name >= nameOneMissing {
			continue // too little evidence to learn from
		}
		name[c.name] += c.similarity
		if c.born < bornBothRough {
			born[c.born] += c.similarity
		}
		for f, level := range c.profile {
			if f < featureArea || c.setting == apart {
				profile[f][level] += c.similarity
			}
		}
	}
	w := &s.weights
	for level, l := range nameLevels {
		w.Name[level] = math.Log2(l.duplicates)
		// Twins would teach the search that given names often differ.
		if level < int(nameOtherGiven) {
			w.Name[level] = math.Log2(share(name[:], level, l.duplicates))
		}
	}
	for level, l := range bornLevels {
		w.Born[level] = math.Log2(l.duplicates)
		if level < int(bornOther) {
			w.Born[level] = math.Log2(share(born[:], level, l.duplicates))
		}
	}
	for f := range profile {
		strangers := s.strangers[f][1:]
		for level, n := range strangers {
			chance := (n + 1) / (sum(strangers) + 1)
			if sum(strangers) >= initialPairs {
				w.Profile[f][level+1] = math.Log2(share(profile[f][1:], level, chance) / chance)
			}
		}
	}
	w.Named = [...]float64{
		apart:    math.Log2(2 * max(named[apart]/s.Size, minApart) / s.Size),
		together: math.Log2(2 * max(named[together]/s.Size, minTogether) / housemates),
		joined:   joinedPrior,
	}
	placeholders := 0.0
	for i := range s.list {
		if s.list[i].key3 == 0 {
			placeholders++
		}
	}
	single := max(placeholders-sum(unnamed[:]), placeholders/10) + 2 // babies who are in the book once
	w.Unnamed = [...]float64{
		apart:    math.Log2((unnamed[apart] + 0.5 + placeholders/20) / single / s.Size),
		together: math.Log2((unnamed[together] + 0.5 + placeholders/20) / single / housemates),
		joined:   joinedPrior,
	}
}

func share(counts []float64, level int, initial float64) float64 {
	return (counts[level] + initialPairs*initial) / (sum(counts) + initialPairs)
}

func sum(list []float64) (total float64) {
	for _, n := range list {
		total += n
	}
	return total
}
