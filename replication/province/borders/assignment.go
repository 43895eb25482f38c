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

// Assignment maps the households of one station to communes.
type Assignment struct {
	Commune  string   // the commune of all households; "" if there are several
	Communes []string // codes of all the communes, sorted
	Main     string   // the commune for figures that belong to no household
	Stamp    string   // changes whenever the results of Household may change

	others map[population.ID]string // the households outside Main
}

// Household returns the code of a household's commune.
func (s Assignment) Household(id population.ID) string { return cmp.Or(s.others[id], s.Main) }

func whole(code string) Assignment {
	return Assignment{Commune: code, Communes: []string{code}, Main: code, Stamp: code}
}

// bookUnits holds the commune codes that a station's own register records for areas and households.
type bookUnits struct {
	areas map[population.ID]string
	homes map[population.ID]population.HouseholdAdmin
}

func readBookUnits(book *register.View) (bookUnits, error) {
	w := bookUnits{make(map[population.ID]string), book.UnitChanges()}
	for _, a := range book.Areas() {
		w.areas[a.ID] = codeOf(a.Unit)
	}
	return w, nil
}

func codeOf(unit uint32) string { return fmt.Sprintf("%05d", unit) }

// Cache keys for hub.CachedResult.
type (
	bookUnitsKey struct{}
	shareKey     struct {
		changes string // their ids
		done    int    // number of changes and entries in effect
	}
)

// A step is one dated transfer of households from one commune to another.
type step struct {
	day      population.Date
	from, to string // from may be unknown
	listed   bool   // the step lists the household; otherwise it applies to all households in from
}

// follow returns the commune that a household belongs to on day, given its first commune (code) and the
// transfers in date order.
func follow(code string, steps []step, day population.Date) string {
	if i := slices.IndexFunc(steps, func(s step) bool { return s.listed }); i >= 0 {
		if s := steps[i]; s.from != "" && follow(code, steps[:i], s.day) != s.from {
			code = s.from // the register was opened under a later code
		}
	}
	for _, s := range steps {
		if s.day.Days() <= day.Days() && (s.listed || s.from == code) {
			code = s.to
		}
	}
	return code
}

// A route holds all border changes that can move the households of one register.
type route struct {
	bookUnits
	unit    string
	mergers []step
	lists   []Change
}

func (l unitHistory) assignmentOf(h *hub.Hub, v *fsm.View, s fsm.StationRow, day population.Date) (Assignment, error) {
	w, err := hub.CachedResult(h, v, s, bookUnitsKey{}, readBookUnits)
	if err != nil {
		return Assignment{}, err
	}
	c := route{bookUnits: w, unit: s.Unit}
	line := l.withPredecessors(s.Station)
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
	if c.isUniform() {
		return whole(follow(s.Unit, c.mergers, day)), nil
	}
	return hub.CachedResult(h, v, s, c.key(l.changes, day), func(book *register.View) (Assignment, error) {
		for i := range c.lists {
			if err := c.lists[i].translateList(v, book); err != nil {
				return Assignment{}, err
			}
		}
		return c.divide(book, day)
	})
}

func (c route) isUniform() bool {
	for area := range c.areas {
		if c.initialCommune(area) != c.unit {
			return false
		}
	}
	return len(c.lists)+len(c.homes) == 0
}

// key returns a cache key that is equal for all days between two border changes.
func (c route) key(changes []Change, day population.Date) shareKey {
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

// initialCommune returns the commune in which an area's households start.
func (c route) initialCommune(area population.ID) string {
	if code := c.areas[area]; slices.ContainsFunc(c.mergers, func(s step) bool { return s.from == code }) {
		return code
	}
	return c.unit
}

// stepsOf returns the transfers that may move the household h, in date order. On the same day, those
// that name the household or its area precede mergers.
func (c route) stepsOf(h *population.Household) []step {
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

func (c route) divide(book *register.View, day population.Date) (Assignment, error) {
	s := Assignment{Main: follow(c.unit, c.mergers, day), others: make(map[population.ID]string)}
	has, sum := make(map[string]bool), sha256.New()
	err := book.Households(func(h *population.Household) bool {
		code := follow(c.initialCommune(h.Area), c.stepsOf(h), day)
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
