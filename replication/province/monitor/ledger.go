package monitor

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"
)

// A ledger records the alerts sent to each receiver, by receiver ID. Nodes merge their ledgers
// without raft. Other releases read it, so fields may only be added.
type ledger map[string]*record

type record struct {
	Attempt attempt         `json:"attempt"`
	Sent    map[string]sent `json:"sent"` // by rule name
}

// A stamp is a logical timestamp that orders nodes' concurrent updates to the record of sent alerts.
type stamp struct {
	Version uint64    `json:"version"`
	Node    string    `json:"node"`
	Time    time.Time `json:"time"`
}

func (s stamp) newer(than stamp) bool {
	return cmp.Or(cmp.Compare(s.Version, than.Version), cmp.Compare(s.Node, than.Node)) > 0
}

// elapsed reports whether d has passed since s. A time far in the future comes from a wrong clock and
// must not delay an alert.
func (s stamp) elapsed(now time.Time, d time.Duration) bool { return now.Sub(s.Time).Abs() >= d }

// An attempt is the outcome of the last try to send alerts to a receiver.
type attempt struct {
	stamp
	Failures int    `json:"failures,omitempty"` // consecutive
	Error    string `json:"error,omitempty"`    // also set if only some recipients were rejected
}

func (a attempt) retryDelay() time.Duration {
	if a.Failures <= 0 {
		return 0
	}
	return min(5*time.Second<<min(a.Failures, 6), 5*time.Minute)
}

// sent lists the series of one rule that were last reported to a receiver as firing.
type sent struct {
	stamp
	Keys []seriesKey `json:"keys,omitempty"`
}

// maxKeys limits the firing time series recorded per rule, so that the record of sent alerts fits in a
// node's 64 KiB status response. Further series are sent when earlier ones resolve.
const maxKeys = 500

func decodeLedger(b []byte) (ledger, error) {
	var l ledger
	if err := json.Unmarshal(b, &l); err != nil {
		return nil, err
	}
	for id, r := range l {
		if r == nil {
			delete(l, id)
		}
	}
	return l, nil
}

func (r *record) merge(other *record) {
	if other == nil {
		return
	}
	if other.Attempt.newer(r.Attempt.stamp) {
		r.Attempt = other.Attempt
	}
	for name, s := range other.Sent {
		if s.newer(r.Sent[name].stamp) {
			r.Sent[name] = s
		}
	}
}

// plan returns the alerts that are due for a receiver, and the entries to store in r.Sent after
// delivery.
func (r *record) plan(evaluations []evaluation, node string, now time.Time) (alerts []Alert, next map[string]sent) {
	next = map[string]sent{}
	for _, e := range evaluations {
		old, count := r.Sent[e.rule.Name], len(alerts)
		s := sent{stamp: stamp{old.Version + 1, node, now}}
		remind := old.elapsed(now, e.rule.reminder())
		if len(old.Keys) > 0 && !remind {
			s.Time = old.Time // a change in one series must not postpone the reminder for the others
		}
		for _, key := range old.Keys {
			a, active := e.active[key]
			if !active && e.known(key) {
				alerts = append(alerts, e.rule.alert(key, Resolved))
				continue
			}
			s.Keys = append(s.Keys, key)
			if remind && e.sampled[key] {
				a.Status = Reminder
				alerts = append(alerts, a)
			}
		}
		for _, key := range e.keys() {
			if a := e.active[key]; a.Status == Firing && e.sampled[key] && !slices.Contains(old.Keys, key) && len(s.Keys) < maxKeys {
				s.Keys = append(s.Keys, key)
				alerts = append(alerts, a)
			}
		}
		if len(alerts) > count {
			next[e.rule.Name] = s
		}
	}
	return alerts, next
}
