package match

import (
	"slices"

	"tramxa/appliance/population"
)

// evidence is a weight in bits: the base-2 logarithm of how much likelier an observation is for
// one person than for two. The weights estimate how often clerks write a value differently the
// second time. They were tuned on the synthetic commune of seed 1 and are measured on other
// seeds.
type evidence struct {
	stranger float64 // against two unrelated persons
	kin      float64 // against siblings and other members of one family
}

func (e *evidence) add(stranger, kin float64) {
	e.stranger += stranger
	e.kin += kin
}

func weighName(a, b *record) (evidence, Reason) {
	switch {
	case a.key3 == 0 && b.key3 == 0, a.key3 == 0 || b.key3 == 0:
		return evidence{}, Unnamed
	case a.key3 != b.key3:
		return weighOtherName(a, b)
	}
	bits := min(a.nameBits, b.nameBits)
	switch {
	case a.key1 == b.key1:
		return evidence{bits + 0.7, 9.5}, NameSame
	case !sameWords(a.words, b.words):
		return evidence{bits - 3, 7}, NameOrder
	}
	return evidence{bits - 1.7, 7.5}, NameTones
}

func sameWords(a, b []word) bool {
	for i := range a {
		if a[i].text != b[i].text {
			return false
		}
	}
	return true
}

// weighOtherName compares names that have different words, by given name, surname and middle names.
func weighOtherName(a, b *record) (evidence, Reason) {
	x, y := a.words, b.words
	g, h := x[len(x)-1], y[len(y)-1]
	var e evidence
	differs := false
	switch {
	case g.text == h.text:
		e.add(min(g.bits, h.bits), 5)
	case alike(g.text, h.text):
		e.add(-2, -2.5)
	default:
		e.add(-7, -7)
		differs = true
	}
	x, y = x[:len(x)-1], y[:len(y)-1]
	switch {
	case len(x) == 0 || len(y) == 0:
		e.add(-3, -2)
		return e, closeOr(differs)
	case x[0].text == y[0].text:
		e.add(min(x[0].bits, y[0].bits), 0)
	case alike(x[0].text, y[0].text):
		e.add(-2, -1)
	default:
		e.add(-8, -4)
		differs = true
	}
	m, clash := weighMiddle(x[1:], y[1:])
	e.add(m.stranger, m.kin)
	return e, closeOr(differs || clash)
}

func closeOr(differs bool) Reason {
	if differs {
		return NameDiffers
	}
	return NameClose
}

// weighMiddle compares middle names, which are often omitted.
func weighMiddle(x, y []word) (e evidence, clash bool) {
	left := len(y)
	var odd []string
	for _, w := range x {
		if find(y, w.text) {
			e.add(w.bits, 0)
			left--
			continue
		}
		odd = append(odd, w.text)
	}
	switch {
	case len(odd) == 0 && left == 0:
	case len(odd) == 0 || left <= 0:
		e.add(-2, -1.5)
	default:
		for _, w := range y {
			if len(odd) == 1 && left == 1 && !find(x, w.text) && alike(odd[0], w.text) {
				e.add(-1, -1.5)
				return e, false
			}
		}
		e.add(-5, -5)
		return e, true
	}
	return e, false
}

func find(words []word, text string) bool {
	return slices.ContainsFunc(words, func(w word) bool { return w.text == text })
}

func weighSex(a, b *record) (evidence, Reason) {
	switch {
	case a.sex == population.SexUnknown || b.sex == population.SexUnknown:
		return evidence{}, ""
	case a.sex == b.sex:
		return evidence{1, 1}, ""
	}
	return evidence{-6, -6}, SexDiffers
}

// sameKin is the largest result of weighKin.
const sameKin = 10

// weighKin returns the evidence from comparing two persons' mothers, fathers or spouses. same reports
// whether the two relatives are one person or have the same name.
func weighKin(a, b kin) (bits float64, same bool) {
	switch {
	case a.key3 == 0 || b.key3 == 0:
		return 0, false
	case a.at != 0 && a.at == b.at:
		return sameKin, true
	case a.key3 == b.key3:
		return min(a.bits, b.bits, 9), true
	}
	return -2.5, false
}

func weighNumber(r, o *record) (evidence, Reason) {
	a, b := r.number, o.number
	switch {
	case a == "" || b == "" || len(a) != len(b): // 9-digit and 12-digit numbers are unrelated
		return evidence{}, ""
	case a == b:
		return evidence{16, 16}, NumberSame
	case isTypo(a, b) && r.born.Year != o.born.Year: // the number encodes the year, so one of the dates is wrong
		return evidence{16, 10}, NumberClose
	case isTypo(a, b) && a[:len(a)-1] == b[:len(b)-1]: // twins get consecutive numbers
		return evidence{11, 0}, NumberClose
	case isTypo(a, b):
		return evidence{11, 5}, NumberClose
	case r.numberAgrees && o.numberAgrees: // a person has one number for life
		return evidence{-8, -8}, NumberDiffers
	}
	return evidence{-5, -5}, NumberDiffers
}

// weighInsurance compares insurance numbers. Different numbers are weak evidence, because many
// people have a second card.
func weighInsurance(a, b *record) (evidence, Reason) {
	x, y := a.insurance, b.insurance
	switch {
	case x != "" && (x == y || x == b.number), y != "" && y == a.number:
		return evidence{14, 14}, InsuranceSame
	case x == "" || len(x) != len(y):
		return evidence{}, ""
	case isTypo(x, y):
		return evidence{12, 5}, InsuranceClose
	}
	return evidence{-1, -1}, ""
}
