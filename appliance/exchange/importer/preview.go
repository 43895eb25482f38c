package importer

import (
	"context"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Duplicate is a row whose person may already be in the register or in another row.
type Duplicate struct {
	Line      int
	OtherLine int           // 0 if the other person is in the register
	Other     population.ID // the other person, if OtherLine is 0
}

// Preview returns the result or error that Run would return, including ErrAlreadyImported,
// without writing anything. It also looks for duplicates within the file.
func Preview(ctx context.Context, b *Book, o Options) (*Result, error) {
	r := newRun(b, o)
	r.dry = true
	broken, err := r.earlier(ctx)
	if err != nil {
		return nil, err
	}
	if err := r.all(ctx); err != nil {
		return nil, err
	}
	if broken == 0 && len(r.before) > 0 && !r.res.hasChanges() && len(r.res.Doubts) == 0 && len(r.res.StillInBook()) == 0 {
		return nil, errAlreadyImported
	}
	r.res.Duplicates = append(r.res.Duplicates, b.duplicates()...)
	return &r.res, nil
}

func (b *Book) duplicates() []Duplicate {
	people := make([]match.Person, 0, b.NumPersons())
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
	var out []Duplicate
	for _, p := range match.NewIndex(people).Pairs() {
		out = append(out, Duplicate{Line: int(people[p.B].Ref), OtherLine: int(people[p.A].Ref)})
	}
	return out
}

// countFindings adds the soft findings about imported persons to the result.
func (r *run) countFindings(lines []int, fs []rules.Finding) {
	for _, f := range fs {
		r.res.Confirmed[f.Rule]++
		if f.Rule[0] != 'X' || len(f.About) == 0 {
			continue
		}
		i, _, ok := memberOf(f.Field)
		if !ok || i >= len(lines) {
			i = 0
		}
		r.res.Duplicates = append(r.res.Duplicates, Duplicate{Line: lines[i], Other: f.About[0]})
	}
}
