package main

import (
	"fmt"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
)

// workload is data for a station to send: journal records, and the same data as JSON lines for
// the HTTPS peer.
type workload struct {
	name    string
	records []journal.Record
	json    []byte
}

// recordBuilder turns entries into records as a registrar does.
type recordBuilder struct {
	mint population.Mint
	at   time.Time
	seq  journal.Seq
	op   journal.Seq
	key  uint64
}

func (m *recordBuilder) add(w *workload, e population.Entry) error {
	kind, version, body, err := population.EncodeBody(m.mint, e)
	if err != nil {
		return fmt.Errorf("%T: %w", e, err)
	}
	m.seq++
	m.key++
	env := journal.Envelope{
		Trusted: true, At: m.at.Unix(), Kind: uint16(kind), Version: version, Actor: 2, Device: 1, DeviceSeq: m.key, Op: m.op,
	}
	w.records = append(w.records, journal.Record{Seq: m.seq, Head: env.Append(nil), Body: body})
	line, err := population.MarshalEntry(e)
	if err != nil {
		return err
	}
	w.json = fmt.Appendf(w.json, `{"seq":%d,"at":%q,"actor":2,"key":"1:%d","entry":%s}`+"\n", m.seq, m.at.Format(time.RFC3339), m.key, line)
	return nil
}

// firstSync returns workload a: the import of a commune's whole register.
func (m *recordBuilder) firstSync(c *synthetic.Commune) (workload, error) {
	w := workload{name: "a"}
	var entries []population.Entry
	for _, a := range c.Areas {
		entries = append(entries, a)
	}
	for _, u := range c.Users {
		entries = append(entries, u)
	}
	for _, e := range entries {
		m.at = m.at.Add(40 * time.Second)
		if err := m.add(&w, e); err != nil {
			return w, err
		}
	}
	begun := population.OperationBegun{What: "import", Source: "so-A0.csv", Digest: make([]byte, 32), Rows: uint32(c.PersonCount())}
	if err := m.add(&w, begun); err != nil {
		return w, err
	}
	m.op = m.seq
	for i, h := range c.Households {
		if i%64 == 0 { // a group commit
			m.at = m.at.Add(time.Second)
		}
		if err := m.add(&w, h); err != nil {
			return w, err
		}
	}
	op := m.op
	m.op = 0
	return w, m.add(&w, population.OperationEnded{Operation: uint64(op), Taken: uint32(len(c.Households))})
}

// changes returns the next n changes after the first registration, timed within working hours.
func (m *recordBuilder) changes(name string, c *synthetic.Commune, period *population.Period, left *[]synthetic.Event, n int) (workload, error) {
	w := workload{name: name}
	for len(w.records) < n {
		if len(*left) == 0 {
			*left = c.GenerateMonth(*period)
			*period = period.Next()
			continue
		}
		e := (*left)[0]
		*left = (*left)[1:]
		m.at = m.at.Add(time.Duration(3+7*(m.seq%11)) * time.Minute).Add(time.Duration(m.seq*37%60) * time.Second)
		if m.at.Hour() >= 17 {
			m.at = m.at.Add(15 * time.Hour)
		}
		if err := m.add(&w, e.Entry); err != nil {
			return w, err
		}
	}
	return w, nil
}

// newWorkloads returns the workloads of one synthetic commune: a is the first sync, b a day of
// 10 changes, and c a month of 300.
func newWorkloads(seed int64, flavour synthetic.Region, persons int) (all []workload, err error) {
	c := synthetic.New(synthetic.Options{Seed: seed, Persons: persons, Flavour: flavour, Errors: synthetic.TypicalErrorRates()})
	m := &recordBuilder{mint: c.Options().Mint, at: time.Date(2026, 1, 5, 8, 0, 0, 0, time.UTC)}
	a, err := m.firstSync(c)
	if err != nil {
		return nil, err
	}
	period := population.PeriodOf(c.Options().Start)
	var left []synthetic.Event
	m.at = time.Date(2026, 2, 2, 8, 0, 0, 0, time.UTC)
	b, err := m.changes("b", c, &period, &left, 10)
	if err != nil {
		return nil, err
	}
	month, err := m.changes("c", c, &period, &left, 300)
	return []workload{a, b, month}, err
}
