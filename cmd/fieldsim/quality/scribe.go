package quality

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/population"
)

// scribe introduces the errors that people make when they copy from paper or memory.
type scribe struct{ *rand.Rand }

func (h scribe) chance(p float64) bool { return h.Float64() < p }

// again returns p with the differences that another clerk would introduce years later.
func (h scribe) again(p population.Facts, age int) population.Facts {
	p.Name = h.name(p.Name)
	p.Born = h.born(p.Born, age)
	p.Number = h.number(p.Number, age)
	switch core := population.InsuranceCore(p.Insurance); {
	case len(core) != 10 || h.chance(0.6):
		p.Insurance = ""
	case h.chance(0.5):
		p.Insurance = h.slip(core, 0)
	default: // a second card
		p.Insurance = fmt.Sprintf("%010d", 1e9+h.Int64N(9e9))
	}
	if h.chance(0.3) {
		p.Education = 0
	}
	return p
}

func (h scribe) name(s string) string {
	if h.chance(0.3) {
		s = toneMoved(s)
	}
	if h.chance(0.08) {
		s = h.tone(s)
	}
	if h.chance(0.02) {
		s = h.letter(s)
	}
	if words := strings.Fields(s); len(words) > 3 && h.chance(0.03) { // a middle name left out
		s = strings.Join(slices.Delete(words, 2, 3), " ")
	}
	return s
}

// tone drops a diacritic, or swaps the tones hỏi and ngã.
func (h scribe) tone(s string) string {
	r := []rune(norm.NFD.String(s))
	var at []int
	for i := range r {
		if r[i] >= 0x300 && r[i] < 0x370 {
			at = append(at, i)
		}
	}
	if len(at) == 0 {
		return s
	}
	i := at[h.IntN(len(at))]
	switch {
	case r[i] == 0x309 && h.chance(0.5):
		r[i] = 0x303
	case r[i] == 0x303 && h.chance(0.5):
		r[i] = 0x309
	default:
		r = slices.Delete(r, i, i+1)
	}
	return norm.NFC.String(string(r))
}

// misheard lists pairs of initial consonants that sound alike in some dialects.
var misheard = []string{"Tr", "Ch", "X", "S", "Gi", "D", "L", "N"}

// letter misspells a syllable by its sound, or drops its last letter.
func (h scribe) letter(s string) string {
	words := strings.Fields(s)
	i := h.IntN(len(words))
	for j, m := range misheard {
		if rest, ok := strings.CutPrefix(words[i], m); ok && strings.IndexAny(rest, "hg") != 0 {
			words[i] = misheard[j^1] + rest
			return strings.Join(words, " ")
		}
	}
	if r := []rune(words[i]); len(r) > 2 {
		words[i] = string(slices.Delete(r, len(r)-1, len(r)))
	}
	return strings.Join(words, " ")
}

// toneMoved puts the tone of oa, oe and uy on the other letter: hòa, hoà.
func toneMoved(s string) string {
	words := strings.Fields(norm.NFD.String(s))
	for i, w := range words {
		r := []rune(w)
		n := len(r)
		if n < 3 || strings.HasPrefix(strings.ToLower(w), "qu") {
			continue
		}
		open := strings.ToLower(string([]rune{r[n-3], r[n-1]}))
		if r[n-2] >= 0x300 && r[n-2] <= 0x323 && (open == "oa" || open == "oe" || open == "uy") {
			r[n-2], r[n-1] = r[n-1], r[n-2]
			words[i] = string(r)
		}
	}
	return norm.NFC.String(strings.Join(words, " "))
}

func (h scribe) born(d population.Date, age int) population.Date {
	old := 0.03
	if age > 60 {
		old = 0.15
	}
	switch x := h.Float64(); {
	case !d.Exact():
	case x < old:
		return population.Date{Year: d.Year}
	case x < old+0.01:
		return swapped(d)
	case x < old+0.02: // by the lunar calendar
		return d.AddDays(-20 - h.IntN(25))
	case x < old+0.035:
		return h.digit(d)
	}
	return d
}

func swapped(d population.Date) population.Date {
	if e, ok := population.NewDate(int(d.Year), int(d.Day), int(d.Month)); ok {
		return e
	}
	return d
}

func (h scribe) digit(d population.Date) population.Date {
	year, month, day := int(d.Year), int(d.Month), int(d.Day)
	switch h.IntN(3) {
	case 0:
		year += 1 - 2*h.IntN(2)
	case 1:
		month = 1 + h.IntN(12)
	default:
		day = 1 + h.IntN(28)
	}
	if e, ok := population.NewDate(year, month, day); ok {
		return e
	}
	return d
}

// number returns a duplicate's ID number: missing, with one wrong digit, or that of an old
// card. The correct one would be rejected as already in the book.
func (h scribe) number(s string, age int) string {
	x := h.Float64()
	switch {
	case s == "" || x < 0.65:
		return ""
	case x < 0.9 || age < 20:
		return h.slip(s, 6)
	}
	b := make([]byte, 9)
	for i := range b {
		b[i] = byte('0' + h.IntN(10))
	}
	b[0] = '2'
	return string(b)
}

func (h scribe) slip(s string, from int) string {
	b := []byte(s)
	i := from + h.IntN(len(b)-from)
	b[i] = '0' + (b[i]-'0'+byte(1+h.IntN(9)))%10
	return string(b)
}
