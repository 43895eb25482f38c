package codelist

import (
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
)

// maxText is the length in bytes of the longest text that Match accepts.
const maxText = 200

// Match returns the items that text may refer to. It tries the labels, then the aliases, then
// both without tones and diacritics, and returns the first non-empty result. A label therefore
// wins over another item's alias (Hoa, Thổ). If several items match, the caller must ask the
// user to choose.
//
// A number matches only an official code, because another program's "3" may mean anything.
func Match(list List, text string) []Item {
	text = strings.TrimSpace(text)
	if text == "" || len(text) > maxText {
		return nil
	}
	t := tables()
	w, ok := t.words[list]
	if !ok {
		return nil
	}
	if n, err := strconv.ParseUint(text, 10, 8); err == nil {
		if it, ok := Lookup(list, population.Code(n)); ok && !it.Provisional {
			return []Item{it}
		}
	}
	exact := exactKey(text)
	codes := w.main[exact]
	if len(codes) == 0 {
		codes = w.alias[exact]
	}
	if len(codes) == 0 {
		codes = w.loose[looseKey(text)]
	}
	return pick(list, codes)
}

func pick(list List, codes []population.Code) []Item {
	codes = slices.Clone(codes)
	slices.Sort(codes)
	var out []Item
	for _, c := range slices.Compact(codes) {
		if it, ok := Lookup(list, c); ok {
			out = append(out, it)
		}
	}
	return out
}

// spellings maps the comparison keys of a list's labels and aliases to codes.
type spellings struct {
	main, alias, loose map[string][]population.Code
}

func newSpellings(items []Item) spellings {
	w := spellings{
		main:  make(map[string][]population.Code),
		alias: make(map[string][]population.Code),
		loose: make(map[string][]population.Code),
	}
	for _, it := range items {
		add(w.main, exactKey(it.Vi), it.Code)
		add(w.main, exactKey(it.En), it.Code)
		add(w.loose, looseKey(it.Vi), it.Code)
		for _, a := range it.Aliases {
			add(w.alias, exactKey(a), it.Code)
			add(w.loose, looseKey(a), it.Code)
		}
	}
	return w
}

func add(m map[string][]population.Code, key string, c population.Code) {
	if !slices.Contains(m[key], c) {
		m[key] = append(m[key], c)
	}
}
