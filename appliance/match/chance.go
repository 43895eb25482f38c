package match

import (
	"math"

	"tramxa/appliance/population"
)

// wordInfo holds the pronunciation and frequency of one normalized word of the persons' names.
type wordInfo struct {
	sound string
	count int32
	first int32 // names that start with it
	short int32 // those of them that have no middle name
}

// countNames estimates for each person the probability that a stranger of the same sex has the same
// name. It blends the count of the whole name with the frequencies of its words.
func (s *search) countNames() {
	s.words = make(map[string]*wordInfo, len(s.freq.words))
	single := 0.0
	for i := range s.list {
		words := s.list[i].words
		for k, w := range words {
			info := s.words[w.text]
			if info == nil {
				info = &wordInfo{sound: sound(w.text)}
				s.words[w.text] = info
			}
			info.count++
			if k == 0 {
				info.first++
			}
			if k == 0 && len(words) == 2 {
				info.short++
			}
		}
		if len(words) == 1 {
			single++
		}
	}
	s.nameChance = make([]float64, len(s.list))
	for i := range s.list {
		r := &s.list[i]
		persons := float64(s.freq.persons[r.sex] + usualWeight)
		expected := persons
		for _, w := range r.words {
			expected *= math.Exp2(-w.bits)
		}
		switch len(r.words) {
		case 1:
			expected *= min(1, 4*single/s.size)
		case 2:
			info := s.words[r.words[0].text]
			expected *= float64(info.short+1) / float64(info.first+1)
		}
		seen := others(s.freq.names[r.key3])
		s.nameChance[i] = max((seen+1.5)/(1+1/expected)/persons, 0.7*(seen-1)/persons, 1.0/(1<<19))
	}
}

// countSpellings estimates how often two different persons with the same name differ in its spelling,
// tones or word order. It samples namesakes born years apart.
func (s *search) countSpellings() {
	counts, total := [...]float64{nameEqual: 32, nameSpelling: 3, nameTone: 4, nameReordered: 1}, 40.0
	previous := make(map[uint64]*record, len(s.freq.names))
	for i := range s.list {
		r := &s.list[i]
		if o := previous[r.key3]; o != nil && r.key3 != 0 && max(r.born.Year, o.born.Year)-min(r.born.Year, o.born.Year) > 1 {
			counts[spellingLevel(r, o)]++
			total++
		}
		previous[r.key3] = r
	}
	for level, n := range counts {
		s.spellings[level] = max(n/total, 0.02)
	}
}

// countDates estimates for each person the probability that a stranger has the same date of birth,
// written with the same precision.
func (s *search) countDates() {
	type class struct {
		year uint16
		precision
	}
	counts := make(map[class]float64)
	for i := range s.list {
		d := s.list[i].born
		counts[class{d.Year, precisionOf(d)}]++
	}
	s.bornChance, s.days = make([]float64, len(s.list)), make([]int32, len(s.list))
	for i := range s.list {
		d := s.list[i].born
		p := precisionOf(d)
		around := (counts[class{d.Year - 1, p}] + counts[class{d.Year + 1, p}]) / 2
		n := max(counts[class{d.Year, p}]-1, around)
		if d.Exact() {
			s.days[i] = int32(d.Days())
		}
		switch {
		case p == fullDate:
			// A day that is much more frequent than its year explains is a default value.
			perDay := max(n, s.size*usualYear/4) / 365
			n = max(perDay, others(s.freq.days[d])-3-3*perDay)
		case d.Month != 0 && p == noDay:
			n = (n + 1) / 6
		default:
			n++
		}
		s.bornChance[i] = n / s.size
	}
}

// countNamesakes estimates by how much strangers of one sex and year share a name more
// often than nameChance predicts, as they do when a name is in fashion. It counts pairs
// born in different halves of the year, because few of those are duplicates.
func (s *search) countNamesakes() {
	type cohort struct {
		sex  population.Sex
		year uint16
		name uint64 // 0 for the whole cohort
	}
	early := make(map[cohort]float64)
	for i := range s.list {
		r := &s.list[i]
		if r.key3 != 0 && precisionOf(r.born) == fullDate && r.born.Month < 6 {
			early[cohort{r.sex, r.born.Year, 0}]++
			early[cohort{r.sex, r.born.Year, r.key3}]++
		}
	}
	var pairs, expected, observed float64
	for i := range s.list {
		r := &s.list[i]
		if r.key3 != 0 && r.born.Exact() && r.born.Month > 7 {
			n := early[cohort{r.sex, r.born.Year, 0}]
			pairs += n
			expected += n * s.nameChance[i]
			observed += early[cohort{r.sex, r.born.Year, r.key3}]
		}
	}
	s.namesakes = max(observed-expected-1, 0) / (pairs + 1)
}

// roleOf classifies a person's relation to the head of the household. It returns 0 if that is unknown.
func (s *search) roleOf(r *record) uint8 {
	switch {
	case r.relation == 0 || r.household == 0:
		return 0
	case len(s.members[r.household]) == 1:
		return 1
	case r.relation == population.RelHead || r.relation == population.RelSpouse:
		return 2
	case r.relation == population.RelChild:
		return 3
	case r.relation == population.RelOther:
		return 4
	}
	return 5
}
