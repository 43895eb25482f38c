package checkpages

import (
	"net/url"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// unnamedAge is the number of days for which a child may have the placeholder name "Trai" or
// "Gái". A birth must be registered, with a name, within 60 days.
const unnamedAge = 60

// UnnamedTodos returns the to-do line for children older than 60 days who still have a
// placeholder name.
func (s *Pages) UnnamedTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	today, n, first := s.Status().Today, 0, ""
	for _, name := range [...]string{"Gái", "Trai"} {
		for _, id := range book.PersonsByName(population.PlainNameKey(name)) {
			if p := book.Person(id); p != nil && p.Active() && p.Born.Exact() && today.Days()-p.Born.Days() > unnamedAge {
				n++
				first = name
			}
		}
	}
	if n == 0 {
		return nil, book.Err()
	}
	return []pagekit.Todo{{Text: v.Text("todo.unnamed", "n", strconv.Itoa(n)), Href: "/tim?q=" + url.QueryEscape(first)}}, book.Err()
}
