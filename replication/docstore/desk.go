// Package docstore keeps what the province decides itself in the hub's replicated state, as JSON
// documents on named shelves. They are in every snapshot and copy of the hub. Any node reads
// them, also without a leader, and any node may write them.
//
// The state machine only compares versions, so a new kind of document needs no new fold
// version. A shelf's name states its format: fields may be added, another meaning gets another
// name. The disk never gives back the room of a document above 4 KiB, so what changes often
// stays below that. The desk refuses to hold a station's records.
package docstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"tramxa/appliance/lib/tuple"
	"tramxa/replication/fsm"
)

// Hub is a node of the hub; *hub.Hub is one.
type Hub interface {
	View(func(*fsm.View) error) error
	Order(context.Context, fsm.Command) error
}

// ErrStale means that somebody else changed a document first.
var ErrStale = errors.New("somebody else changed it meanwhile")

// Shelf names the documents of one type. The name has no slash.
type Shelf[T any] string

// Doc is a document. Its Version is 0 when the shelf has none under that key.
type Doc[T any] struct {
	Key     string
	Version uint64
	Value   T
}

// Found reports whether the document is there.
func (d Doc[T]) Found() bool { return d.Version != 0 }

func (s Shelf[T]) name(key string) string { return string(s) + "/" + key }

func (s Shelf[T]) decode(key string, d fsm.Document) (Doc[T], error) {
	doc := Doc[T]{Key: key, Version: d.Version}
	if !doc.Found() {
		return doc, nil
	}
	if err := json.Unmarshal(d.Body, &doc.Value); err != nil {
		return doc, fmt.Errorf("document on shelf %s: %w", s, err)
	}
	return doc, nil
}

// Get reads one document in a view.
func (s Shelf[T]) Get(v *fsm.View, key string) (Doc[T], error) {
	if len(s.name(key)) > fsm.MaxDocumentName {
		return Doc[T]{Key: key}, nil
	}
	d, err := v.Document(s.name(key))
	if err != nil {
		return Doc[T]{}, err
	}
	return s.decode(key, d)
}

// Read reads one document as a node has it now.
func (s Shelf[T]) Read(h Hub, key string) (d Doc[T], err error) {
	err = h.View(func(v *fsm.View) error {
		d, err = s.Get(v, key)
		return err
	})
	return d, err
}

// Range picks documents by their keys. The zero Range is the whole shelf.
type Range struct {
	Prefix   string
	From     string // the first key, which begins with Prefix; "": the very first
	Backward bool
	Limit    int // 0: all
}

// List returns documents in order of their keys.
func (s Shelf[T]) List(v *fsm.View, r Range) (list []Doc[T], err error) {
	if r.From != "" {
		r.From = s.name(r.From)
	}
	var wrong error
	err = v.Documents(s.name(r.Prefix), r.From, r.Backward, func(d fsm.Document) bool {
		var doc Doc[T]
		doc, wrong = s.decode(strings.TrimPrefix(d.Name, s.name("")), d)
		list = append(list, doc)
		return wrong == nil && len(list) != r.Limit
	})
	return list, errors.Join(err, wrong)
}

// Edit is a change of one document that Write makes.
type Edit struct {
	edit fsm.Edit
	err  error
}

// Put writes a document if it still has the Version with which it was read.
func (s Shelf[T]) Put(d Doc[T]) Edit {
	body, err := json.Marshal(d.Value)
	return Edit{fsm.Edit{Name: s.name(d.Key), Was: d.Version, Body: body}, err}
}

// Set writes a document whatever was there.
func (s Shelf[T]) Set(key string, value T) Edit {
	e := s.Put(Doc[T]{Key: key, Value: value})
	e.edit.Blind = true
	return e
}

// Remove takes a document away if it still has the Version with which it was read.
func (s Shelf[T]) Remove(d Doc[T]) Edit {
	return Edit{edit: fsm.Edit{Name: s.name(d.Key), Was: d.Version}}
}

// Write makes all edits or none: at most fsm.MaxEdits, with fsm.MaxDocument bytes together.
// It returns when a majority of the nodes has them, or ErrStale. If an answer is lost, the edits
// are sent again: removals alone are then stale though done, and a lone Set may be made twice.
func Write(ctx context.Context, h Hub, edits ...Edit) error {
	if len(edits) == 0 {
		return nil
	}
	if len(edits) > fsm.MaxEdits {
		return fmt.Errorf("%d edits of the desk at once, at most %d", len(edits), fsm.MaxEdits)
	}
	c := fsm.EditDesk{Version: 1 + rand.Uint64N(tuple.MaxInt)}
	for _, e := range edits {
		if e.err != nil {
			return e.err
		}
		c.Edits = append(c.Edits, e.edit)
	}
	return h.Order(ctx, c)
}

// changeTries is how often Change decides anew.
const changeTries = 50

// Change lets decide read the state and writes the edits that it returns. If somebody else
// was first, decide is called again.
func Change(ctx context.Context, h Hub, decide func(*fsm.View) ([]Edit, error)) error {
	for try := 1; ; try++ {
		var edits []Edit
		err := h.View(func(v *fsm.View) (err error) {
			edits, err = decide(v)
			return err
		})
		if err != nil {
			return err
		}
		if err := Write(ctx, h, edits...); !errors.Is(err, ErrStale) || try == changeTries {
			return err
		}
	}
}
