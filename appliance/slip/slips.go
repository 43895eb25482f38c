//go:build !js

package slip

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/journal"
)

// Dir is the folder of the slips in a station's directory.
const Dir = "slips"

const ext = ".txp"

// Errors a caller decides on.
var (
	ErrChanged = errors.New("somebody else has changed this row meanwhile")
	ErrClosed  = errors.New("the slip is approved, or about to be")
	ErrTaken   = errors.New("the row is in the book already")
	ErrFull    = errors.New("the slip has no room for more")
	ErrBad     = errors.New("not what a slip can hold")
	ErrState   = errors.New("the slip is not as far, or further")
)

// Options of the slips of a station. Dir and Key are required.
type Options struct {
	Dir string // of the station
	Key []byte // the station's data key
	FS  journal.FS
	Now func() time.Time
}

// Slips are the slips of a station. Methods may be called from any goroutine; what
// they return is durable.
type Slips struct {
	o   Options
	dir string

	mu    sync.Mutex
	files map[Key]*file
}

// file is one slip's. Its lock is held while a change is written.
type file struct {
	mu    sync.Mutex
	slip  Slip
	crypt crypt
	good  int  // bytes that hold; 0: there is no file yet
	whole bool // they are durable, and nothing stands behind them
}

// Open makes the folder where needed.
func Open(o Options) (*Slips, error) {
	if o.FS == nil {
		o.FS = journal.OS
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	s := &Slips{o: o, dir: filepath.Join(o.Dir, Dir), files: make(map[Key]*file)}
	return s, o.FS.MkdirAll(s.dir, 0o700)
}

func (k Key) name() string { return k.Month.String() + "_" + k.Area.String() + ext }

// keyOf reads what name writes.
func keyOf(name string) (k Key, ok bool) {
	stem, isSlip := strings.CutSuffix(name, ext)
	month, area, two := strings.Cut(stem, "_")
	if !isSlip || !two || k.Month.UnmarshalText([]byte(month)) != nil || k.Area.UnmarshalText([]byte(area)) != nil {
		return k, false
	}
	return k, k.name() == name
}

// List tells which slips are there, by month and area.
func (s *Slips) List() ([]Key, error) {
	names, err := s.o.FS.ReadDir(s.dir)
	if err != nil {
		return nil, err
	}
	var out []Key
	for _, name := range names {
		if k, ok := keyOf(name); ok {
			out = append(out, k)
		}
	}
	return out, nil
}

// Get returns a slip; one that nobody has begun is an empty draft.
func (s *Slips) Get(k Key) (Slip, error) {
	f, err := s.file(k)
	if err != nil {
		return Slip{}, err
	}
	defer f.mu.Unlock()
	return f.slip, nil
}

// file returns a slip's, locked and read.
func (s *Slips) file(k Key) (*file, error) {
	if k.Area == 0 || k.Month == 0 || !k.Month.Valid() {
		return nil, fmt.Errorf("%w: a slip is of an area and a month", ErrBad)
	}
	s.mu.Lock()
	f := s.files[k]
	if f == nil {
		f = &file{slip: Slip{Key: k}}
		s.files[k] = f
	}
	s.mu.Unlock()
	f.mu.Lock()
	if f.good > 0 {
		return f, nil
	}
	b, err := journal.ReadFile(s.o.FS, filepath.Join(s.dir, k.name()), maxFile)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err == nil {
		var good int
		var slip Slip
		if slip, f.crypt, good, err = read(s.o.Key, k.name(), k, b); err == nil {
			f.slip, f.good, f.whole = slip, good, false
			return f, nil
		}
	}
	f.mu.Unlock()
	return nil, err
}

// change adds a line to a slip. make sees it as it is, and nobody changes it meanwhile;
// a nil line changes nothing.
func (s *Slips) change(k Key, by uint32, make func(Slip) (*line, error)) (Slip, error) {
	f, err := s.file(k)
	if err != nil {
		return Slip{}, err
	}
	defer f.mu.Unlock()
	err = s.add(f, by, make)
	return f.slip, err
}

func (s *Slips) add(f *file, by uint32, make func(Slip) (*line, error)) error {
	if f.good > 0 && !f.whole {
		if err := s.settle(f); err != nil {
			return err
		}
	}
	l, err := make(f.slip)
	if err != nil || l == nil {
		return err
	}
	l.By, l.At = by, s.o.Now().UTC().Truncate(time.Second)
	if err := l.check(); err != nil {
		return fmt.Errorf("%w: %w", ErrBad, err)
	}
	if err := s.append(f, *l); err != nil {
		return err
	}
	f.slip = f.slip.with(*l)
	f.slip.Torn = false
	return nil
}

// append writes a line behind the bytes that hold, and syncs it.
func (s *Slips) append(f *file, l line) error {
	if f.good == 0 {
		c, head, err := begin(s.o.Key, f.slip.name())
		if err == nil {
			err = journal.WriteFileAtomic(s.o.FS, s.path(f), head, 0o600)
		}
		if err != nil {
			return err
		}
		f.crypt, f.good, f.whole = c, len(head), true
	}
	b, err := f.crypt.seal(f.slip.Lines+1, l)
	if err != nil {
		return err
	}
	if f.good+len(b) > maxFile {
		return ErrFull
	}
	f.whole = false // until it is known
	if err := s.write(s.path(f), b, f.good); err != nil {
		return err
	}
	f.good, f.whole = f.good+len(b), true
	return nil
}

// write puts bytes at the end of a file.
func (s *Slips) write(name string, b []byte, at int) error {
	out, err := s.o.FS.OpenFile(name, os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if _, err = out.WriteAt(b, int64(at)); err == nil {
		err = out.Sync()
	}
	return errors.Join(err, out.Close())
}

// settle makes the file anew of the bytes that hold. What stood behind them was torn,
// or its write failed; and of what was only read nobody knows whether it was synced.
func (s *Slips) settle(f *file) error {
	b, err := journal.ReadFile(s.o.FS, s.path(f), maxFile+maxLine)
	if err != nil {
		return err
	}
	if len(b) < f.good {
		return fmt.Errorf("%w: %s is shorter than it was", ErrDamaged, f.slip.name())
	}
	if err := journal.WriteFileAtomic(s.o.FS, s.path(f), b[:f.good], 0o600); err != nil {
		return err
	}
	f.whole = true
	return nil
}

func (s *Slips) path(f *file) string { return filepath.Join(s.dir, f.slip.name()) }

// open refuses changes of a slip that is approved, or about to be.
func (s Slip) open() error {
	if st := s.State(); st == Approved || st == Approving {
		return ErrClosed
	}
	return nil
}

// Put adds a row, or puts another in the place of the one with its Ref. r.Seen is what
// the writer last saw of it, 0 for a new one: when somebody else has changed it since,
// it is ErrChanged and stays. The same row sent twice is one.
func (s *Slips) Put(k Key, by uint32, r Row) (Slip, error) {
	return s.change(k, by, func(now Slip) (*line, error) {
		old, there := now.Row(r.Ref)
		same := there && old.Table == r.Table && maps.EqualFunc(old.Values, r.Values, slices.Equal)
		switch {
		case same:
			return nil, nil
		case now.Taken[r.Ref]:
			return nil, ErrTaken
		case there != (r.Seen > 0) || there && old.Seen != r.Seen:
			return nil, ErrChanged
		case !there && len(now.Rows) >= maxRows:
			return nil, ErrFull
		}
		return &line{Row: &Row{Ref: r.Ref, Table: r.Table, Values: r.Values}}, now.open()
	})
}

// Remove takes a row out that the writer saw as it is; one that is not there is no
// error.
func (s *Slips) Remove(k Key, by uint32, ref string, seen int) (Slip, error) {
	return s.change(k, by, func(now Slip) (*line, error) {
		switch old, there := now.Row(ref); {
		case !there:
			return nil, nil
		case now.Taken[ref]:
			return nil, ErrTaken
		case old.Seen != seen:
			return nil, ErrChanged
		}
		return &line{Gone: ref}, now.open()
	})
}

// Total keeps what the paper says a table has; -1: it says nothing.
func (s *Slips) Total(k Key, by uint32, table, count int) (Slip, error) {
	return s.change(k, by, func(now Slip) (*line, error) {
		if was, said := now.Paper[table]; said && was == count || !said && count == -1 {
			return nil, nil
		}
		return &line{Paper: &total{table, count}}, now.open()
	})
}

// from are the states in which a step can be taken.
var from = map[State][]State{
	HandedIn: {Draft, Returned},
	Returned: {HandedIn, Undone},
}

// Step hands a slip in, or returns it with a note. One that is there already is no
// error.
func (s *Slips) Step(k Key, by uint32, to State, note string) (Slip, error) {
	return s.change(k, by, func(now Slip) (*line, error) {
		if now.State() == to {
			return nil, nil
		}
		if !slices.Contains(from[to], now.State()) {
			return nil, ErrState
		}
		return &line{Step: &Step{State: to, Note: note}}, nil
	})
}

// Approve writes a slip that was handed in into the book, and nobody changes it
// meanwhile. begin opens the operation, or returns the slip's that was broken off;
// write writes the rows that are not taken yet and returns those that now are. When all
// are, the slip is approved; otherwise it stays handed in. Broken off at any moment, it
// is to be done again; asked twice, it is done once.
func (s *Slips) Approve(k Key, by uint32, begin func(Slip) (op uint64, err error), write func(now Slip, op uint64) (taken []string, err error)) (Slip, error) {
	f, err := s.file(k)
	if err != nil {
		return Slip{}, err
	}
	defer f.mu.Unlock()
	if f.slip.State() == Approved { // asked twice
		return f.slip, nil
	}
	if !slices.Contains([]State{HandedIn, Undone, Approving}, f.slip.State()) {
		return f.slip, ErrState
	}
	step := func(st Step) error {
		return s.add(f, by, func(Slip) (*line, error) { return &line{Step: &st}, nil })
	}
	op := f.slip.Op()
	if f.slip.State() != Approving {
		if op, err = begin(f.slip); err != nil {
			return f.slip, err
		}
		if err := step(Step{State: Approving, Op: op}); err != nil {
			return f.slip, err
		}
	}
	taken, err := write(f.slip, op)
	if err != nil {
		return f.slip, err
	}
	to := Approved
	for _, r := range f.slip.Rows {
		if !f.slip.Taken[r.Ref] && !slices.Contains(taken, r.Ref) {
			to = HandedIn
		}
	}
	err = step(Step{State: to, Taken: taken})
	return f.slip, err
}

// Undo says that a slip was taken back out of the book, as far as it is in it; undo does
// that. Asked twice, it is done once.
func (s *Slips) Undo(k Key, by uint32, undo func(op uint64) error) (Slip, error) {
	return s.change(k, by, func(now Slip) (*line, error) {
		switch {
		case now.State() == Undone: // asked twice
			return nil, nil
		case now.Op() != 0 && now.State() != Approving:
			return &line{Step: &Step{State: Undone}}, undo(now.Op())
		}
		return nil, ErrState
	})
}

// Reopen says that an operation is not in the book any more. A slip that it wrote, whole or
// in part, stands as taken back; any other stays as it is.
func (s *Slips) Reopen(k Key, by uint32, op uint64) error {
	_, err := s.change(k, by, func(now Slip) (*line, error) {
		if op == 0 || now.Op() != op {
			return nil, nil
		}
		return &line{Step: &Step{State: Undone}}, nil
	})
	return err
}
