//go:build e2e

package pack

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// source writes a module whose program prints its stamped version.
func source(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{
		"go.mod":  "module tried\n\ngo 1.26.0\n",
		"main.go": "package main\n\nvar version = \"dev\"\n\nfunc main() { println(version) }\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// TestBuildIsReproducible builds the same source in two directories and expects identical
// binaries that contain the version.
func TestBuildIsReproducible(t *testing.T) {
	if _, err := exec.LookPath("go"); err != nil {
		t.Skip("skipped: the go command is not on the path")
	}
	var programs [2][]byte
	var file string
	for i := range programs {
		file = filepath.Join(t.TempDir(), "tried")
		b := Build{Root: source(t), Package: ".", Set: map[string]string{"main.version": "7.8.9"}}
		if err := b.Program(t.Context(), Target{"linux", "amd64"}, file); err != nil {
			t.Fatal(err)
		}
		p, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		programs[i] = p
	}
	if !bytes.Equal(programs[0], programs[1]) {
		t.Error("the same source in two places gives two programs")
	}
	if !bytes.Contains(programs[0], []byte("7.8.9")) {
		t.Error("the version is not in the program")
	}

	v, err := ParseVersion("7.8.9")
	if err != nil {
		t.Fatal(err)
	}
	list, err := SBOM(file, v, Target{"linux", "amd64"}, day)
	if err != nil {
		t.Fatal(err)
	}
	sum, err := FileSum(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"bomFormat": "CycloneDX"`, sum, `"pkg:golang/std@1.`, `"timestamp": "2026-11-22T03:04:05Z"`} {
		if !strings.Contains(string(list), want) {
			t.Errorf("the list lacks %q:\n%s", want, list)
		}
	}
}
