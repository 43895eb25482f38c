package appliance_test

import (
	"errors"
	"io/fs"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic/appliancetest"
)

func TestPageViewsAreSummarized(t *testing.T) {
	o := appliancetest.Create(t, appliancetest.Options{Now: func() time.Time { return time.Date(2027, 3, 20, 2, 0, 0, 0, time.UTC) }})
	s := appliancetest.Open(t, o).App
	search := appliance.AccessEvent{What: access.Page("/tim")}
	var wg sync.WaitGroup
	for user := range uint32(4) {
		wg.Go(func() {
			for range 500 {
				if err := s.LogAccess(t.Context(), 1+user%2, search); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	history, err := appliancetest.Open(t, o).App.AccessHistory(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	views := make(map[uint32]int)
	for _, r := range history {
		_, n, _ := access.ParsePage(r.What)
		views[r.Actor] += n
	}
	if views[1] != 1000 || views[2] != 1000 || len(history) > 20 {
		t.Errorf("got views %v in %d records, want 1000 for each of two users in a few records", views, len(history))
	}
}

func TestAccessLogUsesReserve(t *testing.T) {
	var free atomic.Uint64
	free.Store(1 << 30)
	s := appliancetest.New(t, appliancetest.Options{Now: func() time.Time { return time.Date(2027, 3, 20, 2, 0, 0, 0, time.UTC) }, Free: free.Load}).App
	for _, what := range []string{access.KindList, access.Page("/tim")} {
		for mb, want := range map[uint64]error{480: nil, 20: store.ErrFull} {
			free.Store(mb << 20)
			if got := s.LogAccess(t.Context(), 1, appliance.AccessEvent{What: what}); !errors.Is(got, want) {
				t.Errorf("%s with %d MB free: got %v, want %v", what, mb, got, want)
			}
		}
	}
	free.Store(1 << 30)
	if err := s.LogAccess(t.Context(), 2, appliance.AccessEvent{What: access.Page("/goi-y")}); err != nil {
		t.Fatal(err)
	}
	// The first view reaches the disk without a further call.
	for end := time.Now().Add(2 * time.Minute); s.Status().AccessHead < 2; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("got no record of a page, want one")
		}
	}
}

// A failingDisk cannot sync its files while broken is set.
type failingDisk struct {
	vfs.FS
	broken atomic.Bool
}

type failingFile struct {
	vfs.File
	disk *failingDisk
}

func (d *failingDisk) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	f, err := d.FS.OpenFile(name, flag, perm)
	return failingFile{f, d}, err
}

func (f failingFile) Sync() error {
	if f.disk.broken.Load() {
		return syscall.EIO
	}
	return f.File.Sync()
}

// TestPagesWaitForFailedWrite checks that no page is shown while an earlier view is unwritten because of an error.
func TestPagesWaitForFailedWrite(t *testing.T) {
	o := appliancetest.Create(t, appliancetest.Options{Now: func() time.Time { return time.Date(2027, 3, 20, 2, 0, 0, 0, time.UTC) }})
	disk := &failingDisk{FS: vfs.OS}
	o.FS = disk
	s, err := appliance.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }() // it reports the failed log
	search := appliance.AccessEvent{What: access.Page("/tim")}
	disk.broken.Store(true)
	if err := s.LogAccess(t.Context(), 1, search); err != nil {
		t.Fatal(err)
	}
	if err := appliance.WritePages(s, t.Context(), true); err == nil {
		t.Fatal("got no error from a broken disk, want one")
	}
	_ = appliance.WritePages(s, t.Context(), false) // as when the timer fires with no view due
	if err := s.LogAccess(t.Context(), 1, search); err == nil {
		t.Error("got no error for a view after a failed write, want one")
	}
}
