package fsm_test

import (
	"bytes"
	"fmt"
	"testing"

	"tramxa/replication/fsm"
)

// TestCirculars checks that each circular is stored once, in order, and survives a snapshot.
func TestCirculars(t *testing.T) {
	m := open(t, t.TempDir())
	file := func(n int) fsm.PublishCircular {
		return fsm.PublishCircular{At: int64(n + 1), By: "lan", Name: fmt.Sprintf("Thông tư %d", n), File: []byte{byte(n)}}
	}
	m.is(file(0), fsm.Done, "")
	m.is(file(1), fsm.Done, "")
	m.is(file(0), fsm.Done, "")
	m.is(fsm.PublishCircular{Name: "x"}, fsm.Refused, "a name and a file")
	for n := 2; n < fsm.MaxCirculars; n++ {
		m.is(file(n), fsm.Done, "")
	}
	m.is(file(fsm.MaxCirculars), fsm.Refused, "at most")
	other := open(t, t.TempDir())
	if err := other.restore(m.snapshot()); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(other.snapshot(), m.snapshot()) {
		t.Error("a snapshot loses something")
	}
	n := 0
	err := other.View(func(v *fsm.View) error {
		return v.Circulars(func(r fsm.CircularRow) error {
			if want := file(n); r.Name != want.Name || !bytes.Equal(r.File, want.File) || r.Index == 0 {
				t.Errorf("circular %d is %+v", n, r)
			}
			n++
			return nil
		})
	})
	if err != nil || n != fsm.MaxCirculars {
		t.Errorf("%d circulars, %v", n, err)
	}
}
