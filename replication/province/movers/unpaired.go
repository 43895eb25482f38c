package movers

import (
	"slices"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/journal"
)

// stations returns the station that has the person on side e or, if none does, all of that commune's.
// A side in another province has none.
func (r *Result) stations(e Side) []journal.Station {
	if e.Province != 0 {
		return nil
	}
	if e.Station != 0 {
		return []journal.Station{e.Station}
	}
	c, _ := r.Map.Commune(e.Commune)
	return c.Stations
}

// addUnpaired classifies a departure or arrival that has no counterpart. It must keep the two sides of
// the Balance equal. The leg has changed Communes by one, so exactly one other term has to follow: OnTheWay or
// NotLetGo, which undo the change in Total, or In, Out or Settled, which repeat it in ByEvents.
func (s *settlement) addUnpaired(x PersonRef, g *leg) {
	here, there := s.end(x), Side{Commune: s.commune(g.place)}
	c := Case{Kind: Arrival, From: there, To: here, Date: g.date(), seq: g.seq}
	if g.out {
		c.Kind, c.From, c.To = Departure, here, there
	}
	// Only a register that was already open can hold the counterpart. Without one there is nobody to ask,
	// and c.number stays 0.
	if slices.ContainsFunc(s.stationsOf(there), func(at journal.Station) bool {
		b := s.books[at]
		return at != x.Station && b != nil && b.opened != 0 && b.opened <= g.day
	}) {
		c.number = s.legNumber(c.Kind, x.Station, g.seq, there.Commune)
	}
	if g.out {
		s.departure(&c, g)
	} else {
		s.arrival(&c, g)
	}
	s.flows[route{c.From.Commune, c.To.Commune, g.period.Year()}]++
}

// departure counts the unpaired departure g, and lists it if its destination should have recorded the person.
func (s *settlement) departure(c *Case, g *leg) {
	b, x := &s.Balance, c.From.PersonRef
	// The destination may have the person without an arrival: from its first registration, or by a correction.
	// A record that ended before the departure is an earlier residence, unless the person died there. One with
	// a later arrival does not qualify, because that arrival is already counted as a leg.
	found, by := s.findElsewhere(x, g, func(y PersonRef) bool {
		return (s.line(y).until > g.day || s.line(y).dead()) && !s.cameAfter(y, g.day) && !s.deniedPair(x, y)
	})
	arrived := found.Station == 0 && s.arrivedElsewhere(x, g)
	// No register continues this record, so letGo must not report the person as lost.
	if found.Station == 0 && !g.over && !arrived {
		s.gone[x] = g.day
	}
	switch {
	case found.Station != 0:
		// The other register's entry counts in Entered or Births; the person has not left the province.
		b.Settled--
		c.To = s.end(found)
		s.identify(x, found, by)
	case c.number == 0 || g.over:
		// No commune can be asked, or the person has returned or died and is no longer expected.
		b.Out++
	case s.answerOf(c.From, c.To, c.number) != 0 || arrived:
		// The origin has withdrawn the destination, or the person went elsewhere. The flow must not credit
		// the commune that the entry names.
		b.Out++
		c.To = Side{}
	default:
		// The destination's denial does not end the case: the origin has yet to say where the person went.
		b.OnTheWay++
		s.gone[x] = stillHere
		c.To.Said = s.answerOf(c.To, c.From, c.number)
		s.Waiting = append(s.Waiting, *c)
	}
}

// cameAfter reports whether x has an arrival on or after d.
func (s *settlement) cameAfter(x PersonRef, d day) bool {
	return slices.ContainsFunc(s.legs(x), func(g leg) bool { return !g.out && g.day >= d })
}

// arrivedElsewhere reports whether a departed person has since arrived somewhere by another move.
func (s *settlement) arrivedElsewhere(x PersonRef, g *leg) bool {
	found, _ := s.findElsewhere(x, g, func(y PersonRef) bool { return s.cameAfter(y, g.day) })
	return found.Station != 0
}

// arrival counts the unpaired arrival g, and lists it if its origin should have recorded the departure.
func (s *settlement) arrival(c *Case, g *leg) {
	b, x := &s.Balance, c.To.PersonRef
	if c.number == 0 {
		b.In++
		return
	}
	c.From.PersonRef, c.By = s.findElsewhere(x, g, func(y PersonRef) bool { return s.names(g, y) })
	wentBack := slices.ContainsFunc(s.legs(x), func(o leg) bool { return o.out && o.day >= g.day && s.commune(o.place) == c.From.Commune })
	// Either commune can end the case: the destination by any answer, the origin only by denying the move.
	withdrawn := s.answerOf(c.To, c.From, c.number) != 0 || s.answerOf(c.From, c.To, c.number) == unmatched.Denied
	if c.From.Station != 0 && !withdrawn {
		s.identify(x, c.From.PersonRef, c.By)
	}
	switch {
	case wentBack || s.line(x).until == 0 || c.From.Station != 0 && s.line(c.From.PersonRef).until != stillHere:
		// The person is not counted twice, because one of the records has ended in another way. That
		// ending has its own term, which this one offsets.
		b.Settled++
	case withdrawn:
		b.In++
		c.From = Side{} // the flow must not credit the commune that the entry names
	case c.From.Station == 0: // only one register is known to count the person
		b.In++
		b.Untraced++
		s.Waiting = append(s.Waiting, *c)
	default:
		// Both registers count the person. Marking the pair keeps findCases from listing it again as a duplicate.
		b.NotLetGo++
		p := pairOf(x, c.From.PersonRef)
		c.Reasons, s.asked[p], s.claimed[c.From.PersonRef] = s.pairs[p].Reasons, true, true
		s.Waiting = append(s.Waiting, *c)
	}
}

// findElsewhere returns the best certain match for the person x in another register, among the persons
// for which ok returns true, or the zero PersonRef.
func (s *settlement) findElsewhere(x PersonRef, g *leg, ok func(PersonRef) bool) (best PersonRef, proof Evidence) {
	most := matchThreshold
	for _, y := range s.linked[x] {
		// A namesake is much less likely in the commune that the entry names, so less evidence is enough there.
		among := s.amongAll
		if s.names(g, y) {
			among = amongCommune
		}
		// s.linked is in map order, so ties are broken by reference: every pass must choose the same person.
		if by, score := s.matchScore(x, y, among); (score > most || score == most && y.compare(best) > 0) && ok(y) {
			best, proof, most = y, by, score
		}
	}
	return best, proof
}
