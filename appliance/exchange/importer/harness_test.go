package importer_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/appliancetest"
)

const mint = population.Mint(12)

var (
	start = time.Date(2027, 1, 5, 2, 0, 0, 0, time.UTC)
	today = population.Date{Year: 2027, Month: 1, Day: 5}
)

type station struct{ *appliancetest.Station }

// newStation is a station with a head (user 1) and an officer (user 2).
func newStation(t testing.TB) *station {
	t.Helper()
	st := &station{appliancetest.New(t, appliancetest.Options{Mint: mint, Now: func() time.Time { return start }, Built: start})}
	st.AddUsers()
	return st
}

func (s *station) options() importer.Options {
	return importer.Options{Registrar: s.App.Registrar(), Store: s.App.Store(), Actor: 2, Source: "a0.csv", Unit: 23764}
}

func read(t testing.TB, csv string) *importer.Book {
	t.Helper()
	b, err := importer.Read(bytes.NewReader([]byte(csv)), importer.ReadOptions{Today: today})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func (s *station) run(b *importer.Book, o importer.Options) *importer.Result {
	s.T.Helper()
	r, err := importer.Run(context.Background(), b, o)
	if err != nil {
		s.T.Fatal(err)
	}
	return r
}

// members counts the persons in the book, by area.
func (s *station) members() (n int) {
	s.View(func(v *register.View) {
		for _, a := range v.Areas() {
			for _, h := range v.HouseholdsOf(a.ID) {
				n += len(v.Members(h.ID))
			}
		}
	})
	return n
}
