// Package provincetest loads a synthetic province (synthetic.NewProvince) into a real
// single-node hub, for tests. The stations keep their journals in memory and pass signed
// batches directly to the hub. Their entries are not validated.
package provincetest

import (
	"bytes"
	"cmp"
	"context"
	"net"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	_ "tramxa/appliance/synthetic/testenv" // speeds up the importing tests
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/replicationtest"
)

// Fixture is a synthetic province and its hub. It is closed when the test ends.
type Fixture struct {
	*synthetic.Province
	Hub      *hub.Hub
	Stations []*replicationtest.Station // in the order of Places

	Batch   int    // maximum records per batch; 0 for the default
	OnBatch func() // called after each batch; may be nil

	t    testing.TB
	now  atomic.Int64
	next []int         // index of the next act, by place
	sent []journal.Seq // by place
}

// New returns a fixture whose hub has received all records of a new synthetic province.
func New(t testing.TB, o synthetic.ProvinceOptions) *Fixture {
	t.Helper()
	w := Open(t, synthetic.NewProvince(o))
	w.RunUntil(w.Today)
	return w
}

// Open returns a fixture whose hub runs at the highest data level and has the units and
// stations of p, but no records.
func Open(t testing.TB, p *synthetic.Province) *Fixture {
	t.Helper()
	w := &Fixture{Province: p, t: t, next: make([]int, len(p.Places)), sent: make([]journal.Seq, len(p.Places))}
	w.SetDay(p.First.First())
	w.openHub(nil)
	var units []fsm.UnitRow
	for _, place := range p.Places {
		s := replicationtest.NewStation(journal.Station(place.Station), 1)
		s.SetGenesis(place.Station, place.Code(), w.Now())
		w.must(w.Hub.RegisterStation(t.Context(), s.Registration(), "Trạm y tế "+place.Name))
		w.Stations = append(w.Stations, s)
		units = append(units, fsm.UnitRow{Code: place.Code(), Kind: place.Kind, Name: place.Name, Province: synthetic.ProvinceCode, From: p.First.First().String()})
	}
	w.must(w.Hub.AddUnits(t.Context(), units))
	return w
}

func (w *Fixture) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// openHub starts a hub, which is restored from the snapshot unless that is nil.
func (w *Fixture) openHub(snapshot []byte) {
	dir := w.t.TempDir()
	ca, err := identity.CreateCA(filepath.Join(dir, "ca.key"))
	w.must(err)
	node, err := ca.CreateNode(dir, "n1", time.Now())
	w.must(err)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	w.must(err)
	peers := []hub.Peer{{ID: "n1", Raft: l.Addr().String(), Link: "127.0.0.1:1"}}
	if snapshot != nil {
		_, err := hub.SeedNode(hub.SeedOptions{Dir: dir, Peers: peers, Lineage: hub.Lineage{1}}, bytes.NewReader(snapshot))
		w.must(err)
	}
	const quick = 50 * time.Millisecond // a single node never loses leadership
	w.Hub, err = hub.Open(hub.Options{Dir: dir, Node: node, Listener: l, Peers: peers,
		Bootstrap: snapshot == nil, Timeouts: hub.Timeouts{Heartbeat: quick, Election: quick, Lease: quick, Commit: 5 * time.Millisecond},
		BlockCache: 16 << 20, IndexCache: 8 << 20, ValueLogFile: 32 << 20, LogSegment: 4 << 20, Reserve: 64 << 20, Ballast: 1 << 20,
		WatchDisk: -1, ProposeTimeout: time.Minute, RolloutEvery: time.Second, Now: w.Now})
	w.must(err)
	w.t.Cleanup(func() { _ = w.Hub.Close() }) // a test may have closed it
	ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Minute)
	defer cancel()
	for fold := uint32(0); fold < uint32(register.MaxLevel()) || !w.Hub.IsLeader(); time.Sleep(5 * time.Millisecond) {
		w.must(cmp.Or(ctx.Err(), w.Hub.View(func(v *fsm.View) (err error) {
			fold, err = v.FoldVersion()
			return err
		})))
	}
}

// Now returns the simulated time of the hub and stations. Only SetDay and RunUntil change it.
func (w *Fixture) Now() time.Time { return time.Unix(w.now.Load(), 0) }

// SetDay sets the clock to nine in the morning of a day in Vietnam.
func (w *Fixture) SetDay(d population.Date) { w.now.Store(int64(d.Days())*86400 + 2*3600) }

// RunUntil makes each station write and send its synthetic entries up to the given day. All but those
// that simulate being offline then contact the hub, and the clock stays on that day.
func (w *Fixture) RunUntil(until population.Date) {
	w.t.Helper()
	for i, p := range w.Places {
		station, first := journal.Station(p.Station), w.next[i]
		for ; w.next[i] < len(p.Commands) && p.Commands[w.next[i]].Day.Days() <= until.Days(); w.next[i]++ {
			a := p.Commands[w.next[i]]
			w.SetDay(a.Day)
			if a.Sign != 0 {
				w.send(i)
				w.must(w.Hub.Register(station, func(book *register.View) (err error) {
					a.Entries, err = a.SignReport(book)
					return err
				}))
			}
			w.write(i, a.Entries)
		}
		if w.next[i] > first {
			w.send(i)
			w.Hello(station)
		}
		w.SetDay(until)
		if p.Conduct != synthetic.Silent {
			w.Hello(station)
		}
	}
}

// Write makes a station write entries and send them to the hub.
func (w *Fixture) Write(station journal.Station, entries ...population.Entry) {
	w.t.Helper()
	w.write(int(station)-1, entries)
	w.send(int(station) - 1)
}

// AddSigners creates the users that Sign needs in a book that a test has written itself.
func (w *Fixture) AddSigners(station journal.Station) {
	w.Write(station, population.UserCreated{Number: 1, Login: "huong", Name: "Nguyễn Thị Hương", Role: population.RoleHead},
		population.UserCreated{Number: 2, Login: "nam", Name: "Trần Văn Nam", Role: population.RoleOfficer})
}

// Sign makes a station sign the next edition of each period's report and send it to the hub.
func (w *Fixture) Sign(station journal.Station, periods ...report.Months) {
	for _, m := range periods {
		var e population.ReportSigned
		w.must(w.Hub.Register(station, func(book *register.View) (err error) {
			e, err = synthetic.NextEdition(book, m, population.DateOf(w.Now().UTC()))
			return err
		}))
		w.Write(station, e)
	}
}

// Hello makes a station contact the hub.
func (w *Fixture) Hello(station journal.Station) {
	w.t.Helper()
	s := w.Stations[station-1]
	seq, hash := s.Head(journal.LaneRegister)
	_, err := w.Hub.Hello(w.t.Context(), link.Hello{ProtocolMin: 1, ProtocolMax: 1, Station: station, Epoch: 1, Install: [16]byte{1},
		ClockTrusted: true, Clock: w.now.Load(), Heads: []link.Head{{Seq: seq, Hash: link.HashPrefixOf(hash)}}, PeerKey: s.Registration().PublicKey})
	w.must(err)
}

func (w *Fixture) write(i int, entries []population.Entry) {
	s := w.Stations[i]
	head, _ := s.Head(journal.LaneRegister)
	for _, e := range entries {
		kind, version, body, err := population.EncodeBody(population.Mint(s.Origin.Mint), e)
		w.must(err)
		s.Append(journal.LaneRegister, journal.Envelope{Class: journal.Class(population.SensitivityClass(e)), Trusted: true, At: w.now.Load(),
			Kind: uint16(kind), Version: version, Actor: 1, Device: 1, DeviceSeq: uint64(head) + 1}, body)
	}
}

func (w *Fixture) send(i int) {
	for head, _ := w.Stations[i].Head(journal.LaneRegister); w.sent[i] < head; {
		b, last, err := w.Stations[i].Batch(journal.LaneRegister, w.sent[i]+1, w.Batch)
		w.must(err)
		v, err := w.Hub.Submit(w.t.Context(), b)
		if err != nil || v.Kind != link.ResultAccepted {
			w.t.Fatalf("station %d, records up to %d: %v, %v", i+1, last, v.Kind, err)
		}
		w.sent[i] = last
		if w.OnBatch != nil {
			w.OnBatch()
		}
	}
}
