//go:build e2e

package pack

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// setup makes an installer around a program.
func setup(t *testing.T, version string, program []byte, sign *Authenticode) string {
	t.Helper()
	v, err := ParseVersion(version)
	if err != nil {
		t.Fatal(err)
	}
	out := filepath.Join(t.TempDir(), "tramxa-"+version+"-setup.exe")
	x := Windows{Version: v, Program: program, License: []byte("free\n"), SBOM: []byte("{}\n")}
	switch err := x.Setup(t.Context(), out, sign, day); {
	case errors.Is(err, ErrNoTool):
		t.Skipf("skipped: %v", err)
	case err != nil:
		t.Fatal(err)
	}
	return out
}

func TestInstallerIsReproducible(t *testing.T) {
	one, err := os.ReadFile(setup(t, "1.2.3", []byte("MZ"), nil))
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(1100 * time.Millisecond) // exposes any embedded timestamp
	two, err := os.ReadFile(setup(t, "1.2.3", []byte("MZ"), nil))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.HasPrefix(one, []byte("MZ")) || !bytes.Equal(one, two) {
		t.Errorf("two installers of one program, %d and %d bytes, differ", len(one), len(two))
	}
}
