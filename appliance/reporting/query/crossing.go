package query

import (
	"context"
	"iter"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// A Crossing sorts rows into groups that none of several tables tells apart. The questions of the tables must have
// one subject and, unless they count events, end in the same month.
type Crossing struct {
	src   Source
	cells int
	rows  map[uint32][]int32 // by station and by person, household or event: the index in nodes
	nodes []crossingNode     // the first is the root
}

// A crossingNode stands for the rows of its parent that are in one more cell.
type crossingNode struct {
	parent, cell int32
	rows         int32 // that are in no further cell
	empty        int32 // those among rows that are events of no person
}

// NewCrossing returns a Crossing without tables.
func NewCrossing(src Source) *Crossing {
	// A row has the same index in all tables only if they read the same facts.
	first, load := make(map[uint32]Book), src.Load
	src.Load = func(ctx context.Context, from, to population.Period) (*Region, error) {
		loaded, err := load(ctx, from, to)
		if err != nil {
			return nil, err
		}
		r := *loaded
		r.Books = slices.Clone(r.Books)
		for i, b := range r.Books {
			if _, ok := first[b.Station]; !ok {
				first[b.Station] = b
			}
			r.Books[i].Facts, r.Books[i].Territory = first[b.Station].Facts, first[b.Station].Territory
		}
		return &r, nil
	}
	return &Crossing{src: src, rows: make(map[uint32][]int32), nodes: make([]crossingNode, 1)}
}

// A Counting is a way to count the rows of a question.
type Counting int

// The values of Counting.
const (
	AsQuestion   Counting = iota
	AsIndicator           // within today's borders, and without the events from before a book opened
	AsDeliveries          // like AsIndicator, but twins count once
)

// A delivery identifies the births of one mother on one day that count in one month.
type delivery struct {
	household, mother uint32
	born              population.Date
	period            population.Period
}

// Add adds the table for q. It returns the cells that count anything, totals excepted, each as the keys of its
// row and column. The cells of all tables are numbered consecutively from 0, in the order in which Add returns them.
func (c *Crossing) Add(ctx context.Context, q Question, how Counting) (cells [][]string, err error) {
	src := c.src
	if how != AsQuestion {
		src.Load = func(ctx context.Context, from, _ population.Period) (*Region, error) {
			return c.src.Load(ctx, from, population.PeriodOf(src.Today))
		}
	}
	p, err := newPlan(ctx, src, q, false)
	if err != nil {
		return nil, err
	}
	var (
		s        = &scanner{plan: p}
		numbers  = make([]int32, p.size)   // by offset: 1 + the number of the cell
		children = make(map[uint64]int32)  // by parent and cell, in the current book
		seen     = make(map[delivery]bool) // in the current book
		book     *bookPlan
		rows     []int32
	)
	s.visit = func(_ *facts.Traits, _ *slot, offset int, undecided bool) {
		if undecided || how != AsQuestion && s.event != nil && s.event.Marks.Has(facts.Backlog) {
			return
		}
		row, size := s.person, len(s.facts.Persons)
		switch p.q.Subject {
		case Households:
			row, size = s.household, len(s.facts.Households)
		case Events:
			row, size = s.eventIndex, len(s.facts.Events)
		}
		if s.book != book {
			if book = s.book; c.rows[book.Station] == nil {
				c.rows[book.Station] = make([]int32, size)
			}
			rows = c.rows[book.Station]
			clear(children)
			clear(seen)
		}
		if e := s.event; how == AsDeliveries {
			d := delivery{e.Household, e.Mother, e.Born, e.Period}
			if seen[d] {
				return
			}
			seen[d] = true
		}
		if numbers[offset] == 0 {
			keys := make([]string, len(p.axes))
			for i, a := range p.axes {
				keys[i] = a.values[a.indexAt(offset)].Key
			}
			c.cells++
			cells, numbers[offset] = append(cells, keys), int32(c.cells)
		}
		parent, cell := rows[row], numbers[offset]-1
		key := uint64(parent)<<32 | uint64(cell)
		child, ok := children[key]
		if !ok {
			child, c.nodes = int32(len(c.nodes)), append(c.nodes, crossingNode{parent: parent, cell: cell})
			children[key] = child
		}
		rows[row] = child
		c.nodes[parent].rows--
		c.nodes[child].rows++
		if s.event != nil && s.event.Person == 0 {
			c.nodes[parent].empty--
			c.nodes[child].empty++
		}
	}
	return cells, s.run(ctx)
}

// Groups returns the number of rows in each group, and the numbers of the cells that count them. The slice is
// valid until the next iteration. An event of no person belongs to a group, but does not add to its size.
func (c *Crossing) Groups() iter.Seq2[int, []int] {
	return func(yield func(int, []int) bool) {
		var cells []int
		for i, n := range c.nodes {
			if n.rows <= 0 {
				continue
			}
			cells = cells[:0]
			for at := int32(i); at != 0; at = c.nodes[at].parent {
				cells = append(cells, int(c.nodes[at].cell))
			}
			if !yield(int(n.rows-n.empty), cells) {
				return
			}
		}
	}
}
