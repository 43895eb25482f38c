package update

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"runtime"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
)

// Layout of a Store's directory:
//
//	state.json, state.copy   two copies of the slot state
//	a/, b/                   the slots: tramxa[.exe], manifest and signatures
//	copies/<sha256>.zst      compressed copies of the binaries in the slots
//	incoming/                partial downloads, a binary being unpacked
//	before-<sequence>/       snapshot of the small files before a trial
//	root/                    bootable image only: a staged root
//	downloads.json           the hub's offer, metered bytes and consent
//	lock                     held while the state is changed
const (
	stateName = "state.json"
	copyName  = "state.copy"
	badName   = "state.bad"
	lockName  = "lock"
)

// DefaultChannel is the release channel that is used if none is configured.
const DefaultChannel = "stable"

// Options configures a [Store]. Dir is required.
type Options struct {
	Dir     string // installdir.Base.App(), absolute
	Self    Build  // the launcher's own build; zero in every other process
	Channel string // "": DefaultChannel

	// Small lists the absolute paths of files to snapshot before a trial. Missing files are
	// skipped. It must not include the journal.
	Small []string

	Trust   *Trust   // nil: BuiltInTrust
	FS      vfs.FS   // nil: vfs.OS
	Machine *Machine // nil: ThisMachine
	Now     func() time.Time
	Log     *slog.Logger
}

// Store manages the directory of slots. Several processes may open it at once, and it is safe
// for concurrent use.
type Store struct {
	o     Options
	fs    vfs.FS
	locks locker // guards the state
	big   locker // guards incoming; held while a binary is unpacked
	start time.Time
}

// Open opens the slot directory and creates it if necessary. It changes nothing else.
func Open(o Options) (*Store, error) {
	if o.Dir == "" || !o.Self.SHA256.IsZero() && o.Self.Formats.check() != nil {
		return nil, errors.New("open the slots: a directory is required, and a launcher must give a valid build")
	}
	o.Channel = cmp.Or(o.Channel, DefaultChannel)
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Machine == nil {
		m := ThisMachine()
		o.Machine = &m
	}
	s := &Store{o: o, fs: o.FS, locks: &inProcess{}, big: &inProcess{}}
	if o.FS == nil {
		s.fs = vfs.OS
		s.locks = &lockFile{name: s.path(lockName)}
		s.big = &lockFile{name: s.path("incoming", lockName)}
	}
	for _, dir := range []string{"", string(SlotA), string(SlotB), "copies", "incoming"} {
		if err := s.fs.MkdirAll(s.path(dir), 0o755); err != nil {
			return nil, fmt.Errorf("open the slots: %w", err)
		}
	}
	return s, nil
}

func (s *Store) path(elem ...string) string {
	return filepath.Join(append([]string{s.o.Dir}, elem...)...)
}

func programName() string {
	if runtime.GOOS == "windows" {
		return "tramxa.exe"
	}
	return "tramxa"
}

func (s *Store) program(st State, slot Slot) string {
	if slot == Factory {
		return st.Launcher
	}
	return s.path(string(slot), programName())
}

// ErrNoState is returned if the slot state does not exist and this process is not the launcher,
// which creates it at its first start.
var ErrNoState = hint.New("the service has not run on this machine yet", "start it first")

func (s *Store) factory() InstalledBinary {
	b := s.o.Self
	return InstalledBinary{Sequence: b.Sequence, Version: b.Version, SHA256: b.SHA256, Size: b.Size, Formats: b.Formats}
}

func (s *Store) trust() (Trust, error) {
	if s.o.Trust != nil {
		return *s.o.Trust, nil
	}
	return BuiltInTrust()
}

// TrustedKeys returns the keys with which this machine verifies releases: those built into the binary,
// with the rule that a release's key rotation history must include the newest key set that the machine
// has seen.
func (s *Store) TrustedKeys() (Trust, error) {
	st, err := s.State()
	if err != nil {
		return Trust{}, err
	}
	return s.trustOf(st)
}

func (s *Store) trustOf(st State) (Trust, error) {
	t, err := s.trust()
	if err != nil {
		return Trust{}, err
	}
	return t.reaching(st.KeySet, st.KeysHash), nil
}

// State returns the current slot state.
func (s *Store) State() (State, error) {
	unlock, err := s.locks.lock()
	if err != nil {
		return State{}, err
	}
	defer unlock()
	return s.load()
}

// change loads the slot state under the lock, applies fn and saves the result if it differs.
func (s *Store) change(fn func(State) (State, error)) error {
	unlock, err := s.locks.lock()
	if err != nil {
		return err
	}
	defer unlock()
	st, err := s.load()
	if err != nil {
		return err
	}
	next, err := fn(st)
	if err != nil {
		return err
	}
	return s.save(next)
}

// do applies an event to the slot state and saves it. The event's only possible effect must be Reject.
func (s *Store) do(e Event) error {
	return s.change(func(st State) (State, error) {
		next, effects := Step(st, s.o.Now(), e)
		return next, refusalIn(effects)
	})
}

func refusalIn(effects []Effect) error {
	for _, e := range effects {
		if no, ok := e.(Reject); ok {
			return no.Refusal
		}
	}
	return nil
}

// load reads the first intact copy of the slot state. If neither is intact, it rebuilds the state.
func (s *Store) load() (State, error) {
	damaged := false
	for _, name := range []string{stateName, copyName} {
		b, err := vfs.ReadFile(s.fs, s.path(name), maxState+64)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			var st State
			if st, err = parseState(b); err == nil {
				return st, nil
			}
		}
		if !errors.Is(err, ErrFormat) && !errors.Is(err, vfs.ErrTooLarge) {
			return State{}, fmt.Errorf("read slot state: %w", err)
		}
		damaged = true
		s.o.Log.Error("slot state is damaged", "file", name, "err", err)
	}
	return s.rebuild(damaged)
}

// save writes both copies of the slot state. The change is committed once the first is written.
func (s *Store) save(st State) error {
	b, err := st.marshal()
	if err != nil {
		return err
	}
	for _, name := range []string{stateName, copyName} {
		old, err := vfs.ReadFile(s.fs, s.path(name), maxState+64)
		if err == nil && string(old) == string(b) {
			continue
		}
		if err := vfs.WriteFileAtomic(s.fs, s.path(name), b, 0o600); err != nil {
			return fmt.Errorf("save slot state: %w", err)
		}
	}
	return nil
}
