package station

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/store"
	"tramxa/service/node/pc"
)

// TestReportsLastUntilStall simulates an old PC that works on a ward's closed book for an hour, and then hangs.
func TestReportsLastUntilStall(t *testing.T) {
	for name, advance := range map[string]func(r *Process, step int) error{
		"rebuilding the view": func(r *Process, step int) error {
			var o appliance.Options
			r.Tune(&o)
			o.Progress(store.Progress{Stage: store.StageReplay, Done: int64(step)})
			return nil
		},
		"copying the journal": func(r *Process, step int) error {
			dir := filepath.Join(r.Dir, "journal", "e1", "lane0.healing")
			if err := os.MkdirAll(dir, 0o700); err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, fmt.Sprintf("%08d.txj", step+1)), nil, 0o600)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &Process{Dir: t.TempDir(), PC: new(pc.PC)}
				began, lasted := time.Now(), make(chan time.Duration, 1)
				stop := r.untilStalled(t.Context(), func(ctx context.Context) {
					<-ctx.Done()
					lasted <- time.Since(began)
				})
				defer stop()
				for step := range 20 {
					time.Sleep(3 * time.Minute)
					noError(t, advance(r, step))
				}
				time.Sleep(time.Hour)
				stop()
				if got, want := (<-lasted).Truncate(time.Minute), 70*time.Minute; got != want {
					t.Errorf("got reports for %v, want %v", got, want)
				}
			})
		})
	}
}
