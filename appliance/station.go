package appliance

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/store"
)

// Options configure a Station. Dir and KeyFile are required; the zero values of the other
// fields suit production.
type Options struct {
	Dir     string // data directory
	KeyFile string // must be outside Dir
	FS      vfs.FS
	ViewDir string
	Log     *slog.Logger
	Now     func() time.Time   // nil: time.Now
	Board   func() clock.Board // reads the hardware clock; ignored if Now is set
	Built   time.Time          // build time of this binary, a lower bound for the clock; zero if unknown

	Reserve         uint64 // for this field and the following, see store.Options
	Ballast         int64
	CheckpointEvery int
	Level           uint8
	View            store.ViewOptions

	// AllowGap lets a station open although recent records are damaged, provided that intact ones follow
	// and that the view or a checkpoint has them all. Damage at the end must be repaired or given up first.
	AllowGap bool

	Progress func(store.Progress)
}

func (o Options) store() store.Options {
	return store.Options{
		Dir: o.Dir, KeyFile: o.KeyFile, FS: o.FS, ViewDir: o.ViewDir, Log: o.Log, Now: o.Now,
		Reserve: o.Reserve, Ballast: o.Ballast, CheckpointEvery: o.CheckpointEvery, Level: o.Level, View: o.View, Progress: o.Progress,
	}
}

// Init creates a new station; see store.Init.
func Init(o store.InitOptions) (journal.Genesis, error) { return store.Init(o) }

// A Station is an open station. It is safe for concurrent use.
type Station struct {
	store     *store.Store
	clock     *clock.Clock
	clockFile clockSaver
	registrar *registrar.Registrar
	log       *slog.Logger
	pages     pageLog
	closing   sync.Once
	derived   []Derived
}

// Open opens the station in o.Dir, recovering from a crash if necessary; see store.Open.
func Open(ctx context.Context, o Options) (*Station, error) {
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	s, err := store.Open(ctx, o.store())
	if err != nil {
		return nil, err
	}
	st := &Station{store: s, log: o.Log}
	if err := st.loadClock(ctx, o); err != nil {
		_ = s.Close() // report the first error
		return nil, fmt.Errorf("read the newest records: %w", err)
	}
	if c := st.clock.Status(); c.Doubt != "" {
		o.Log.Warn("appliance: the clock is not trusted; no month can be closed until the hub or a user confirms the time",
			"doubt", string(c.Doubt), "system", c.Wall.Round(time.Second), "floor", c.Floor.Round(time.Second))
	}
	st.registrar = registrar.New(registrar.Options{Store: s, Clock: st.clock, Log: o.Log})
	return st, nil
}

// Registrar returns the registrar, through which all changes to the register must go.
func (s *Station) Registrar() *registrar.Registrar { return s.registrar }

// Clock returns the station's clock.
func (s *Station) Clock() *clock.Clock { return s.clock }

// Store returns the underlying store, for backup, verification and repair.
func (s *Station) Store() *store.Store { return s.store }

// View calls fn with a snapshot of the register; see store.Store.View.
func (s *Station) View(ctx context.Context, fn func(*register.View) error) error {
	return s.store.View(ctx, fn)
}

// Changed returns a channel that is closed at the next commit, hub acknowledgment or write failure. To
// miss no change, get the channel before reading the station's status.
func (s *Station) Changed() <-chan struct{} { return s.store.Changed() }

// Close shuts the station down cleanly. The caller must first stop the web pages, the link and Run.
func (s *Station) Close() error {
	s.closing.Do(func() { _ = s.saveClock() }) // on failure, the next start derives the state from the journal
	if err := s.closePages(); err != nil {
		s.log.Error("appliance: cannot write the access log", "error", err)
	}
	return s.store.Close()
}

// Status is a snapshot of a station's store, clock and count of unacknowledged records.
type Status struct {
	store.Status
	Unit    string          // administrative unit code at the beginning of the epoch
	Waiting uint64          // records the hub has not acknowledged
	Now     time.Time       // the most likely time; see clock.Clock.Time
	Trusted bool            // whether Now is trusted
	Today   population.Date // the date of Now
}

// Status returns the current status of the station's store and clock.
func (s *Station) Status() Status {
	st := Status{Status: s.store.Status(), Unit: s.store.Genesis().Unit}
	if st.Head > st.Acked.Seq {
		st.Waiting = uint64(st.Head - st.Acked.Seq)
	}
	st.Now, st.Trusted = s.clock.Time()
	st.Today, _ = s.clock.Today()
	return st
}
