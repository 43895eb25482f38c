package bookpages

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/localui/printout/a0"
)

// cover returns the cover page of an area. homes must be all the area's households.
func (s *a0Source) cover(homes []*population.Household) a0.Cover {
	out := a0.Cover{Place: s.place(homes[0].Area), From: homes[0].Number.String(), To: homes[len(homes)-1].Number.String(), Homes: len(homes)}
	for _, h := range homes {
		at := streetOf(h.Address)
		at[0] = cmp.Or(at[0], out.Hamlet)
		n := len(out.Streets) - 1
		if n < 0 || out.Streets[n].Parts != at {
			out.Streets, n = append(out.Streets, a0.Street{Parts: at, From: h.Number.String()}), n+1
		}
		out.Streets[n].To = h.Number.String()
		out.Streets[n].Homes++
	}
	return out
}

// streetWords holds the first words of the address parts that have their own column in an
// area's street list. Any other part is a hamlet or a street.
var streetWords = [4][]string{1: {"xóm", "ngõ", "tổ", "kiệt", "đội"}, 2: {"ngách"}, 3: {"hẻm"}}

var houseNumber = regexp.MustCompile(`(?i)^(số nhà|nhà số|số)\s+[0-9]+[a-z]?(/[0-9a-z]+)*\s*`)

// streetOf splits an address into thôn or phố, xóm or ngõ, ngách and hẻm, and drops the house number.
func streetOf(address string) (parts [4]string) {
	for part := range strings.SplitSeq(address, ",") {
		part = strings.TrimSpace(houseNumber.ReplaceAllString(strings.TrimSpace(part), ""))
		first, _, _ := strings.Cut(strings.ToLower(part), " ")
		i := max(0, slices.IndexFunc(streetWords[:], func(words []string) bool { return slices.Contains(words, first) }))
		if parts[i] != "" && part != "" {
			part = parts[i] + ", " + part
		}
		if part != "" {
			parts[i] = part
		}
	}
	return parts
}
