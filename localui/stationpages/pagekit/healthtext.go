package pagekit

import (
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
)

// describeHealth describes the health entries that have their own wording, and any other entry by its form.
func describeHealth(w localui.Localizer, e population.Entry, add func(string)) {
	switch e := e.(type) {
	case population.ContraceptionStarted:
		add(w.Code("contraception", e.Method))
		add(w.Code("contraception_start", e.How))
		add(w.Code("service_place", e.Place))
	case population.ContraceptionStopped:
		add(w.Code("contraception", e.Method))
		add(w.Code("contraception_stop", e.Reason))
		add(w.Code("service_place", e.Place))
	case population.PregnancyNoticed:
		if e.Order != 0 {
			add(w.Text("says.pregnancy", "n", e.Order))
		}
		if !e.Due.IsZero() {
			add(w.Text("says.due", "date", e.Due.Vi()))
		}
	case population.PregnancyEnded:
		add(w.Code("pregnancy_end", e.Outcome))
		if e.Order != 0 {
			add(w.Text("says.pregnancy", "n", e.Order))
		}
	case population.ChildrenReported:
		add(ChildrenText(w, timeline.ChildCount{Total: int(e.Total), Sons: int(e.Sons), Daughters: int(e.Daughters), Known: true}))
	case population.HealthChecked:
		for _, found := range foundKeys {
			add(resultsIn(w, e, found.as, found.key))
		}
		if e.FollowUp {
			add(w.Text("f.follow_up"))
		}
		add(w.Code("service_place", e.Place))
	default:
		describeFields(w, e, add)
	}
}

// ChildrenText describes a woman's number of children.
func ChildrenText(w localui.Localizer, n timeline.ChildCount) string {
	switch {
	case !n.Known && n.Total == 0:
		return w.Text("two.children_unknown")
	case !n.Known:
		return w.Text("two.children_least", "n", n.Total)
	}
	text := w.Text("says.children", "n", n.Total)
	if n.Sons > 0 {
		text += ", " + w.Text("says.sons", "n", n.Sons)
	}
	if n.Daughters > 0 {
		text += ", " + w.Text("says.daughters", "n", n.Daughters)
	}
	return text
}

// foundKeys lists the screening results, the most important first.
var foundKeys = []struct {
	as  population.TestOutcome
	key string
}{{population.FoundConfirmed, "found.confirmed"}, {population.FoundSuspected, "found.suspected"}, {population.FoundAwaited, "found.awaited"},
	{population.FoundNormal, "found.normal"}, {population.FoundNotDone, "found.not_done"}}

// resultsIn lists the diseases of a screening that have the given result, or returns "".
func resultsIn(w localui.Localizer, e population.HealthChecked, found population.TestOutcome, key string) string {
	var names []string
	for _, r := range e.Results {
		if r.Found == found {
			names = append(names, w.Code("disease", r.Disease))
		}
	}
	if names == nil {
		return ""
	}
	return w.Text(key) + ": " + strings.Join(names, ", ")
}
