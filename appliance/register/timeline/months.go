//go:build !js

package timeline

import (
	"slices"

	"tramxa/appliance/population"
)

// StateMonth returns the month from which e describes a person. For a wedding, a divorce or health data that
// is the month of its date, however late a report counts it. Other entries change the population, which must
// balance with the reports, so they apply in the month in which they count.
func StateMonth(e population.Entry) population.Period {
	counted := population.EffectivePeriod(e)
	_, born := e.(birth)
	k, date := e.Kind(), e.When()
	health := k.Group() == population.Health && k != population.KindChildrenReported // familyOf applies it when it counts
	if !date.IsZero() && (health || born || k == population.KindMarriage || k == population.KindDivorce) {
		return min(counted, population.PeriodOf(date.Last()))
	}
	return counted
}

// ByDate returns a Reader like r whose StatusIn and Wedding apply each entry from its [StateMonth].
func (r *Reader) ByDate() *Reader {
	return &Reader{v: r.v, month: StateMonth, scoped: r.scoped, among: r.among}
}

// newHistory returns the history of the given entries, which it modifies.
//
// An entry dated only by year is stored with the last month that it can belong to. It moves to an earlier month
// if the register shows that it had happened by then; otherwise the stop of a method would wait for its start.
// That month was open when the evidence was recorded, so no closed month changes.
func (r *Reader) newHistory(records []population.ID, entries []population.LiveEntry) history {
	if !slices.ContainsFunc(entries, datedByYear) {
		return history{records: records, entries: entries, month: r.month}
	}
	entries = population.InFoldOrder(entries)
	var previous population.Period // the last month of the preceding entries
	for i, l := range entries {
		per := population.EffectivePeriod(l.Entry)
		if datedByYear(l) {
			if e, ok := l.Entry.(population.ContraceptionStarted); ok && e.How == HowInUse {
				per = min(per, max(r.inUseBy(e, l.Seq), previous))
			}
			for _, next := range entries[i+1:] {
				if next.Seq > l.Seq && changesStatus(next.Entry.Kind()) {
					per = min(per, population.EffectivePeriod(next.Entry))
				}
			}
			entries[i].Entry = population.WithCommonAndPeriod(l.Entry, l.Entry.CommonFields(), per)
		}
		previous = max(previous, per)
	}
	return history{records: records, entries: entries, month: r.month}
}

func datedByYear(l population.LiveEntry) bool {
	date := l.Entry.When()
	return date.Year != 0 && date.Month == 0 && l.Entry.Kind() != population.KindBirth
}

// inUseBy returns the first month that can count a method, in use since some day of a year, that the entry seq records.
// If the person entered the register in that year, she brought the method with her.
func (r *Reader) inUseBy(e population.ContraceptionStarted, seq uint64) population.Period {
	for _, s := range slices.Backward(staysOf(r.v, []population.ID{e.Person})) {
		if s.In != population.CauseMoved && s.FromSeq < seq && s.FromPer.Year() == int(e.Date.Year) {
			return max(s.FromPer, r.v.LastClosedBefore(seq)+1)
		}
	}
	return e.Period
}
