package hub

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var errSlow = errors.New("the disk is slow")

// TestLeaderInitBacksOff checks that a persistent failure is logged as a warning but rarely,
// and that each election resets the backoff.
func TestLeaderInitBacksOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said bytes.Buffer
		h := &Hub{leads: make(chan bool), stop: make(chan struct{}), down: make(chan struct{})}
		h.o.Log = slog.New(slog.NewTextHandler(&said, nil))
		begun := time.Now()
		var tries []time.Duration
		h.work.Go(func() {
			h.lead(func() error {
				tries = append(tries, time.Since(begun))
				return errSlow
			})
		})
		h.leads <- true
		time.Sleep(122 * time.Second)
		h.leads <- false
		time.Sleep(5 * time.Minute)
		elected := time.Since(begun)
		h.leads <- true
		time.Sleep(2 * time.Second)
		close(h.stop)
		h.work.Wait()
		var want []time.Duration
		for _, s := range []time.Duration{0, 1, 3, 7, 15, 31, 61, 91, 121} {
			want = append(want, s*time.Second)
		}
		want = append(want, elected, elected+time.Second)
		if !slices.Equal(tries, want) {
			t.Errorf("tried at %v in place of %v", tries, want)
		}
		levels := map[string]int{}
		for line := range strings.Lines(said.String()) {
			levels[strings.Fields(line)[1]]++
		}
		if got := fmt.Sprint(levels); got != "map[level=INFO:8 level=WARN:3]" {
			t.Errorf("%s:\n%s", got, said.String())
		}
	})
}
