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
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/cmd/fieldsim/history"
	"tramxa/replication/replicationtest"
)

// Books is a directory of cached batches for synthetic stations. Each book is determined by its
// station number, Persons, and Months or Years, and is generated once.
type Books struct {
	Dir     string
	Persons int // population of each commune on 1 January 2026
	Months  int // months of events from that day
	Years   int // if not 0, the books are those of package history, and begin with Persons
}

// book is the journal of one station.
type book struct {
	Persons int // final population, according to the generator
	Batches [][]byte
	Late    [][]byte // with Years: further batches, each with one answer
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
	if b.Years > 0 {
		return filepath.Join(b.Dir, fmt.Sprintf("%d-%dy-%d-%d.book", b.Persons, b.Years, history.LastYear(), n))
	}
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
	return s, synthetic.New(b.options(s))
}

func (b Books) options(s *replicationtest.Station) synthetic.Options {
	n := int(s.Origin.Station)
	return synthetic.Options{Seed: int64(n), Persons: b.Persons, Mint: population.Mint(s.Origin.Mint), Unit: unitOf(n)}
}

// appendBatches appends the batches of the records after sent to list.
func appendBatches(list *[][]byte, s *replicationtest.Station, sent journal.Seq) error {
	for head, _ := s.Head(journal.LaneRegister); sent < head; {
		raw, last, err := s.Batch(journal.LaneRegister, sent+1, 0)
		if err != nil {
			return err
		}
		*list, sent = append(*list, raw), last
	}
	return nil
}

func (b Books) ofMonths(n int) (made book, _ error) {
	s, c := b.commune(n)
	for _, entries := range contacts(c, b.Months) {
		sent, _ := s.Head(journal.LaneRegister)
		if err := errors.Join(s.Write(entries...), appendBatches(&made.Batches, s, sent)); err != nil {
			return made, err
		}
	}
	made.Persons = c.PersonCount()
	return made, nil
}

func (b Books) ofYears(n int) (made book, _ error) {
	s := sender(n)
	add := func(list *[][]byte, commands ...history.Command) error {
		sent, _ := s.Head(journal.LaneRegister)
		for _, d := range slices.Concat(commands...) {
			s.Append(journal.LaneRegister, d.Envelope, d.Body)
		}
		return appendBatches(list, s, sent)
	}
	h, err := history.Generate(b.options(s), b.Years, func(year []history.Command) error { return add(&made.Batches, year...) })
	if err != nil {
		return made, err
	}
	for _, a := range h.Late {
		err = errors.Join(err, add(&made.Late, a.Command))
	}
	made.Persons = h.PersonCount()
	return made, err
}

func (b Books) write(n int) error {
	generate := b.ofMonths
	if b.Years > 0 {
		generate = b.ofYears
	}
	made, err := generate(n)
	if err != nil {
		return err
	}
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
