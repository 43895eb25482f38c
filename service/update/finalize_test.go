package update

import (
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/lib/vfs"
)

func TestFinalize(t *testing.T) {
	m := newMaker(t)
	w := newMachine(t, m, 1)
	s := w.store()
	r1, r2 := m.release(1, one), m.release(2, oneTwo)
	w.runs(s, r1, false)
	refused(t, s.Finalize(2), ReasonFormats)

	w.stage(s, r2)
	p := w.runs(s, r2, true)
	refused(t, s.CanFinalize(2), ReasonTrying)
	refused(t, s.Finalize(2), ReasonTrying)
	must(t, s.Confirmed(p))

	must(t, s.Rollback()) // the newer program still runs until the restart
	refused(t, s.Finalize(2), ReasonFormats)
	must(t, s.Rollback())

	must(t, s.CanFinalize(2))
	if st := w.state(s); st.Level != 1 || st.Previous != Factory {
		t.Fatalf("before finalizing: level %d, previous %q", st.Level, st.Previous)
	}
	for _, level := range []int{2, 2, 1} {
		must(t, s.Finalize(level))
		if p := w.runs(s, r2, false); p.Env[0] != "TRAMXA_LEVEL=2" {
			t.Errorf("after Finalize(%d) the program gets %v", level, p.Env)
		}
	}
	refused(t, s.Rollback(), ReasonNoPrevious)
}

func TestOpenExistingCreatesNothing(t *testing.T) {
	app := filepath.Join(t.TempDir(), "app")
	if s, err := OpenExisting(app); s != nil || err != nil {
		t.Errorf("got %v, %v", s, err)
	}
	if _, err := os.Stat(app); err == nil {
		t.Error("the directory was created")
	}
}

func TestActive(t *testing.T) {
	m := newMaker(t)
	w := newMachine(t, m, 1)
	s := w.store()
	r1, r2 := m.release(1, one), m.release(2, oneTwo)
	cache := filepath.Join(filepath.Dir(appDir), "cache")
	none := func(why, self string, sequence uint64) {
		t.Helper()
		if name, err := s.active(self, sequence, cache); name != "" || err != nil {
			t.Errorf("%s: got %q, %v", why, name, err)
		}
	}
	w.runs(s, r1, false)
	none("not updated", factoryPath, 1)
	w.stage(s, r2)
	p := w.runs(s, r2, true)
	none("on trial", factoryPath, 1)
	must(t, s.Confirmed(p))
	none("not the launcher", p.Path, 1)
	none("the package is as new", factoryPath, 2)

	for dir, want := range map[string]string{"": p.Path, cache: filepath.Join(cache, programName())} {
		name, err := s.active(factoryPath, 1, dir)
		must(t, err)
		if sum, _, err := s.hash(name); name != want || err != nil || sum != r2.sum() {
			t.Errorf("cache %q: got %s, %v; want release 2 in %s", dir, name, err, want)
		}
	}

	must(t, w.disk.FlipBit(p.Path, 100, 1))
	must(t, w.disk.FlipBit(filepath.Join(cache, programName()), 100, 1))
	for _, dir := range []string{"", cache} {
		if name, err := s.active(factoryPath, 1, dir); name != "" || err == nil {
			t.Errorf("cache %q, altered program: got %q, %v", dir, name, err)
		}
	}
	must(t, w.disk.FlipBit(p.Path, 100, 1))
	must(t, vfs.WriteFileAtomic(w.disk, filepath.Join(filepath.Dir(p.Path), signaturesName), []byte("{}"), 0o644))
	if name, err := s.active(factoryPath, 1, cache); name != "" || err == nil {
		t.Errorf("unsigned program: got %q, %v", name, err)
	}
}
