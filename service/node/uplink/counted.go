package uplink

import (
	"context"
	"slices"
	"sync"
	"time"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/district"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
)

const (
	countedTimeout = 10 * time.Second
	// A form repeats its questions as it is filled in, so the answers are cached.
	countedCacheTTL  = 10 * time.Minute
	countedCacheSize = 100
)

// countedClient asks the hub whether another commune counts a person.
type countedClient struct {
	u *Uplink

	mu    sync.Mutex // one question at a time
	cache []countedEntry
}

type countedEntry struct {
	query  link.CountedQuery
	answer pagekit.Counted
	at     time.Time
}

// CountedElsewhere returns a function that asks the hub whether another commune counts a person.
func (u *Uplink) CountedElsewhere() func(context.Context, uint32, population.Facts) pagekit.Counted {
	return (&countedClient{u: u}).ask
}

// liveClient returns a client for the hub if the link is open, or if the station's district reaches the hub
// and neither connection is metered. Otherwise it returns nil.
func (u *Uplink) liveClient() *spoke.UpdateClient {
	if u.DirectStatus().Connected {
		if dialer, err := u.Dialer(); err == nil {
			return &spoke.UpdateClient{Dialer: dialer, Addresses: u.HubAddresses()}
		}
	}
	if l := u.conn.district.current(); l != nil && !u.Metered() {
		if st := l.Status(); st.InUse && st.Relays && !st.Metered && st.Err == nil && st.CutOff.IsZero() {
			return &spoke.UpdateClient{Dialer: l.HubDialer(), Addresses: []string{district.AnyNode}}
		}
	}
	return nil
}

// ask implements stationpages.Options.Counted. It opens no connection while the link is down, so
// a metered station pays for none.
func (c *countedClient) ask(ctx context.Context, user uint32, p population.Facts) pagekit.Counted {
	client := c.u.liveClient()
	if client == nil {
		return pagekit.Counted{}
	}
	ctx, cancel := context.WithTimeout(ctx, countedTimeout)
	defer cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	q := link.CountedQuery{Number: p.Number, Name: p.Name, Born: p.Born.String(), User: user}
	c.cache = slices.DeleteFunc(c.cache, func(e countedEntry) bool { return time.Since(e.at) > countedCacheTTL })
	if i := slices.IndexFunc(c.cache, func(e countedEntry) bool { return e.query == q }); i >= 0 {
		return c.cache[i].answer
	}
	a, err := client.Counted(ctx, q)
	if err != nil {
		c.u.log.Debug("cannot ask the hub about a person", "error", err)
		return pagekit.Counted{}
	}
	answer := pagekit.Counted(a)
	c.cache = append(c.cache[max(len(c.cache)+1-countedCacheSize, 0):], countedEntry{q, answer, time.Now()})
	return answer
}
