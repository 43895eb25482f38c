package update

import (
	"os"
	"path/filepath"
	"testing"
)

// TestLevelSources checks that Level uses the launcher's value first, then the slots, and
// without slots the level of this build.
func TestLevelSources(t *testing.T) {
	t.Setenv(EnvLevel, "") // restored after the test
	if err := os.Unsetenv(EnvLevel); err != nil {
		t.Fatal(err)
	}
	app := filepath.Join(t.TempDir(), "app")
	if got := WritableLevel(app); got != ThisFormats.Writes {
		t.Errorf("without slots %d", got)
	}
	if _, err := os.Stat(app); err == nil {
		t.Error("asking has made the slots")
	}
	s, err := Open(Options{Dir: app})
	if err != nil {
		t.Fatal(err)
	}
	st := NewState(InstalledBinary{Sequence: 3, Version: "3.0.0", SHA256: Hash{3}, Size: 9, Formats: Formats{Reads: [2]int{1, 7}, Writes: 7}}, "/usr/bin/tramxa")
	if err := s.save(st); err != nil {
		t.Fatal(err)
	}
	if got := WritableLevel(app); got != 7 {
		t.Errorf("of the slots %d", got)
	}
	for said, want := range map[string]int{"2": 2, "1": 1, "0": 1, "two": 1} {
		t.Setenv(EnvLevel, said)
		if got := WritableLevel(app); got != want {
			t.Errorf("the launcher says %q: %d", said, got)
		}
	}
}
