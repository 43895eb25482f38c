package bookpages

import (
	"regexp"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/localui/printout/a0"
)

// cover is what stands before the households of an area, which are all of it.
func (s *a0Source) cover(homes []*population.Household) a0.Cover {
	out := a0.Cover{Place: s.place(homes[0].Area), From: homes[0].Number.String(), To: homes[len(homes)-1].Number.String(), Homes: len(homes)}
	for _, h := range homes {
		at := streetOf(h.Address)
		if at[0] == "" {
			at[0] = out.Hamlet
		}
		n := len(out.Streets) - 1
		if n < 0 || out.Streets[n].Parts != at {
			out.Streets, n = append(out.Streets, a0.Street{Parts: at, From: h.Number.String()}), n+1
		}
		out.Streets[n].To = h.Number.String()
		out.Streets[n].Homes++
	}
	return out
}

// streetWords begin the parts of an address that have a column of their own in the
// list of an area; all others are a hamlet or a street.
var streetWords = [4][]string{1: {"xóm", "ngõ", "tổ", "kiệt", "đội"}, 2: {"ngách"}, 3: {"hẻm"}}

// houseNumber is what an address says of the one house.
var houseNumber = regexp.MustCompile(`(?i)^(số nhà|nhà số|số)\s+[0-9]+[a-z]?(/[0-9a-z]+)*\s*`)

// streetOf sorts an address into thôn or phố, xóm or ngõ, ngách and hẻm, without the
// number of the house.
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
