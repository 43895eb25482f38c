package columnmap

import (
	"regexp"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
)

// coded are the columns whose values are words of a code list.
var coded = map[Column]codelist.List{
	ColRelation: codelist.Relation, ColEthnicity: codelist.Ethnicity, ColEducation: codelist.Education,
	ColMarital: codelist.Marital, ColResidence: codelist.Residence,
	ColMethod: codelist.Contraception, ColHow: codelist.ContraceptionStart, ColPlace: codelist.ServicePlace,
}

// List returns the code list whose words the column holds, or "".
func (c Column) List() codelist.List { return coded[c] }

// maxValues bounds how many different values of a column are remembered.
const maxValues = 20_000

// values remembers what the values of a column mean.
type values struct {
	list codelist.List
	said func(written string) (meant string, ok bool) // by the mapping
	seen map[string]*Value
}

// Value is one value of a column of words.
type Value struct {
	Written string
	Count   int
	Code    population.Code // 0: not known
	Why     Reason          // when it is not known: UnknownWord or AmbiguousWord
	Choices []codelist.Item // of an ambiguous word
}

func (v *values) find(written string) *Value {
	if x := v.seen[written]; x != nil {
		return x
	}
	x := &Value{Written: strings.Clone(written)}
	if len(v.seen) < maxValues {
		v.seen[x.Written] = x
	}
	text := written
	if meant, ok := v.said(written); ok {
		text = meant
		if none(meant) {
			return x
		}
	}
	items := match(v.list, text)
	switch len(items) {
	case 0:
		x.Why = UnknownWord
	case 1:
		x.Code = items[0].Code
	default:
		x.Why, x.Choices = AmbiguousWord, items
	}
	return x
}

// ordinal is what stands behind a relation: con thứ 2, con trai thứ ba, con (1).
var ordinal = regexp.MustCompile(`(?i)[\s(]*(thứ\s*)?(\d+|nhất|hai|ba|tư|năm|sáu|bảy|tám|chín)\)?$`)

// match is codelist.Match, also without the dot behind a word and the number
// behind a relation.
func match(list codelist.List, text string) []codelist.Item {
	text = strings.TrimRight(text, " .,;*")
	items := codelist.Match(list, text)
	if len(items) == 0 && list == codelist.Relation {
		if short := ordinal.ReplaceAllString(text, ""); short != text && short != "" {
			return codelist.Match(list, short)
		}
	}
	return items
}
