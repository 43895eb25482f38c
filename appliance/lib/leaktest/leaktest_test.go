package leaktest_test

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"

	"tramxa/appliance/lib/leaktest"
)

// TestFindSearchesCompressedData uses a word that compression splits, in a stream at a nonzero offset.
func TestFindSearchesCompressedData(t *testing.T) {
	const word = "Rơ Châm Hường"
	text := []byte("Rơ Châm Lan, Nguyễn Thị Hường, " + word + strings.Repeat(", Rơ Châm Lan", 9))
	z, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	var zipped bytes.Buffer
	g := gzip.NewWriter(&zipped)
	if _, err := g.Write(text); err != nil || g.Close() != nil {
		t.Fatal(err)
	}
	for name, packed := range map[string][]byte{
		"plain": text, "snappy": snappy.Encode(nil, text), "zstd": z.EncodeAll(text, nil), "gzip": zipped.Bytes(),
	} {
		if name != "plain" && bytes.Contains(packed, []byte(word)) {
			t.Fatalf("%s does not hide the word, so this says nothing", name)
		}
		dir := t.TempDir()
		b := append(append([]byte("some bytes before"), packed...), "and after"...)
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
		if found, err := leaktest.Find(dir, "Kpă", word); err != nil || len(found) != 1 || !strings.HasSuffix(found[0], name+": "+word) {
			t.Errorf("%s: %q, %v", name, found, err)
		}
	}
}
