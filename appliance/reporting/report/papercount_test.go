package report_test

import (
	"slices"

	"tramxa/appliance/population"
)

// predicate is a condition on a registered person.
type predicate = func(*paper, population.ID, *paperPerson) bool

// persons counts the persons present at the end who satisfy all predicates.
func persons(all ...predicate) seriesCounter {
	return func(p *paper) (n int) {
		for id, s := range p.people {
			if s.home != 0 && !slices.ContainsFunc(all, func(a predicate) bool { return !a(p, id, s) }) {
				n++
			}
		}
		return n
	}
}

func women(all ...predicate) seriesCounter {
	return persons(append(all, func(_ *paper, _ population.ID, s *paperPerson) bool { return s.Sex == population.Female })...)
}

func everybody(*paper, population.ID, *paperPerson) bool { return true }

func aged(from, to int) predicate {
	return func(p *paper, _ population.ID, s *paperPerson) bool {
		years := age(s.Born, p.lastDay)
		return years >= from && years <= to
	}
}

// wife reports whether a person is a married woman of childbearing age, who represents her
// couple. The forms are ambiguous about separated women (ly thân); they are excluded.
func wife(p *paper, id population.ID, s *paperPerson) bool {
	return s.Marital == population.Married && aged(15, 49)(p, id, s)
}

// neverMarried implements "chưa có chồng", which excludes widows.
func neverMarried(_ *paper, _ population.ID, s *paperPerson) bool {
	return s.Marital == population.NeverMarried
}

func insured(_ *paper, _ population.ID, s *paperPerson) bool { return s.Insurance != "" }

// living returns a woman's living children, wherever they live.
func living(p *paper, id population.ID) []*paperPerson {
	return slices.DeleteFunc(slices.Clone(p.children[id]), func(c *paperPerson) bool { return c.dead || c.double })
}

// number returns a woman's number of children: those registered, or the number that she
// reported or a birth order implies, adjusted for later births and deaths. It is unknown for a
// woman who arrived married and has no registered child.
func number(p *paper, id population.ID, s *paperPerson) (n int, known bool) {
	n = len(living(p, id))
	return max(n, s.told), s.toldAny || s.single || len(p.children[id]) > 0
}

func hasChildren(from, to int) predicate {
	return func(p *paper, id population.ID, s *paperPerson) bool {
		n, known := number(p, id, s)
		return known && n >= from && n <= to
	}
}

func ofOneSex(p *paper, id population.ID, s *paperPerson) bool {
	kids := living(p, id)
	return len(kids) >= s.told && !slices.ContainsFunc(kids, func(c *paperPerson) bool { return c.Sex != kids[0].Sex })
}

// marriedOverAYear reports whether a person is known to have been married a year ago.
func marriedOverAYear(p *paper, _ population.ID, s *paperPerson) bool {
	before := p.lastDay
	before.Year--
	return s.married.Days() < before.Days()
}

func households(familiesOnly bool) seriesCounter {
	return func(p *paper) int {
		lived := make(map[population.ID]bool)
		for _, s := range p.people {
			if s.home != 0 && (!familiesOnly || p.families[s.home]) {
				lived[s.home] = true
			}
		}
		return len(lived)
	}
}

// during lists the entries of a kind that count in the months asked for.
func during[E population.Entry](p *paper) (list []E) {
	for _, e := range p.happened {
		if of, ok := e.(E); ok && e.Counted() >= p.asked.From && e.Counted() <= p.asked.To {
			list = append(list, of)
		}
	}
	return list
}

func births(fits func(*paper, population.Birth) bool) seriesCounter {
	return func(p *paper) (n int) {
		for _, e := range during[population.Birth](p) {
			if fits(p, e) {
				n++
			}
		}
		return n
	}
}

func anyBirth(*paper, population.Birth) bool         { return true }
func boy(_ *paper, e population.Birth) bool          { return e.Child.Sex == population.Male }
func girl(_ *paper, e population.Birth) bool         { return e.Child.Sex == population.Female }
func secondChild(_ *paper, e population.Birth) bool  { return e.Order == 2 }
func thirdOrLater(_ *paper, e population.Birth) bool { return e.Order >= 3 }
func motherUnder20(p *paper, e population.Birth) bool {
	return age(p.people[e.Child.Mother].Born, e.Child.Born) < 20
}
func deaths(p *paper) int  { return len(during[population.Death](p)) }
func arrived(p *paper) int { return len(during[population.Arrival](p)) }
func departed(p *paper) (n int) {
	for _, e := range during[population.Departure](p) {
		n += len(e.Persons)
	}
	return n
}

// married counts persons of this commune, not couples.
func married(fits func(population.Marriage, *paperPerson) bool) seriesCounter {
	return func(p *paper) (n int) {
		for _, e := range during[population.Marriage](p) {
			for _, id := range []population.ID{e.A, e.B} {
				if s := p.people[id]; s != nil && fits(e, s) {
					n++
				}
			}
		}
		return n
	}
}

func anybody(population.Marriage, *paperPerson) bool   { return true }
func toKin(e population.Marriage, _ *paperPerson) bool { return e.Kin }

// tooYoung reports an under-age marriage (tảo hôn): a man under 20 or a woman under 18.
func tooYoung(e population.Marriage, s *paperPerson) bool {
	return age(s.Born, e.Date) < map[population.Sex]int{population.Male: 20, population.Female: 18}[s.Sex]
}

func couplesCounselled(p *paper) (n int) {
	for _, e := range during[population.Marriage](p) {
		if e.Counselled {
			n++
		}
	}
	return n
}

func divorced(p *paper) (n int) {
	for _, e := range during[population.Divorce](p) {
		for _, id := range []population.ID{e.A, e.B} {
			if id != 0 {
				n++
			}
		}
	}
	return n
}

// foundPregnant counts each woman once, in the months in which her pregnancy became known. The
// forms are ambiguous about women who were already pregnant.
func foundPregnant(p *paper) int {
	who := make(map[population.ID]bool)
	for _, e := range during[population.PregnancyNoticed](p) {
		who[e.Person] = true
	}
	return len(who)
}

// examined counts each examined person once.
func examined(what population.Code, followUp bool) seriesCounter {
	return func(p *paper) int {
		who := make(map[population.ID]bool)
		for _, e := range during[population.HealthChecked](p) {
			if e.What == what && (e.FollowUp || !followUp) {
				who[e.Person] = true
			}
		}
		return len(who)
	}
}

// tested counts the persons who completed the tests for the diseases in the months, within one
// pregnancy or as a newborn. The forms are ambiguous about whether the row for 3 diseases
// includes those tested for all; here it does.
func tested(what population.Code, followUp bool, diseases ...population.Code) seriesCounter {
	return func(p *paper) int {
		who := make(map[population.ID]bool)
		for _, t := range p.tests {
			last := population.Period(0)
			missing := slices.ContainsFunc(diseases, func(d population.Code) bool {
				last = max(last, t.done[d])
				return t.done[d] == 0
			})
			if t.what == what && !missing && last >= p.asked.From && last <= p.asked.To && (t.followUp || !followUp) {
				who[t.of] = true
			}
		}
		return len(who)
	}
}

// told adds up the manual figures of the months.
func told(figures ...population.Code) seriesCounter {
	return func(p *paper) (n int) {
		for per := p.asked.From; per <= p.asked.To; per++ {
			for _, what := range figures {
				n += p.figures[per][what]
			}
		}
		return n
	}
}

// tookPart counts the commune once, however often it took part.
func tookPart(what population.Code) seriesCounter {
	return func(p *paper) int { return min(told(what)(p), 1) }
}

// toldLast returns the latest value of a manual state figure.
func toldLast(what population.Code) seriesCounter {
	return func(p *paper) int {
		for per := p.asked.To; per > 0; per-- {
			if n, ok := p.figures[per][what]; ok {
				return n
			}
		}
		return 0
	}
}
