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
		o := w.options(t, out, 1, 1)
		o.Metered, o.State, o.OnWelcome = true, new(State), func(link.Welcome) { contacts.Add(1) }
		o.Health = func() health.Record {
			c := check.Check{Name: "job.new"}.Passed(time.Now(), time.Hour, i18n.Text{})
			if failing.Load() {
				c = c.Failed(time.Now(), i18n.Text{})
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
		failing.Store(true)
		expect("failure", time.Minute, 1)
		stop()
		o.LastContact.At = time.Now()
		_, stop = start(t, o)
		defer stop()
		expect("restart with the same failure", 24*time.Hour, 0)
		for range 50 {
			failing.Store(!failing.Load())
			time.Sleep(10 * time.Minute)
		}
		expect("flapping", 0, maxHealthContacts)
	})
}
