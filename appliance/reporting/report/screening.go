package report

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// checkElderly is the code of the periodic health check for the elderly. Each such entry is a separate
// event, whereas the entries of a screening are steps of one event.
const checkElderly = 4

// screeningDays is the maximum number of days between two steps of one screening.
const screeningDays = 310

// completesScreening reports whether l is the first entry of a multi-step health screening at which the
// screening meets conds. It returns true for entries of other kinds. The result does not depend on the
// report's months, so months add up to the year.
func (t *tally) completesScreening(v *register.View, l population.LiveEntry, conds []cond) bool {
	e, ok := l.Entry.(population.HealthChecked)
	if !ok {
		return true
	}
	list := []population.LiveEntry{l}
	asks := slices.ContainsFunc(conds, func(c cond) bool { _, ok := entryConditions[c.word]; return ok })
	if asks && e.What != checkElderly {
		list = t.sameScreening(v, l.Seq, e)
	} else if timeline.IsRepeatedEvent(v, l, e.Person) {
		return false
	}
	tested, followUp := make(map[population.Code]bool), false
	for _, o := range list {
		other := o.Entry.(population.HealthChecked)
		followUp = followUp || other.FollowUp
		for _, r := range other.Results {
			tested[r.Disease] = tested[r.Disease] || r.Found > population.FoundNotDone
		}
		met := !slices.ContainsFunc(conds, func(c cond) bool {
			return c.word == "follow_up" && !followUp || c.word == "tested" && !testedAll(tested, c)
		})
		if met || o.Seq == l.Seq {
			return met && o.Seq == l.Seq
		}
	}
	return false
}

func testedAll(tested map[population.Code]bool, c cond) bool {
	for _, r := range c.numbers {
		for n := r.from; n <= min(r.to, 255); n++ {
			if !tested[population.Code(n)] {
				return false
			}
		}
	}
	return true
}

// sameScreening returns the health checks of the same person, type and pregnancy as e, sorted by period.
func (t *tally) sameScreening(v *register.View, seq uint64, e population.HealthChecked) (list []population.LiveEntry) {
	live := t.timelines.HealthEntries(timeline.CanonicalID(v, e.Person))
	for _, o := range live {
		other, ok := o.Entry.(population.HealthChecked)
		if ok && other.What == e.What && max(e.Date.Days()-other.Date.Days(), other.Date.Days()-e.Date.Days()) <= screeningDays &&
			(o.Seq == seq || !t.endedBetween(v, live, e, other)) {
			list = append(list, o)
		}
	}
	slices.SortStableFunc(list, func(a, b population.LiveEntry) int {
		return cmp.Compare(population.EffectivePeriod(a.Entry), population.EffectivePeriod(b.Entry))
	})
	return list
}

// endedBetween reports whether a pregnancy ended between two checks, as known in the month in
// which the later check counts. live holds the woman's health entries.
func (t *tally) endedBetween(v *register.View, live []population.LiveEntry, a, b population.HealthChecked) bool {
	from, to, known := min(a.Date.Days(), b.Date.Days()), max(a.Date.Days(), b.Date.Days()), max(a.Period, b.Period)
	between := func(end population.Date, per population.Period) bool {
		return !end.IsZero() && from <= end.Days() && end.Days() < to && per <= known
	}
	return slices.ContainsFunc(live, func(l population.LiveEntry) bool {
		e, ok := l.Entry.(population.PregnancyEnded)
		return ok && between(e.Date, e.Period)
	}) || slices.ContainsFunc(t.timelines.YoungChildren(timeline.CanonicalID(v, a.Person)), func(c *population.Person) bool {
		return between(c.Born, c.Stays[0].FromPer)
	})
}
