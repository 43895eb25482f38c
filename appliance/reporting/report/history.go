package report

import "tramxa/appliance/population"

// location says whether a person is in the population, and in which area (0 if the household has none).
type location struct {
	present bool
	area    population.ID
}

// transition is a person's entry into the population, exit from it, or move between areas. A person's
// history is a slice of transitions sorted by period.
type transition struct {
	per      population.Period
	seq      uint64
	cause    population.StayCause // why the stay began or ended; CauseMoved between areas
	from, to location
	visitor  population.Code // the residence code while the person is a visitor; see withoutVisits
	inBook   bool            // the visitor is still registered after the transition
}

type householdInfo struct {
	area   population.ID         // used if the household never changed area
	moves  []population.AreaStay // used otherwise; periods never decrease
	family bool
	head   population.ID
}

// position orders entries as reports count them: by period, then by sequence number.
type position struct {
	per population.Period
	seq uint64
}

func (p position) before(o position) bool { return p.per < o.per || p.per == o.per && p.seq < o.seq }

func newHouseholdInfo(h *population.Household) householdInfo {
	x := householdInfo{area: h.Area, family: h.Type == population.KindFamily, head: h.Head}
	if len(h.Moves) > 1 {
		x.moves = h.Moves
	}
	return x
}

// moveAt returns the index of the household's last move at or before at, or 0 if there is none.
func (h householdInfo) moveAt(at position) int {
	for i := len(h.moves) - 1; i > 0; i-- {
		if m := h.moves[i]; !at.before(position{m.FromPer, m.FromSeq}) {
			return i
		}
	}
	return 0
}

// transitionsOf returns the history of p, reusing buf. A move within the commune is a single
// transition between areas, as is a change of area of the person's household.
func transitionsOf(buf []transition, p *population.Person, homes map[population.ID]householdInfo) []transition {
	buf = buf[:0]
	for i, s := range p.Stays {
		h := homes[s.Household]
		at, later := location{true, h.area}, h.moves
		if len(h.moves) > 0 {
			first := h.moveAt(position{s.FromPer, s.FromSeq})
			at.area, later = h.moves[first].Area, h.moves[first+1:]
		}
		if i > 0 && sameMove(p.Stays[i-1], s) {
			// merge with the transition that ended the previous stay
			last := &buf[len(buf)-1]
			last.to = at
		} else {
			buf = append(buf, transition{per: s.FromPer, seq: s.FromSeq, cause: s.In, to: at})
		}
		end := position{s.ToPer, s.ToSeq}
		for _, m := range later {
			in := s.Out == population.CauseNone || position{m.FromPer, m.FromSeq}.before(end)
			if to := (location{true, m.Area}); in && to != at {
				buf = append(buf, transition{per: m.FromPer, seq: m.FromSeq, cause: population.CauseMoved, from: at, to: to})
				at = to
			}
		}
		if s.Out != population.CauseNone {
			buf = append(buf, transition{per: s.ToPer, seq: s.ToSeq, cause: s.Out, from: at})
		}
	}
	return buf
}

// sameMove reports whether a single move within the commune ended residence a and began residence b.
func sameMove(a, b population.Stay) bool {
	return a.Out == population.CauseMoved && b.In == population.CauseMoved && a.ToPer == b.FromPer
}

func locationAtEnd(history []transition, per population.Period) location {
	var at location
	for _, s := range history {
		if s.per > per {
			break
		}
		at = s.to
	}
	return at
}

// locate returns the area in which a person's event at the given position counts: the person's area at
// that time, or else the last one before, or else the first. A visitor's event counts nowhere.
func locate(history []transition, at position) location {
	var last location
	visiting := false
	for _, s := range history {
		if at.before(position{s.per, s.seq}) {
			break
		}
		if visiting = s.visitor != 0; s.to.present {
			last = s.to
		}
	}
	if visiting {
		return location{}
	}
	if !last.present && len(history) > 0 {
		return history[0].to
	}
	return last
}
