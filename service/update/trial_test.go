package update

import (
	"testing"

	"tramxa/appliance/lib/vfs"
)

func TestOperatorConfirmsOnlyStartedTrial(t *testing.T) {
	m := newMaker(t)
	r, w := m.release(2, one), newMachine(t, m, 1)
	s := w.store()
	refused(t, s.ConfirmNow(), ReasonNothing)
	w.stage(s, r)
	refused(t, s.ConfirmNow(), ReasonTrying)
	w.runs(s, r, true)
	must(t, s.ConfirmNow())
	w.runs(w.store(), r, false)
}

// A locked station may be switched on for days before a user logs in.
func TestStartsWithoutLoginDoNotEndTrial(t *testing.T) {
	m := newMaker(t)
	old, r, w := m.release(1, one), m.release(2, one), newMachine(t, m, 1)
	w.stage(w.store(), r)
	for range 2 * MaxTries {
		s := w.store()
		w.runs(s, r, true)
		must(t, s.SetWaiting(true))
	}
	for range MaxTries - 1 { // the first start always counts
		s := w.store()
		w.runs(s, r, true)
		must(t, s.SetWaiting(true))
		must(t, s.SetWaiting(false))
	}
	w.runs(w.store(), old, false)
}

func TestRollbackRestoresDamagedConfiguration(t *testing.T) {
	const name, before = dataDir + "/tramxa.toml", "name = 'a'\n"
	m := newMaker(t)
	r := m.release(2, one)
	for during, want := range map[string]string{"name = '": before, "\ufeffname = 'b'\r\n": "\ufeffname = 'b'\r\n"} {
		w := newMachine(t, m, 1)
		must(t, vfs.WriteFileAtomic(w.disk, name, []byte(before), 0o600))
		o := w.options()
		o.Small = []string{dataDir + "/absent.json", name}
		s, err := Open(o)
		must(t, err)
		w.stage(s, r)
		w.runs(s, r, true)
		must(t, vfs.WriteFileAtomic(w.disk, name, []byte(during), 0o600))
		must(t, s.Rollback())
		w.next(s)
		if got, err := vfs.ReadFile(w.disk, name, 100); string(got) != want {
			t.Errorf("after %q: got %q and error %v, want %q", during, got, err, want)
		}
	}
}
