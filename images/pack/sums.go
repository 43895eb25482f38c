package pack

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// SumsFile is the name of a release's checksum file.
const SumsFile = "SHA256SUMS"

// Sums returns the checksums of all files under dir in sha256sum format, except those for which
// skip returns true.
func Sums(dir string, skip func(name string) bool) ([]byte, error) {
	sums := make(map[string]string)
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if name = filepath.ToSlash(name); err != nil || skip(name) {
			return err
		}
		sums[name], err = FileSum(path)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("compute checksums of %s: %w", dir, err)
	}
	var b bytes.Buffer
	for _, name := range sorted(sums) {
		fmt.Fprintf(&b, "%s  %s\n", sums[name], name)
	}
	return b.Bytes(), nil
}

// FileSum returns the SHA-256 of a file in hexadecimal.
func FileSum(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", err
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

// sorted returns the keys of m in order.
func sorted[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }
