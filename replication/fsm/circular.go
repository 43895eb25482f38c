package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"

	"tramxa/appliance/lib/tuple"
)

// Circulars are files that the province signed with new forms and code lists. Stations
// fetch them and decide themselves; here they are bytes with a name.

const (
	// MaxCirculars bounds how many the hub keeps.
	MaxCirculars = 100
	// MaxCircular bounds the bytes of one.
	MaxCircular = 60_000
)

// PublishCircular keeps a circular for the stations. One that is there already changes
// nothing. Programs before the fold version 2 do not know this command: who proposes it
// looks at that first.
type PublishCircular struct {
	At   int64
	By   string // the operator
	Name string // as people call it
	File []byte
}

func (PublishCircular) kind() commandKind { return kindCircular }

func (c PublishCircular) body(w *tuple.Writer) {
	w.Int(c.At)
	w.String(c.By)
	w.String(c.Name)
	w.Bytes(c.File)
}

func readCircular(r *tuple.Reader) PublishCircular {
	return PublishCircular{At: readSecond(r), By: r.String(maxLogin), Name: r.String(maxName), File: clone(r.Bytes(MaxCircular))}
}

// CircularRow is a circular as the hub keeps it, for ever. Index is the raft index by
// which it came: later ones are newer.
type CircularRow struct {
	Index uint64
	PublishCircular
}

func circularKey(index uint64) []byte { return be64(stateKey(tableCircular), index) }

func (w *work) circular(c PublishCircular) (Verdict, error) {
	n := 0
	errThere := errors.New("it is there")
	err := w.Circulars(func(r CircularRow) error {
		if n++; string(r.File) == string(c.File) {
			return errThere
		}
		return nil
	})
	switch {
	case errors.Is(err, errThere):
		return done(nil)
	case err != nil:
		return Verdict{}, err
	case n >= MaxCirculars:
		return refuse("the hub keeps %d circulars, no more", MaxCirculars)
	case len(c.File) == 0 || c.Name == "":
		return refuse("a circular has a name and a file")
	}
	var row tuple.Writer
	c.body(&row)
	return done(w.set(circularKey(w.index), row.Tuple()))
}

// NewestCircular returns the Index of the newest circular; 0: there is none.
func (v *View) NewestCircular() (index uint64, err error) {
	prefix := stateKey(tableCircular)
	err = v.each(prefix, false, func(key, _ []byte) error {
		if len(key) != len(prefix)+8 {
			return fmt.Errorf("circular key of %d bytes", len(key))
		}
		index = binary.BigEndian.Uint64(key[len(prefix):])
		return nil
	})
	return index, err
}

// Circulars calls fn for every circular, oldest first.
func (v *View) Circulars(fn func(CircularRow) error) error {
	return scan(v, stateKey(tableCircular), 8, fn, func(id, value []byte) (CircularRow, error) {
		r := tuple.NewReader(value)
		row := CircularRow{binary.BigEndian.Uint64(id), readCircular(r)}
		return row, r.Close()
	})
}
