package roundfile

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
)

// A person is the person whom a row names.
type person struct {
	rowmatch.Row
	maySwap bool // Born was read month first, but may be meant day first
}

// personsOf returns the person that each row of g names, or nil for a row with neither a name nor a personal number.
func personsOf(g *columnmap.AnswerGrid, today population.Date) []*person {
	persons := make([]*person, len(g.Rows))
	for i, p := range g.Persons(columnmap.Self) {
		if m := p.Member; m.Name != "" || m.Number != "" {
			maySwap := g.AssumesMonthFirst(columnmap.ColBorn) && m.Born.Exact() && m.Born.Day <= 12
			persons[i] = &person{rowmatch.Row{Name: m.Name, Sex: m.Sex, Born: m.Born, Number: m.Number, Insurance: m.Insurance,
				Head: p.Head, Address: p.Address, Hamlet: cmp.Or(p.Hamlet, territory.HamletIn(p.Address)), Area: p.Area, House: p.Number}, maySwap}
			if m.Name == "" || m.Born.IsZero() {
				persons[i].Fits = ageCheck(g, g.Rows[i], p, today)
				persons[i].Aged = persons[i].Fits != nil
			}
		}
	}
	return persons
}

// ageCheck returns the rowmatch.Row.Fits for the age in row r, whose person is p, or nil if r has no age.
func ageCheck(g *columnmap.AnswerGrid, r columnmap.GridRow, p columnmap.Person, today population.Date) func(population.Sex, population.Date) bool {
	text := g.Text(r, columnmap.ColAge)
	for _, lost := range p.Lost {
		if lost.Column == columnmap.ColBorn && !g.Has(columnmap.ColBorn) { // an age under "Nam" or "Nữ"
			text = cmp.Or(text, lost.Written)
		}
	}
	age, ok := eventlist.ParseAge(text)
	if !ok || strings.ContainsAny(text, "+<>≤≥") { // "60+" is an age group
		return nil
	}
	return func(_ population.Sex, born population.Date) bool {
		return eventlist.Party{Age: age, HasAge: true}.FitsAge(born, today)
	}
}

// checkName rejects a row of an exported roll whose id is one person's and whose name is another's. That happens when
// somebody sorts the names without the ids, or copies a row to add a person.
func (t *table) checkName(v *register.View, r columnmap.GridRow, one *row) {
	column := t.index(columnmap.ColName)
	hasWholeNames := column >= 0 && t.index(columnmap.ColGiven) < 0
	if !hasWholeNames || t.index(columnmap.ColRollID) < 0 {
		return
	}
	p := v.Person(one.subject)
	if p == nil || t.Round.Households { // a household's head may have changed since the export
		return
	}

	name := t.grid.Cell(r, column)
	if name == "" || population.IsUnnamed(name) || population.IsUnnamed(p.Name) || mayBeOneName(name, p.Name) {
		return
	}
	one.name = strings.Clone(name)
	one.reject(i18n.Sprintf("Mã của dòng là của %s. Hãy sửa họ tên, hoặc xóa mã.", "The row's id is that of %s. Correct the name, or delete the id.", p.Name))
}

// mayBeOneName reports whether two names differ at most in their spelling or in a missing word.
func mayBeOneName(a, b string) bool {
	return population.VariantKey(a) == population.VariantKey(b) || kin.SimilarNames(a, b)
}

// findSubjects gives each row that has no id its subject, or else a fault.
func findSubjects(ctx context.Context, v *register.View, roll *round.Roll, s access.Station, scope rowmatch.Scope, rows []*row) error {
	var named []*row
	var listed []*person // parallel to named
	for _, r := range rows {
		if r.person != nil {
			named, listed = append(named, r), append(listed, r.person)
		}
	}
	if len(named) == 0 {
		return nil
	}
	matches, err := matchPersons(ctx, v, s, scope, listed)
	for i, m := range matches {
		one := named[i]
		one.presumed, one.person = m.Presumed, nil
		one.byNumber = listed[i].Name == ""
		if p := v.Person(m.Person); one.byNumber && p != nil {
			one.name = p.Name
		}
		switch {
		case one.byNumber && m.Verdict == rowmatch.None:
			one.fault = i18n.Text{Vi: "Sổ không có số định danh này, và dòng không có họ tên.", En: "The register lacks this personal number, and the row has no name."}
		case one.byNumber && m.Verdict != rowmatch.Sure:
			one.fault = i18n.Text{Vi: "Số định danh không khớp với các ô khác, hoặc trùng ở hai người. Hãy so với sổ.",
				En: "The personal number does not fit the other cells, or two persons have it. Compare it with the register."}
		case m.Doubt == rowmatch.OtherCommune || m.Doubt == rowmatch.UnknownCommune:
			one.fault = i18n.Text{Vi: "Có thể là người xã khác trùng tên. Nếu đúng là người trong sổ, hãy gõ tay.",
				En: "This may be a namesake from another commune. If it is the resident, type the answer."}
		case m.Doubt == rowmatch.OtherNumber:
			one.fault = i18n.Text{Vi: "Số định danh hoặc số thẻ khác với sổ. Hãy so lại, hoặc gõ tay.",
				En: "The personal or insurance number differs from the register's. Compare them, or type the answer."}
		case m.Verdict != rowmatch.Sure && listed[i].Born.Exact():
			one.fault = i18n.Text{Vi: "Không chắc là ai trong sổ. Hãy so họ tên và ngày sinh với sổ, hoặc gõ tay.",
				En: "It is unclear who this is. Compare the name and date of birth with the register, or type the answer."}
		case m.Verdict != rowmatch.Sure:
			one.fault = i18n.Text{Vi: "Không chắc là ai trong sổ. Hãy thêm ngày sinh hoặc số định danh, hoặc gõ tay.",
				En: "It is unclear who this is. Add the date of birth or the personal number, or type the answer."}
		case roll.Households && v.Person(m.Person) != nil:
			one.subject = v.Person(m.Person).LastStay().Household
		default:
			one.subject = m.Person
		}
	}
	return err
}

// matchPersons finds persons in the register. A clinic may add its dates month first to a list whose dates of birth
// are day first, so where those leave the order open, the order that identifies more persons is used.
func matchPersons(ctx context.Context, v *register.View, s access.Station, scope rowmatch.Scope, list []*person) ([]rowmatch.Result, error) {
	o := matchOptions(v, s, scope)
	o.ByNumber = true
	asRead, err := rowmatch.Match(ctx, v, len(list), func(i int) rowmatch.Row { return list[i].Row }, o)
	if err != nil || !slices.ContainsFunc(list, func(p *person) bool { return p.maySwap }) {
		return asRead, err
	}
	dayFirst, err := rowmatch.Match(ctx, v, len(list), func(i int) rowmatch.Row {
		r := list[i].Row
		if list[i].maySwap {
			r.Born.Day, r.Born.Month = r.Born.Month, r.Born.Day
		}
		return r
	}, o)
	if countSure(dayFirst) > countSure(asRead) {
		return dayFirst, err
	}
	return asRead, err
}

func countSure(matches []rowmatch.Result) int {
	return countFunc(matches, func(m rowmatch.Result) bool { return m.Verdict == rowmatch.Sure })
}

// matchOptions returns the options for a table or a clinic's file, which may list a person twice.
func matchOptions(v *register.View, s access.Station, scope rowmatch.Scope) rowmatch.Options {
	return rowmatch.Options{Repeats: true, Present: true, Scope: scope, Commune: rowmatch.CommuneOf(v, s)}
}
