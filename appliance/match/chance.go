package match

import (
	"math"

	"tramxa/appliance/population"
)

// A model holds what the duplicate search has counted and learned in a whole register. With it, a part of
// the register is searched as the whole was. The fields are exported for encoding.
type model struct {
	Newest    uint16  // latest year of birth
	Size      float64 // number of records, at least minListSize
	Freq      *frequencies
	Words     map[string]wordInfo
	Single    float64 // names of one word
	Dates     map[dateClass]float64
	Spellings [nameReordered + 1]float64
	Namesakes float64 // see countNamesakes

	Initial, Learned weights
}

// wordInfo holds the pronunciation and frequency of one normalized word of the persons' names.
type wordInfo struct {
	Sound string
	Count int32
	First int32 // names that start with it
	Short int32 // those of them that have no middle name
}

// word returns the counts of a word. One that is newer than m counts once.
func (m *model) word(text string) wordInfo {
	if info, ok := m.Words[text]; ok {
		return info
	}
	return wordInfo{Sound: sound(text), Count: 1}
}

type dateClass struct {
	Year      uint16
	Precision precision
}

// countWordsAndDates fills in the model's Words, Single and Dates.
func (s *search) countWordsAndDates() {
	s.Words, s.Dates = make(map[string]wordInfo, len(s.freq.Words)), make(map[dateClass]float64)
	for i := range s.list {
		words, born := s.list[i].words, s.list[i].born
		for k, w := range words {
			info, ok := s.Words[w.text]
			if !ok {
				info.Sound = sound(w.text)
			}
			info.Count++
			if k == 0 {
				info.First++
			}
			if k == 0 && len(words) == 2 {
				info.Short++
			}
			s.Words[w.text] = info
		}
		if len(words) == 1 {
			s.Single++
		}
		s.Dates[dateClass{born.Year, precisionOf(born)}]++
	}
}

// estimateNames estimates for each person the probability that a stranger of the same sex has the same
// name. It blends the count of the whole name with the frequencies of its words.
func (s *search) estimateNames() {
	s.nameChance = make([]float64, len(s.list))
	for i := range s.list {
		r := &s.list[i]
		persons := float64(s.freq.Persons[r.sex] + usualWeight)
		expected := persons
		for _, w := range r.words {
			expected *= math.Exp2(-w.bits)
		}
		switch len(r.words) {
		case 1:
			expected *= min(1, 4*s.Single/s.Size)
		case 2:
			info := s.word(r.words[0].text)
			expected *= float64(info.Short+1) / float64(info.First+1)
		}
		seen := others(s.freq.Names[r.key3])
		s.nameChance[i] = max((seen+1.5)/(1+1/expected)/persons, 0.7*(seen-1)/persons, 1.0/(1<<19))
	}
}

// countSpellings estimates how often two different persons with the same name differ in its spelling,
// tones or word order. It samples namesakes born years apart.
func (s *search) countSpellings() {
	counts, total := [...]float64{nameEqual: 32, nameSpelling: 3, nameTone: 4, nameReordered: 1}, 40.0
	previous := make(map[uint64]*record, len(s.freq.Names))
	for i := range s.list {
		r := &s.list[i]
		if o := previous[r.key3]; o != nil && r.key3 != 0 && max(r.born.Year, o.born.Year)-min(r.born.Year, o.born.Year) > 1 {
			counts[spellingLevel(r, o)]++
			total++
		}
		previous[r.key3] = r
	}
	for level, n := range counts {
		s.Spellings[level] = max(n/total, 0.02)
	}
}

// estimateDates estimates for each person the probability that a stranger has the same date of birth,
// written with the same precision.
func (s *search) estimateDates() {
	s.bornChance, s.days = make([]float64, len(s.list)), make([]int32, len(s.list))
	for i := range s.list {
		d := s.list[i].born
		p := precisionOf(d)
		around := (s.Dates[dateClass{d.Year - 1, p}] + s.Dates[dateClass{d.Year + 1, p}]) / 2
		n := max(s.Dates[dateClass{d.Year, p}]-1, around)
		if d.Exact() {
			s.days[i] = int32(d.Days())
		}
		switch {
		case p == fullDate:
			// A day that is much more frequent than its year explains is a default value.
			perDay := max(n, s.Size*usualYear/4) / 365
			n = max(perDay, others(s.freq.Days[d])-3-3*perDay)
		case d.Month != 0 && p == noDay:
			n = (n + 1) / 6
		default:
			n++
		}
		s.bornChance[i] = n / s.Size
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
	s.Namesakes = max(observed-expected-1, 0) / (pairs + 1)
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
