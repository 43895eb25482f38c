//go:build e2e

package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// deployedCommits are the versions that stations and hubs may still run.
var deployedCommits = []string{"529ec1a", "97433b6", "4f50703", "4ee154b"}

// TestEarlierVersionsInteroperate runs testdata/earlier with each deployed version as $OLD.
//
//ci:versions
//ci:history
func TestEarlierVersionsInteroperate(t *testing.T) {
	if !long() {
		t.Skip("skipped: builds earlier programs from the history; set TRAMXA_LONG=1")
	}
	for _, commit := range deployedCommits {
		t.Run(commit, func(t *testing.T) {
			old := buildEarlier(t, commit)
			runScripts(t, scriptsIn(t, "testdata/earlier"), func(env *testscript.Env) error {
				env.Setenv("OLD", old)
				env.Setenv("OLD_LACKS_NOTICES", strconv.FormatBool(commit == "529ec1a"))
				return writeAreas(env.WorkDir)
			})
		})
	}
}

// buildEarlier builds tramxa at a commit, with extra go build flags.
func buildEarlier(t *testing.T, commit string, flags ...string) string {
	needsGo(t)
	root, dir := moduleRoot(t), t.TempDir()
	source, program := filepath.Join(dir, "source.tar"), filepath.Join(dir, "earlier.exe")
	if out, err := exec.Command("git", "-C", root, "archive", "-o", source, commit).CombinedOutput(); err != nil {
		t.Skipf("skipped: git has not commit %s here: %v %s", commit, err, out)
	}
	for _, words := range [][]string{{"tar", "-xf", source}, slices.Concat([]string{"go", "build", "-buildvcs=false", "-o", program}, flags, []string{"./cmd/tramxa"})} {
		cmd := exec.Command(words[0], words[1:]...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
	return program
}

// writeAreas writes 1.jsonl to 4.jsonl with 200 commands each. Their notes are incompressible,
// so a batch exceeds the initial window of every version.
func writeAreas(dir string) error {
	for file := range 4 {
		var b strings.Builder
		for n := file*200 + 1; n <= file*200+200; n++ {
			note := ""
			for range 7 {
				note += rand.Text()
			}
			fmt.Fprintf(&b, `{"key":"1:%d","entry":{"kind":"area_defined","number":%[1]d,"unit":23764,"hamlet":"Làng Dút","date":"2026-03-01","note":%q}}`+"\n", n, note)
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%d.jsonl", file+1)), []byte(b.String()), 0o600); err != nil {
			return err
		}
	}
	return nil
}
