package match

import (
	"math"
	"slices"
	"strings"

	"tramxa/appliance/population"
)

type nameLevel uint8

const (
	nameEqual        nameLevel = iota
	nameSpelling               // missing marks, leftover keystrokes, another form of the clan name
	nameTone                   // the given names have different marks
	nameReordered              // the same words in another order
	nameNoMiddle               // a middle name is missing or abbreviated
	nameNoSurname              // the surname or clan name is missing
	nameTypo                   // one word is mistyped or misheard
	nameTwoErrors              // two of the three above
	nameOtherMiddle            // only a middle name differs
	nameOtherSurname           // only the surname differs
	nameOtherGiven             // only the given name differs
	nameOther
	nameOneMissing // one name is a placeholder
	nameBothMissing
)

// nameLevels gives, for each way in which two names can differ, its initial frequency among duplicates
// and its frequency among different members of one family.
var nameLevels = [...]struct {
	duplicates, family float64
	reason             Reason
}{
	nameEqual:        {0.55, 0.003, NameSame},
	nameSpelling:     {0.17, 0.0004, NameTones},
	nameTone:         {0.04, 0.002, NameTones},
	nameReordered:    {0.015, 0.0003, NameOrder},
	nameNoMiddle:     {0.08, 0.0008, NameClose},
	nameNoSurname:    {0.015, 0.0003, NameClose},
	nameTypo:         {0.08, 0.0008, NameClose},
	nameTwoErrors:    {0.015, 0.0008, NameClose},
	nameOtherMiddle:  {0.008, 0.006, NameDiffers},
	nameOtherSurname: {0.005, 0.003, NameDiffers},
	nameOtherGiven:   {0.001, 0.4, NameDiffers},
	nameOther:        {0.0005, 0.6, NameDiffers},
	nameOneMissing:   {1, 1, Unnamed},
	nameBothMissing:  {1, 1, Unnamed},
}

// compareNames classifies how the names of persons i and j differ, and returns the probability of such
// agreement with a stranger and with another family member.
func (s *search) compareNames(i, j int32) (level nameLevel, stranger, family float64) {
	a, b := &s.list[i], &s.list[j]
	p, q := s.nameChance[i], s.nameChance[j]
	switch {
	case a.key3 == 0 || b.key3 == 0:
		return s.comparePlaceholder(a, b)
	case a.key3 == b.key3:
		level = spellingLevel(a, b)
		stranger = max(p, q) * s.Spellings[level]
		if level == nameEqual && a.born.Year == b.born.Year {
			stranger += s.Namesakes
		}
		return level, stranger, nameLevels[level].family
	}
	x, y := a.words, b.words
	if len(x) < len(y) {
		x, y, p, q = y, x, q, p
	}
	var doubt float64
	if len(x) == len(y) {
		level, stranger, doubt = s.compareWords(x, y, p, q)
	} else {
		level, stranger, doubt = s.compareShortened(x, y, p, q)
	}
	if level >= nameOtherMiddle && isTypo(a.plain, b.plain) { // the typo changed how the name folds
		level, stranger, doubt = nameTypo, max(p, q)*3*typoFloor, 0
	}
	return level, min(stranger, 1), nameLevels[level].family * (1 + doubt)
}

// spellingLevel classifies how two names with the same words differ: in order, tones or spelling.
func spellingLevel(a, b *record) nameLevel {
	switch {
	case a.key1 == b.key1:
		return nameEqual
	case !sameWords(a.words, b.words):
		return nameReordered
	case a.marks != 0 && b.marks != 0 && a.marks != b.marks && clans[a.words[0].text] == "":
		return nameTone
	}
	return nameSpelling
}

// compareWords classifies how two names with equally many words differ. p and q are the names'
// frequencies; doubt is the sum of typoDoubt over the words that differ.
func (s *search) compareWords(x, y []word, p, q float64) (level nameLevel, chance, doubt float64) {
	typos, short, other := 0, 0, -1
	for k := range x {
		v, w := x[k].text, y[k].text
		switch {
		case v == w:
		case k < len(x)-1 && (abbreviates(v, w) || abbreviates(w, v)):
			short++
		case s.alike(v, w):
			typos++
			doubt += s.typoDoubt(v, w)
		case other >= 0:
			return nameOther, 1, 0
		default:
			other = k
		}
	}
	chance = max(p, q) * (typoFloor + doubt)
	switch errors := typos + short; {
	case errors > 2, errors > 0 && other >= 0, typos == len(x) && doubt > 1:
		return nameOther, 1, 0
	case errors == 2:
		return nameTwoErrors, chance, doubt
	case typos == 1:
		return nameTypo, chance, doubt
	case short == 1:
		return nameNoMiddle, chance, 0
	}
	chance = max(p*math.Exp2(x[other].bits), q*math.Exp2(y[other].bits)) // of the other words
	switch other {
	case len(x) - 1:
		return nameOtherGiven, chance, 0
	case 0:
		return nameOtherSurname, chance, 0
	}
	return nameOtherMiddle, chance, 0
}

// compareShortened is like compareWords for a name y that has fewer words than x.
func (s *search) compareShortened(x, y []word, p, q float64) (level nameLevel, chance, doubt float64) {
	if lostSpace(x, y) {
		return nameTypo, p * typoFloor, 0
	}
	n, m := len(x)-1, len(y)-1
	typos := 0
	agree := func(v, w string) bool {
		if v == w {
			return true
		}
		if typos > 0 || !s.alike(v, w) {
			return false
		}
		typos, doubt = 1, s.typoDoubt(v, w)
		return true
	}
	if !agree(x[n].text, y[m].text) {
		return nameOther, 1, 0
	}
	level = nameNoSurname
	from := 0
	if m > 0 && (x[0].text == y[0].text || !find(x, y[0].text) && agree(x[0].text, y[0].text)) {
		level, from = nameNoMiddle, 1
	}
	for _, w := range y[from:m] {
		if !slices.ContainsFunc(x[from:n], func(v word) bool { return v.text == w.text || abbreviates(w.text, v.text) }) &&
			!slices.ContainsFunc(x[from:n], func(v word) bool { return agree(v.text, w.text) }) {
			return nameOther, 1, 0
		}
	}
	if typos > 0 {
		return nameTwoErrors, 4 * max(p, q) * (typoFloor + doubt), doubt
	}
	return level, max(3*q, p*typoFloor), 0
}

// lostSpace reports whether y is x with two adjacent words run together.
func lostSpace(x, y []word) bool {
	if len(x) != len(y)+1 {
		return false
	}
	k := 0
	for k < len(y)-1 && x[k].text == y[k].text {
		k++
	}
	return strings.HasPrefix(y[k].text, x[k].text) && y[k].text == stripKeystrokes(x[k].text+x[k+1].text) && sameWords(y[k+1:], x[k+2:])
}

// abbreviates reports whether short is the initial of word, as in "Ng. T. Lan".
func abbreviates(short, word string) bool {
	return len(short) <= 2 && !strings.ContainsAny(short, "aeiou") && strings.HasPrefix(word, short)
}

// typoFloor is the chance that a stranger's name has a typo.
const typoFloor = 0.1

// alike reports whether one word may be a mistyped or misheard form of the other.
func (s *search) alike(v, w string) bool {
	return isTypo(v, w) || s.word(v).Sound == s.word(w).Sound
}

// typoDoubt returns the odds that two similar words are two real names rather than one name and its
// typo. It is 0 if the rarer word occurs nowhere else in the register.
func (s *search) typoDoubt(v, w string) float64 {
	a, b := s.word(v), s.word(w)
	variants := 30.0
	if a.Sound == b.Sound {
		variants = 4
	}
	return variants * float64(min(a.Count, b.Count)-1) / float64(max(a.Count, b.Count)+2)
}

// comparePlaceholder is compareNames for records of which at least one has no name.
func (s *search) comparePlaceholder(a, b *record) (level nameLevel, stranger, family float64) {
	if a.key3 != 0 {
		a, b = b, a
	}
	if b.key3 == 0 {
		if a.hint != nil && b.hint != nil && a.hint.ordinal != b.hint.ordinal {
			return nameBothMissing, 16, 16
		}
		return nameBothMissing, 0.5, 0.5
	}
	stranger, family = 1, 1
	switch h := a.hint; {
	case h == nil:
	case h.surname == b.words[0].text:
		stranger = math.Exp2(-b.words[0].bits)
	case h.surname != "":
		stranger, family = 16, 2
	case h.parent != "":
		stranger = 8
		for _, k := range s.members[b.household] {
			if m := &s.list[k]; m != b && m.key3 != 0 && m.words[len(m.words)-1].text == h.parent && m.relation != population.RelGrandchild {
				stranger = 0.05
			}
		}
	}
	return nameOneMissing, stranger, family
}
