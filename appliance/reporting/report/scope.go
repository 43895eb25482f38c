package report

import (
	"cmp"
	"slices"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
)

// Scope narrows a report. The zero Scope is the whole commune; otherwise one of
// the fields is set, and moves inside the commune count where they cross it. A hamlet or
// collaborator stands for the areas that it had at the end of the report's months.
type Scope struct {
	Area         population.ID `json:"area,omitempty"`
	Hamlet       string        `json:"hamlet,omitempty"`       // any of its names; see territory.Map.Find
	Collaborator uint32        `json:"collaborator,omitempty"` // her number or user number

	// A report's Scope has these too, and the name that the hamlet had then.
	HamletID         territory.HamletID `json:"hamlet_id,omitempty"`
	CollaboratorName string             `json:"collaborator_name,omitempty"`
}

// Whole reports whether s is the whole commune.
func (s Scope) Whole() bool { return s == Scope{} }

// extent is a scope with its areas looked up.
type extent struct {
	whole bool
	piece Piece
	areas map[population.ID]bool
}

func (e extent) holds(w where) bool {
	if e.piece.Holds != nil {
		return w.present && (w.area == apart) != e.piece.Main
	}
	return w.present && (e.whole || e.areas[w.area])
}

// Piece is the part of a book that lies in one commune, where a border runs through the
// book. It takes the place of the Scope. The zero Piece is all of it. Pieces add up to the book as
// it counts now; who moves between them stays a move inside, as it was written.
type Piece struct {
	Holds func(household population.ID) bool
	Main  bool // it also has what belongs to no household: the figures of the office
}

// apart stands for the area of the households that are set apart from the main piece.
const apart = ^population.ID(0)

// divide sets households apart: those of p, or all others when p is the main piece.
func (p Piece) divide(homes map[population.ID]home) {
	if p.Holds == nil {
		return
	}
	for id, h := range homes {
		if p.Holds(id) != p.Main {
			h.area, h.moves = apart, nil
			homes[id] = h
		}
	}
}

// newExtent looks up the areas of a scope at the end of a month.
func newExtent(v *register.View, s Scope, end population.Period) extent {
	e := extent{whole: s.Whole(), areas: make(map[population.ID]bool)}
	for _, a := range s.Areas(v, end.Last()) {
		e.areas[a.ID] = true
	}
	return e
}

// hamlet returns the hamlet that the scope names on a day, or nil.
func (s Scope) hamlet(m *territory.Map, on population.Date) *territory.Hamlet {
	for _, h := range m.AllHamlets() {
		if h.ID == s.HamletID {
			return h
		}
	}
	if s.Hamlet == "" {
		return nil
	}
	return m.Find(s.Hamlet, on)
}

// Areas lists the areas within the scope on a day, closed ones too, by number.
func (s Scope) Areas(v *register.View, on population.Date) []territory.Area {
	m := v.Territory()
	h, who := s.hamlet(m, on), cmp.Or(m.Collaborator(s.Collaborator, on).Number, s.Collaborator)
	return slices.DeleteFunc(m.Areas(on), func(a territory.Area) bool {
		return s.Area != 0 && a.ID != s.Area || s.Hamlet != "" && a.Hamlet != h ||
			who != 0 && a.Collaborator.Number != who
	})
}

// Named returns the scope with the id and names that the book had on a day.
func (s Scope) Named(v *register.View, on population.Date) Scope {
	m := v.Territory()
	if h := s.hamlet(m, on); h != nil {
		s.Hamlet, s.HamletID = h.Name(on), h.ID
	}
	s.CollaboratorName = m.Collaborator(s.Collaborator, on).Name
	return s
}

// readHomes reads of every household what reports need.
func readHomes(v *register.View) (map[population.ID]home, error) {
	homes := make(map[population.ID]home)
	err := v.Households(func(h *population.Household) bool {
		homes[h.ID] = newHome(h)
		return true
	})
	return homes, err
}
