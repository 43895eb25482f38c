package store_test

import (
	"context"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/appliance/store"
)

// TestBackupIncludesDraftSlip checks that a partly entered slip, signed documents and phone
// records are restored.
func TestBackupIncludesDraftSlip(t *testing.T) {
	o := onDisk(t)
	s := open(t, o)
	mustSave(t, s, 1, 1, 3)
	key := s.Keys().Data.Bytes
	which := slip.Key{Area: population.NewID(7, 1), Month: population.MonthPeriod(2026, 12)}
	typed, err := slip.Open(slip.Options{Dir: o.Dir, Key: key[:]})
	if err == nil {
		_, err = typed.Put(which, 2, slip.Row{Ref: "a", Table: 3, Values: map[string][]string{"ho": {"12"}}})
	}
	if err != nil {
		t.Fatal(err)
	}
	papers, err := cryptfile.Open(filepath.Join(o.Dir, "papers"), key[:], nil)
	if err == nil {
		err = papers.Put("a", strings.NewReader("signed"), 100)
	}
	if err != nil {
		t.Fatal(err)
	}
	invited, err := phones.Open(o.Dir, key[:])
	if err == nil {
		err = invited.Add(phones.Phone{Box: make([]byte, 16), User: 3})
	}
	if err != nil {
		t.Fatal(err)
	}
	to := filepath.Join(t.TempDir(), "backup")
	if _, err := s.Backup(context.Background(), to); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	back := o
	back.Dir, back.ViewDir = filepath.Join(t.TempDir(), "station"), ""
	if _, err := store.Restore(context.Background(), to, back); err != nil {
		t.Fatal(err)
	}
	typed, err = slip.Open(slip.Options{Dir: back.Dir, Key: key[:]})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := typed.Get(which); err != nil || len(got.Rows) != 1 || got.Rows[0].Table != 3 {
		t.Errorf("%+v, %v", got, err)
	}
	if invited, err = phones.Open(back.Dir, key[:]); err != nil || len(invited.List()) != 1 {
		t.Errorf("%d phones, %v", len(invited.List()), err)
	}
	if papers, err = cryptfile.Open(filepath.Join(back.Dir, "papers"), key[:], nil); err != nil {
		t.Fatal(err)
	}
	in, err := papers.Get("a")
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if got, err := io.ReadAll(in); err != nil || string(got) != "signed" {
		t.Errorf("the paper is %q, %v", got, err)
	}
}
