package forms

import (
	"errors"
	"net/url"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
)

// Subject is what a form is about, read from the book.
type Subject struct {
	V          Book
	Base       uint64 // the newest record when the form was first shown
	Today      population.Date
	Household  *population.Household
	Area       *population.Area // of the household, or the one asked for
	Members    []*population.Person
	Person     *population.Person
	Areas      []*population.Area // open
	nextNumber uint32             // a hộ số not used yet in area
}

// ErrNoSubject: the form is about somebody whom the book does not know.
var ErrNoSubject = errors.New("no such person or household")

// LoadSubject reads what form values name: "ho" a household, "nguoi" a person,
// "diaban" an area, "base" the record the form was first shown at.
func LoadSubject(v Book, f *Form, values url.Values, today population.Date) (*Subject, error) {
	sub := &Subject{V: v, Today: today, Base: v.Newest()}
	if b, err := strconv.ParseUint(values.Get("base"), 10, 64); err == nil && b > 0 && b < sub.Base {
		sub.Base = b
	}
	if id, err := population.ParseID(values.Get("nguoi")); err == nil {
		if sub.Person = v.Person(id); sub.Person == nil {
			return nil, ErrNoSubject
		}
		// Who has just died or left is, for the form that said so, still where he was.
		if was := sub.known(id); was != nil {
			sub.setHousehold(was.Household())
		}
		if meant := sub.meant(f); meant != sub.Person {
			sub.Person = meant
			sub.setHousehold(meant.Household())
		}
		if f.Kind == population.KindArrival && sub.mayReturn() {
			sub.setHousehold(sub.LastHome())
		}
	}
	if id, err := population.ParseID(values.Get("ho")); err == nil {
		if v.Household(id) == nil {
			return nil, ErrNoSubject
		}
		sub.setHousehold(id)
	}
	if id, err := population.ParseID(values.Get("diaban")); err == nil {
		sub.Area = v.Area(id)
	}
	for _, a := range v.Areas() {
		if !a.Closed {
			sub.Areas = append(sub.Areas, a)
		}
	}
	if sub.Area == nil && len(sub.Areas) == 1 {
		sub.Area = sub.Areas[0]
	}
	sub.numberFree()
	return sub, v.Err()
}

func (s *Subject) setHousehold(id population.ID) {
	if s.Household = s.V.Household(id); s.Household == nil {
		return
	}
	s.Area = s.V.Area(s.Household.Area)
	s.Members = nil
	for _, m := range s.V.Members(id) {
		if p := s.V.Person(m); p != nil {
			s.Members = append(s.Members, p)
		}
	}
}

func (s *Subject) numberFree() {
	if s.Area == nil {
		return
	}
	for _, h := range s.V.HouseholdsOf(s.Area.ID) {
		s.nextNumber = max(s.nextNumber, h.Number.Number)
	}
	s.nextNumber++
}

// known returns a person as the book stood when the form was first shown, so
// that the same form sent twice says the same; nil when there was none.
func (s *Subject) known(id population.ID) *population.Person {
	p, err := s.V.PersonAsOf(id, population.Date{}, s.Base)
	if err != nil {
		return nil
	}
	return p
}

// partner returns the husband or wife of a person, as the book stood when the
// form was first shown: by the stated or inferred link, else the one other of head
// and spouse in the household. Nil when there is none, or it is not certain.
func (s *Subject) partner(id population.ID) *population.Person {
	p := s.V.WithKin(s.known(id))
	if p == nil {
		return nil
	}
	if p.Spouse != 0 {
		q := s.V.WithKin(s.known(p.Spouse))
		if q != nil && q.Active() && stillMarried(q) && (q.Spouse == id || q.Spouse == 0 && stillMarried(p)) {
			return q
		}
		return nil
	}
	other := map[population.Code]population.Code{population.RelHead: population.RelSpouse, population.RelSpouse: population.RelHead}[p.Relation]
	var found *population.Person
	for _, m := range s.Members {
		q := s.known(m.ID)
		if q == nil || q.ID == id || other == 0 || q.Relation != other || q.Marital != population.Married || q.Spouse != 0 {
			continue
		}
		if found != nil {
			return nil
		}
		found = q
	}
	return found
}

// stillMarried reports whether nothing says that a person's marriage is over.
func stillMarried(p *population.Person) bool {
	return p.Marital == population.Married || p.Marital == population.Separated || p.Marital == 0
}

// head returns the head of the household, nil when there is none.
func (s *Subject) head() *population.Person {
	for _, p := range s.Members {
		if p.ID == s.Household.Head {
			return p
		}
	}
	return nil
}

// nextOrder proposes the birth order of a mother's next child. It proposes none in doubt, because a wrong proposal is easily saved.
func (s *Subject) nextOrder(mother *population.Person) (n int, ok bool) {
	return timeline.NextBirthOrder(s.V, mother.ID, s.Today)
}

// Missing reports whether a form lacks what it is about.
func (s *Subject) Missing(f *Form) bool {
	return f.About == AboutHousehold && s.Household == nil || f.About == AboutPerson && s.Person == nil
}

// RelationUnder proposes what somebody is to a new head, from what both were to
// the old one. It is for the officer to correct; what cannot be told is "khác".
func RelationUnder(head, p *population.Person) population.Code {
	switch {
	case head == nil || p == nil:
		return population.RelOther
	case p.ID == head.Spouse || p.Spouse == head.ID && head.ID != 0:
		return population.RelSpouse
	case p.Mother == head.ID || p.Father == head.ID:
		return population.RelChild
	case head.Mother == p.ID || head.Father == p.ID:
		return population.RelParent
	}
	switch head.Relation {
	case population.RelSpouse:
		switch p.Relation {
		case population.RelHead:
			return population.RelSpouse
		case population.RelChild, population.RelInLaw, population.RelGrandch:
			return p.Relation
		}
	case population.RelChild:
		switch p.Relation {
		case population.RelHead, population.RelSpouse:
			return population.RelParent
		case population.RelChild:
			return population.RelSibling
		}
	case population.RelParent:
		switch p.Relation {
		case population.RelHead, population.RelSibling:
			return population.RelChild
		case population.RelSpouse:
			return population.RelInLaw
		case population.RelChild:
			return population.RelGrandch
		case population.RelParent:
			return population.RelSpouse
		}
	case population.RelSibling:
		if p.Relation == population.RelHead || p.Relation == population.RelSibling {
			return population.RelSibling
		}
		if p.Relation == population.RelParent {
			return population.RelParent
		}
	}
	return population.RelOther
}
