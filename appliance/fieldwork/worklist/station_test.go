package worklist_test

import (
	"bytes"
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/factstore"
	"tramxa/appliance/store"
	"tramxa/appliance/store/inventory"
	"tramxa/appliance/synthetic/appliancetest"
)

const mint = 12

var begun = time.Date(2027, 3, 5, 2, 0, 0, 0, time.UTC)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// A station is an open station with its stored lists.
type station struct {
	*appliancetest.Station
	keeper *worklist.Keeper
	log    bytes.Buffer
}

func create(t testing.TB) appliance.Options {
	return appliancetest.Create(t, appliancetest.Options{Mint: mint, Now: func() time.Time { return begun }, Level: register.MaxLevel()})
}

func open(t testing.TB, o appliance.Options, program string) *station {
	s := &station{Station: appliancetest.Open(t, o)}
	log := slog.New(slog.NewTextHandler(&s.log, nil))
	s.keeper = worklist.NewKeeper(s.App, factstore.Open(context.Background(), s.App.Store(), o.Dir, program, log), log)
	s.App.OnNight(s.keeper.Verify)
	return s
}

func (s *station) close() {
	must(0, s.keeper.Close())
	must(0, s.App.Close())
}

func fileOf(o appliance.Options) string { return filepath.Join(o.Dir, inventory.FactsDir, "worklists") }

// write appends entries, as part of the operation op unless that is 0, without checking any rule. It returns the
// last sequence number.
func (s *station) write(op uint64, entries ...population.Entry) uint64 {
	for some := range slices.Chunk(entries, population.MaxCommandEntries) {
		must(s.App.Store().Update(context.Background(), func(tx *store.Tx) error {
			for _, e := range some {
				kind, version, body, err := population.EncodeBody(tx.GenesisMint(), e)
				if err == nil {
					_, err = tx.Add(journal.Draft{Envelope: journal.Envelope{Kind: uint16(kind), Version: version, At: begun.Unix(), Trusted: true, Op: journal.Seq(op)}, Body: body})
				}
				if err != nil {
					return err
				}
			}
			return nil
		}))
	}
	head, _ := s.App.Store().Head()
	return uint64(head)
}

// lists returns the lists, and the number of rows that it took to get them.
func (s *station) lists() (l *worklist.Lists, rows int) {
	s.View(func(v *register.View) { l, rows = must(s.keeper.Lists(v)), v.RowsRead() })
	return l, rows
}
