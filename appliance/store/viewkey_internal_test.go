package store

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
)

// TestNoClockLeavesTheViewWithoutAKey checks that badger always uses the key from
// ensureDataKey, whatever the wall clock shows.
//
//ci:race
func TestNoClockLeavesTheViewWithoutAKey(t *testing.T) {
	key, err := viewKey(journal.Key{})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	taken := func(o badger.Options) []byte {
		r, err := badger.OpenKeyRegistry(badger.KeyRegistryOptions{Dir: dir, EncryptionKey: key, EncryptionKeyRotationDuration: o.EncryptionKeyRotationDuration})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		k, err := r.LatestDataKey()
		if err != nil || k == nil {
			t.Fatalf("%s: badger takes no key, %v", time.Now().Format(time.DateOnly), err)
		}
		return k.Data
	}
	synctest.Test(t, func(t *testing.T) { // begins in 2000
		if err := ensureDataKey(dir, key); err != nil {
			t.Fatal(err)
		}
		o := viewOptions(dir, ViewOptions{}, key, nil)
		first := taken(o)
		for _, years := range []time.Duration{1, 80, 100} { // 2001, 2081, 2181
			time.Sleep(years * 365 * 24 * time.Hour)
			if err := ensureDataKey(dir, key); err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(taken(o), first) {
				t.Errorf("%s: another key", time.Now().Format(time.DateOnly))
			}
		}
	})
	if isUnencrypted(dir, key) {
		t.Error("a view with a key is taken for one in clear")
	}
	if err := os.Remove(filepath.Join(dir, badger.KeyRegistryFileName)); err != nil {
		t.Fatal(err)
	}
	if !isUnencrypted(dir, key) {
		t.Error("a view without a registry is taken for an encrypted one")
	}
}
