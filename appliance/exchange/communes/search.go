package communes

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/smallsort"
)

// Match is a commune that fits an address.
type Match struct {
	Commune
	Former  *Former // the former commune that the address names, or nil
	Divided bool    // Former has several successors
	// Districts lists the commune's former districts if it was found by its current name, and another
	// commune has or had that name.
	Districts string
}

// An entry is a current or former name in the index.
type entry struct {
	name
	code                            uint32
	former                          *Former
	divided                         bool
	district, oldProvince, province string // keys
	words                           string // keys of the words of all its names, each after a space
}

type index struct {
	entries []entry // current communes first
	byName  map[string][]*entry
	// districts has, for each current commune, the former communes that it succeeds.
	districts map[uint32][]*entry
	// areas has, for the key of each district and province, one commune in each area of that name.
	areas    map[string][]*entry
	national bool // the list has more than one province
}

func (l *List) indexed() *index {
	l.once.Do(func() {
		x := &index{byName: make(map[string][]*entry), districts: make(map[uint32][]*entry), areas: make(map[string][]*entry), national: l.Size().Provinces > 1}
		x.entries = make([]entry, 0, len(l.communes)+len(l.former))
		add := func(e entry, title string) *entry {
			for _, w := range split(title) {
				e.words += " " + w.key
			}
			x.entries = append(x.entries, e)
			added := &x.entries[len(x.entries)-1]
			x.byName[e.key] = append(x.byName[e.key], added)
			return added
		}
		for _, c := range l.communes {
			add(entry{name: newName(c.Name), code: c.Code, province: provinceKeys()[c.Province]}, c.Title())
		}
		parts := make(map[string]int)
		for _, f := range l.former {
			parts[f.Title()]++
		}
		for i := range l.former {
			f := &l.former[i]
			c, _ := l.ByCode(f.Successor)
			e := add(entry{name: newName(f.Name), code: f.Successor, former: f, divided: parts[f.Title()] > 1, district: areaKey(f.District),
				oldProvince: provinceKey(f.Province), province: provinceKeys()[c.Province]}, f.Title()+", "+provinceNames()[c.Province])
			x.districts[e.code] = append(x.districts[e.code], e)
			if i == 0 || f.District != l.former[i-1].District {
				x.areas[e.district] = append(x.areas[e.district], e)
			}
		}
		for _, p := range codelist.NumberPrefixes() { // every current province has the name of an old one
			key := provinceKey(p.Name)
			x.areas[key] = append(x.areas[key], &entry{oldProvince: key, province: provinceKeys()[p.Province]})
		}
		l.index = x
	})
	return l.index
}

// maxWords bounds the words of an address, and maxNameWords those of a commune's name.
const (
	maxWords     = 40
	maxNameWords = 8
)

// fits reports whether rest, the part of an address after the commune's name, names only e's district
// and provinces. old reports that it names a unit from before 2025, or says "cũ".
func (e *entry) fits(rest []word) (ok, old bool) {
	merged := e.oldProvince
	if merged == e.province { // an address that has the name twice means the provincial capital
		merged = ""
	}
	for _, keys := range [][]string{{e.province}, {merged, e.province}, {e.district, merged, e.province}} {
		words, old := rest, len(keys) > 1
		for _, key := range keys {
			words, _ = cutArea(words, key)
			if len(words) > 0 && words[0].key == "cu" {
				if _, district := cutArea(words, e.district); !district { // not Củ Chi
					words, old = words[1:], true
				}
			}
		}
		if key := keyOf(words); key == "" || key == "vietnam" {
			return true, old
		}
	}
	return false, false
}

// parse returns the entries that an address names. sure is false if the address might mean something else.
func (x *index) parse(text string) (found []*entry, sure bool) {
	words := split(text)
	if len(words) > maxWords {
		return nil, false
	}
	toned := utf8.RuneCountInString(text) != len(text)
	for i := range words {
		kind, bare := cutPrefix(words[i:], communePrefixes)
		if i > 0 && words[i-1].key == "thi" { // thị xã
			kind = ""
		}
		if kind != "" { // a street or hamlet may precede it
			if found, sure = x.named(kind, bare, toned); len(found) > 0 {
				return found, sure
			}
		}
		if words[i].first { // without a kind, a later component may be a district
			if found, sure = x.named("", words[i:], toned); len(found) > 0 {
				return found, sure && i == 0
			}
		}
	}
	return nil, false
}

// named returns the entries for an address that starts with a commune's name.
func (x *index) named(kind string, words []word, toned bool) (found []*entry, sure bool) {
	sure = true
	var exact, modern, historic []*entry
	for n := min(len(words), maxNameWords); n > 0; n-- {
		key, rest := keyOf(words[:n]), words[n:]
		inArea := func(e *entry) bool { ok, _ := e.fits(rest); return ok }
		if kind == "" && (key[0] <= '9' || slices.ContainsFunc(x.areas[cmp.Or(aliases[key], key)], inArea)) {
			sure = false // "Hòa Bình" is also a province, and "Pleiku" a former district
		}
		for _, e := range x.byName[key] {
			ok, old := e.fits(rest)
			if !ok && e.former == nil { // the new name with the old district
				ok, old = slices.ContainsFunc(x.districts[e.code], inArea), true
			}
			if !ok {
				continue
			}
			found = append(found, e)
			if toned && e.exact() == exactKeyOf(words[:n]) {
				exact = append(exact, e)
			}
			switch {
			case len(rest) == 0:
				sure = sure && x.national
			case e.former == nil && !old:
				modern = append(modern, e)
			case e.former != nil && old:
				historic = append(historic, e)
			}
		}
	}
	prefer := func(keep func(*entry) bool) {
		if slices.ContainsFunc(found, keep) {
			found = slices.DeleteFunc(found, func(e *entry) bool { return !keep(e) })
		}
	}
	prefer(func(e *entry) bool { return slices.Contains(exact, e) })
	prefer(func(e *entry) bool { return kind != "" && e.kind == kind })
	prefer(func(e *entry) bool { return slices.Contains(modern, e) })
	prefer(func(e *entry) bool { return slices.Contains(historic, e) })
	return found, sure && (!toned || len(exact) > 0)
}

func (l *List) match(e *entry) (Match, bool) {
	c, ok := l.ByCode(e.code)
	var districts []string
	if x := l.indexed(); e.former == nil && slices.ContainsFunc(x.byName[e.key], func(o *entry) bool { return o.code != e.code }) {
		for _, o := range x.districts[e.code] {
			if d := o.former.District; d != "" && !slices.Contains(districts, d) {
				districts = append(districts, d)
			}
		}
	}
	return Match{c, e.former, e.divided, strings.Join(districts, ", ")}, ok
}

// Resolve returns the commune that an address names by its current or former name, if there is
// exactly one. Tones are optional, but must be right if the address has any. A current name with its
// province takes precedence over a former name. The Title of a commune always resolves to it.
func (l *List) Resolve(text string) (Match, bool) {
	if l.Empty() {
		return Match{}, false
	}
	found, sure := l.indexed().parse(text)
	if !sure || slices.ContainsFunc(found, func(e *entry) bool { return e.code != found[0].code }) {
		return Match{}, false
	}
	return l.match(found[0])
}

// Code returns the code of the commune that Resolve returns, or 0.
func (l *List) Code(text string) uint32 {
	m, _ := l.Resolve(text)
	return m.Code
}

// Candidates returns the communes that a complete address may name, those of the given province first.
func (l *List) Candidates(text, province string) []Match {
	if l.Empty() {
		return nil
	}
	found, _ := l.indexed().parse(text)
	return l.appendMatches(nil, found, province, len(found))
}

// Search returns up to limit communes for a partly typed address: its Candidates, then the communes
// whose current or former name starts with the text, then those whose names, district and province
// have its words. Within each group, the communes of the given province come first.
func (l *List) Search(text, province string, limit int) []Match {
	words := split(text)
	if l.Empty() || len(words) == 0 || len(words) > maxWords {
		return nil
	}
	_, bare := cutPrefix(words, communePrefixes)
	key, phrase := keyOf(bare), ""
	var parts []string
	for rest := bare; len(rest) > 0; rest = rest[1:] {
		if len(parts) > 0 {
			_, rest = cutPrefix(rest, areaPrefixes)
		}
		parts = append(parts, " "+rest[0].key)
		phrase += " " + rest[0].key
	}
	var groups [4][]*entry
	x := l.indexed()
	for i := range x.entries {
		switch e := &x.entries[i]; {
		case strings.HasPrefix(e.key, key):
			groups[0] = append(groups[0], e)
		case slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(e.words, p) }):
		case e.key != "" && strings.HasPrefix(key, e.key):
			groups[1] = append(groups[1], e)
		case strings.Contains(e.words, phrase):
			groups[2] = append(groups[2], e)
		default:
			groups[3] = append(groups[3], e)
		}
	}
	list := l.Candidates(text, province)
	for _, g := range groups {
		list = l.appendMatches(list, g, province, limit)
	}
	return list[:min(len(list), limit)]
}

// appendMatches appends the communes of the entries that list lacks, until it has limit elements.
func (l *List) appendMatches(list []Match, entries []*entry, province string, limit int) []Match {
	home := provinceKeys()[province]
	rank := func(e *entry) int {
		if e.province == home {
			return 0
		}
		return 1
	}
	smallsort.StableFunc(entries, func(a, b *entry) int { return rank(a) - rank(b) })
	for _, e := range entries {
		if len(list) >= limit {
			break
		}
		if m, ok := l.match(e); ok && !slices.ContainsFunc(list, func(o Match) bool { return o.Code == m.Code }) {
			list = append(list, m)
		}
	}
	return list
}
