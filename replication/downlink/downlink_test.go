package downlink_test

import (
	"bytes"
	"slices"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/store/inventory"
	"tramxa/replication/downlink"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
)

func TestEveryDocumentIsDeclaredAndInTheInventory(t *testing.T) {
	for _, d := range link.Documents {
		if _, err := downlink.Decode(d, nil); err != nil { // panics if d is not declared
			t.Errorf("%s: got %v for empty content, want no error", d.Name, err)
		}
		if _, err := downlink.Decode(d, []byte("{")); err == nil {
			t.Errorf("%s: got no error for broken JSON, want one", d.Name)
		}
		if k := inventory.KindOf(d.Name + ".json"); k == nil || k.Class != inventory.Derived || !k.Backup {
			t.Errorf("%s.json: got kind %+v, want a derived file that is backed up", d.Name, k)
		}
	}
}

func TestCheck(t *testing.T) {
	for _, tt := range []struct {
		name, body string
		all, fails bool
		some       []journal.Station
	}{
		{name: "staff-trail/1", body: "{"},
		{name: "calendar/province", body: `{"rules":[{"from":"2026-03","days":5}]}`, all: true},
		{name: "calendar/province", body: `{"rules":[{"from":"2026-03","days":0}]}`, fails: true},
		{name: "calendar/province", body: "{}" + string(bytes.Repeat([]byte(" "), link.MaxDocument)), fails: true},
		{name: "district/00000007", some: []journal.Station{7}}, // removed
		{name: "district/00000007", body: `{"address":""}`, fails: true},
	} {
		all, some, err := downlink.Check([]fsm.DocumentEdit{{Name: tt.name, Body: []byte(tt.body)}})
		if all != tt.all || !slices.Equal(some, tt.some) || (err != nil) != tt.fails {
			t.Errorf("%s %.50s: got %t, %v, %v; want %t, %v, failure %t", tt.name, tt.body, all, some, err, tt.all, tt.some, tt.fails)
		}
	}
}
