package spoke

import (
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/health"
	"tramxa/replication/link"
)

func TestOnlyAChangedResultCausesAContact(t *testing.T) {
	node := newNode(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, node)
		defer w.stop()
		out := newOutbox(t, filepath.Join(t.TempDir(), "j"))
		defer out.Close()
		var contacts atomic.Int32
		var failing atomic.Bool
		var renewed time.Time
		o := w.options(t, out, 1, 1)
		o.Metered, o.State, o.OnWelcome = true, new(State), func(link.Welcome) { contacts.Add(1) }
		o.Health = func() health.Record {
			c := check.Check{Name: "job.new"}.Passed(time.Now(), time.Hour, i18n.Text{})
			if failing.Load() {
				c = c.Failed(time.Now(), i18n.Text{})
			}
			if time.Now().Before(renewed) {
				c = c.AsOf(c.Expires)
			}
			return health.Record{Backup: time.Now(), Checks: check.List{c}}
		}
		expect := func(what string, wait time.Duration, want int32) {
			t.Helper()
			time.Sleep(wait)
			if got := contacts.Swap(0); got != want {
				t.Errorf("%s: got %d contacts, want %d", what, got, want)
			}
		}
		_, stop := start(t, o)
		expect("first day", 24*time.Hour, 1)
		defer func() { stop() }()
		restart := func(off, unknown time.Duration) {
			stop()
			o.LastContact.At, renewed = time.Now().Add(-off), time.Now().Add(unknown)
			o.Schedule.PollAt = func(last time.Time) time.Time { return last.Add(48 * time.Hour) }
			_, stop = start(t, o)
		}
		flap := func() {
			for range 50 {
				failing.Store(!failing.Load())
				time.Sleep(10 * time.Minute)
			}
		}
		restart(0, 6*time.Minute)
		expect("slow check at a start", time.Hour, 0)
		restart(63*time.Hour, 2*time.Minute)
		expect("overdue poll after a weekend", time.Hour, 1)
		restart(0, time.Hour)
		expect("result that stays unknown", 20*time.Minute, 1)
		expect("its end", time.Hour, 1)
		failing.Store(true)
		expect("failure", time.Minute, 1)
		restart(0, 0)
		expect("restart with the same failure", 24*time.Hour, 0)
		flap()
		expect("flapping", 0, maxHealthContacts)
		failing.Store(false)
		expect("recovery", 24*time.Hour, 1)
		restart(0, 0)
		flap()
		if o.State.get().Verdict == 0 {
			t.Error("got a good result at the hub after flapping, want the failure")
		}
	})
}
