package visits

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
)

// termDays is the length of a pregnancy on its due date.
const termDays = 280

// prenatalWindows are the weeks of pregnancy in which the slip's two screenings are done.
// A screening counts for a window from the week since.
var prenatalWindows = []struct{ since, first, about, last int }{{0, 11, 12, 13}, {15, 18, 21, 22}}

// prenatal asks about the screening of a pregnant woman. After a window it still asks if she has no
// screening at all, because it may have gone unreported.
func (r *round) prenatal(g timeline.Pregnancy) {
	start := g.Due.First().Days() - termDays
	if g.Due.Month == 0 {
		start = g.From.First().Days() - termDays/2 // she may have been screened before the pregnancy was reported
	}
	screened := func(week int) bool {
		return r.checked(r.limits.Prenatal, func(d population.Date) bool { return d.First().Days() >= start+7*week })
	}
	first, last := (r.month.First().Days()-start)/7, (r.month.Last().Days()-start)/7
	for _, w := range prenatalWindows {
		if g.Due.Month != 0 && first <= w.last && last >= w.first && !screened(w.since) {
			r.add(Question{Topic: Prenatal, Week: w.about, Urgent: true})
			return
		}
	}
	if last >= prenatalWindows[0].first && !screened(0) {
		r.add(Question{Topic: Prenatal})
	}
}

// newborn asks about a child's screening until the month after its window, because the birth itself may be recorded only then.
func (r *round) newborn() {
	born := r.about.Person.Born
	if born.Month == 0 || population.PeriodOf(born) > r.month {
		return
	}
	end := born.First().Days() + r.limits.NewbornDays
	if end >= (r.month-1).First().Days() && !r.checked(r.limits.Newborn, func(population.Date) bool { return true }) {
		r.add(Question{Topic: Newborn, Urgent: end >= r.month.First().Days()})
	}
}
