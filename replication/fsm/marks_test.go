package fsm_test

import (
	"bytes"
	"io"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
)

// mark applies a MarkState and returns the command that announces this node's hash for it.
func (m *machine) mark() fsm.StateHash {
	m.t.Helper()
	m.do(fsm.MarkState{At: 1})
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if h, ok := m.MarkedHash(m.index); ok {
			return fsm.StateHash{Index: m.index, Hash: h}
		}
	}
	m.t.Fatal("got no state hash after a minute, want one")
	return fsm.StateHash{}
}

func TestDivergenceSurvivesRestart(t *testing.T) {
	restore := func(to, from *machine) {
		var b bytes.Buffer
		if err := from.View(func(v *fsm.View) error { return v.WriteSnapshot(&b) }); err != nil {
			to.t.Fatal(err)
		}
		if err := to.Restore(io.NopCloser(&b)); err != nil {
			to.t.Fatal(err)
		}
	}
	for _, tt := range []struct {
		name string
		then func(m *machine)
		want bool
	}{
		{"nothing", func(*machine) {}, true},
		{"leader agrees", func(m *machine) { m.do(m.mark()) }, false},
		{"own snapshot", func(m *machine) { restore(m, m) }, true},
		{"leader's snapshot", func(m *machine) {
			leader := open(m.t, m.t.TempDir())
			leader.index = m.index
			leader.mark()
			restore(m, leader)
		}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			m := open(t, dir)
			restart := func() {
				if err := m.Close(); err != nil {
					t.Fatal(err)
				}
				m = open(t, dir)
			}
			m.do(fsm.StateHash{Index: m.mark().Index, Hash: journal.Hash{1}})
			restart()
			tt.then(m)
			if err := m.Diverged(); (err != nil) != tt.want {
				t.Errorf("got %v, want diverged = %v", err, tt.want)
			}
			restart()
			if err := m.Diverged(); (err != nil) != tt.want {
				t.Errorf("after another restart: got %v, want diverged = %v", err, tt.want)
			}
		})
	}
}
