package fsm_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/dgraph-io/badger/v4/y"

	"tramxa/replication/fsm"
)

// TestOnlyACleanStopSkipsTheScan drops a row, which shows whether the next start has scanned the rows.
func TestOnlyACleanStopSkipsTheScan(t *testing.T) {
	for _, tt := range []struct {
		name    string
		running func(*machine)
		flip    string // a file to damage after the stop
		program string
		scan    bool
	}{
		{name: "clean stop"},
		{name: "another program", program: "2", scan: true},
		{name: "failed check", running: func(m *machine) { _ = m.Verify() }, scan: true},
		{name: "bad block", running: func(*machine) { _ = y.ErrChecksumMismatch.Error() }, scan: true},
		{name: "damaged value log", flip: "000001.vlog", scan: true},
		{name: "damaged record of the stop", flip: "CLEAN", scan: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			o := options(t.TempDir())
			m := open(t, o.Dir)
			m.register(grown(t, 1, 1))
			check(m.DropStationRow(1))
			if tt.running != nil {
				tt.running(m)
			}
			check(m.Close())
			if tt.flip != "" {
				name := filepath.Join(o.Dir, "state-1", tt.flip)
				b, err := os.ReadFile(name)
				check(err)
				b[len(b)-1] ^= 1
				check(os.WriteFile(name, b, 0o600))
				check(m.Close()) // a second Close must not accept the damage
			}
			o.Program = tt.program
			f, err := fsm.Open(o)
			check(err)
			defer f.Close()
			if errors.Is(f.Damage(), fsm.ErrDamaged) != tt.scan {
				t.Fatalf("got damage %v, want damage: %t", f.Damage(), tt.scan)
			}
			if left, _ := filepath.Glob(filepath.Join(o.Dir, "*", "CLEAN")); left != nil {
				t.Errorf("got %v while running, want nothing that a crash would leave", left)
			}
			if err := f.Verify(); !tt.scan && !errors.Is(err, fsm.ErrDamaged) {
				t.Errorf("Verify: got %v, want ErrDamaged", err)
			}
		})
	}
}
