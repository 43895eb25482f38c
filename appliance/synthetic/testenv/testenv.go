// Package testenv makes the test binary that imports it faster. Temporary files are kept in memory, new
// passwords and recovery codes get cheap hashes, and the garbage collector runs less often. Programs that
// a test builds still hash at the real cost.
//
// TMPDIR, GOGC and GOMEMLIMIT take precedence if they are set. The package changes nothing for benchmarks,
// or with TRAMXA_LONG or TRAMXA_SYSTEM.
package testenv

import (
	"cmp"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/aesgcm"
)

const (
	memoryDir = "/dev/shm"
	gcPercent = 400
)

// diskDir is the temporary directory that the process started with.
var diskDir = os.TempDir()

// ProductCost is the value that aesgcm.DefaultCost has in the product, for tests of golden files.
var ProductCost = aesgcm.DefaultCost

func init() {
	benchmarks := slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.bench") })
	if !testing.Testing() || benchmarks || cmp.Or(os.Getenv("TRAMXA_LONG"), os.Getenv("TRAMXA_SYSTEM")) != "" {
		return
	}
	auth.UseCheapHashes()
	if setDefault("GOGC", strconv.Itoa(gcPercent)) {
		debug.SetGCPercent(gcPercent)
	}
	// A command or an import would otherwise limit all parallel tests to the memory of one station.
	setDefault("GOMEMLIMIT", "off")
	if canHoldTests(memoryDir) {
		setDefault("TMPDIR", memoryDir)
	}
}

// setDefault sets an environment variable that is not set yet, and reports whether it did. An empty value
// counts as set, because a test that measures memory starts its child process with "GOGC=".
func setDefault(name, value string) bool {
	_, set := os.LookupEnv(name)
	return !set && os.Setenv(name, value) == nil
}

// DiskDir is like t.TempDir, but the directory is not moved to memory. It is for tests of kills, of memory
// use and of the disk itself.
func DiskDir(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp(diskDir, "tramxa-test-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}
