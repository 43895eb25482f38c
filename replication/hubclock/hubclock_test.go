package hubclock_test

import (
	"testing"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/replication/hubclock"
	"tramxa/replication/link"
)

const day = 24 * time.Hour

// node is a hub node whose system clock is wrong by skew. The true time is now.
type node struct {
	*hubclock.Clock
	t    *testing.T
	dir  string
	now  time.Time
	skew time.Duration
}

func newNode(t *testing.T, skew time.Duration) *node {
	n := &node{t: t, dir: t.TempDir(), now: time.Date(2028, 3, 5, 3, 0, 0, 0, time.UTC)}
	n.restart(0, skew)
	return n
}

func (n *node) restart(down, skew time.Duration) {
	if n.Clock != nil {
		if err := n.Save(); err != nil {
			n.t.Fatal(err)
		}
	}
	n.now, n.skew = n.now.Add(down), skew
	boot := n.now
	n.Clock = hubclock.Open(n.dir, clock.Options{Now: func() time.Time { return n.now.Add(n.skew) },
		Uptime: func() time.Duration { return n.now.Sub(boot) }})
}

// hello returns the error of the time sent to a station whose own clock is wrong by skew.
func (n *node) hello(s journal.Station, skew time.Duration) (time.Duration, bool) {
	t, usable := n.TimeForStation(link.Hello{Station: s, Clock: n.now.Add(skew).Unix(), ClockTrusted: true, Heads: []link.Head{{}}})
	return t.Sub(n.now), usable
}

func (n *node) want(wrongBy time.Duration, settled, problem bool) {
	n.t.Helper()
	_, text := n.Status()
	if got := n.Now().Sub(n.now); got != wrongBy || n.SafeToExpire() != settled || (text != "") != problem {
		n.t.Errorf("wrong by %v, settled %v, problem %q; want %v, %v, %v", got, n.SafeToExpire(), text, wrongBy, settled, problem)
	}
}

func TestAWrongClockMovesNothingAndRecovers(t *testing.T) {
	for _, skew := range []time.Duration{365 * day, 30 * day, -30 * day} {
		for _, restart := range []bool{false, true} {
			n := newNode(t, 0)
			n.hello(1, 0)
			n.want(0, true, false)
			if restart {
				n.restart(0, skew)
			}
			n.skew = skew
			if off, usable := n.hello(1, 0); off != 0 || usable {
				t.Errorf("skew %v: the station gets a time wrong by %v, usable %v", skew, off, usable)
			}
			n.now = n.now.Add(2 * day)
			n.want(0, false, true)
			n.skew = 0
			n.hello(1, 0)
			n.want(0, true, false)
		}
	}
}

func TestStationsOutvoteAHubThatWasAlwaysWrong(t *testing.T) {
	n := newNode(t, 365*day)
	if off, usable := n.hello(1, 0); off != 0 || usable {
		t.Errorf("the station gets a time wrong by %v, usable %v", off, usable)
	}
	n.want(365*day, false, true)
	n.restart(0, 0)
	n.hello(1, 0)
	n.want(0, true, false)
}

func TestAConfirmedHubCorrectsAStation(t *testing.T) {
	n := newNode(t, 0)
	n.hello(1, 0)
	if off, usable := n.hello(2, -3*day); off != 0 || !usable {
		t.Errorf("the station gets a time wrong by %v, usable %v", off, usable)
	}
	n.want(0, true, false)
}

func TestTheOperatorConfirmsAfterALongStop(t *testing.T) {
	n := newNode(t, 0)
	n.restart(40*day, 0)
	n.want(-40*day, false, true)
	if err := n.Confirm(n.now); err != nil {
		t.Fatal(err)
	}
	n.want(0, true, false)
}

func TestOneWrongNodeFollowsTheOthers(t *testing.T) {
	good, bad := newNode(t, 0), newNode(t, 3*day)
	good.SyncWithPeers([]hubclock.Sample{good.Sample(), bad.Sample()}, 3)
	good.want(0, false, false)
	bad.SyncWithPeers([]hubclock.Sample{good.Sample(), good.Sample()}, 3)
	bad.hello(1, 0)
	bad.want(0, true, true)
	bad.skew = 0
	bad.hello(1, 0)
	bad.want(0, true, false)
}
