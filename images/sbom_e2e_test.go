//go:build e2e

package images

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestImageSBOM checks that the SBOM is written next to the manifest and that the manifest and
// SHA256SUMS have its checksum.
func TestImageSBOM(t *testing.T) {
	dir, m := built(t)
	if len(m.Packages) != 2 || m.Packages[1].Name != "grub-pc-bin" {
		t.Errorf("root and loader are made of %+v", m.Packages)
	}
	text, err := os.ReadFile(filepath.Join(dir, m.Name+".cdx.json"))
	if err != nil {
		t.Fatal(err)
	}
	checkSBOM(t, m, readList(t, text))
	if f, err := m.file(m.Name + ".cdx.json"); err != nil || f != bytesSum(f.Name, text) {
		t.Errorf("in the manifest: %+v, %v", f, err)
	}
	sums, err := os.ReadFile(filepath.Join(dir, "SHA256SUMS"))
	if line := fmt.Sprintf("%x  %s.cdx.json\n", sha256.Sum256(text), m.Name); err != nil || !strings.Contains(string(sums), line) {
		t.Errorf("SHA256SUMS lacks %q, %v:\n%s", line, err, sums)
	}
}
