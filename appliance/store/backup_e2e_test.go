//go:build e2e || race

package store_test

import (
	"context"
	"path/filepath"
	"testing"

	"tramxa/appliance/store"
)

//ci:race
func TestBackupDuringWrites(t *testing.T) {
	o := onDisk(t)
	o.SegmentSize = 8 << 10
	s := open(t, o)
	mustSave(t, s, 9, 1, 30)
	whileClerksSave(t, s, func() {
		for i := range 3 {
			to := filepath.Join(t.TempDir(), "backup")
			m, err := s.Backup(context.Background(), to)
			if err != nil {
				t.Errorf("backup %d: %v", i, err)
				return
			}
			second := o
			second.Dir = filepath.Join(t.TempDir(), "station")
			if _, err := store.Restore(context.Background(), to, second); err != nil {
				t.Errorf("restore %d: %v", i, err)
				return
			}
			r := open(t, second)
			if head, _ := r.Head(); head != m.Seq {
				t.Errorf("restored to %d, the manifest says %d", head, m.Seq)
			}
			checkIntact(t, r, 9, 30)
			closeStore(t, r)
		}
	})
}
