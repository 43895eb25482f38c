// Package runnertest tests code whose panics the runner must not recover.
package runnertest

import (
	"bytes"
	"log/slog"
	"os"
	"os/exec"
	"testing"

	"tramxa/appliance/lib/runner"
)

// Bug is the value that the code under test must panic with.
const Bug = "a planted bug"

// WantCrash runs the current test again in a child process, where it calls job as a serving node would.
// The test fails unless a panic with Bug ends that process.
func WantCrash(t *testing.T, job func() error) {
	t.Helper()
	const child = "TRAMXA_CRASH_CHILD"
	dir := t.TempDir()
	if os.Getenv(child) != "" {
		defer runner.Open(dir, "", slog.Default())()
		t.Fatalf("the job returned %v", runner.Do(job))
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=5m")
	cmd.Env = append(os.Environ(), child+"=1", "TMPDIR="+dir, "TMP="+dir, "GOTMPDIR="+dir) // the child cannot clean up
	if out, err := cmd.CombinedOutput(); err == nil || !bytes.Contains(out, []byte("panic: "+Bug)) {
		t.Errorf("got %v, want the panic to end the process\n%s", err, out)
	}
}
