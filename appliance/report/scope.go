package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Scope narrows a report. The zero Scope is the whole commune; otherwise one of
// the fields is set, and moves inside the commune count where they cross it.
type Scope struct {
	Area         population.ID `json:"area,omitempty"`
	Hamlet       string        `json:"hamlet,omitempty"`       // exactly as in the areas
	Collaborator uint32        `json:"collaborator,omitempty"` // user number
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

func newExtent(areas []*population.Area, s Scope) extent {
	e := extent{whole: s.Whole(), areas: make(map[population.ID]bool)}
	for _, a := range areas {
		if s.Covers(a) {
			e.areas[a.ID] = true
		}
	}
	return e
}

// Covers reports whether an area is within the scope.
func (s Scope) Covers(a *population.Area) bool {
	return (s.Area == 0 || a.ID == s.Area) && (s.Hamlet == "" || a.Hamlet == s.Hamlet) &&
		(s.Collaborator == 0 || a.Collaborator == s.Collaborator)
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
