package listcheck

import (
	"strings"

	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// slipEvents returns the events on the slips that are not approved yet. It reads the rows as typed,
// because a row that cannot be approved yet still reports its event.
func (c Clerk) slipEvents(v *register.View) (events []eventlist.Event, err error) {
	if c.Slips == nil {
		return nil, nil
	}
	keys, err := c.Slips.List()
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		s, err := c.Slips.Get(k)
		if err != nil {
			return nil, err
		}
		if s.State() == slip.Approved {
			continue
		}
		book := slipentry.Book{V: v, Today: c.Today, Rows: s.Rows}
		for _, row := range s.Rows {
			if !s.Taken[row.Ref] {
				events = append(events, c.rowEvents(v, k, book.Resolve(k, row))...)
			}
		}
	}
	return events, nil
}

func (c Clerk) rowEvents(v *register.View, k slip.Key, row slip.Row) (events []eventlist.Event) {
	text := func(column string) string { return strings.Join(row.Values[column], " ") }
	id := func(s string) population.ID { id, _ := population.ParseID(s); return id }
	date := func(column string) population.Date {
		d, _ := forms.ParseDate(text(column), column, k.Month, c.Today)
		return d
	}
	e := eventlist.Event{Date: date("date"), Person: id(text(slipentry.ColPerson))}
	table, _ := slipentry.TableByNumber(row.Table)
	for kind, slug := range slugs {
		if slug == table.Form || slug == text("what") {
			e.Kind = kind
		}
	}
	switch e.Kind {
	case "":
		return nil
	case eventlist.Birth:
		born := date("child.born")
		return []eventlist.Event{{Kind: e.Kind, Date: born, Born: born, Name: text("child.name"), Other: e.Person}}
	case eventlist.Arrival:
		e.Name, e.Born = text("member.name"), date("member.born")
		return []eventlist.Event{e}
	case eventlist.Departure:
		var leaving []population.ID
		if text("persons") == slipentry.All {
			leaving = v.Members(id(text(slipentry.ColHome)))
		}
		for _, s := range strings.Fields(text("persons")) {
			leaving = append(leaving, id(s))
		}
		for _, e.Person = range leaving {
			if e.Person != 0 {
				events = append(events, e)
			}
		}
		return events
	case eventlist.Marriage:
		if e.Other = id(text("value")); e.Other == 0 {
			e.Name = text("value")
		}
	}
	if e.Person == 0 {
		return nil
	}
	return []eventlist.Event{e}
}
