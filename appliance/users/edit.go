package users

import (
	"cmp"
	"errors"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
)

// An Answer says whose name has been typed over a collaborator's. The zero Answer means that nobody was asked.
type Answer string

// The values of Answer.
const (
	SamePerson Answer = "same"      // she keeps her past months and their pay under the new name
	Successor  Answer = "successor" // another person takes over her areas
)

// A RenameError means that an edit gives a collaborator another name (see [territory.Map.RenamedBy]), and needs an [Answer].
type RenameError struct{ Old territory.Collaborator }

func (e *RenameError) Error() string {
	return "another name for a collaborator: is this the same person, or a successor?"
}

// An EarlyHandoverError means that a successor would take over an area before the present collaborator got it.
type EarlyHandoverError struct{ Since population.Date }

func (e *EarlyHandoverError) Error() string {
	return "the handover precedes the present collaborator's first day, " + e.Since.String()
}

// ErrIncompleteHandover means that a successor lacks an area or a first day.
var ErrIncompleteHandover = errors.New("a successor needs an area and the day of the handover")

// A CollaboratorEdit adds a collaborator, or changes her details and areas.
type CollaboratorEdit struct {
	Number                     uint32 // 0 adds one
	Name                       string
	Joined                     population.Date
	HealthWorker, FamilyWorker population.TriState

	// Areas are those that she is to have, and Shown those that she had when the user began. Somebody else
	// may have changed the assignments since, so only the difference between the two counts.
	Areas, Shown []population.ID

	From   population.Date
	Answer Answer
}

// Entries returns the entries that make the edit, or none if it changes nothing. It returns a [RenameError]
// if the edit needs an answer.
func (q CollaboratorEdit) Entries(m *territory.Map, today population.Date) ([]population.Entry, error) {
	old := m.Collaborator(q.Number, territory.Now)
	if old.Number != 0 && q.Answer == Successor {
		return q.handOver(m, old)
	}

	c := old
	c.Number = cmp.Or(old.Number, m.NextCollaboratorNumber())
	c.Name, c.Joined, c.HealthWorker, c.FamilyWorker = q.Name, q.Joined, q.HealthWorker, q.FamilyWorker
	if _, renamed := m.RenamedBy(c.Entry(q.From)); renamed && q.Answer != SamePerson {
		return nil, &RenameError{old}
	}

	var entries []population.Entry
	if c != old {
		entries = append(entries, c.Entry(q.From))
	}

	held := m.AreasOf(c.Number)
	gained, lost := q.areaChanges(held)
	if len(entries)+len(gained)+len(lost) == 0 && q.From != today { // only the date changed, so backdate the assignment
		gained = slices.DeleteFunc(held, func(id population.ID) bool {
			return m.Area(id, q.From).Collaborator.Number == c.Number && m.Assignments(id)[0].From.After(q.From) != population.Yes
		})
	}
	return slices.Concat(entries, assign(c.Number, gained, q.From), assign(0, lost, q.From)), nil
}

// areaChanges returns the areas that the user has added to and taken from those held now.
func (q CollaboratorEdit) areaChanges(held []population.ID) (gained, lost []population.ID) {
	gained = without(q.Areas, slices.Concat(held, q.Shown))
	kept := without(held, without(q.Shown, q.Areas))
	return gained, without(held, kept)
}

// handOver returns the entries that add q as a new collaborator, and end old's term in all her areas. Old keeps her number,
// and with it her past pay, her login and her phone.
//
// The user has typed over old's details, so a value that is still old's says nothing about the successor.
func (q CollaboratorEdit) handOver(m *territory.Map, old territory.Collaborator) ([]population.Entry, error) {
	held := m.AreasOf(old.Number)
	gained, vacated := q.areaChanges(held)
	areas := slices.Concat(without(held, vacated), gained)
	if len(areas) == 0 || !q.From.Exact() {
		return nil, ErrIncompleteHandover
	}

	for _, id := range held {
		terms := m.Assignments(id)
		if since := terms[len(terms)-1].From; q.From.Before(since) == population.Yes {
			return nil, &EarlyHandoverError{since}
		}
	}

	successor := territory.Collaborator{
		Number:       m.NextCollaboratorNumber(),
		Name:         q.Name,
		Joined:       ifChanged(q.Joined, old.Joined),
		HealthWorker: ifChanged(q.HealthWorker, old.HealthWorker),
		FamilyWorker: ifChanged(q.FamilyWorker, old.FamilyWorker),
	}
	entries := []population.Entry{successor.Entry(q.From)}
	return slices.Concat(entries, assign(successor.Number, areas, q.From), assign(0, vacated, q.From)), nil
}

// ifChanged returns value, or the zero value if it equals old.
func ifChanged[T comparable](value, old T) T {
	if value == old {
		var unknown T
		return unknown
	}
	return value
}

// assign returns the entry that gives the areas to collaborator n, or none if there are no areas.
func assign(n uint32, areas []population.ID, from population.Date) []population.Entry {
	if len(areas) == 0 {
		return nil
	}
	return []population.Entry{population.AreasAssigned{Collaborator: n, Areas: areas, Date: from}}
}

// A UserEdit changes a user's name, role, areas and disabled flag.
type UserEdit struct {
	population.UserChanged
	Answer Answer          // needed if the user is a collaborator and gets another name
	From   population.Date // a successor's first day
}

// Entries returns the entries that make the edit, or a [RenameError] if it needs an answer. A successor
// does not get the login: the user keeps her name, and only loses her areas.
func (q UserEdit) Entries(v *register.View, today population.Date, canAssign bool) ([]population.Entry, error) {
	m, u, e := v.Territory(), v.User(q.Number), q.UserChanged
	if u != nil && u.Role == population.RoleCollaborator && e.Role != u.Role {
		e.Areas = nil // a former collaborator has no areas
	}

	old, renamed := m.RenamedBy(e)
	switch {
	case u == nil || !renamed || q.Answer == SamePerson:
		return withExactAreas(m, u, e, today, canAssign), nil
	case q.Answer != Successor:
		return nil, &RenameError{old}
	}

	entries, err := CollaboratorEdit{Name: q.Name, Areas: q.Areas, Shown: m.AreasOf(old.Number), From: q.From}.handOver(m, old)
	if err != nil {
		return nil, err
	}
	e.Name, e.Areas = u.Name, nil
	return append(entries, e), nil
}

// withExactAreas returns the entries that leave user u with exactly the areas in e. A UserChanged
// entry assigns only the areas that differ from the user's previous entry, so if the areas have
// since changed on another page, an extra entry first brings the list up to date.
// canAssign says whether the data level has AreasAssigned.
func withExactAreas(m *territory.Map, u *population.User, e population.UserChanged, today population.Date, canAssign bool) []population.Entry {
	held := m.AreasOf(e.Number)
	var entries []population.Entry
	if u != nil && u.Role == population.RoleCollaborator && len(without(held, u.Areas))+len(without(u.Areas, held)) > 0 {
		entries = append(entries, population.UserChanged{Number: u.Number, Name: u.Name, Role: u.Role, Areas: held, Disabled: u.Disabled})
	}
	entries = append(entries, e)
	if !canAssign {
		return entries
	}

	// An area that she gives up would pass to a user whose old entry lists it too.
	after := m.WithEntries(today, entries...)
	passedOn := slices.DeleteFunc(without(held, e.Areas), func(id population.ID) bool { return after.Area(id, territory.Now).Collaborator.Number == 0 })
	return append(entries, assign(0, passedOn, today)...)
}

func without(ids, drop []population.ID) []population.ID {
	return slices.DeleteFunc(slices.Clone(ids), func(id population.ID) bool { return slices.Contains(drop, id) })
}
