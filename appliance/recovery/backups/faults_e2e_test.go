//go:build e2e

package backups_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
)

func TestWritesDuringNightlyBackup(t *testing.T) {
	w := newFixture(t, func(_ *fixture, o *backups.Options) { o.AlwaysRestore = true })
	w.record(t, 30)
	stop := make(chan struct{})
	var clerks sync.WaitGroup
	for dev := uint64(1); dev <= 3; dev++ {
		clerks.Go(func() {
			for n := uint64(1); ; n++ {
				select {
				case <-stop:
					return
				default:
				}
				_, err := w.s.Update(context.Background(), func(tx *store.Tx) error { return household(tx, dev<<24+n, day1) })
				if err != nil {
					t.Errorf("save: %v", err)
					return
				}
			}
		})
	}
	for range 3 {
		w.now = w.now.Add(24 * time.Hour)
		st, err := w.night.RunOnce(context.Background())
		if err != nil || st.Places[0].Verified != backups.VerifiedByRestore {
			t.Errorf("%v: %+v", err, st)
		}
	}
	close(stop)
	clerks.Wait()
}
