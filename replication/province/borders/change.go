package borders

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// Kind says what a change does.
type Kind string

// The kinds.
const (
	Merge  Kind = "merge"  // the communes end and become To; a list says which households of a later book were theirs
	Split  Kind = "split"  // the listed households go over to To
	Rename Kind = "rename" // the commune gets another kind or name
)

// Change is one decision about borders.
type Change struct {
	ID     string          `json:"id"`
	Number int             `json:"number"` // in the order entered
	Kind   Kind            `json:"kind"`
	Day    population.Date `json:"day"` // the first of the new state
	From   []Unit          `json:"from"`
	To     Unit            `json:"to"`
	Founds bool            `json:"founds,omitempty"` // To did not exist before
	Source string          `json:"source,omitempty"` // the resolution
	By     string          `json:"by,omitempty"`

	Station    journal.Station `json:"station,omitempty"`    // in whose book the list is; 0: there is none
	Areas      []population.ID `json:"areas,omitempty"`      // with all households, also later ones
	Households []population.ID `json:"households,omitempty"` // ascending
	Listed     int             `json:"listed,omitempty"`     // open households in the list when it was entered
}

const (
	shelf docstore.Shelf[Change] = "border"
	// counter has one document, the newest Number. Each edit writes it, so none is decided on an old state.
	counter docstore.Shelf[int] = "border-number"

	counterKey = "last"
)

// Changes lists all changes in the order in which they take effect.
func Changes(v *fsm.View) ([]Change, error) {
	docs, err := shelf.List(v, docstore.Range{})
	list := make([]Change, len(docs))
	for i, d := range docs {
		list[i] = d.Value
	}
	slices.SortFunc(list, func(a, b Change) int {
		if a.Day != b.Day {
			return a.Day.Days() - b.Day.Days()
		}
		return a.Number - b.Number
	})
	return list, err
}

// doneBy counts the changes that are in force on a day.
func doneBy(changes []Change, day population.Date) (n int) {
	for n < len(changes) && changes[n].Day.Days() <= day.Days() {
		n++
	}
	return n
}

// id follows from what a change does, so that the same order twice is one change.
func (c Change) id() string {
	sum := sha256.Sum256(fmt.Appendln(nil, c.Kind, c.Day, c.From, c.To, c.Station, c.Areas, c.Households))
	return fmt.Sprintf("%x", sum[:5])
}

func (c Change) leaves(code string) bool {
	return slices.ContainsFunc(c.From, func(u Unit) bool { return u.Code == code })
}

// Enter checks an order and puts it in force. Repeating it changes nothing. What is wrong with it is a *Fault.
func Enter(ctx context.Context, h *hub.Hub, o Order) (c Change, err error) {
	err = docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		if c, err = Plan(h, v, o); err != nil || c.Number != 0 {
			return nil, err
		}
		last, err := counter.Get(v, counterKey)
		last.Value++
		c.Number = last.Value
		return []docstore.Edit{counter.Put(last), shelf.Set(c.ID, c)}, err
	})
	return c, err
}

// Remove takes a change back, unless a later one rests on the commune that it founded.
func Remove(ctx context.Context, h *hub.Hub, id string) error {
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := shelf.Get(v, id)
		if err != nil {
			return nil, err
		}
		if !d.Found() {
			return nil, &Fault{"no_change", id}
		}
		all, err := Changes(v)
		if err != nil {
			return nil, err
		}
		for _, c := range all[doneBy(all, d.Value.Day):] {
			if code := d.Value.To.Code; d.Value.Founds && (c.leaves(code) || c.To.Code == code) {
				return nil, &Fault{"rests", c.Day.Vi()}
			}
		}
		last, err := counter.Get(v, counterKey)
		return []docstore.Edit{counter.Put(last), shelf.Remove(d)}, err
	})
}
