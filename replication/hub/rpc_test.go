package hub

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"reflect"
	"testing"
)

// FuzzNodeInfo checks that a decoded nodeInfo is within limits and survives a round trip.
func FuzzNodeInfo(f *testing.F) {
	answer := func(v any) []byte {
		var b bytes.Buffer
		if err := writeFrame(&b, v); err != nil {
			f.Fatal(err)
		}
		return b.Bytes()
	}
	peer := Peer{ID: "n1", Raft: "10.0.0.1:8491", Link: "hub.example:8492"}
	f.Add(answer(nodeInfo{ID: "n1", Heard: true, Begun: true, Waits: "why", Leader: "n2", Applied: 7, Lineage: Lineage{1}, Members: []Peer{peer}, Voters: []string{"n1"}}))
	f.Add(answer(nodeInfo{Members: []Peer{{ID: "n1"}}}))
	f.Add(answer(nodeInfo{Voters: make([]string, maxMembers+1)}))
	f.Add(answer(map[string]any{"applied": -1}))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff})
	f.Add([]byte{0, 0, 0, 9, '{'})
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		n, err := decodeNodeInfo(bytes.NewReader(b))
		if errors.Is(err, errOldNode) != (len(b) == 0) {
			t.Fatalf("%d bytes: %v", len(b), err)
		}
		if err != nil {
			return
		}
		if len(n.Members) > maxMembers || len(n.Voters) > maxMembers {
			t.Fatalf("%d members, %d voters", len(n.Members), len(n.Voters))
		}
		var again bytes.Buffer
		if err := writeFrame(&again, n); err != nil {
			t.Fatal(err)
		}
		if again.Len() > maxFrame { // control signs grow when they are written
			return
		}
		if m, err := decodeNodeInfo(&again); err != nil || !reflect.DeepEqual(n, m) {
			t.Fatalf("%v: %+v became %+v", err, n, m)
		}
	})
}

// TestFrameSizeIsBounded checks that an oversized frame is rejected before its body is read.
func TestFrameSizeIsBounded(t *testing.T) {
	r := bytes.NewReader(append(binary.BigEndian.AppendUint32(nil, maxFrame+1), make([]byte, maxFrame+1)...))
	if _, err := decodeNodeInfo(r); err == nil || r.Len() != maxFrame+1 {
		t.Errorf("%v, %d bytes left", err, r.Len())
	}
	many, err := json.Marshal(nodeInfo{Members: make([]Peer, maxMembers+1)})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := decodeNodeInfo(io.MultiReader(bytes.NewReader(binary.BigEndian.AppendUint32(nil, uint32(len(many)))), bytes.NewReader(many))); err == nil {
		t.Error("too many members were taken")
	}
}
