// Package docstore stores a server's own data as JSON documents in named collections.
//
// A hub keeps its documents in the replicated state, so they are part of every snapshot and backup.
// Any node can read them, even without a leader, and any node can write them. A district keeps its
// documents in a [File], and the nation in PostgreSQL. Code that takes a [Store] runs on all three.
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

// A Reader reads one consistent state of a store. *fsm.View implements it.
type Reader interface {
	// Document returns the named document. Its Version is 0 if it does not exist.
	Document(name string) (fsm.Document, error)
	// Documents calls fn for each document whose name has the prefix until fn returns false. It iterates
	// in byte order of the names, reversed if backward is set, and starts at from unless that is empty.
	Documents(prefix, from string, backward bool, fn func(fsm.Document) bool) error
}

// A Store holds documents. *hub.Hub and *File implement it.
type Store interface {
	// ViewDocuments calls fn with the current state. fn must not call the Store.
	ViewDocuments(fn func(Reader) error) error
	// EditDocuments durably applies all edits or none. It returns ErrStale if a version does not match.
	EditDocuments(context.Context, fsm.EditDocuments) error
}

// Hub is a Store whose documents can be read together with the registers. *hub.Hub implements it.
type Hub interface {
	Store
	View(func(*fsm.View) error) error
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

// The generic methods only wrap the functions get, list and put, because the compiler copies their
// code for every document type.

// Get reads a document from a view. A missing document is not an error; see Doc.Found.
func (s Collection[T]) Get(v Reader, key string) (d Doc[T], err error) {
	d.Key = key
	d.Version, err = get(v, string(s), key, &d.Value)
	return d, err
}

func get(v Reader, collection, key string, value any) (version uint64, err error) {
	name := collection + "/" + key
	if len(name) > fsm.MaxDocumentName {
		return 0, nil
	}
	d, err := v.Document(name)
	if err != nil || d.Version == 0 {
		return 0, err
	}
	return d.Version, decode(collection, d, value)
}

func decode(collection string, d fsm.Document, value any) error {
	if err := json.Unmarshal(d.Body, value); err != nil {
		return fmt.Errorf("document in collection %s: %w", collection, err)
	}
	return nil
}

// Read returns the document with the given key from the store's current state; see Doc.Found.
func (s Collection[T]) Read(h Store, key string) (d Doc[T], err error) {
	d.Key = key
	d.Version, err = read(h, string(s), key, &d.Value)
	return d, err
}

func read(h Store, collection, key string, value any) (version uint64, err error) {
	err = h.ViewDocuments(func(v Reader) error {
		version, err = get(v, collection, key, value)
		return err
	})
	return version, err
}

// Range selects documents by key. The zero Range selects the whole collection.
type Range struct {
	Prefix   string
	From     string // the key to start at, which must begin with Prefix; "": no bound
	Backward bool
	Limit    int // 0: all
}

// List returns documents in order of their keys.
func (s Collection[T]) List(v Reader, r Range) (docs []Doc[T], err error) {
	err = list(v, string(s), r, func(key string, version uint64) any {
		docs = append(docs, Doc[T]{Key: key, Version: version})
		return &docs[len(docs)-1].Value
	})
	return docs, err
}

// list decodes each selected document into the value that add returns.
func list(v Reader, collection string, r Range, add func(key string, version uint64) any) error {
	dir := collection + "/"
	if r.From != "" {
		r.From = dir + r.From
	}
	var wrong error
	n := 0
	err := v.Documents(dir+r.Prefix, r.From, r.Backward, func(d fsm.Document) bool {
		n++
		wrong = decode(collection, d, add(strings.TrimPrefix(d.Name, dir), d.Version))
		return wrong == nil && n != r.Limit
	})
	return errors.Join(err, wrong)
}

// Edit is a change to one document, to be passed to Write.
type Edit struct {
	edit fsm.DocumentEdit
	err  error
}

// Put returns an Edit that writes d if the stored document still has d.Version.
func (s Collection[T]) Put(d Doc[T]) Edit { return put(string(s), d.Key, d.Version, false, d.Value) }

// Set returns an Edit that writes a document unconditionally.
func (s Collection[T]) Set(key string, value T) Edit { return put(string(s), key, 0, true, value) }

func put(collection, key string, version uint64, unconditional bool, value any) Edit {
	body, err := json.Marshal(value)
	return Edit{fsm.DocumentEdit{Name: collection + "/" + key, IfVersion: version, Unconditional: unconditional, Body: body}, err}
}

// Remove returns an Edit that deletes d if the stored document still has d.Version.
func (s Collection[T]) Remove(d Doc[T]) Edit {
	return Edit{edit: fsm.DocumentEdit{Name: string(s) + "/" + d.Key, IfVersion: d.Version}}
}

// Write applies all edits atomically. There may be at most fsm.MaxEdits, with fsm.MaxDocument
// bytes in total. It returns nil when they are committed, or ErrStale if a version does not
// match. If a response is lost, the edits are retried: a write of only removals may then return
// ErrStale although it succeeded, and a single Set may be applied twice.
func Write(ctx context.Context, h Store, edits ...Edit) error {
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
	return h.EditDocuments(ctx, c)
}

const maxAttempts = 50

// Update calls decide with the current state and writes the edits that it returns. If a
// concurrent write makes them stale, it calls decide again.
func Update(ctx context.Context, h Store, decide func(Reader) ([]Edit, error)) error {
	return retry(ctx, h, func() (edits []Edit, err error) {
		err = h.ViewDocuments(func(v Reader) error {
			edits, err = decide(v)
			return err
		})
		return edits, err
	})
}

// Change is like Update, but decide can read the hub's whole state.
func Change(ctx context.Context, h Hub, decide func(*fsm.View) ([]Edit, error)) error {
	return retry(ctx, h, func() (edits []Edit, err error) {
		err = h.View(func(v *fsm.View) error {
			edits, err = decide(v)
			return err
		})
		return edits, err
	})
}

func retry(ctx context.Context, h Store, decide func() ([]Edit, error)) error {
	for try := 1; ; try++ {
		edits, err := decide()
		if err != nil {
			return err
		}
		if err := Write(ctx, h, edits...); !errors.Is(err, ErrStale) || try == maxAttempts {
			return err
		}
	}
}
