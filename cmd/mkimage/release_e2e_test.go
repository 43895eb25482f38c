//go:build e2e

package main

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/images/pack"
)

// TestReleaseIsReproducible builds a release in the repository and another in a clone, and
// compares every file.
//
//ci:packages
func TestReleaseIsReproducible(t *testing.T) {
	if os.Getenv("TRAMXA_SYSTEM") == "" {
		t.Skip("skipped: builds every package twice, minutes; set TRAMXA_SYSTEM=1")
	}
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	keys, pass := keys(t)
	dir := t.TempDir()
	var outs []string
	for i := range 2 {
		clone := filepath.Join(dir, strings.Repeat("nested/", i)+"clone")
		if b, err := exec.Command("git", "clone", "-q", root, clone).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, b)
		}
		t.Chdir(clone)
		// Elsewhere nothing is found that was compiled before.
		if i == 1 {
			t.Setenv("GOCACHE", filepath.Join(dir, "cache"))
		}
		out := filepath.Join(dir, "out", clone)
		t.Log(try(t, "release", "--version", "0.0.1", "--out", out, "--keys", keys, "--passphrases", pass))
		t.Log(try(t, "keys", "check", out, "--chain", filepath.Join(keys, chainFile)))
		outs = append(outs, out)
	}
	same(t, outs[0], outs[1])
}

// TestDebPassesLintian checks the package of a real release. An unused override also fails it.
//
//ci:packages
func TestDebPassesLintian(t *testing.T) {
	if os.Getenv("TRAMXA_SYSTEM") == "" {
		t.Skip("skipped: builds a release, minutes; set TRAMXA_SYSTEM=1")
	}
	if _, err := exec.LookPath("lintian"); err != nil {
		t.Skip("skipped: needs lintian")
	}
	out := filepath.Join(t.TempDir(), "out")
	try(t, "release", "--version", "1.2.3", "--platform", "linux/amd64", "--dirty", "--out", out)
	cmd := exec.Command("lintian", "--no-cfg", "--display-experimental", "--display-info", "--pedantic",
		"--fail-on", "error,warning,info,pedantic,experimental", filepath.Join(out, "tramxa_1.2.3_amd64.deb"))
	if findings, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("lintian: got %v, want no findings:\n%s", err, findings)
	}
}

// same compares two trees file by file.
func same(t *testing.T, one, two string) {
	t.Helper()
	none := func(string) bool { return false }
	a, err1 := pack.Sums(one, none)
	b, err2 := pack.Sums(two, none)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(a, b) {
		t.Errorf("the releases differ:\n%s\n%s", a, b)
	}
}
