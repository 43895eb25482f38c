//go:build e2e

package main

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tramxa/cmd/fieldsim/size"
)

func buildProgram(t *testing.T) string {
	program := filepath.Join(t.TempDir(), "tramxa")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", program, "tramxa/cmd/tramxa").CombinedOutput(); err != nil {
		t.Fatalf("build tramxa: %v\n%s", err, out)
	}
	return program
}

// TestCostOfATinyBook checks that every step works with the program's pages and commands.
//
//ci:slow
func TestCostOfATinyBook(t *testing.T) {
	program := buildProgram(t)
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

// TestCostOfYears checks that the limits are measured, not that they are met. It leaves out the steps that wait for minutes.
//
//ci:slow
func TestCostOfYears(t *testing.T) {
	t.Parallel()
	program := buildProgram(t)
	measure := func(t *testing.T, flags string, args []string, wants ...string) {
		var out bytes.Buffer
		if err := run(t.Context(), append(strings.Fields(flags), args...), &out); err != nil && !errors.Is(err, size.ErrMissed) {
			t.Fatalf("%s: %v\n%s", flags, err, &out)
		}
		for _, want := range wants {
			if !regexp.MustCompile(want).Match(out.Bytes()) {
				t.Errorf("got\n%s\nwant a match for %s", &out, want)
			}
		}
	}
	t.Run("hub", func(t *testing.T) {
		t.Parallel()
		measure(t, "hub-cost --years 2 --persons 100 --communes 1 --steps round,backup", []string{program},
			`household pages of \S+ ms: got \d\S+ want at most 10`, `test restore: \S+ MB`)
	})
	t.Run("station", func(t *testing.T) {
		t.Parallel()
		// An idle station may use no CPU for two seconds, and the table has no ratio for zero.
		const flags = "cost --persons 500 --settle 100ms --idle 5s "
		work := t.TempDir()
		measure(t, flags+"--years 2 --steps pages,round,save,facts,rebuild,jobs", []string{"--work", work, program},
			`year 2 ÷ year 1: home page +≤ 1.5 +\d`, `year 2 ÷ year 1: save.* ≤ 1.5 +\d`, `÷ household page +≤ 8 +\d`, `MB +≤ 256 +\d`)
		before, err1 := os.Stat(work)
		measure(t, flags+"--years 2 --steps idle", []string{"--work", work, program, program}, `idle second ÷ that of 1 +≤ 0.5 +1.00 +\d`)
		after, err2 := os.Stat(work)
		if err := errors.Join(err1, err2); err != nil || !after.ModTime().Equal(before.ModTime()) {
			t.Errorf("got new books or the error %v, want the kept books", err)
		}
		measure(t, flags+"--only-backup", []string{program}, `a later daily backup ÷ that of 1 +1.00`)
	})
}

func TestCostRejectsFlags(t *testing.T) {
	for flags, want := range map[string]string{
		"cost --years 99":                   "from 1 to 30",
		"cost --steps idle":                 "need --years",
		"cost --years 2 --only-round":       "excludes",
		"cost --years 2 --steps evening":    "unknown step",
		"hub-cost --years 2 --months 3":     "excludes",
		"hub-cost --years 2 --steps record": "unknown step",
	} {
		err := run(t.Context(), append(strings.Fields(flags), "tramxa"), io.Discard)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want one with %q", flags, err, want)
		}
	}
}
