package appliance_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/appliance/synthetic/muddletest"
)

// TestSharedTerritoryEqualsFolded compares the Territory that views share with one folded from the entries,
// after changes, annulments, discarded commands, and records from a clock that was ahead.
func TestSharedTerritoryEqualsFolded(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 3, 5, 2, 0, 0, 0, time.UTC)
	discarded := errors.New("discarded")
	for seed := range uint64(3) {
		s := appliancetest.New(t, appliancetest.Options{Now: func() time.Time { return now }, Level: register.MaxLevel()})
		m, rng := muddletest.New(seed, 12, 3), rand.New(rand.NewPCG(seed, 1))
		s.AddUsers()
		opening := m.Opening()
		s.WriteUnchecked(0, opening...)
		write := func(at time.Time, e population.Entry, result error) {
			_, err := s.App.Store().Update(t.Context(), func(tx *store.Tx) error {
				kind, version, body, err := population.EncodeBody(tx.GenesisMint(), e)
				if err == nil {
					_, err = tx.Add(journal.Draft{Envelope: journal.Envelope{At: at.Unix(), Trusted: true, Kind: uint16(kind), Version: version}, Body: body})
				}
				tx.View().Territory()
				return errors.Join(err, result)
			})
			if err != nil && !errors.Is(err, discarded) {
				t.Fatal(err)
			}
		}
		shared := 0
		for step := range 60 {
			area := opening[rng.IntN(3)].(population.AreaDefined)
			area.Hamlet = fmt.Sprint("Thôn ", step)
			switch head, _ := s.App.Store().Head(); rng.IntN(12) {
			case 0:
				write(now, area, nil)
			case 1:
				write(now, area, discarded)
			case 2:
				write(now, population.HamletDefined{Name: area.Hamlet, Areas: []population.ID{area.ID}, Date: muddletest.Start.Last()}, nil)
			case 3:
				write(now.AddDate(step/45, 0, 0), population.UserChanged{Number: 2, Name: "Nam", Role: population.RoleCollaborator, Areas: []population.ID{area.ID}}, nil)
			case 4:
				write(now, population.Annulment{First: uint64(head), Last: uint64(head)}, nil)
			default:
				write(now, population.InformationChanged{Person: population.NewID(12, 5), Date: muddletest.Start.Last(), Period: muddletest.Start,
					Changed: []population.Field{population.FieldName}, To: population.Facts{Name: "Lê An"}}, nil)
			}
			var cached, folded int
			s.View(func(v *register.View) {
				got := v.Territory()
				cached = v.RowsRead()
				s.View(func(v *register.View) {
					v.UseTerritoryCache(nil)
					if want := v.Territory(); !reflect.DeepEqual(got, want) {
						t.Fatalf("seed %d, step %d: got the territory %+v, want %+v", seed, step, got, want)
					}
					folded = v.RowsRead()
				})
			})
			if cached < folded/2 {
				shared++
			}
		}
		if shared < 15 {
			t.Errorf("seed %d: got %d views that shared the territory, want at least 15", seed, shared)
		}
	}
}
