// Package testfiles locates files outside a test's own directory, so that the test
// does not depend on where its package is in the tree.
package testfiles

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"testing"
)

// Path returns the absolute path of name, a slash-separated path from the module root.
func Path(t testing.TB, name string) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, filepath.FromSlash(name))
		}
		if dir == filepath.Dir(dir) {
			t.Fatal("go.mod not found in any parent directory")
		}
		dir = filepath.Dir(dir)
	}
}

// SharedDataPath returns the path of name among the optional public data sets, which are in
// ../shared/data from the module root. It skips the test if that directory is absent.
func SharedDataPath(t testing.TB, name string) string {
	t.Helper()
	dir := Path(t, "../shared/data")
	if _, err := os.Stat(dir); err != nil {
		t.Skipf("%s is not beside the repository", name)
	}
	return filepath.Join(dir, filepath.FromSlash(name))
}

// SharedCSV returns the rows of a public data set, without its header row. It skips the test as
// [SharedDataPath] does.
func SharedCSV(t testing.TB, name string) [][]string {
	t.Helper()
	f, err := os.Open(SharedDataPath(t, name))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows[1:]
}
