package size

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/service/node/control"
)

// loading is the step in which stations send their books.
type loading struct {
	*cluster
	mu   sync.Mutex
	row  *Row
	last time.Time // when the hub last accepted a batch
}

// load sends all books to the hub and waits until every node has applied them.
func (c *cluster) load(ctx context.Context, r *Row) error {
	_, before, err := c.settled(ctx)
	if err != nil {
		return err
	}
	if err := c.enrol(ctx); err != nil {
		return err
	}
	l := &loading{cluster: c, row: r, last: time.Now()}
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	next := make(chan int, c.Stations)
	for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(c.Stations) { // key order would flatter the database
		next <- i + 1
	}
	close(next)
	var senders sync.WaitGroup
	for range c.Concurrency {
		senders.Go(func() {
			for n := range next {
				if err := l.station(ctx, n); err != nil {
					fail(fmt.Errorf("station %d: %w", n, err))
					return
				}
			}
		})
	}
	senders.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	_, after, err := c.settled(ctx)
	r.Elections, r.Behind = new(after.Term-before.Term), round(time.Since(l.last).Seconds())
	return err
}

// enrol registers the communes and their stations. It is idempotent.
func (c *cluster) enrol(ctx context.Context) error {
	leader, _, err := c.settled(ctx)
	if err != nil {
		return err
	}
	return leader.with(ctx, func(to *control.Client) error {
		units := bytes.NewBufferString("commune_code,kind,name,province_code,province\n")
		for n := 1; n <= c.Stations; n++ {
			fmt.Fprintf(units, "%d,xa,Mẫu %d,%d,Gia Lai\n", unitOf(n), n, province)
			file, err := sender(n).Registration().Marshal()
			if err != nil {
				return err
			}
			name := url.Values{"name": {fmt.Sprint("Trạm ", n)}}
			if err := to.Call(ctx, http.MethodPost, "/v1/stations", name, bytes.NewReader(file), io.Discard); err != nil {
				return err
			}
		}
		return to.Call(ctx, http.MethodPost, "/v1/units", nil, units, io.Discard)
	})
}

// station sends the missing batches of one book to the leader.
func (l *loading) station(ctx context.Context, n int) error {
	b, err := l.Books.read(n)
	if err != nil {
		return err
	}
	s := sender(n)
	tls, err := identity.ClientTLS(identity.ClientOptions{Station: s.Origin.Station, Key: s.Key, Pin: l.pin})
	if err != nil {
		return err
	}
	d := &link.Dialer{TLS: tls}
	hello := link.Hello{ProtocolMin: link.ProtocolMin, ProtocolMax: link.ProtocolMax, Station: s.Origin.Station, Epoch: s.Origin.Epoch, Install: [16]byte{1}}
	l.mu.Lock()
	l.row.Persons += b.Persons
	l.mu.Unlock()
	return retry(ctx, func() (err error) {
		for _, node := range l.nodes {
			var conn *link.Conn
			if conn, err = d.Dial(ctx, node.Link, hello); err == nil {
				defer conn.Close()
				return l.send(ctx, conn, b)
			}
		}
		return err
	})
}

func (l *loading) send(ctx context.Context, conn *link.Conn, b book) error {
	has := conn.Welcome().Watermark(journal.LaneRegister).Seq
	for _, raw := range b.Batches {
		out, err := link.NewOutgoingBatch(raw)
		if err != nil {
			return err
		}
		if out.Last <= has {
			continue
		}
		v, err := conn.Send(ctx, out)
		if err != nil {
			return err
		}
		if v.Kind != link.ResultAccepted && v.Kind != link.ResultDuplicate {
			return fmt.Errorf("the hub responded with %v", v.Kind)
		}
		l.taken(int(out.Last - has))
		has = out.Last
	}
	return nil
}

func (l *loading) taken(records int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.row.Records += records
	l.row.Pause = max(l.row.Pause, round(time.Since(l.last).Seconds()))
	l.last = time.Now()
}
