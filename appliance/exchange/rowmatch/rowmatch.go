// Package rowmatch finds the person of the register that each row of a list describes. Imports and
// comparisons of every kind of list use it.
//
// It considers present, dead, departed and merged persons, and gives each person to at most one row.
// The rows of a list of households are matched family by family (family.go); other rows are matched
// one by one (single.go). Rows that agree exactly are settled from hashes, so that a ward fits in
// little memory. Package match judges the others.
//
// A verdict errs on the side of asking: a wrong [Sure] makes one person of two, and a needless
// [Likely] costs one answer. The verdict is final: it allows for namesakes outside the register
// (namesake.go), so callers add no checks of their own.
package rowmatch

import (
	"context"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A Row holds what a list says about one person. Every field may be unknown, but Name only with Options.ByNumber.
type Row struct {
	Name              string
	Sex               population.Sex
	Born              population.Date
	Number, Insurance string
	Relation          population.Code

	Mother, Father, Spouse, Head string // full names, or given names

	Address string // as written; only its commune is read
	Hamlet  string
	Area    uint32
	House   population.HouseholdNumber
	// WeakHamlet says that Hamlet helps to choose among namesakes, but does not prove who the person is. The
	// hamlet of an arrival, for example, is only where she goes.
	WeakHamlet bool

	// Group identifies the row's household in a list of whole households, whose rows must be
	// adjacent. It is 0 in other lists.
	Group int32
	// Optional says that the person is often not in the register, like a newborn or a groom, so that her
	// absence says nothing about her address.
	Optional bool
	// Known is the row's person, if the caller knows it.
	Known population.ID
	// Fits reports whether the row can be about a person of that sex and age. It may be nil.
	Fits func(population.Sex, population.Date) bool
	// Aged says that the row gives an age, which Fits checks.
	Aged bool
}

// A Verdict says how certain a match is.
type Verdict uint8

// The values of Verdict.
const (
	None      Verdict = iota // the person is not in the register
	Ambiguous                // one of the candidates may be the person
	Likely                   // the register has the person slightly differently, or has a namesake; see Result.Doubt
	Sure
)

// A Result is the match of one row.
type Result struct {
	Person  population.ID // set if the verdict is Likely or Sure; never a merged record
	Record  population.ID // the record that the row resembles: Person, or one that was merged into Person
	Verdict Verdict
	// Doubt is set if a Likely row without a Group may be about somebody else, and must not be taken unasked.
	Doubt Doubt
	// Presumed reports that only the scope PresumedResidents spared the row a Doubt. Commands must say so.
	Presumed bool
	// Alone reports that neither a number nor the row's family or household confirms the match.
	Alone bool
	// Candidates lists the persons to offer, likeliest first, unless the verdict is Sure. With
	// None, those of a household's row are possible duplicates elsewhere in the register.
	Candidates []population.ID
}

// Options configures a match.
type Options struct {
	Commune Commune
	Scope   Scope
	Repeats bool // several rows without a Group may describe one person
	// Present says that the list is about residents: of two persons who fit a row equally, it prefers
	// the one who has not died or left.
	Present bool
	// ExactOnly skips the search for similar persons, for rows without a Group.
	ExactOnly bool
	// ByNumber lets a personal number identify a row that has neither a Name nor a Group.
	ByNumber bool
}

const maxCandidates = 8

// Match matches n rows with the persons of v. It may call row several times for each index.
func Match(ctx context.Context, v *register.View, n int, row func(i int) Row, o Options) ([]Result, error) {
	d, err := ReadDirectory(v)
	if err != nil {
		return nil, err
	}
	return d.Match(ctx, n, row, o)
}

// matching is the state of one call of Match.
type matching struct {
	*Directory
	Options
	row     func(int) Row
	probes  []identity
	out     []Result
	claimed []bool           // by person: a row is surely about her
	chosen  map[int]evidence // by row without a Group: the comparison with its person
	byYear  []int32          // positions in people by year of birth; built on demand
}

// Match is like the function [Match].
func (d *Directory) Match(ctx context.Context, n int, row func(i int) Row, o Options) ([]Result, error) {
	d.sort()
	if o.Commune.Places == nil {
		o.Commune.Places = d.v.Territory().Commune(0)
	}
	m := &matching{Directory: d, Options: o, row: row, probes: make([]identity, n), out: make([]Result, n), claimed: make([]bool, len(d.people))}
	var families []family
	var singles []int
	last := int32(0)
	for i := range n {
		r := row(i)
		m.probes[i] = identify(r.Name, r.Sex, r.Born, r.Number, r.Insurance, r.Relation)
		if at := d.find(r.Known); at >= 0 {
			m.settle(i, at)
		}
		switch {
		case r.Group == 0:
			if m.out[i].Verdict != Sure {
				singles = append(singles, i)
			}
		case r.Group == last:
			families[len(families)-1].to++
		default:
			families = append(families, family{from: i, to: i + 1})
		}
		last = r.Group
	}
	if err := m.matchFamilies(ctx, families); err != nil {
		return nil, err
	}
	if err := m.matchSingles(ctx, singles); err != nil {
		return nil, err
	}
	m.doubtNamesakes(singles)
	return m.out, d.v.Err()
}

// settle gives the record at to row i.
func (m *matching) settle(i int, at int32) {
	m.claimed[at] = true
	m.out[i] = Result{Person: m.canonical(at), Record: m.people[at].id, Verdict: Sure}
}

// offer adds the person of the record at to the candidates of row i.
func (m *matching) offer(i int, at int32) {
	r, id := &m.out[i], m.canonical(at)
	for _, have := range r.Candidates {
		if have == id {
			return
		}
	}
	if len(r.Candidates) < maxCandidates {
		r.Candidates = append(r.Candidates, id)
	}
}
