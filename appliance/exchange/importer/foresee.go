package importer

import (
	"context"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Double is a line whose person may be in the book, or in the file, a second
// time.
type Double struct {
	Line      int
	OtherLine int           // 0: the other is in the book
	Other     population.ID // then: who
}

// Foresee says what Run would do now, ErrAlreadyIn too, and writes nothing. It also
// compares the lines of the file with each other.
func Foresee(ctx context.Context, b *Book, o Options) (*Result, error) {
	r := newRun(b, o)
	r.dry = true
	broken, err := r.earlier(ctx)
	if err != nil {
		return nil, err
	}
	if err := r.all(ctx); err != nil {
		return nil, err
	}
	if broken == 0 && len(r.before) > 0 && !r.res.isNews() && len(r.res.Doubts) == 0 && len(r.res.StillInBook()) == 0 {
		return nil, errAlreadyIn
	}
	r.res.Doubles = append(r.res.Doubles, b.doubles()...)
	return &r.res, nil
}

// doubles compares the persons of the file with each other.
func (b *Book) doubles() []Double {
	people := make([]match.Person, 0, b.Persons())
	for i, h := range b.Households {
		for k, m := range h.Members {
			p := match.Person{
				Ref: uint64(h.Lines[k]), Name: m.Name, Sex: m.Sex, Born: m.Born, Number: m.Number, Insurance: m.Insurance,
				Household: uint64(i + 1), Area: uint64(h.Area + 1),
				Relation: m.Relation, Ethnicity: m.Ethnicity, Education: m.Education, Marital: m.Marital,
			}
			if m.Relation == population.RelSpouse {
				p.Spouse = match.Kin{Ref: uint64(h.Lines[0])}
			}
			people = append(people, p)
		}
	}
	var out []Double
	for _, p := range match.NewIndex(people).Pairs() {
		out = append(out, Double{Line: int(people[p.B].Ref), OtherLine: int(people[p.A].Ref)})
	}
	return out
}

// told notes what rules say of persons who are taken.
func (r *run) told(lines []int, fs []rules.Finding) {
	for _, f := range fs {
		r.res.Confirmed[f.Rule]++
		if f.Rule[0] != 'X' || len(f.About) == 0 {
			continue
		}
		i, _, ok := memberOf(f.Field)
		if !ok || i >= len(lines) {
			i = 0
		}
		r.res.Doubles = append(r.res.Doubles, Double{Line: lines[i], Other: f.About[0]})
	}
}
