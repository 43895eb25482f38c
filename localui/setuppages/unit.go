package setuppages

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/localui"
)

const (
	maxPlace     = 100 // runes in the name of a place
	maxUnitFound = 30  // units shown at once, when they are not those of one province
)

type unitView struct {
	HasList   bool
	Provinces []localui.OptionView
	Query     string
	Asked     bool
	Found     []unitLine
	More      bool // more were found than shown
	Chosen    *unitLine
	Invited   bool // Chosen is the invitation's commune
	Manual    bool // code and name are typed
	Code      string
	Name      string
	Place     string
	Focus     string // the field with the initial focus
	CanBack   bool
}

type unitLine struct{ Code, Name, Province string }

func unitFullName(u codelist.Unit) string {
	switch u.Kind {
	case "xa":
		return "Xã " + u.Name
	case "phuong":
		return "Phường " + u.Name
	case "dac-khu":
		return "Đặc khu " + u.Name
	}
	return u.Name
}

func lineOfUnit(u codelist.Unit) unitLine { return unitLine{u.Code, unitFullName(u), u.Province} }

func viewUnit(s *setup, v *setupVisit) (any, error) {
	q := v.r.URL.Query()
	b := unitView{HasList: s.o.Units != nil && s.o.Units.Len() > 0, Query: strings.TrimSpace(q.Get("q")), CanBack: s.o.Restore != nil}
	province := q.Get("tinh")
	for _, p := range codelist.Provinces() {
		b.Provinces = append(b.Provinces, localui.OptionView{Value: p.Code, Label: p.Name, On: p.Code == province})
	}
	b.Asked = b.Query != "" || province != ""
	code := v.fieldValue("unit", q.Get("ma"))
	if b.HasList && b.Asked && code == "" {
		b.Found, b.More = findUnits(s.o.Units, b.Query, province)
		if len(b.Found) == 1 {
			code, b.Found = b.Found[0].Code, nil
		}
	}
	if code == "" && !b.Asked {
		code = cmp.Or(s.state.Unit, s.state.Known.Unit)
	}
	b.Manual = !b.HasList || q.Has("tay") || v.r.PostForm.Has("unit_name")
	b.Code, b.Name = code, v.fieldValue("unit_name", "")
	if b.HasList && !b.Manual {
		if u, ok := s.o.Units.ByCode(code, population.Date{}); ok {
			line := lineOfUnit(u)
			b.Chosen, b.Name = &line, line.Name
			if typed := s.state.UnitName; code == s.state.Unit && typed != line.Name && !q.Has("ma") && !b.Asked {
				b.Chosen, b.Name, b.Manual = nil, typed, true
			}
		} else if code != "" && !b.Asked {
			b.Manual = true // from a seed file that is newer than the list
		}
	}
	if k := s.state.Known; k.UnitName != "" && code == k.Unit && !q.Has("tay") && !v.r.PostForm.Has("unit_name") {
		b.Chosen, b.Invited, b.Manual = cmp.Or(b.Chosen, &unitLine{Code: code, Name: k.UnitName}), true, false
		b.Chosen.Name, b.Name = k.UnitName, k.UnitName
	}
	b.Manual = b.Manual || b.Chosen == nil && len(v.faults) > 0 // show the fields that have errors
	if b.Manual && b.Name == "" && code == s.state.Unit {
		b.Name = s.state.UnitName
	}
	if b.Manual && b.Name == "" && code == s.state.Known.Unit {
		b.Name = localui.UnitName(s.state.Known.Place)
	}
	was := s.state.Place
	if code != s.state.Unit {
		was = ""
	}
	b.Place = v.fieldValue("place", cmp.Or(was, s.state.Known.Place, localui.StationName(b.Name)))
	b.Focus = "place"
	if b.Manual {
		switch "" {
		case b.Code:
			b.Focus = "unit"
		case b.Name:
			b.Focus = "unit_name"
		}
	}
	return b, nil
}

func postUnit(s *setup, v *setupVisit) error {
	code, place := v.sent("unit"), localui.CleanLine(v.sent("place"))
	line := unitLine{Code: code, Name: localui.CleanLine(v.sent("unit_name"))}
	if line.Name == "" && code == s.state.Known.Unit {
		line.Name = s.state.Known.UnitName
	}
	if s.o.Units != nil {
		if u, ok := s.o.Units.ByCode(code, population.Date{}); ok {
			// The user and the province may know a name that is newer than the list.
			line.Name, line.Province = cmp.Or(line.Name, unitFullName(u)), u.Province
		}
	}
	switch {
	case !isUnitCode(code):
		v.fieldError("unit", "setup.unit.code_wrong")
	case line.Name == "":
		v.fieldError("unit_name", "setup.unit.name_missing")
	case !isPlace(line.Name):
		v.fieldError("unit_name", "setup.unit.name_wrong", "max", maxPlace)
	}
	place = cmp.Or(place, localui.StationName(line.Name))
	if !isPlace(place) && line.Name != "" {
		v.fieldError("place", "setup.unit.name_wrong", "max", maxPlace)
	}
	if len(v.faults) == 0 {
		s.state.Unit, s.state.UnitName, s.state.Province, s.state.Place = line.Code, line.Name, line.Province, place
	}
	return nil
}

// findUnits searches the current units by code prefix, or by word prefixes of kind, name and
// province, ignoring diacritics. If province is set it searches only that province, and an
// empty query matches all its units.
func findUnits(list *codelist.Units, query, province string) (found []unitLine, more bool) {
	asked := strings.Fields(population.PlainNameKey(query))
	whole := strings.Join(asked, " ")
	type hit struct {
		unitLine
		rank int
	}
	var hits []hit
	for _, u := range list.All() {
		if u.To != (population.Date{}) || province != "" && u.ProvinceCode != province {
			continue
		}
		line := lineOfUnit(u)
		name := population.PlainNameKey(u.Name)
		switch {
		case whole == u.Code || whole == name && province != "":
			hits = append(hits, hit{line, 0})
		case whole == name:
			hits = append(hits, hit{line, 1})
		case localui.IsDigits(whole) && strings.HasPrefix(u.Code, whole), allArePrefixes(asked, strings.Fields(name)):
			hits = append(hits, hit{line, 2})
		case allArePrefixes(asked, strings.Fields(population.PlainNameKey(line.Name+" "+u.Province))):
			hits = append(hits, hit{line, 3})
		}
	}
	smallsort.StableFunc(hits, func(a, b hit) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.Province, b.Province), cmp.Compare(localui.SortKey(a.Name), localui.SortKey(b.Name)))
	})
	if len(hits) > 1 && hits[0].rank == 0 && hits[1].rank > 0 {
		hits = hits[:1]
	}
	if len(hits) > maxUnitFound && (province == "" || whole != "") {
		hits, more = hits[:maxUnitFound], true
	}
	for _, h := range hits {
		found = append(found, h.unitLine)
	}
	return found, more
}

func allArePrefixes(words, of []string) bool {
	for _, w := range words {
		if !slices.ContainsFunc(of, func(o string) bool { return strings.HasPrefix(o, w) }) {
			return false
		}
	}
	return true
}

func isUnitCode(s string) bool { return len(s) == 5 && localui.IsDigits(s) && s != "00000" }

func isPlace(s string) bool {
	return s != "" && utf8.RuneCountInString(s) <= maxPlace && strings.ContainsFunc(s, unicode.IsLetter) &&
		!strings.ContainsFunc(s, func(r rune) bool { return unicode.IsControl(r) || r == '<' || r == '>' || r == utf8.RuneError })
}
