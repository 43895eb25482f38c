package forecast

// cohorts holds the persons of one sex in age groups of equal width, with their survival and
// migration over a step of that many years. The last group is open-ended.
type cohorts struct {
	width     float64
	persons   []float64
	lived     []float64 // years in each group for one newborn, from the life table
	migration []float64 // net; half of it comes at the start, half at the end
}

// exposed returns the population of group i that is at risk of dying or giving birth.
func (c cohorts) exposed(i int) float64 { return c.persons[i] + c.migration[i]/2 }

// survivors returns the size of each age group one projection step later. The first, for newborns, is 0.
func (c cohorts) survivors() []float64 {
	open := len(c.persons) - 1
	next := make([]float64, open+1)
	for i := 1; i < open; i++ {
		next[i] = max(0, c.exposed(i-1)*c.lived[i]/c.lived[i-1]+c.migration[i]/2)
	}
	next[open] = max(0, (c.exposed(open-1)+c.exposed(open))*c.lived[open]/(c.lived[open-1]+c.lived[open])+c.migration[open]/2)
	return next
}

// births returns the births to each age group of women, given yearly fertility rates.
func (c cohorts) births(survivors, fertility []float64) []float64 {
	births := make([]float64, len(fertility))
	for i, f := range fertility {
		births[i] = c.width * f * (c.exposed(i) + survivors[i]) / 2
	}
	return births
}

// newborns returns the size of the youngest age group one projection step later, given the births.
func (c cohorts) newborns(born float64) float64 {
	return max(0, born*c.lived[0]/c.width+c.migration[0]/2)
}

// step ages the population of both sexes by one projection step. boys is the share of boys among births.
func step(women, men cohorts, fertility []float64, boys float64) (nextWomen, nextMen, births []float64) {
	nextWomen, nextMen = women.survivors(), men.survivors()
	births = women.births(nextWomen, fertility)
	nextWomen[0], nextMen[0] = women.newborns(sum(births)*(1-boys)), men.newborns(sum(births)*boys)
	return nextWomen, nextMen, births
}

func sum(list []float64) (all float64) {
	for _, v := range list {
		all += v
	}
	return all
}
