package phonesync

import (
	"cmp"
	"strings"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/visits"
	"tramxa/appliance/population"
	"tramxa/localui"
)

// QuestionText returns the localized question for a collaborator to ask on a house visit in month.
func QuestionText(w localui.Localizer, month population.Period, a visits.Question) string {
	switch a.Topic {
	case visits.Unnamed:
		return w.Text("round.unnamed", "date", a.Person.Born.Vi())
	case visits.Expected:
		if a.Date.IsZero() {
			return w.Text("round.expected")
		}
		if population.PeriodOf(a.Date) > month {
			return w.Text("round.due_later", "date", a.Date.Vi())
		}
		return w.Text("round.due", "date", a.Date.Vi())
	case visits.Overdue:
		return w.Text("round.overdue", "date", w.Date(a.Date))
	case visits.Prenatal:
		if a.Week != 0 {
			return w.Text("round.prenatal_week", "week", a.Week)
		}
		return w.Text("round.prenatal")
	case visits.Newborn:
		return w.Text("round.newborn", "date", a.Person.Born.Vi())
	case visits.Renew:
		return w.Text("round.renew", "method", w.Code("contraception", a.Method), "date", w.Date(a.Date))
	case visits.Mother:
		return w.Text("round.mother", "names", strings.Join(a.Names, ", "))
	case visits.Husband:
		return w.Text("round.spouse", "names", strings.Join(a.Names, ", "))
	case visits.Listed:
		return w.Text("round.listed", "source", a.Source.Label().In(w.Lang), "name", cmp.Or(a.Row.Name, a.Row.With),
			"event", strings.TrimSpace(strings.ToLower(a.Row.Kind.Label().In(w.Lang))+" "+a.Row.Date.Vi()))
	case visits.Missing:
		var names []string
		for _, key := range a.Columns {
			names = append(names, strings.ToLower(w.Text(key)))
		}
		return w.Text("round.missing", "columns", strings.Join(names, ", "))
	}
	return ""
}

func (p *Syncer) visit(month population.Period, ask visits.Question) phonemsg.Visit {
	out := phonemsg.Visit{Household: ask.Household.ID, Person: ask.Person.ID, Why: QuestionText(p.o.Words, month, ask), Topic: string(ask.Topic)}
	out.Key, out.Urgent = ask.Key(), ask.Urgent
	if ask.Topic == visits.Unchecked {
		out.Why = p.o.Words.Text("phone.unchecked")
	}
	if ask.Topic == visits.Expected && !ask.Date.IsZero() {
		out.Due = ask.Date.String()
	}
	return out
}
