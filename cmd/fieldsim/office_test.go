//go:build e2e

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/store/inventory"
	"tramxa/replication/stationfiles/mirror"
	"tramxa/service/node/uplink"
)

// office holds a station's data outside the journal: a slip and an access log.
type office struct {
	t      *testing.T
	mirror *mirror.Mirror
	slips  *slip.Store
	rand   *rand.Rand

	mu  sync.Mutex
	log []journal.Record
}

func newOffice(t *testing.T, metered bool) *office {
	o := &office{t: t, rand: rand.New(rand.NewPCG(1, 2))}
	dir, key := t.TempDir(), make([]byte, 32)
	inv := inventory.New(nil, dir, key)
	var err error
	o.slips, err = slip.Open(slip.Options{Dir: dir, Key: key, Ledger: inv})
	o.check(err)
	o.mirror, err = mirror.New(mirror.Options{Key: key, Store: mirror.InventoryStore(inv, dir), AccessLog: o, StateFile: filepath.Join(dir, mirror.StateFileName),
		Metered: func() bool { return metered }, SendAt: uplink.FileSchedule(61, metered, clock.New(clock.Options{})), Now: time.Now})
	o.check(err)
	return o
}

func (o *office) check(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

// work views a household and its members, and types row i of n. The slip is approved after the last.
func (o *office) work(i, n int) {
	const mint = 52_000_135
	home := uint32(1000 + o.rand.IntN(30_000))
	for j, what := range []string{"list", "household", "person", "health"} {
		look := appliance.AccessEvent{What: what}
		if j > 0 {
			look.Of = population.NewID(mint, home+uint32(min(j, 2)))
		}
		body, err := look.Body()
		o.check(err)
		at := time.Now().Unix() - int64(120-30*j+o.rand.IntN(30))
		o.check(o.Merge(o.t.Context(), []journal.Draft{{Envelope: journal.Envelope{Trusted: true, At: at, Kind: appliance.KindAccess, Version: 1, Actor: 2}, Body: body}}))
	}
	date := []string{fmt.Sprintf("%02d/02/2027", 1+o.rand.IntN(28))}
	row := slip.Row{Ref: strconv.FormatInt(time.Now().UnixNano()+o.rand.Int64N(1e9), 36) + "-0", Table: []int{1, 7, 3, 7, 11}[i%5], Values: map[string][]string{
		"ho": {population.NewID(mint, home+1).String()}, "nguoi": {population.NewID(mint, home+2).String()}, "date": date, "place": {"1"}}}
	switch row.Table {
	case 1:
		delete(row.Values, "date")
		row.Values["child.name"] = []string{[]string{"Rơ Châm H'Linh", "Nguyễn Gia Huy"}[i/5%2]}
		row.Values["child.born"], row.Values["child.sex"], row.Values["child.ethnicity"], row.Values["order"] = date, []string{"female"}, []string{"10"}, []string{"2"}
	case 7:
		row.Values["method"], row.Values["children"] = []string{strconv.Itoa(1 + o.rand.IntN(6))}, []string{"2"}
	}
	k := slip.Key{Area: population.NewID(mint, 7), Month: population.PeriodOf(population.Date{Year: 2027, Month: 2, Day: 1})}
	_, err := o.slips.Put(k, 2, row)
	o.check(err)
	if i < n-1 {
		return
	}
	_, err = o.slips.SetState(k, 2, slip.HandedIn, "")
	o.check(err)
	_, err = o.slips.Approve(k, 2, func(slip.Slip) (uint64, error) { return 31_415, nil }, func(s slip.Slip, _ uint64) (taken []string, err error) {
		for _, r := range s.Rows {
			taken = append(taken, r.Ref)
		}
		return taken, nil
	})
	o.check(err)
}

func (o *office) Head() (journal.Seq, journal.Hash) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return journal.Seq(len(o.log)), journal.Hash{}
}

func (o *office) Read(_ context.Context, from journal.Seq, fn func(journal.Record) error) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, r := range o.log[from-1:] {
		if err := fn(r); err != nil {
			return err
		}
	}
	return nil
}

func (o *office) Merge(_ context.Context, drafts []journal.Draft) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, d := range drafts {
		o.log = append(o.log, journal.Record{Seq: journal.Seq(len(o.log) + 1), Head: d.Envelope.Append(nil), Body: d.Body})
	}
	return nil
}
