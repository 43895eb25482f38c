package replicationtest

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
)

type linkServer struct {
	stop context.CancelFunc
	done chan struct{}
}

func (n *Node) startLinkServer(t testing.TB, h *hub.Hub) *linkServer {
	t.Helper()
	node, addr := n.o.Node, n.link
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	o := link.HubOptions{TLS: identity.ServerTLS(node, h.IsStationKey), Intake: h, Archive: h, Releases: h.Releases, Province: h, Mailboxes: h.Mail}
	if n.tune != nil {
		n.tune(h, node, &o)
	}
	end, err := link.NewHub(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	d := &linkServer{cancel, make(chan struct{})}
	go func() {
		defer close(d.done)
		if err := end.Serve(ctx, ln); err != nil {
			t.Errorf("links at %s: %v", addr, err)
		}
	}()
	return d
}

func (d *linkServer) close() {
	if d != nil {
		d.stop()
		<-d.done
	}
}

// Outbox implements spoke.Outbox for a Station's register lane.
type Outbox struct {
	*Station
	o *Oracle

	mu    sync.Mutex
	acked journal.Seq
}

var _ spoke.Outbox = (*Outbox)(nil)

// Outbox returns an Outbox for s with its cursor at 0.
func (w *Cluster) Outbox(s *Station) *Outbox { return &Outbox{Station: s, o: w.Oracle} }

// Head returns the sequence and chain hash of the last record.
func (b *Outbox) Head() (journal.Seq, journal.Hash) { return b.Station.Head(journal.LaneRegister) }

// HashAt returns the chain hash at a sequence up to the head.
func (b *Outbox) HashAt(at journal.Seq) (journal.Hash, error) {
	if head, _ := b.Head(); at > head {
		return journal.Hash{}, journal.ErrNotFound
	}
	return b.Station.HashAt(journal.LaneRegister, at), nil
}

// Read calls fn for each record, starting at the sequence from.
func (b *Outbox) Read(ctx context.Context, from journal.Seq, fn func(journal.Record) error) error {
	b.Station.mu.Lock()
	recs := b.lanes[journal.LaneRegister].records
	b.Station.mu.Unlock()
	for _, r := range recs[min(int(from)-1, len(recs)):] {
		if err := fn(r); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// Wait blocks until the station has a record beyond the sequence after.
func (b *Outbox) Wait(ctx context.Context, after journal.Seq) error {
	for tick := time.NewTicker(5 * time.Millisecond); ; {
		if head, _ := b.Head(); head > after {
			tick.Stop()
			return nil
		}
		select {
		case <-ctx.Done():
			tick.Stop()
			return ctx.Err()
		case <-tick.C:
		}
	}
}

// Acked returns the cursor.
func (b *Outbox) Acked() journal.Seq {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.acked
}

// SetAcked advances the station's cursor and records the acknowledgment for Cluster.Check to verify.
func (b *Outbox) SetAcked(_ context.Context, seq journal.Seq, _ journal.Hash, _ time.Time) error {
	b.mu.Lock()
	b.acked = seq
	b.mu.Unlock()
	if b.o != nil { // a zero Cluster has none
		b.o.acknowledged(b.Station, seq)
	}
	return nil
}

// maxUnacked bounds a station's unacknowledged records under load, so that a slow machine can catch up.
const maxUnacked = 150

// StartLinkLoad makes every station write records and send them over a real link. The returned function
// ends the writing, waits until all records are acknowledged, and closes the links.
func (w *Cluster) StartLinkLoad() (stop func()) {
	w.T.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	writing, enough := context.WithCancel(ctx)
	var writers, spokes sync.WaitGroup
	var boxes []*Outbox
	for _, s := range w.Stations {
		box := w.Outbox(s)
		boxes = append(boxes, box)
		sp, err := w.spoke(box)
		if err != nil {
			w.T.Fatal(err)
		}
		spokes.Go(func() { _ = sp.Run(ctx) }) // returns when ctx is done
		writers.Go(func() {
			for writing.Err() == nil {
				if head, _ := box.Head(); head < box.Acked()+maxUnacked {
					if err := s.AppendSynthetic(3); err != nil {
						w.T.Error(err)
					}
				}
				time.Sleep(15 * time.Millisecond)
			}
		})
	}
	return func() {
		enough()
		writers.Wait()
		for end := time.Now().Add(Timeout); ; time.Sleep(10 * time.Millisecond) {
			behind := 0
			for _, b := range boxes {
				if head, _ := b.Head(); b.Acked() < head {
					behind++
				}
			}
			if behind == 0 {
				break
			}
			if time.Now().After(end) {
				w.T.Errorf("%d stations are still behind", behind)
				break
			}
		}
		cancel()
		spokes.Wait()
	}
}

func (w *Cluster) spoke(box *Outbox) (*spoke.Spoke, error) {
	s := box.Station
	conf, err := identity.ClientTLS(identity.ClientOptions{Station: s.Origin.Station, Key: s.Key, Pin: w.Nodes[0].o.Node.Pin, Metered: true})
	if err != nil {
		return nil, err
	}
	var addresses []string
	for _, p := range w.Nodes[0].o.Peers {
		addresses = append(addresses, p.Link)
	}
	return spoke.New(spoke.Options{Outbox: box, Origin: s.Origin, Secret: s.Secret, Signer: s.Key,
		Dialer: &link.Dialer{TLS: conf, HandshakeTimeout: 15 * time.Second, ResponseTimeout: 15 * time.Second}, Addresses: addresses,
		Install: [16]byte{1}, Boot: [8]byte{byte(s.Origin.Station)}, App: "test",
		MinBackoff: 20 * time.Millisecond, MaxBackoff: 200 * time.Millisecond, StoppedRetry: time.Second})
}
