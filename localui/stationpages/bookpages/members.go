package bookpages

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// healthSummary is the summary of part II on a household's page. It has health data only after addStates.
type healthSummary struct {
	Href    string
	Members []member
}

// A member is a person's row in a healthSummary.
type member struct {
	localui.PersonLine
	States []string       // what part II has recorded
	Lacks  string         // what it has not
	Forms  []localui.Link // nil if the user may not write

	person *population.Person
}

// showsHealth reports whether the user may read part II and the station records health data.
func (s *Pages) showsHealth(v *localui.Visit) bool {
	return v.Caller().May(rolesHealth) && s.SupportsHealthData()
}

// healthSummaryOf returns nil unless showsHealth is true.
func (s *Pages) healthSummaryOf(v *localui.Visit, page string, people ...*population.Person) *healthSummary {
	if !s.showsHealth(v) {
		return nil
	}
	sum, today := &healthSummary{Href: page + "/suc-khoe"}, s.Today()
	for _, p := range people {
		m := member{PersonLine: v.PersonLine(p, today), person: p}
		if pagekit.MayWrite(v.User) {
			m.Forms = s.healthForms(v.Localizer, p, today)
		}
		sum.Members = append(sum.Members, m)
	}
	return sum
}

// addStates adds each member's pregnancy or method, and the last check of an infant or an elderly person,
// without its results. It reports whether it added any recorded data, in which case the caller must log the access.
func (s *Pages) addStates(w localui.Localizer, book *register.View, sum *healthSummary) (recorded bool, err error) {
	if sum == nil {
		return false, nil
	}
	r := familyReader(book.Whole(), sum.Members)
	today := s.Today()
	for i := range sum.Members {
		m := &sum.Members[i]
		if status := statusText(w, r.StatusOn(m.person, today)); status != "" {
			m.States = append(m.States, status)
		} else if s.Forms["tranh-thai"].AppliesTo(m.person, today) {
			m.Lacks = w.Text("member.no_method")
		}
		for _, slug := range []string{"sang-loc-so-sinh", "kham-cao-tuoi"} {
			form := s.Forms[slug]
			if !form.AppliesTo(m.person, today) {
				continue
			}
			m.Lacks = w.Text("member.no_check", "check", w.Text(form.Label))
			for _, l := range slices.Backward(r.HealthEntries(m.person.ID)) {
				if e, ok := l.Entry.(population.HealthChecked); ok && e.What == form.What {
					m.States = append(m.States, w.Text(form.Label)+": "+w.Date(e.Date))
					m.Lacks = ""
					break
				}
			}
		}
		recorded = recorded || len(m.States) > 0
	}
	return recorded, r.Err()
}

func familyReader(book *register.View, members []member) *timeline.Reader {
	var ids []population.ID
	for _, m := range members {
		ids = append(ids, m.person.ID)
	}
	return pagekit.FamilyReader(book, ids)
}
