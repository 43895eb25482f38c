package quality

import (
	"context"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// late records a month of changes, one in ten of them dated in a closed month up to six months back,
// and counts how many the station marks as late.
func (m *measure) late(ctx context.Context) error {
	start := m.w.commune.Options().Start
	now := population.PeriodOf(start)
	for range 7 {
		now = now.Next()
	}
	m.b.at(now.First().AddDays(20))
	for p := population.PeriodOf(start); p < now; p = p.Next() {
		if err := m.b.write(ctx, head, population.PeriodClosed{Period: p}); err != nil {
			return err
		}
	}
	r := Result{Kind: LateEvent, By: "months"}
	planted := make(map[population.ID]bool)
	left := len(m.w.persons) * 65 / 10000 // 6.5 events a month for 1,000 persons
	for _, s := range m.w.shuffled() {
		id := m.b.ids[s.house][s.at]
		if id == 0 || left == 0 {
			continue
		}
		left--
		day := now.First().AddDays(m.w.IntN(20))
		if planted[id] = m.w.chance(0.1); planted[id] {
			day = now.First().AddDays(-1 - m.w.IntN(180))
		}
		e := population.InformationChanged{Person: id, Changed: []population.Field{population.FieldEducation}, To: population.Facts{Education: 1}, Date: day}
		if err := m.b.write(ctx, head, e); err != nil {
			return err
		}
	}
	err := m.b.View(ctx, func(v *register.View) error {
		return v.EntriesOfPeriod(now, func(l population.LiveEntry) bool {
			e, ok := l.Entry.(population.InformationChanged)
			told := ok && population.PeriodOf(e.When()) < e.Counted() // the condition on which the pages mark an entry as late
			switch {
			case planted[e.Person]:
				r.count(told)
			case told:
				r.FalseAlarms++
			}
			return true
		}, population.KindInformationChanged)
	})
	m.out = append(m.out, r)
	return err
}
