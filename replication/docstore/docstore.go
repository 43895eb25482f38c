// Package docstore stores the province's own data in the hub's replicated state, as JSON
// documents in named collections. Documents are part of every snapshot and backup. Any node can
// read them, even without a leader, and any node can write them.
//
// The state machine only compares versions, so a new collection needs no new fold version. A
// collection's name identifies its format: fields may be added, but an incompatible change
// needs a new name. The disk space of documents above 4 KiB is never reclaimed, so frequently
// changed documents must be smaller. Stations' records are not stored here.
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

// Hub is a hub node that can read the state and execute commands. *hub.Hub implements it.
type Hub interface {
	View(func(*fsm.View) error) error
	Execute(context.Context, fsm.Command) error
}

// ErrStale means that a document has changed since it was read.
var ErrStale = errors.New("document was changed concurrently")

// Collection is the name of a set of documents of type T. It must not contain a slash.
type Collection[T any] string

// Doc is a document with its key and version. Version is 0 if the document does not exist.
type Doc[T any] struct {
	Key     string
	Version uint64
	Value   T
}

// Found reports whether the document exists.
func (d Doc[T]) Found() bool { return d.Version != 0 }

func (s Collection[T]) name(key string) string { return string(s) + "/" + key }

func (s Collection[T]) decode(key string, d fsm.Document) (Doc[T], error) {
	doc := Doc[T]{Key: key, Version: d.Version}
	if !doc.Found() {
		return doc, nil
	}
	if err := json.Unmarshal(d.Body, &doc.Value); err != nil {
		return doc, fmt.Errorf("document in collection %s: %w", s, err)
	}
	return doc, nil
}

// Get reads a document from a view. A missing document is not an error; see Doc.Found.
func (s Collection[T]) Get(v *fsm.View, key string) (Doc[T], error) {
	if len(s.name(key)) > fsm.MaxDocumentName {
		return Doc[T]{Key: key}, nil
	}
	d, err := v.Document(s.name(key))
	if err != nil {
		return Doc[T]{}, err
	}
	return s.decode(key, d)
}

// Read returns the document with the given key from the node's current state; see Doc.Found.
func (s Collection[T]) Read(h Hub, key string) (d Doc[T], err error) {
	err = h.View(func(v *fsm.View) error {
		d, err = s.Get(v, key)
		return err
	})
	return d, err
}

// Range selects documents by key. The zero Range selects the whole collection.
type Range struct {
	Prefix   string
	From     string // the key to start at, which must begin with Prefix; "": no bound
	Backward bool
	Limit    int // 0: all
}

// List returns documents in order of their keys.
func (s Collection[T]) List(v *fsm.View, r Range) (list []Doc[T], err error) {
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

// Edit is a change to one document, to be passed to Write.
type Edit struct {
	edit fsm.DocumentEdit
	err  error
}

// Put returns an Edit that writes d if the stored document still has d.Version.
func (s Collection[T]) Put(d Doc[T]) Edit {
	body, err := json.Marshal(d.Value)
	return Edit{fsm.DocumentEdit{Name: s.name(d.Key), IfVersion: d.Version, Body: body}, err}
}

// Set returns an Edit that writes a document unconditionally.
func (s Collection[T]) Set(key string, value T) Edit {
	e := s.Put(Doc[T]{Key: key, Value: value})
	e.edit.Unconditional = true
	return e
}

// Remove returns an Edit that deletes d if the stored document still has d.Version.
func (s Collection[T]) Remove(d Doc[T]) Edit {
	return Edit{edit: fsm.DocumentEdit{Name: s.name(d.Key), IfVersion: d.Version}}
}

// Write applies all edits atomically. There may be at most fsm.MaxEdits, with fsm.MaxDocument
// bytes in total. It returns nil when they are committed, or ErrStale if a version does not
// match. If a response is lost, the edits are retried: a write of only removals may then return
// ErrStale although it succeeded, and a single Set may be applied twice.
func Write(ctx context.Context, h Hub, edits ...Edit) error {
	if len(edits) == 0 {
		return nil
	}
	if len(edits) > fsm.MaxEdits {
		return fmt.Errorf("one write has %d document edits, but the limit is %d", len(edits), fsm.MaxEdits)
	}
	c := fsm.EditDocuments{Version: 1 + rand.Uint64N(tuple.MaxInt)}
	for _, e := range edits {
		if e.err != nil {
			return e.err
		}
		c.Edits = append(c.Edits, e.edit)
	}
	return h.Execute(ctx, c)
}

const maxAttempts = 50

// Change calls decide with the current state and writes the edits that it returns. If a
// concurrent write makes them stale, it calls decide again.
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
		if err := Write(ctx, h, edits...); !errors.Is(err, ErrStale) || try == maxAttempts {
			return err
		}
	}
}
