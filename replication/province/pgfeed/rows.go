package pgfeed

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// This file defines all data that the feed sends of a station's register.

const (
	areas = iota
	households
	persons
	stays
	events
	tallies
	handovers
	answers
)

var (
	ofBook = [...]table{
		areas:      {"area", "id, number, unit, hamlet, closed"},
		households: {"household", "id, area, number, sheet, kind, head, closed"},
		persons:    {"person", PersonColumns},
		stays:      {"stay", "person, n, household, came, came_on, came_month, went, went_on, went_month"},
		events:     {"event", "seq, person, kind, day, day_latest, month, birth_order, mother, other_unit, backlog"},
		tallies:    {"tally", "month, what, code, n"},
		handovers:  {"handover", "seq, person, given, slip, digest, day, other_unit"},
		answers:    {"answer", "seq, item, answer"},
	}
)

var causes = map[population.StayCause]string{
	population.CauseRegistered: "registered", population.CauseBirth: "birth", population.CauseArrival: "arrival", population.CauseMissed: "missed",
	population.CauseMoved: "moved", population.CauseDeath: "death", population.CauseDeparture: "departure", population.CauseDuplicate: "double",
	population.CauseOut: "out", population.CauseSame: "same",
}

// OtherCause stands for a cause that only a newer hub knows. Such a stay still begins and ends in its months.
const OtherCause population.StayCause = 255

// ParseCause returns the cause that a value of the columns came and went stands for. NULL is passed as "".
func ParseCause(text string) population.StayCause {
	if text == "" {
		return population.CauseNone
	}
	for cause, name := range causes {
		if name == text {
			return cause
		}
	}
	return OtherCause
}

var checks = map[indicator.Event]string{
	indicator.PrenatalChecked: "prenatal_checked", indicator.PrenatalComplete: "prenatal_complete", indicator.NewbornChecked: "newborn_checked",
	indicator.NewbornComplete: "newborn_complete", indicator.PremaritalChecked: "premarital_checked", indicator.ElderlyChecked: "elderly_checked",
	indicator.PrenatalScreened: "prenatal_screened", indicator.NewbornScreened: "newborn_screened", indicator.PremaritalScreened: "premarital_screened",
	indicator.CounselledWeddings: "wedding_counselled",
}

// An update holds the rows that bring one station's tables to a new sync position.
type update struct {
	station journal.Station
	to      cursor
	whole   bool // replaces all of the station's rows
	sheets  [len(ofBook)]*copyData
	present int64             // persons in the book
	tallied int64             // sum of all tallies
	month   population.Period // the last that is tallied
	counted *report.Counter
	book    *register.View
	opening register.Opening
}

// buildUpdate counts all rows of a register and encodes those that changed after the given sequence, or
// all if it is 0.
func buildUpdate(book *register.View, province int, to cursor, after uint64, month population.Period) (*update, error) {
	p := &update{station: book.Station(), to: to, whole: after == 0, month: month, book: book, opening: book.Opening()}
	for i, t := range ofBook {
		p.sheets[i] = &copyData{table: t, leading: fmt.Sprintf("%d\t%d", province, p.station)}
	}
	var err error
	if p.counted, err = report.NewCounter(book); err != nil {
		return nil, err
	}
	if !p.whole {
		if err := p.narrow(book, after); err != nil {
			return nil, err
		}
	}
	for _, a := range book.Areas() {
		p.sheets[areas].add(uint64(a.ID), int64(a.ID), int64(a.Number), unitCode(a.Unit), a.Hamlet, a.Closed)
	}
	p.addHandovers()
	p.addAnswers()
	return p, errors.Join(book.Households(p.household), book.Persons(p.person), book.EntriesAfter(0, p.event, eventKinds...), p.tally(book), book.Err())
}

// narrow restricts the update to the changed rows. Health entries do not mark a person as changed, so
// the set of rewritten rows does not reveal who has such entries.
func (p *update) narrow(book *register.View, after uint64) error {
	ids := map[population.EntityType]map[uint64]bool{population.TypeArea: {}, population.TypeHousehold: {}, population.TypePerson: {}}
	seqs := make(map[uint64]bool)
	p.sheets[areas].only, p.sheets[households].only = ids[population.TypeArea], ids[population.TypeHousehold]
	p.sheets[persons].only, p.sheets[stays].only, p.sheets[events].only = ids[population.TypePerson], ids[population.TypePerson], seqs
	return book.ChangesSince(after, func(c register.Change) bool {
		if communepart.IsSetting(c.Entry) { // it decides which arrivals and departures are moves within the commune
			p.sheets[stays].only, p.sheets[events].only = nil, nil
		}
		for _, r := range c.Refs {
			if r == population.TerritoryRef || r.Type == population.TypeArea { // either can rename the hamlet of other areas
				p.sheets[areas].only = nil
			}
			if a, ok := c.Entry.(population.Amendment); r.Type == population.TypeOpening || ok && a.By != nil && a.By.Kind() == population.KindHouseholdOpened {
				p.sheets[events].only = nil // either can change which events are backlog
			}
			if of := ids[r.Type]; of != nil {
				of[uint64(r.ID)] = true
			}
		}
		for _, seq := range c.Affected {
			seqs[seq] = true
		}
		for _, r := range c.Refs { // a person's residence decides whether the other events count
			if r.Type == population.TypePerson {
				for _, l := range book.LiveEntries(r) {
					seqs[l.Seq] = true
				}
			}
		}
		return true
	})
}

func (p *update) household(h *population.Household) bool {
	p.sheets[households].add(uint64(h.ID), int64(h.ID), code(h.Area), int64(h.Number.Number), code(h.Number.Sheet), code(h.Type), code(h.Head), h.Closed)
	return true
}

// PersonColumns lists the columns of the table person.
const PersonColumns = "id, present, name, sex, born, born_latest, number, household, relation, marital, education, residence, mother, father, spouse, died, same_as"

// PersonRow returns the values of PersonColumns.
func PersonRow(x *population.Person) []any {
	return []any{int64(x.ID), x.Active(), x.Name, code(x.Sex), x.Born, latest(x.Born), x.Number, code(x.Household()),
		code(x.Relation), code(x.Marital), code(x.Education), code(x.Residence), code(x.Mother), code(x.Father), code(x.Spouse), x.Died, code(x.Same)}
}

func (p *update) person(x *population.Person) bool {
	if x.Active() {
		p.present++
	}
	p.sheets[persons].add(uint64(x.ID), PersonRow(x)...)
	for i, s := range p.counted.Stays(x) {
		p.sheets[stays].add(uint64(x.ID), int64(x.ID), int64(i+1), code(s.Household), causes[s.In], s.From, s.FromPer, causes[s.Out], s.To, s.ToPer)
	}
	return true
}

// eventKinds lists the entries of the table of events.
var eventKinds = []population.Kind{
	population.KindBirth, population.KindArrival, population.KindDeparture, population.KindDeath, population.KindMarriage, population.KindDivorce,
}

func (p *update) event(l population.LiveEntry) bool {
	var order, mother code
	var other uint32
	switch e := l.Entry.(type) {
	case population.Birth:
		order, mother = code(e.Order), code(e.Child.Mother)
	case population.Arrival:
		other = e.FromUnit
	case population.Departure:
		other = e.ToUnit
	}
	e, about := l.Entry, population.Subjects(l.Entry)
	slices.Sort(about)
	for _, id := range slices.Compact(about) {
		p.sheets[events].add(l.Seq, int64(l.Seq), int64(id), e.Kind().String(), e.When(), latest(e.When()), p.counted.Month(l, id), order, mother, unitCode(other), p.isBacklog(l, id))
	}
	return true
}

// addHandovers adds the issued and accepted moving slips. They are few, so every update replaces them all.
func (p *update) addHandovers() {
	add := func(seq uint64, given bool, slip population.ID, persons []population.ID, digest []byte, day population.Date, unit uint32) {
		if slip.Mint() == handover.HubMint {
			slip = 0
		}
		for _, id := range slices.Compact(slices.Sorted(slices.Values(persons))) {
			p.sheets[handovers].add(seq, int64(seq), int64(id), given, code(slip), hex.EncodeToString(digest), day, unitCode(unit))
		}
	}
	for _, l := range p.book.Handovers() {
		switch e := l.Entry.(type) {
		case population.HandoverGiven:
			add(l.Seq, true, e.ID, e.Persons, e.Digest, e.Date, e.ToUnit)
		case population.HandoverTaken:
			add(l.Seq, false, e.Handover, e.Persons, e.Digest, e.Date, e.FromUnit)
		}
	}
}

// addAnswers adds the station's answers, without their text and persons. Every update replaces them all.
func (p *update) addAnswers() {
	for _, l := range p.book.Answers() {
		if e, ok := l.Entry.(population.NoticeAnswered); ok {
			p.sheets[answers].add(l.Seq, int64(l.Seq), int64(e.Notice), int64(e.Answer))
		}
	}
}

// isBacklog reports whether the event l of person id precedes the observation of the person's household.
func (p *update) isBacklog(l population.LiveEntry, id population.ID) bool {
	who := p.book.Person(id)
	if k := l.Entry.Kind(); who == nil || !who.Exists() || k == population.KindDeath || k == population.KindDeparture {
		return false
	}
	stay := max(0, slices.IndexFunc(who.Stays, func(s population.Stay) bool { return s.FromSeq == l.Seq }))
	return coverage.IsBacklog(p.book, p.opening, who.Stays[stay].Household, l.Entry.When())
}

// tally adds aggregate counts of ethnicity and health data.
func (p *update) tally(book *register.View) error {
	add := func(month population.Period, what string, code int, n int32) {
		if n != 0 {
			p.tallied += int64(n)
			p.sheets[tallies].add(0, month, what, int64(code), int64(n))
		}
	}
	f, err := facts.Of(book)
	if err != nil {
		return err
	}
	groups := make(map[population.Code]int32)
	for run := range f.Residents.At(p.month) {
		for i := range run {
			groups[run[i].Ethnicity]++
		}
	}
	for group, n := range groups {
		add(p.month, "ethnicity", int(group), n)
	}
	parts, err := report.Series(book, p.month, report.Partition{})
	series := parts[""]
	for i := range series.Months {
		month, m := series.First+population.Period(i), &series.Months[i]
		for method, n := range m.Couples {
			add(month, "couples", method, n)
		}
		for months, n := range m.Examined {
			add(month, "elderly_last_check", months, n)
		}
		for event, what := range checks {
			if p.to.full || event != indicator.CounselledWeddings { // an older schema's counts must match without them
				add(month, what, 0, m.Events[event])
			}
		}
	}
	return err
}
