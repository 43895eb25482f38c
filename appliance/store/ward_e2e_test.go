//go:build e2e

package store_test

import (
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/store"
	"tramxa/appliance/synthetic"
	"tramxa/appliance/synthetic/testenv"
)

// wardMemory is what a station of the largest ward may have resident, file pages
// included.
const wardMemory = 512

// TestAWardWorksInHalfAGigabyte opens and uses a register of 150,000 persons (2,000 in a short
// run) in a child process configured as on a 2 GB PC. It prints the times and asserts the
// memory use.
func TestAWardWorksInHalfAGigabyte(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("memory is read from /proc, which Linux has")
	}
	persons := 2_000
	if long() {
		persons = 150_000
	}
	o := inDir(t, testenv.DiskDir(t))
	makeWard(t, o, persons)
	cmd := exec.Command(os.Args[0], "-test.run=^$")
	cmd.Env = append(os.Environ(), childWard+"="+o.Dir, childKeys+"="+o.KeyFile, "GOMEMLIMIT=128MiB", "GOGC=50")
	out, err := cmd.CombinedOutput()
	t.Logf("%d persons:\n%s", persons, out)
	if err != nil {
		t.Fatal(err)
	}
	_, peak, _ := strings.Cut(string(out), "peak ")
	if mb, err := strconv.Atoi(strings.TrimSpace(peak)); err != nil || mb > wardMemory {
		t.Errorf("%d MB at the peak (%v), %d are there", mb, err, wardMemory)
	}
}

func makeWard(t *testing.T, o store.Options, persons int) {
	t.Helper()
	s := open(t, o)
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: persons, Mint: 12})
	record(t, s, c)
	closeStore(t, s)
}
