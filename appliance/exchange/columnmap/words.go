package columnmap

import (
	"regexp"
	"slices"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
)

// coded maps each column whose values are labels from a code list to that list.
var coded = func() map[Column]codelist.List {
	lists := map[Column]codelist.List{ColMethod: codelist.Contraception, ColHow: codelist.ContraceptionStart, ColPlace: codelist.ServicePlace}
	for _, f := range population.PersonFields() {
		if f.List() != "" {
			lists[ColumnOf(f)] = f.List()
		}
	}
	return lists
}()

// List returns the code list for the column's values, or "" if the column is not coded.
func (c Column) List() codelist.List { return coded[c] }

// ColumnOf returns the column that holds a person's field.
func ColumnOf(f population.Field) Column {
	if f == population.FieldNumber {
		return ColID
	}
	return Column(f.Key())
}

// field returns the person's field that c holds in whole or in part, or 0. A relative's column holds
// a name, not the field.
func (c Column) field() population.Field {
	switch c {
	case ColNumber: // of the household
		return 0
	case ColID:
		return population.FieldNumber
	case ColSurname, ColGiven:
		return population.FieldName
	case ColMale, ColFemale:
		return population.FieldSex
	case ColDay, ColMonth, ColYear:
		return population.FieldBorn
	}
	if f := population.FieldByKey(string(c)); !f.IsKin() {
		return f
	}
	return 0
}

// wordFields lists the coded fields whose cells hold only a label of their code list.
var wordFields = slices.DeleteFunc(population.PersonFields(), func(f population.Field) bool {
	return f.List() == "" || f == population.FieldRelation || f == population.FieldResidence
})

// maxValues limits the number of distinct values cached per column.
const maxValues = 20_000

// values caches the codes of a column's values.
type values struct {
	list codelist.List
	said func(written string) (meant string, ok bool) // looks up the mapping
	seen map[string]*CodedValue
}

// CodedValue is a distinct value of a coded column, such as ethnicity, with its code and number of
// occurrences.
type CodedValue struct {
	Written string
	Count   int
	Code    population.Code // 0: not known
	Why     Reason          // UnknownWord or AmbiguousWord if Code is 0
	Choices []codelist.Item // of an ambiguous word
}

func (v *values) find(written string) *CodedValue {
	if x := v.seen[written]; x != nil {
		return x
	}
	x := &CodedValue{Written: strings.Clone(written)}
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
	switch {
	case v.list == codelist.Marital && slices.Contains([]string{"chua", "chua co", "chua co gia dinh", "chua lap gia dinh"}, foldHeader(text)):
		x.Code = population.NeverMarried
	case len(items) == 1 && !none(text):
		x.Code = items[0].Code
	case none(written):
	case len(items) == 0:
		x.Why = UnknownWord
	default:
		x.Why, x.Choices = AmbiguousWord, items
	}
	return x
}

// ordinal matches an ordinal after a relation, as in "con thứ 2" (second child) or "con (1)".
var ordinal = regexp.MustCompile(`(?i)[\s(]*(thứ\s*)?(\d+|nhất|hai|ba|tư|năm|sáu|bảy|tám|chín)\)?$`)

// match is like codelist.Match but ignores trailing punctuation and a number after a relation.
func match(list codelist.List, text string) []codelist.Item {
	text = strings.TrimRight(text, " .,;*")
	items := codelist.Match(list, text)
	if len(items) == 0 && list == codelist.Relation {
		if kin.SoleParent(text) != population.SexUnknown { // the importer knows whether that parent is the head
			other, _ := codelist.Lookup(list, population.RelOther)
			return []codelist.Item{other}
		}
		if short := ordinal.ReplaceAllString(text, ""); short != text && short != "" {
			return codelist.Match(list, short)
		}
	}
	return items
}
