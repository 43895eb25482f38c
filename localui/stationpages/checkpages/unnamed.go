package checkpages

import (
	"net/url"
	"slices"
	"strconv"
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// unnamedAge is the number of days for which a child may have the placeholder name "Trai" or
// "Gái". A birth must be registered, with a name, within 60 days.
const unnamedAge = 60

// unnamedMonths bounds the births that the home page reads. The collaborators' visit lists cover all ages.
const unnamedMonths = 18

// UnnamedTodos returns the to-do line for children older than 60 days who still have a
// placeholder name.
func (s *Pages) UnnamedTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	today := s.Status().Today
	born, err := s.unnamed.children(book.Whole(), population.PeriodOf(today))
	if err != nil {
		return nil, err
	}
	ids := slices.Concat(book.PersonsByName(population.PlainNameKey(population.Placeholder(population.Female))),
		book.PersonsByName(population.PlainNameKey(population.Placeholder(population.Male))))
	for _, id := range born {
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	n, example := 0, ""
	for _, id := range ids {
		p := book.Person(id)
		if p == nil || !p.Active() || !population.IsUnnamed(p.Name) {
			continue
		}
		if p.Born.Exact() && today.Days()-p.Born.Days() > unnamedAge {
			n++
			example = p.Name
		}
	}
	if n == 0 {
		return nil, book.Err()
	}
	return []pagekit.Todo{{Text: v.Text("todo.unnamed", "n", strconv.Itoa(n)), Href: "/tim?q=" + url.QueryEscape(example)}}, book.Err()
}

// unnamedBirths caches the recent births without a name. Commands and earlier releases store placeholders that no index has.
type unnamedBirths struct {
	mu    sync.Mutex
	stamp register.Stamp
	month population.Period
	ids   []population.ID
}

// children returns the children who were recorded without a name in the unnamedMonths up to now.
// The caller must not modify the result.
func (c *unnamedBirths) children(book *register.View, now population.Period) (ids []population.ID, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	stamp := book.Stamp()
	if stamp.Since(c.stamp) != register.Rebuild && c.month == now && !birthsChanged(book, c.stamp.Seq) {
		c.stamp = stamp
		return c.ids, nil
	}

	// The months are read one by one, because the view caches each month's births.
	for month := now - unnamedMonths + 1; month <= now.Next(); month++ {
		err := book.EntriesOfPeriod(month, func(l population.LiveEntry) bool {
			if e, ok := l.Entry.(population.Birth); ok && population.IsUnnamed(e.Child.Name) {
				ids = append(ids, e.Child.ID)
			}
			return true
		}, population.KindBirth)
		if err != nil {
			return nil, err
		}
	}

	c.stamp, c.month, c.ids = stamp, now, ids
	return ids, nil
}

// birthsChanged reports whether the births of book may differ from those at its record seq.
func birthsChanged(book *register.View, seq uint64) bool {
	const maxRecords = 300 // about the number of births that would be read instead
	last := book.NewestSeq()
	if last > seq+maxRecords {
		return true
	}
	for ; last > seq; last-- {
		switch m, _ := book.Meta(last); population.Kind(m.Envelope.Kind) {
		case population.KindBirth, population.KindAmendment, population.KindAnnulment:
			return true
		}
	}
	return false
}
