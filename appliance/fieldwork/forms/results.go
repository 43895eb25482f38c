package forms

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
)

// ResultOptions returns the possible results of a medical test, most frequent first.
func ResultOptions() []Option {
	return []Option{{"normal", "found.normal"}, {"suspected", "found.suspected"}, {"confirmed", "found.confirmed"}, {"awaited", "found.awaited"}, {"not_done", "found.not_done"}}
}

// AllResults is the name suffix of the input that sets one result for all diseases.
const AllResults = "all"

// Diseases returns the diseases that a test results field shows: its own, and those of an amended entry.
func Diseases(fd Field, values url.Values) []population.Code {
	list := slices.Clone(fd.Codes)
	for name := range values {
		n, err := strconv.ParseUint(strings.TrimPrefix(name, fd.Path+"."), 10, 8)
		if err == nil && n > 0 && !slices.Contains(list, population.Code(n)) {
			list = append(list, population.Code(n))
		}
	}
	slices.Sort(list)
	return list
}

// results parses the test result for each disease. The input for all diseases provides the default.
func (rd *Parser) results(fd Field) {
	var list []any
	for _, d := range Diseases(fd, rd.values) {
		name := fd.Path + "." + FormatCode(d)
		found := cmp.Or(rd.get(name), rd.get(fd.Path+"."+AllResults))
		if found == "" {
			continue
		}
		rd.alias[fd.Path+"["+strconv.Itoa(len(list))+"]"] = name
		list = append(list, map[string]any{"disease": uint64(d), "found": found})
	}
	if len(list) == 0 && fd.Must {
		rd.fail(fd.Path, "fault.must")
	}
	rd.setList(fd.Path, list)
}

func fillResults(values url.Values, fd Field, e population.Entry) {
	flat := ValuesOf(e)
	for i := 0; flat[fd.Path+"["+strconv.Itoa(i)+"].disease"] != ""; i++ {
		at := fd.Path + "[" + strconv.Itoa(i) + "]."
		values.Set(fd.Path+"."+flat[at+"disease"], flat[at+"found"])
	}
}
