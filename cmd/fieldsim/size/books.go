package size

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/replicationtest"
)

// Books is a directory of cached batches for synthetic stations. Each book is determined by its
// station number, Persons and Months, and is generated once.
type Books struct {
	Dir     string
	Persons int // population of each commune on 1 January 2026
	Months  int // months of events from that day
}

// book is the journal of one station.
type book struct {
	Persons int // final population, according to the generator
	Batches [][]byte
}

// unitOf returns the unit code of station n's synthetic commune.
func unitOf(n int) uint32 { return 90000 + uint32(n) }

// sender returns station n with an empty journal.
func sender(n int) *replicationtest.Station {
	s := replicationtest.NewStation(journal.Station(n), 1)
	s.SetGenesis(s.Origin.Mint, fmt.Sprint(unitOf(n)), time.Unix(s.Genesis.Created, 0))
	return s
}

func (b Books) file(n int) string {
	return filepath.Join(b.Dir, fmt.Sprintf("%d-%d-%d.book", b.Persons, b.Months, n))
}

// Generate generates the missing books for stations 1 to stations.
func (b Books) Generate(ctx context.Context, stations int) error {
	if err := os.MkdirAll(b.Dir, 0o700); err != nil {
		return err
	}
	for n := 1; n <= stations && ctx.Err() == nil; n++ {
		_, err := os.Stat(b.file(n))
		if errors.Is(err, fs.ErrNotExist) {
			err = b.write(n)
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// commune returns station n with an empty journal, and its commune before any event.
func (b Books) commune(n int) (*replicationtest.Station, *synthetic.Commune) {
	s := sender(n)
	return s, synthetic.New(synthetic.Options{Seed: int64(n), Persons: b.Persons, Mint: population.Mint(s.Origin.Mint), Unit: unitOf(n)})
}

func (b Books) write(n int) error {
	s, c := b.commune(n)
	var made book
	var sent journal.Seq
	for _, entries := range contacts(c, b.Months) {
		if err := s.Write(entries...); err != nil {
			return err
		}
		for head, _ := s.Head(journal.LaneRegister); sent < head; {
			raw, last, err := s.Batch(journal.LaneRegister, sent+1, 0)
			if err != nil {
				return err
			}
			made.Batches, sent = append(made.Batches, raw), last
		}
	}
	made.Persons = c.PersonCount()
	var buf bytes.Buffer
	if err := gob.NewEncoder(&buf).Encode(made); err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, b.file(n), buf.Bytes(), 0o600)
}

// contacts returns the entries that a station sends per connection: first its whole book, then
// one month at a time.
func contacts(c *synthetic.Commune, months int) [][]population.Entry {
	first := c.SetupEntries()
	for _, h := range c.Households {
		first = append(first, h)
	}
	if months == 0 {
		return [][]population.Entry{first}
	}
	all := [][]population.Entry{append(first, c.ContraceptionEntries()...)}
	for p := population.PeriodOf(c.Options().Start); len(all) <= months; p = p.Next() {
		var month []population.Entry
		for _, e := range append(c.GenerateMonth(p), c.HealthEvents(p)...) {
			month = append(month, e.Entry)
		}
		all = append(all, month)
	}
	return all
}

func (b Books) read(n int) (made book, err error) {
	raw, err := os.ReadFile(b.file(n))
	if err != nil {
		return made, err
	}
	err = gob.NewDecoder(bytes.NewReader(raw)).Decode(&made)
	return made, err
}
