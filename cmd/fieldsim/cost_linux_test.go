//go:build e2e

package main

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// TestCostOfATinyBook checks that every step works with the program's pages and commands.
//
//ci:slow
func TestCostOfATinyBook(t *testing.T) {
	program := filepath.Join(t.TempDir(), "tramxa")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", program, "tramxa/cmd/tramxa").CombinedOutput(); err != nil {
		t.Fatalf("build tramxa: %v\n%s", err, out)
	}
	var out bytes.Buffer
	if err := run(t.Context(), []string{"cost", "--persons", "1500", "--idle", "0", "--settle", "400ms", "--xlsx", program}, &out); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), []string{"cost", "--persons", "500", "--settle", "100ms", "--only-round", program}, &out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`(?m)^ *close the round +1 +\S+ +\d`,
		`(?m)^ *import XLSX +1 +\S+ +\d`, `(?m)^ *second daily backup +1 +\S+ +\d`,
		`import page until idle ÷ that of 1 +≤ 0.5 +1.00\n`, `a decision ÷ that of 1 +≤ 0.1 +1.00\n`, `undo until idle ÷ that of 1 +≤ 0.5 +1.00\n`,
		`slip row ÷ that of 1 +≤ 0.167 +1.00\n`, `peak memory of all steps, MB +≤ 220 +\d`,
	} {
		if !regexp.MustCompile(want).Match(out.Bytes()) {
			t.Errorf("got\n%s\nwant a match for %s", &out, want)
		}
	}
}
