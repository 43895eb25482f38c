package importer

import (
	"slices"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// Answers about the person of a row, besides those that name one.
const (
	SkipRow  = "skip"  // the row is left out
	NewRow   = "new"   // the row of a household describes a person who is not in the register
	DeferRow = "later" // like NewRow, but the search for duplicates asks whether she is one of the candidates
)

// An UncertainMatch is a row whose person could not be identified with certainty. The user resolves it
// by answering the question columnmap.AskLine+Line with a candidate's Ref, a person's ID, personal
// number or name, SkipRow, NewRow or DeferRow.
type UncertainMatch struct {
	Line       int
	Reason     Reason // NoMatch, Ambiguous, Similar, NameOnly, MaybeOutsider, one of the Namesake reasons, Chosen or Skipped
	Chosen     string // Ref of the matched person, NewRow, or "" if the row is not imported
	MayAdd     bool   // NewRow and DeferRow are valid answers
	Distinct   bool   // the user has said that the row is none of the Candidates
	Candidates []Candidate
}

// A Candidate is a person who may be the subject of a row.
type Candidate struct {
	Ref    string // her ID, or her line if the same file adds her
	Name   string
	Born   population.Date
	Hamlet string
	Number population.HouseholdNumber
	Head   string // name of the head of the household
	Gone   bool   // she has died or left

	Relation population.Code `json:"-"` // to the head; 0 if the same file adds her
}

// withFirst returns ids with id in front, unless id is 0.
func withFirst(ids []population.ID, id population.ID) []population.ID {
	if id == 0 {
		return ids
	}
	return append([]population.ID{id}, slices.DeleteFunc(slices.Clone(ids), func(o population.ID) bool { return o == id })...)
}

// doubt adds d to the result, with the chosen person, if any, and the other candidates.
func (r *run) doubt(v *register.View, d UncertainMatch, chosen population.ID, candidates []population.ID) {
	for _, id := range withFirst(candidates, chosen) {
		d.Candidates = append(d.Candidates, r.candidate(v, id))
	}
	if chosen != 0 {
		d.Chosen = d.Candidates[0].Ref
	}
	r.res.Doubts = append(r.res.Doubts, d)
}

func (r *run) candidate(v *register.View, id population.ID) Candidate {
	p := v.Person(id)
	if p == nil {
		i, k := r.locate(int(id.Serial()))
		h := &r.book.Households[i]
		c := Candidate{Ref: strconv.Itoa(h.Lines[k]), Name: h.Members[k].Name, Born: h.Members[k].Born, Hamlet: r.book.Areas[h.Area].Hamlet, Number: h.Number}
		if k > 0 {
			c.Head = h.Members[0].Name
		}
		return c
	}
	c := Candidate{Ref: id.String(), Name: p.Name, Born: p.Born, Gone: !p.Active(), Relation: p.Relation}
	if h := v.Household(p.Stays[len(p.Stays)-1].Household); h != nil {
		c.Number = h.Number
		if a := v.Area(h.Area); a != nil {
			c.Hamlet = a.Hamlet
		}
		if head := v.Person(h.Head); head != nil && head.ID != id {
			c.Head = head.Name
		}
	}
	return c
}

// locate returns the household and the member that a line of the file describes, or -1, -1.
func (r *run) locate(line int) (household, member int) {
	if r.lines == nil {
		r.lines = make(map[int]int32, len(r.rows))
		for i, h := range r.book.Households {
			for _, line := range h.Lines {
				r.lines[line] = int32(i)
			}
		}
	}
	i, ok := r.lines[line]
	if !ok {
		return -1, -1
	}
	return int(i), slices.Index(r.book.Households[i].Lines, line)
}

// answered returns the person whom an answer names by personal or insurance number, by ID, or by her
// line in the file. It returns 0 for any other answer.
func (r *run) answered(v *register.View, answer string) population.ID {
	if answer == "" {
		return 0
	}
	id, _ := population.ParseID(answer) // 0 if it is none
	for _, id := range slices.Concat([]population.ID{id}, v.ByPersonalNumber(answer), v.ByInsurance(answer)) {
		if p := v.Person(id); p != nil && p.Exists() {
			return timeline.CanonicalID(v, id)
		}
	}
	if line, err := strconv.Atoi(answer); err == nil && r.rows != nil {
		if i, k := r.locate(line); i >= 0 && r.rowsOf(i)[k].takesHealth() {
			return idsOf(&r.book.Households[i], r.rowsOf(i))[k]
		}
	}
	return 0
}
