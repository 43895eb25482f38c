package worklist_test

import (
	"bytes"
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/factstore"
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
	s.App.AddDerived(s.keeper)
	return s
}

func (s *station) close() {
	must(0, s.keeper.Close())
	must(0, s.App.Close())
}

func fileOf(o appliance.Options) string { return filepath.Join(o.Dir, inventory.FactsDir, "worklists") }

// lists returns the lists, and the number of rows that it took to get them.
func (s *station) lists() (l *worklist.Lists, rows int) {
	s.View(func(v *register.View) { l, rows = must(s.keeper.Lists(v)), v.RowsRead() })
	return l, rows
}
