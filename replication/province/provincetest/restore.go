package provincetest

import (
	"bytes"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
)

// A Backup is the state of a fixture's hub at one time.
type Backup struct {
	snapshot []byte
	sent     []journal.Seq
}

// Backup returns the hub's present state.
func (w *Fixture) Backup() Backup {
	w.t.Helper()
	var b bytes.Buffer
	w.must(w.Hub.View(func(v *fsm.View) error { return v.WriteSnapshot(&b) }))
	return Backup{b.Bytes(), slices.Clone(w.sent)}
}

// Restore replaces w.Hub with a hub that is restored from b. The stations that b has then resend their newer records.
func (w *Fixture) Restore(b Backup) {
	w.t.Helper()
	w.must(w.Hub.Close())
	w.openHub(b.snapshot)
	for i, seq := range b.sent {
		w.sent[i] = seq
		w.send(i)
	}
}
