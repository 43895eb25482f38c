package store_test

import (
	"context"
	"os"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic"
)

// resident is the memory of this process as the system counts it.
func resident() string {
	b, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return "?"
	}
	for line := range strings.Lines(string(b)) {
		if rest, ok := strings.CutPrefix(line, "VmRSS:"); ok {
			kb, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimSpace(rest), " kB"))
			return strconv.Itoa(kb >> 10)
		}
	}
	return "?"
}

func hashOf(t testing.TB, s *store.Store) [32]byte {
	t.Helper()
	view, err := s.ViewHash(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	return view
}

// record puts the book of a commune into the store, 16 entries a command.
func record(t testing.TB, s *store.Store, c *synthetic.Commune) int {
	t.Helper()
	var entries []population.Entry
	for _, u := range c.Users {
		entries = append(entries, u)
	}
	for _, a := range c.Areas {
		entries = append(entries, a)
	}
	for _, h := range c.Households {
		entries = append(entries, h)
	}
	seq := uint64(0)
	for at := 0; at < len(entries); at += 16 {
		_, err := s.Update(context.Background(), func(tx *store.Tx) error {
			seq = uint64(at)
			for _, e := range entries[at:min(at+16, len(entries))] {
				seq++
				d, err := draft(tx.GenesisMint(), e, 2, seq)
				if err != nil {
					return err
				}
				if _, err := tx.Add(d); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	err := s.View(context.Background(), func(v *register.View) error {
		quarantined, pending := v.CountUnfolded()
		if quarantined+pending > 0 {
			t.Errorf("%d entries quarantined, %d pending", quarantined, pending)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return len(entries)
}
