// Package appliancetest creates real stations in temporary directories for tests. Its functions
// fail the test on any error.
package appliancetest

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/store"
	_ "tramxa/appliance/synthetic/testenv" // speeds up the importing tests
)

// Options configure a test station. Now is required.
type Options struct {
	Number journal.Station // 0: 7
	Mint   population.Mint // 0: 12
	Now    func() time.Time
	Built  time.Time // see appliance.Options
	// Free, if not nil, gives the free bytes of the disk, which then has a reserve of 512 MiB.
	Free  func() uint64
	Level uint8 // see appliance.Options
}

// Station is an open station of commune 23764. It is closed when the test ends.
type Station struct {
	T       testing.TB
	App     *appliance.Station
	Options appliance.Options
}

// New creates and opens a station with an empty register.
func New(t testing.TB, o Options) *Station {
	t.Helper()
	return Open(t, Create(t, o))
}

// Create creates a station in a temporary directory and returns the options that open it.
func Create(t testing.TB, o Options) appliance.Options {
	t.Helper()
	root := t.TempDir()
	dir, key := filepath.Join(root, "station"), filepath.Join(root, "keys", "station.key")
	Init(t, store.InitOptions{Dir: dir, KeyFile: key, Station: o.Number, Mint: uint32(o.Mint), Now: o.Now()})
	out := appliance.Options{Dir: dir, KeyFile: key, Reserve: 1, Ballast: -1, Now: o.Now, Built: o.Built, Level: o.Level}
	if o.Free != nil {
		out.FS, out.Reserve = sizedDisk{vfs.OS, o.Free}, 512<<20
	}
	return out
}

type sizedDisk struct {
	vfs.FS
	free func() uint64
}

func (d sizedDisk) Free(string) (uint64, error) { return d.free(), nil }

// Init calls store.Init with the default station number, mint and commune.
func Init(t testing.TB, o store.InitOptions) {
	t.Helper()
	o.Station, o.Mint, o.Unit = cmp.Or(o.Station, 7), cmp.Or(o.Mint, 12), cmp.Or(o.Unit, "23764")
	if _, err := store.Init(o); err != nil {
		t.Fatal(err)
	}
}

// Open opens an existing station.
func Open(t testing.TB, o appliance.Options) *Station {
	t.Helper()
	app, err := appliance.Open(context.Background(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := app.Close(); err != nil {
			t.Error(err)
		}
	})
	return &Station{T: t, App: app, Options: o}
}

// Submit sends cmd to the registrar as the user actor. The answer may be a rejection.
func (s *Station) Submit(actor uint32, cmd registrar.Command) registrar.Result {
	s.T.Helper()
	a, err := s.App.Registrar().Record(context.Background(), actor, cmd)
	if err != nil {
		s.T.Fatal(err)
	}
	return a
}

// MustRecord records entries as the user actor and fails the test unless they are accepted.
func (s *Station) MustRecord(actor uint32, es ...population.Entry) registrar.Result {
	s.T.Helper()
	return s.MustConfirm(actor, "", es...)
}

// MustConfirm is like MustRecord, but a non-empty reason confirms every soft finding.
func (s *Station) MustConfirm(actor uint32, reason string, es ...population.Entry) registrar.Result {
	s.T.Helper()
	a := s.Submit(actor, registrar.Command{Entries: es, ConfirmAll: reason})
	if a.Status != registrar.StatusRecorded {
		s.T.Fatalf("%v: %s: %v", es[0].Kind(), a.Status, a.Findings)
	}
	return a
}

// WriteUnchecked appends entries without checking any rule, as part of the operation op unless that is 0. It
// returns the last sequence number.
func (s *Station) WriteUnchecked(op uint64, entries ...population.Entry) uint64 {
	s.T.Helper()
	envelope := journal.Envelope{At: s.App.Status().Now.Unix(), Trusted: true, Op: journal.Seq(op)}
	for some := range slices.Chunk(entries, population.MaxCommandEntries) {
		_, err := s.App.Store().Update(context.Background(), func(tx *store.Tx) error {
			for _, e := range some {
				kind, version, body, err := population.EncodeBody(tx.GenesisMint(), e)
				if err == nil {
					envelope.Kind, envelope.Version = uint16(kind), version
					_, err = tx.Add(journal.Draft{Envelope: envelope, Body: body})
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			s.T.Fatal(err)
		}
	}
	head, _ := s.App.Store().Head()
	return uint64(head)
}

// View calls fn with a snapshot of the register.
func (s *Station) View(fn func(v *register.View)) {
	s.T.Helper()
	if err := s.App.View(context.Background(), func(v *register.View) error { fn(v); return v.Err() }); err != nil {
		s.T.Fatal(err)
	}
}

// AddUsers creates user 1, the head "huong", and user 2, the officer "nam".
func (s *Station) AddUsers() {
	s.T.Helper()
	s.MustRecord(0, population.UserCreated{Login: "huong", Name: "Nguyễn Thị Hương", Role: population.RoleHead})
	s.MustRecord(1, population.UserCreated{Login: "nam", Name: "Trần Văn Nam", Role: population.RoleOfficer})
}

// AddArea defines area 1 as user 2 and returns its ID.
func (s *Station) AddArea() population.ID {
	s.T.Helper()
	return s.MustRecord(2, population.AreaDefined{Number: 1, Unit: 23764, Hamlet: "Thôn 1", Date: population.Date{Year: 2025, Month: 1, Day: 1}}).IDs[0]
}

// Member returns a Kinh permanent resident who is present, with the given facts.
func Member(name string, relation population.Code, sex population.Sex, born population.Date, marital population.Code) population.Member {
	return population.Member{Relation: relation, Facts: population.Facts{Name: name, Sex: sex, Born: born, Ethnicity: 1, Marital: marital, Residence: 1}}
}
