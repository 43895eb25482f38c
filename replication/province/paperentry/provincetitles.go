package paperentry

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/reporting/formtotals"
	"tramxa/replication/province/borders"
)

// These match the result of plain.
var (
	beforeProvince = regexp.MustCompile(`\b(tinh|thanh pho|tp|thua thien|dan so|khhgd|gia dinh|phat trien|tre em|y te|syt|ubnd|don vi( bao cao| gui)?|pham vi)$`)
	provinceKind   = regexp.MustCompile(`^(\d{1,2} )?(tinh |thanh pho |tp )?`)
	lowerOffice    = regexp.MustCompile(`\b(tram y te|tyt|trung tam y te|ttyt)\b|\b\d+ \d+ xa phuong\b`)
	afterKind      = regexp.MustCompile(`\b(?:xa|phuong|dac khu) (.*)`)
)

// provinceAliases holds other spellings of names, as keys of a provinceIndex.
var provinceAliases = map[string]string{"hcm": "hochiminh", "tphcm": "hochiminh", "daclac": "daklak", "daklac": "daklak"}

// A provinceIndex finds provinces by their plain names without spaces. It lacks their codes, which look like months.
type provinceIndex map[string]borders.Unit

func newProvinceIndex(provinces []Commune) provinceIndex {
	index := make(provinceIndex)
	for _, p := range provinces {
		if p.Name != p.Code {
			index[provinceKey(p.Name)] = p.Unit
		}
	}
	for alias, key := range provinceAliases {
		if p, ok := index[key]; ok {
			index[alias] = p
		}
	}
	return index
}

func provinceKey(name string) string {
	return strings.ReplaceAll(provinceKind.ReplaceAllString(plain(name), ""), " ", "")
}

// has reports whether all of text is the name of a province.
func (index provinceIndex) has(text string) bool { return index[provinceKey(text)].Code != "" }

// find returns the codes of the provinces that text mentions. In a title, a name must be all of it or follow a word
// such as "tỉnh", because the date line of any report may name the capital.
func (index provinceIndex) find(text string, at position) (codes []string) {
	text = wordJoint.ReplaceAllString(norm.NFC.String(text), "$1 $2")
	words, lower := strings.Fields(plain(text)), strings.ToLower(text)
	for i := range words {
		for n := 1; n <= min(3, len(words)-i); n++ {
			key := strings.Join(words[i:i+n], "")
			p, ok := index[key]
			isSpelled := n > 1 || strings.Contains(lower, key) || strings.Contains(lower, strings.ToLower(p.Name)) // Huệ is not Huế
			if !ok || !isSpelled {
				continue
			}
			if at == inName || n == len(words) || beforeProvince.MatchString(strings.Join(words[:i], " ")) {
				codes = append(codes, p.Code)
			}
		}
	}
	return codes
}

// province returns the code of the province that s names, or "" if that is unclear.
func (s source) province(index provinceIndex) string {
	codes := index.find(s.column.Place, inName)
	if s.column.Place == "" {
		strong, weak := s.form.Evidence()
		codes = index.find(strong, inName)
		for _, title := range s.ownTitles() {
			found := index.find(title, inTitle)
			if found == nil && strings.HasPrefix(title, formtotals.PlaceNote) {
				return "" // the report is that of a region, or of the nation
			}
			codes = append(codes, found...)
		}
		if codes == nil {
			codes = index.find(weak, inName)
		}
	}
	slices.Sort(codes)
	if codes = slices.Compact(codes); len(codes) != 1 {
		return ""
	}
	return codes[0]
}

// ownTitles returns the titles of s, except those that name its recipients.
func (s source) ownTitles() []string {
	return slices.DeleteFunc(slices.Clone(s.form.Titles), func(title string) bool { return recipient.MatchString(plain(title)) })
}

// isBelowProvince reports whether s seems to be the report of a commune, or of some communes. Those name their province too.
func (s source) isBelowProvince() bool {
	return slices.ContainsFunc(append(s.ownTitles(), s.form.File, s.column.Place), func(title string) bool {
		title = strings.ReplaceAll(plain(title), "xa hoi chu nghia", "")
		named := 0
		if g := afterKind.FindStringSubmatch(title); g != nil {
			_, named = communeIndex(nil).longestName(strings.Fields(g[1]))
		}
		return named > 0 || lowerOffice.MatchString(title)
	})
}

// identifyProvince returns the code of the province of s, or "". answer is the user's code or name, if any.
func identifyProvince(s source, answer string, provinces []Commune) string {
	index := newProvinceIndex(provinces)
	switch {
	case index.has(answer):
		return index[provinceKey(answer)].Code
	case answer != "" || s.isBelowProvince():
		return answer
	}
	return s.province(index)
}
