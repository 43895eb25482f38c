package borders

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// Share says to which communes the households of one station count.
type Share struct {
	Commune  string   // the one to which all count; "" when the book is divided
	Communes []string // all of them, by code
	Main     string   // the one that has what belongs to no household
	Stamp    string   // changes when Household may answer otherwise

	others map[population.ID]string // the households outside Main
}

// Household returns the code of a household's commune.
func (s Share) Household(id population.ID) string { return cmp.Or(s.others[id], s.Main) }

func whole(code string) Share {
	return Share{Commune: code, Communes: []string{code}, Main: code, Stamp: code}
}

// written is what a book itself says about units.
type written struct {
	areas map[population.ID]string
	homes map[population.ID]population.Upkeep
}

func readWritten(book *register.View) (written, error) {
	w := written{make(map[population.ID]string), book.UnitChanges()}
	for _, a := range book.Areas() {
		w.areas[a.ID] = codeOf(a.Unit)
	}
	return w, nil
}

func codeOf(unit uint32) string { return fmt.Sprintf("%05d", unit) }

// Keys of what is kept of a book.
type (
	writtenKey struct{}
	shareKey   struct {
		changes string // their ids
		done    int    // how many changes and entries have happened
	}
)

// step leads households from one commune to another.
type step struct {
	day      population.Date
	from, to string // from may be unknown
	listed   bool   // it names the household; else it takes all that lie in from
}

// follow returns the commune on a day of a household that begins in one. steps are in order.
func follow(code string, steps []step, day population.Date) string {
	if i := slices.IndexFunc(steps, func(s step) bool { return s.listed }); i >= 0 {
		if s := steps[i]; s.from != "" && follow(code, steps[:i], s.day) != s.from {
			code = s.from // its book was begun under a later code
		}
	}
	for _, s := range steps {
		if s.day.Days() <= day.Days() && (s.listed || s.from == code) {
			code = s.to
		}
	}
	return code
}

// course is all that leads the households of one book.
type course struct {
	written
	unit    string
	mergers []step
	lists   []Change
}

func (l land) shareOf(h *hub.Hub, v *fsm.View, s fsm.StationRow, day population.Date) (Share, error) {
	w, err := hub.Keep(h, v, s, writtenKey{}, readWritten)
	if err != nil {
		return Share{}, err
	}
	c := course{written: w, unit: s.Unit}
	line := l.lineOf(s.Station)
	for _, ch := range l.changes {
		for _, u := range ch.From {
			if ch.Kind == Merge && u.Code != ch.To.Code {
				c.mergers = append(c.mergers, step{day: ch.Day, from: u.Code, to: ch.To.Code})
			}
		}
		if slices.Contains(line, ch.Station) {
			c.lists = append(c.lists, ch)
		}
	}
	if c.plain() {
		return whole(follow(s.Unit, c.mergers, day)), nil
	}
	return hub.Keep(h, v, s, c.key(l.changes, day), func(book *register.View) (Share, error) {
		for i := range c.lists {
			if err := c.lists[i].carryTo(v, book); err != nil {
				return Share{}, err
			}
		}
		return c.divide(book, day)
	})
}

// plain reports whether all households go the same way.
func (c course) plain() bool {
	for area := range c.areas {
		if c.begins(area) != c.unit {
			return false
		}
	}
	return len(c.lists)+len(c.homes) == 0
}

// key is the same for all days between two changes.
func (c course) key(changes []Change, day population.Date) shareKey {
	k := shareKey{done: doneBy(changes, day)}
	for _, ch := range slices.Concat(changes, c.lists) {
		k.changes += ch.ID
	}
	for _, u := range c.homes {
		for _, stay := range u.Units {
			if !stay.From.IsZero() && stay.From.First().Days() <= day.Days() {
				k.done++
			}
		}
	}
	return k
}

// begins is the first commune of an area's households.
func (c course) begins(area population.ID) string {
	if code := c.areas[area]; slices.ContainsFunc(c.mergers, func(s step) bool { return s.from == code }) {
		return code
	}
	return c.unit
}

// stepsOf lists what may lead one household. On one day lists go before mergers.
func (c course) stepsOf(h *population.Household) []step {
	var own []step
	for _, ch := range c.lists {
		if _, named := slices.BinarySearch(ch.Households, h.ID); named || slices.Contains(ch.Areas, h.Area) {
			own = append(own, step{ch.Day, ch.From[0].Code, ch.To.Code, true})
		}
	}
	from := ""
	for _, stay := range c.homes[h.ID].Units {
		if !stay.From.IsZero() {
			own = append(own, step{stay.From.First(), from, codeOf(stay.Unit), true})
		}
		from = codeOf(stay.Unit)
	}
	if own == nil {
		return c.mergers
	}
	own = append(own, c.mergers...)
	slices.SortStableFunc(own, func(a, b step) int { return a.day.Days() - b.day.Days() })
	return own
}

func (c course) divide(book *register.View, day population.Date) (Share, error) {
	s := Share{Main: follow(c.unit, c.mergers, day), others: make(map[population.ID]string)}
	has, sum := make(map[string]bool), sha256.New()
	err := book.Households(func(h *population.Household) bool {
		code := follow(c.begins(h.Area), c.stepsOf(h), day)
		if has[code] = true; code != s.Main {
			s.others[h.ID] = code
			fmt.Fprintln(sum, h.ID, code)
		}
		return true
	})
	if s.Communes = slices.Sorted(maps.Keys(has)); len(has) > 0 && !has[s.Main] {
		s.Main = s.Communes[0]
	}
	if len(has) <= 1 {
		return whole(s.Main), err
	}
	s.Stamp = fmt.Sprintf("%s-%x", s.Main, sum.Sum(nil)[:12])
	return s, err
}
