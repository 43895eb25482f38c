package borders

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
)

// Kind is the type of a border change.
type Kind string

// The values of Kind.
const (
	Merge  Kind = "merge"  // the From communes become To; a list identifies their households in a register opened later
	Split  Kind = "split"  // the listed households move to To
	Rename Kind = "rename" // the commune gets another kind or name
)

// Change is a stored merger, split or renaming of communes.
type Change struct {
	ID     string          `json:"id"`
	Number int             `json:"number"` // in the order entered
	Kind   Kind            `json:"kind"`
	Day    population.Date `json:"day"` // first day on which the change is in effect
	From   []Unit          `json:"from"`
	To     Unit            `json:"to"`
	Founds bool            `json:"founds,omitempty"` // To did not exist before
	Source string          `json:"source,omitempty"` // the legal resolution
	By     string          `json:"by,omitempty"`

	Station    journal.Station `json:"station,omitempty"`    // station whose register the list refers to; 0 without a list
	Areas      []population.ID `json:"areas,omitempty"`      // listed areas, including households and areas added to them later
	Households []population.ID `json:"households,omitempty"` // ascending
	Listed     int             `json:"listed,omitempty"`     // open households in the list when it was entered
	Seq        uint64          `json:"seq,omitempty"`        // the register's newest record when the list was entered; 0 if unknown
}

const (
	changeDocs docstore.Collection[Change] = "border"
	// counter holds the latest Number. Every edit writes it, so concurrent edits conflict and
	// are retried.
	counter docstore.Collection[int] = "border-number"

	counterKey = "last"
)

// Changes lists all border changes in the order in which they take effect.
func Changes(v *fsm.View) ([]Change, error) {
	docs, err := changeDocs.List(v, docstore.Range{})
	list := make([]Change, len(docs))
	for i, d := range docs {
		list[i] = d.Value
	}
	smallsort.Func(list, func(a, b Change) int {
		if a.Day != b.Day {
			return a.Day.Days() - b.Day.Days()
		}
		return a.Number - b.Number
	})
	return list, err
}

// doneBy returns how many of the border changes have taken effect by day.
func doneBy(changes []Change, day population.Date) (n int) {
	for n < len(changes) && changes[n].Day.Days() <= day.Days() {
		n++
	}
	return n
}

// id hashes the content of the change, so that a repeated request yields the same id.
func (c Change) id() string {
	sum := sha256.Sum256(fmt.Appendln(nil, c.Kind, c.Day, c.From, c.To, c.Station, c.Areas, c.Households))
	return fmt.Sprintf("%x", sum[:5])
}

func (c Change) leaves(code string) bool {
	return slices.ContainsFunc(c.From, func(u Unit) bool { return u.Code == code })
}

// Alters reports whether c changes the territory of a commune.
func (c Change) Alters(code string) bool {
	return c.Kind != Rename && (c.To.Code == code || c.leaves(code))
}

// LastNumber returns the Number of the change that was entered last, even if it was removed since.
func LastNumber(v *fsm.View) (int, error) {
	last, err := counter.Get(v, counterKey)
	return last.Value, err
}

// Apply validates and stores the requested border change. It is idempotent. An invalid request returns
// an *Error.
func Apply(ctx context.Context, h *hub.Hub, by staff.Actor, o Request) (c Change, err error) {
	o.By, o.Source = by.Login, strings.TrimSpace(o.Source)
	err = by.Change(ctx, h, "border.enter", func(v *fsm.View, about *string) ([]docstore.Edit, error) {
		if c, err = Plan(h, v, o); err != nil || c.Number != 0 {
			return nil, err
		}
		last, err := counter.Get(v, counterKey)
		last.Value++
		c.Number, *about = last.Value, c.ID
		return []docstore.Edit{counter.Put(last), changeDocs.Set(c.ID, c)}, err
	})
	return c, err
}

// Remove deletes a border change, unless a later one depends on the commune that it created.
func Remove(ctx context.Context, h *hub.Hub, by staff.Actor, id string) error {
	return by.Change(ctx, h, "border.remove", func(v *fsm.View, about *string) ([]docstore.Edit, error) {
		*about = id
		d, err := changeDocs.Get(v, id)
		if err != nil {
			return nil, err
		}
		if !d.Found() {
			return nil, &Error{"no_change", id}
		}
		all, err := Changes(v)
		if err != nil {
			return nil, err
		}
		for _, c := range all[doneBy(all, d.Value.Day):] {
			if code := d.Value.To.Code; d.Value.Founds && (c.leaves(code) || c.To.Code == code) {
				return nil, &Error{"rests", c.Day.Vi()}
			}
		}
		last, err := counter.Get(v, counterKey)
		return []docstore.Edit{counter.Put(last), changeDocs.Remove(d)}, err
	})
}
