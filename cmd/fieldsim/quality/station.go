package quality

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/clock"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic"
)

// A book is a test station into which the register with the planted errors was imported.
type book struct {
	*appliance.Station
	now atomic.Int64
	ids [][]population.ID // record ID of each row, by household and member; 0: not imported
}

const head = 1 // the user who writes

func importBook(ctx context.Context, dir string, w *scenario) (*book, error) {
	o := w.commune.Options()
	b := &book{}
	b.at(o.Start.AddDays(10))
	// The station distrusts earlier times and would refuse to close a month.
	now := func() time.Time { return time.Unix(max(b.now.Load(), clock.Earliest.Unix()), 0) }
	keys := filepath.Join(dir, "keys", "station.key")
	data := filepath.Join(dir, "station")
	if _, err := appliance.Init(store.InitOptions{Dir: data, KeyFile: keys, Station: 1, Mint: 1, Unit: fmt.Sprintf("%05d", o.Unit), Now: now()}); err != nil {
		return nil, err
	}
	var err error
	if b.Station, err = appliance.Open(ctx, appliance.Options{Dir: data, KeyFile: keys, Now: now, Reserve: 1, Ballast: -1}); err != nil {
		return nil, err
	}
	err = b.write(ctx, 0, population.UserCreated{Number: head, Login: "lan", Name: "Trần Thị Lan", Role: population.RoleHead})
	if err == nil {
		err = b.load(ctx, w)
	}
	if err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return b, nil
}

// at sets the station's clock to noon of a day.
func (b *book) at(day population.Date) { b.now.Store(int64(day.Days())*86400 + 5*3600) }

func (b *book) write(ctx context.Context, actor uint32, e population.Entry) error {
	a, err := b.Registrar().Record(ctx, actor, registrar.Command{Entries: []population.Entry{e}, ConfirmAll: "thử"})
	if err == nil && a.Status != registrar.StatusRecorded {
		err = fmt.Errorf("%v is %s: %+v", e.Kind(), a.Status, a.Findings)
	}
	return err
}

func (b *book) load(ctx context.Context, w *scenario) error {
	var csv bytes.Buffer
	if _, _, err := w.commune.WriteCSV(&csv, synthetic.CSVOptions{}); err != nil {
		return err
	}
	day, _ := b.Clock().Today()
	file, err := importer.Read(&csv, importer.ReadOptions{Today: day, Date: w.commune.Options().Start})
	if err != nil {
		return err
	}
	_, err = importer.Run(ctx, file, importer.Options{Registrar: b.Registrar(), Store: b.Store(), Actor: head, Source: "so-A0.csv", Unit: w.commune.Options().Unit})
	if err != nil {
		return err
	}
	return b.View(ctx, func(v *register.View) error {
		b.find(v, w)
		return v.Err()
	})
}

// find maps each row to its imported record, even if the name was misread.
func (b *book) find(v *register.View, w *scenario) {
	area := make(map[population.ID]population.ID)
	for _, a := range w.commune.Areas {
		area[a.ID] = v.AreaByNumber(a.Number)
	}
	for i, h := range w.commune.Households {
		ids := make([]population.ID, len(h.Members))
		left := v.Members(v.HouseholdAt(area[h.Area], h.Number))
		for _, same := range []func(p *population.Person, j int) bool{
			func(p *population.Person, j int) bool {
				return population.StrictNameKey(p.Name) == population.StrictNameKey(w.lines[i][j].said) && p.Born == h.Members[j].Born
			},
			func(p *population.Person, j int) bool { // the import dropped the date
				return population.StrictNameKey(p.Name) == population.StrictNameKey(w.lines[i][j].said) && p.Born.IsZero()
			},
			func(p *population.Person, j int) bool {
				return p.Born == h.Members[j].Born && p.Sex == h.Members[j].Sex
			},
		} {
			for j := range h.Members {
				for k, id := range left {
					if ids[j] == 0 && id != 0 && same(v.Person(id), j) {
						ids[j], left[k] = id, 0
					}
				}
			}
		}
		b.ids = append(b.ids, ids)
	}
}
