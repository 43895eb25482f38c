//go:build e2e || race

package backups_test

import (
	"path/filepath"
	"testing"
	"time"

	"tramxa/appliance/recovery/backups"
)

func TestBackupsAreDeduplicated(t *testing.T) {
	w := newFixture(t, func(_ *fixture, o *backups.Options) { o.Keep = backups.RetentionPolicy{Days: 3} })
	w.record(t, 200)
	first := w.once(t).Places[1].Bytes
	var st backups.Status
	for range 7 {
		w.now = w.now.Add(24 * time.Hour)
		w.record(t, 3)
		st = w.once(t)
	}
	if p := st.Places[1]; p.Copies != 3 || p.Bytes > 3*first {
		t.Errorf("%d copies take %d bytes, the first took %d", p.Copies, p.Bytes, first)
	}
	var sum int64
	list := w.copies(t, w.stick)
	needed := map[string]bool{}
	for _, c := range list {
		sum += c.Size()
		for _, f := range c.Manifest.Files {
			needed[hexOf([32]byte(f.SHA256))] = true
		}
	}
	if sum <= st.Places[1].Bytes {
		t.Errorf("nothing is shared: %d of %d", st.Places[1].Bytes, sum)
	}
	for _, name := range w.pool(t, w.stick) {
		if !needed[filepath.Base(name)] {
			t.Errorf("%s belongs to no copy", filepath.Base(name))
		}
	}
	w.whole(t, w.stick)
	if list[0].Number != 6 || list[2].Number != 8 {
		t.Errorf("kept: %d to %d", list[0].Number, list[2].Number)
	}
}
