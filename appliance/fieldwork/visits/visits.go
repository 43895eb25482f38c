package visits

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"

	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/rules"
)

// Topic is the kind of a Question.
type Topic string

// The topics of questions.
const (
	Unnamed   Topic = "unnamed"   // a child is still registered as "Trai" or "Gái" (boy, girl)
	Expected  Topic = "expected"  // a pregnancy is in progress
	Overdue   Topic = "overdue"   // a pregnancy is past its term, with no recorded outcome
	Renew     Topic = "renew"     // a contraceptive method is due for renewal
	Missing   Topic = "missing"   // fields that the reports need are empty
	Mother    Topic = "mother"    // a child's mother is uncertain
	Husband   Topic = "husband"   // a woman's husband is uncertain
	Listed    Topic = "listed"    // another office lists an event, and it is unclear whose it is
	Unchecked Topic = "unchecked" // an older person, not examined this year; a health-check round replaces it on phones
	Prenatal  Topic = "prenatal"  // a pregnant woman's screening is due
	Newborn   Topic = "newborn"   // a newborn has no recorded screening
)

// Question is one thing to ask about a person during a home visit.
type Question struct {
	Topic     Topic
	Household *population.Household // nil, like Person, for a Listed event of which only the hamlet is known
	Person    *population.Person
	Date      population.Date // Expected: due date, if known; Overdue: date noticed; Renew: start of use
	Method    population.Code
	Week      int      // Prenatal: the week of pregnancy around which the screening is done; 0 outside its window
	Urgent    bool     // the question cannot wait for next month's round
	Names     []string // Mother, Husband: the candidates
	Columns   []string // Missing: locale keys of the fields

	Row    eventlist.Line   // Listed
	Source eventlist.Source // Listed
}

// Key identifies the question. It depends neither on the month nor on the other questions.
func (q Question) Key() string {
	key := string(q.Topic)
	if q.Person != nil {
		key += ":" + q.Person.ID.String()
	}
	if q.Topic == Listed { // several rows may mean one person
		key += fmt.Sprintf(":%08x", crc32.ChecksumIEEE(fmt.Append(nil, q.Source, q.Row.Kind, q.Row.Name, q.Row.Date)))
	}
	return key
}

// Questions returns the questions for an area in a month. It includes those based on health
// data only if health is true.
func Questions(v *register.View, area population.ID, month population.Period, health bool) ([]Question, error) {
	r := newRound(v, month)
	for _, h := range v.HouseholdsOf(area) {
		doubts := kin.Questions(v, h.ID, nil, month.Last())
		for _, id := range v.Members(h.ID) {
			p := v.Person(id)
			if p == nil {
				continue
			}
			r.about = Question{Household: h, Person: p}
			r.askAboutMissing()
			r.askAboutRelatives(doubts)
			if health {
				r.askAboutHealth()
			}
		}
	}
	asks, err := listed(v, area, month)
	if err != nil {
		return nil, err
	}
	asks = append(asks, r.asks...)
	slices.SortStableFunc(asks, byHousehold)
	return asks, v.Err()
}

// HealthQuestions returns those of Questions that are based on a resident's health data. Their Household is nil.
func HealthQuestions(v *register.View, p *population.Person, month population.Period) []Question {
	r := newRound(v, month)
	r.about = Question{Person: p}
	r.askAboutHealth()
	return r.asks
}

type round struct {
	v      *register.View
	month  population.Period
	limits rules.HealthLimits
	about  Question
	asks   []Question
}

func newRound(v *register.View, month population.Period) *round {
	return &round{v: v, month: month, limits: rules.RuleSetOn(month.First()).Limits.Health}
}

func (r *round) add(a Question) {
	a.Household, a.Person = r.about.Household, r.about.Person
	r.asks = append(r.asks, a)
}

// askAboutMissing adds questions about the person's missing data.
func (r *round) askAboutMissing() {
	p := r.about.Person
	if population.IsUnnamed(p.Name) {
		r.add(Question{Topic: Unnamed})
	}
	var lacks []string
	if p.Sex == 0 {
		lacks = append(lacks, "f.sex")
	}
	if p.Born.Year == 0 {
		lacks = append(lacks, "f.born")
	}
	age := r.month.Year() - int(p.Born.Year)
	fertileAge := p.Born.Year != 0 && age >= r.limits.MethodMin && age <= r.limits.MethodMax
	if p.Marital == 0 && p.Sex == population.Female && fertileAge {
		lacks = append(lacks, "f.marital") // reports count married women
	}
	if lacks != nil {
		r.add(Question{Topic: Missing, Columns: lacks})
	}
}

// askAboutRelatives adds a question for each of doubts that concerns the person's mother or husband.
func (r *round) askAboutRelatives(doubts []kin.Question) {
	for _, q := range doubts {
		if q.Person != r.about.Person.ID {
			continue
		}
		ask := Question{Topic: Mother}
		if q.Field == population.FieldSpouse {
			ask.Topic = Husband
		}
		for _, id := range q.Candidates {
			name := "…" // the list goes to a collaborator, who may not read other areas
			if p := r.v.Within([]population.ID{r.about.Household.Area}).Person(id); p != nil {
				name = p.Name
			}
			ask.Names = append(ask.Names, name)
		}
		r.add(ask)
	}
}

// generalCheck is the code of a yearly check at any age, in the list health_check.
const generalCheck population.Code = 5

// askAboutHealth adds the person's health questions. An older person is asked only about the yearly check;
// others about a newborn's screening, a pregnancy or the renewal of a contraceptive method.
func (r *round) askAboutHealth() {
	p := r.about.Person
	if p.Born.Year != 0 && r.month.Year()-int(p.Born.Year) >= r.limits.OldAge {
		thisYear := func(d population.Date) bool { return int(d.Year) == r.month.Year() }
		if !r.checked(r.limits.Old, thisYear) && !r.checked(generalCheck, thisYear) {
			r.add(Question{Topic: Unchecked})
		}
		return
	}
	r.newborn()
	if p.Sex == population.Male || !r.hasHealthData(p.ID) {
		return // the rest is asked only of women with a recorded pregnancy or method
	}
	t := timeline.ForPerson(r.v, p.ID)
	pregnancy := t.OpenPregnancy()
	method := t.OpenMethod()
	switch {
	case pregnancy != nil && pregnancy.LapsedBy(r.month.First()):
		r.add(Question{Topic: Overdue, Date: pregnancy.From, Urgent: true})
	case pregnancy != nil:
		isDue := !pregnancy.Due.IsZero() && population.PeriodOf(pregnancy.Due.First()) <= r.month
		r.add(Question{Topic: Expected, Date: pregnancy.Due, Urgent: isDue})
		r.prenatal(*pregnancy)
	case method != nil && r.runsOut(*method):
		r.add(Question{Topic: Renew, Date: method.From, Method: method.Method})
	}
}

// hasHealthData reports whether the person, or a duplicate that was merged into the person, has health data.
func (r *round) hasHealthData(person population.ID) bool {
	return slices.ContainsFunc(timeline.MergedIDs(r.v, person), func(id population.ID) bool { return r.v.Health(id) != nil })
}

// checked reports whether the person has a health check of the given type on a date that counts.
func (r *round) checked(what population.Code, counts func(population.Date) bool) bool {
	return slices.ContainsFunc(timeline.LiveEntries(r.v, population.TypeHealth, r.about.Person.ID), func(l population.LiveEntry) bool {
		e, ok := l.Entry.(population.HealthChecked)
		return ok && e.What == what && counts(e.Date)
	})
}

// runsOut reports whether a contraceptive method is due for renewal in the month. A method that lasts
// less than a year is due at every multiple of its duration; any other is due in every month after it
// expires.
func (r *round) runsOut(m timeline.MethodUse) bool {
	lasts, from := r.limits.RenewalMonths[strconv.Itoa(int(m.Method))], population.PeriodOf(m.From)
	if from == 0 && m.From.Year != 0 && lasts >= 12 {
		from = population.MonthPeriod(int(m.From.Year), 12)
	}
	if lasts == 0 || from == 0 {
		return false
	}
	used := int(r.month) - int(from)
	if lasts < 12 {
		return used > 0 && used%lasts == 0
	}
	return used >= lasts
}
