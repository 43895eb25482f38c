package synthetic

import (
	"strings"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/population"
)

type namebook struct {
	surname  map[population.Code]*weighted
	menOld   weighted
	menNew   weighted
	men      weighted
	boys     weighted
	women    weighted
	girls    weighted
	midWomen weighted
	midGirls weighted
	given    map[population.Code][2]*weighted // men, women of groups with names of their own
}

func newNamebook(f Region) *namebook {
	p := func(s string) *weighted { w := parseWeighted(s); return &w }
	kinhNames := surnamesSouth
	if f == ThaiBinh {
		kinhNames = surnamesNorth
	}
	tayNames := p(surnamesTay)
	dieu := [2]*weighted{p(givenDieu), p(givenDieuWomen)}
	return &namebook{
		surname: map[population.Code]*weighted{
			kinh: p(kinhNames), tay: tayNames, nung: tayNames, thai: p(surnamesThai), muong: p(surnamesMuong), dao: p(surnamesDao),
			mong: p(surnamesMong), hoa: p(surnamesHoa), khmer: p(surnamesKhmer), cham: p(surnamesCham), jrai: p(clansJrai), ede: p(clansEde),
		},
		menOld: parseWeighted(middleMenOld), menNew: parseWeighted(middleMenNew),
		men: parseWeighted(givenMen), boys: parseWeighted(givenBoysNew),
		women: parseWeighted(givenWomen), girls: parseWeighted(givenGirlsNew),
		midWomen: parseWeighted(middleWomen), midGirls: parseWeighted(middleGirlsNew),
		given: map[population.Code][2]*weighted{
			jrai: {p(givenJrai), p(givenJraiWomen)}, ede: {p(givenEde), p(givenEdeWomen)}, bana: {p(givenBana), p(givenBanaWomen)},
			xtieng: dieu, choRo: dieu, ma: dieu,
		},
	}
}

// clan draws a surname or clan name for group g, or "" if the person has none.
func (n *namebook) clan(d rng, g population.Code) string {
	if w := n.surname[g]; w != nil {
		return d.pick(w)
	}
	if g == bana && d.chance(0.6) {
		return "Đinh"
	}
	return ""
}

// name draws a full name in the pattern of group g: the position of the clan name, middle names
// by sex and year of birth, and the prefixes H' and Y. A quarter of Jrai men have a Kinh given
// name.
func (n *namebook) name(d rng, g population.Code, sex population.Sex, clan string, year int) string {
	own, has := n.given[g]
	man := sex == population.Male
	if !has {
		return clan + " " + n.plain(d, man, year)
	}
	given := d.pick(own[sexIndex(sex)])
	switch g {
	case jrai:
		if man && d.chance(0.25) {
			given = d.pick(&n.men)
		}
		return clan + " " + given
	case ede:
		return given + " " + clan
	case bana:
		if d.chance(0.15) {
			given = d.pick([2]*weighted{&n.men, &n.women}[sexIndex(sex)])
		}
		switch {
		case clan != "":
			return clan + " " + given
		case man:
			return "A " + given
		}
		return "Y " + given
	}
	if man {
		return "Điểu " + given
	}
	if g == ma {
		return "Ka " + given
	}
	return "Thị " + given
}

// plain picks random middle and given names of the Kinh (majority Vietnamese) pattern.
func (n *namebook) plain(d rng, man bool, year int) string {
	modern := d.chance(between01(float64(year-1985) / 25))
	switch {
	case man && modern:
		return n.two(d, &n.menNew, &n.boys)
	case man:
		if d.chance(0.08) { // two words only
			return d.pick(&n.men)
		}
		return n.two(d, &n.menOld, &n.men)
	case modern:
		return n.two(d, &n.midGirls, &n.girls)
	}
	if d.chance(0.62) && year >= 1955 {
		return "Thị " + n.two(d, &n.midWomen, &n.women)
	}
	return "Thị " + d.pick(&n.women)
}

func (n *namebook) two(d rng, middle, given *weighted) string {
	m := d.pick(middle)
	for {
		if g := d.pick(given); g != m {
			return m + " " + g
		}
	}
}

func between01(x float64) float64 { return min(max(x, 0), 1) }

func sexIndex(s population.Sex) int { return int(s) - int(population.Male) }

// otherStyle moves the tone to the other vowel in words that end in oa, oe or uy (Hòa, Hoà),
// and reports whether the name has such a word. Both spellings have the same population.StrictNameKey.
func otherStyle(name string) (string, bool) {
	words := strings.Fields(norm.NFD.String(name))
	changed := false
	for i, w := range words {
		r := []rune(w)
		n := len(r)
		if n < 3 || strings.HasPrefix(strings.ToLower(w), "q") {
			continue
		}
		bare := strings.ToLower(string(r[n-3]) + string(r[n-1]))
		if tone(r[n-2]) && (bare == "oa" || bare == "oe" || bare == "uy") {
			r[n-2], r[n-1] = r[n-1], r[n-2]
			words[i], changed = string(r), true
		}
	}
	return norm.NFC.String(strings.Join(words, " ")), changed
}

func tone(r rune) bool { return strings.ContainsRune("\u0300\u0301\u0303\u0309\u0323", r) }

func toned(name string) bool { return strings.ContainsFunc(norm.NFD.String(name), tone) }

// wrongTone drops or changes the tone mark of one word. A name without tones is returned unchanged.
func wrongTone(d rng, name string) string {
	r := []rune(norm.NFD.String(name))
	var at []int
	for i := range r {
		if tone(r[i]) {
			at = append(at, i)
		}
	}
	if len(at) == 0 {
		return name
	}
	i := at[d.IntN(len(at))]
	switch {
	case d.chance(0.6):
		r = append(r[:i], r[i+1:]...)
	case r[i] == '\u0309':
		r[i] = '\u0303'
	default:
		r[i] = '\u0309'
	}
	return norm.NFC.String(string(r))
}
