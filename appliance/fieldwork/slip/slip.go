package slip

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/population"
)

// Key says which slip it is.
type Key struct {
	Area  population.ID
	Month population.Period
}

// Operation is the name in the register of the operation that approves a slip.
const Operation = "slip"

// Source returns the source of the operation that approves the slip: "P0", month and area.
func (k Key) Source() string { return "P0 " + k.Month.String() + " " + k.Area.String() }

// ParseSource is the inverse of Source.
func ParseSource(source string) (k Key, ok bool) {
	f := strings.Fields(source)
	ok = len(f) == 3 && f[0] == "P0" && k.Month.UnmarshalText([]byte(f[1])) == nil && k.Area.UnmarshalText([]byte(f[2])) == nil
	return k, ok
}

// Row is one line of a table as it was typed.
type Row struct {
	// Ref is the writer's own name for the row: sent twice, it is one row.
	Ref    string              `json:"ref"`
	Table  int                 `json:"table"` // as the paper numbers them, from 1
	Values map[string][]string `json:"values"`

	No   int       `json:"-"` // of the slip, from 1; a row keeps it
	Seen int       `json:"-"` // Slip.Lines when it was last changed; for Put, as the writer saw it
	By   uint32    `json:"-"` // who typed it last
	At   time.Time `json:"-"`
}

// State is how far a slip has come.
type State string

// The states. A slip that nobody has handed in is a draft.
const (
	Draft     State = "draft"
	HandedIn  State = "handed_in"
	Returned  State = "returned"
	Approving State = "approving" // being written into the book; broken off, it is taken up again
	Approved  State = "approved"
	Undone    State = "undone" // was approved and taken back out of the book
)

// Step is what somebody did with the slip as a whole.
type Step struct {
	State State    `json:"state"`
	Note  string   `json:"note,omitempty"`
	Op    uint64   `json:"operation,omitempty"` // that writes it into the book
	Taken []string `json:"taken,omitempty"`     // rows that are in the book now, by Ref

	By uint32    `json:"-"`
	At time.Time `json:"-"`
}

// Slip is a slip as it stands. What it holds is not to be changed.
type Slip struct {
	Key
	Rows  []Row           // in the order in which they were begun
	Paper map[int]int     // what the paper says a table has; none: not said
	Steps []Step          // the newest last
	Taken map[string]bool // rows in the book, by Ref
	Lines int             // rises with each change
	Torn  bool            // a power cut tore a line that nobody was told was saved
	Lost  int             // changes that were damaged and that no copy had

	Removed map[string]int // the line that last removed a row, by Ref

	begun int // rows so far, those removed too
}

// State is the slip's now.
func (s Slip) State() State {
	if len(s.Steps) == 0 {
		return Draft
	}
	return s.Steps[len(s.Steps)-1].State
}

// Op is the operation that writes the slip into the book, 0 none yet.
func (s Slip) Op() uint64 {
	for _, st := range slices.Backward(s.Steps) {
		if st.State == Undone {
			return 0
		}
		if st.Op != 0 {
			return st.Op
		}
	}
	return 0
}

// Count is how many rows a table has here.
func (s Slip) Count(table int) (n int) {
	for _, r := range s.Rows {
		if r.Table == table {
			n++
		}
	}
	return n
}

// Row returns the row of that name.
func (s Slip) Row(ref string) (Row, bool) {
	i := s.find(ref)
	if i < 0 {
		return Row{}, false
	}
	return s.Rows[i], true
}

func (s Slip) find(ref string) int {
	return slices.IndexFunc(s.Rows, func(r Row) bool { return r.Ref == ref })
}

// line is one change as the file has it; one of its parts is there. Version 1, frozen.
type line struct {
	Row   *Row      `json:"row,omitempty"`
	Gone  string    `json:"gone,omitempty"` // a row removed, by Ref
	Paper *total    `json:"paper,omitempty"`
	Step  *Step     `json:"step,omitempty"`
	By    uint32    `json:"by"`
	At    time.Time `json:"at"`
}

// lostRef in line.Gone marks a change that was lost. It is longer than any row's Ref.
const lostRef = "this change was damaged and no copy has it"

type total struct {
	Table int `json:"table"`
	Count int `json:"count"` // -1: not said any more
}

// Limits of what is taken.
const (
	maxRef    = 40
	maxTable  = 99
	maxValues = 64
	maxValue  = 2000  // bytes
	maxCount  = 10000 // of a table
	maxNote   = 2000
	maxRows   = 1000
)

var states = []State{Draft, HandedIn, Returned, Approving, Approved, Undone}

var errLine = errors.New("not a change of a slip")

// check refuses what is no change: the same for what is written and what is read.
func (l line) check() error {
	parts := 0
	if l.Row != nil {
		parts++
		if l.Row.Ref == "" || len(l.Row.Ref) > maxRef || l.Row.Table < 1 || l.Row.Table > maxTable || len(l.Row.Values) > maxValues {
			return errLine
		}
		for name, list := range l.Row.Values {
			if name == "" || len(name) > maxRef || len(list) > maxValues || slices.ContainsFunc(list, func(v string) bool { return len(v) > maxValue }) {
				return errLine
			}
		}
	}
	if l.Gone != "" {
		parts++
	}
	if l.Paper != nil {
		parts++
		if l.Paper.Table < 1 || l.Paper.Table > maxTable || l.Paper.Count < -1 || l.Paper.Count > maxCount {
			return errLine
		}
	}
	if l.Step != nil {
		parts++
		if !slices.Contains(states, l.Step.State) || len(l.Step.Note) > maxNote {
			return errLine
		}
	}
	if parts != 1 {
		return errLine
	}
	return nil
}

// with is the slip after a change. What others hold of the slip stays as it is.
func (s Slip) with(l line) Slip {
	s.Lines++
	switch {
	case l.Row != nil:
		r := *l.Row
		r.Seen, r.By, r.At = s.Lines, l.By, l.At
		s.Rows = slices.Clone(s.Rows)
		if i := s.find(r.Ref); i >= 0 {
			r.No = s.Rows[i].No
			s.Rows[i] = r
			break
		}
		s.begun++
		r.No = s.begun
		s.Rows = append(s.Rows, r)
	case l.Gone == lostRef:
		s.Lost++
	case l.Gone != "":
		s.Rows = slices.DeleteFunc(slices.Clone(s.Rows), func(r Row) bool { return r.Ref == l.Gone })
		removed := map[string]int{}
		maps.Copy(removed, s.Removed)
		removed[l.Gone] = s.Lines
		s.Removed = removed
	case l.Paper != nil:
		paper := make(map[int]int)
		for t, n := range s.Paper {
			paper[t] = n
		}
		if paper[l.Paper.Table] = l.Paper.Count; l.Paper.Count < 0 {
			delete(paper, l.Paper.Table)
		}
		s.Paper = paper
	case l.Step != nil:
		st := *l.Step
		st.By, st.At = l.By, l.At
		s.Steps = append(slices.Clone(s.Steps), st)
		taken := make(map[string]bool)
		if st.State != Undone {
			for ref := range s.Taken {
				taken[ref] = true
			}
		}
		for _, ref := range st.Taken {
			taken[ref] = true
		}
		s.Taken = taken
	}
	return s
}
