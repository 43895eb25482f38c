package match

import "tramxa/appliance/population"

// RowMatch is the result of matching one row of an external list.
type RowMatch struct {
	Person     int // position of the matching person in the index; -1 if there is none
	Similarity float64
	Reasons    []Reason
	Differs    []population.Field // fields that have different values in the list and the register
	Missing    []population.Field // fields that only the list has
}

// MatchRows returns the matching person of the index for each row of an external list. A person
// matches at most one row; the likeliest pairs are assigned first. Persons who match no row are
// not reported.
func (x *Index) MatchRows(list []Person) []RowMatch {
	out := make([]RowMatch, len(list))
	for i := range out {
		out[i].Person = -1
	}
	taken := make([]bool, len(x.list))
	for _, p := range x.SearchAll(list) {
		if l := &out[p.B]; l.Person < 0 && !taken[p.A] {
			taken[p.A] = true
			l.Person, l.Similarity, l.Reasons = p.A, p.Similarity, p.Reasons
			l.Differs, l.Missing = x.differences(p.A, &list[p.B])
		}
	}
	return out
}

// differences returns the fields in which p differs from the indexed person, and those that only p has.
func (x *Index) differences(at int, p *Person) (differs, lacks []population.Field) {
	have, said := &x.list[at], newRecord(p, nil)
	look := func(f population.Field, book, list, same bool) {
		switch {
		case !list:
		case !book:
			lacks = append(lacks, f)
		case !same:
			differs = append(differs, f)
		}
	}
	look(population.FieldName, have.key3 != 0, said.key3 != 0, have.key1 == said.key1)
	look(population.FieldSex, have.sex != 0, said.sex != 0, have.sex == said.sex)
	look(population.FieldBorn, have.born.Exact() || !p.Born.Exact() && !have.born.IsZero(), !p.Born.IsZero(), compatibleDates(have.born, said.born) || have.born == said.born)
	look(population.FieldNumber, have.number != "", said.number != "", have.number == said.number || len(have.number) != len(said.number))
	look(population.FieldInsurance, have.insurance != "", said.insurance != "", have.insurance == said.insurance || len(have.insurance) != len(said.insurance))
	return differs, lacks
}
