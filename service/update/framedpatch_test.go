package update

import (
	"bytes"
	"crypto/sha256"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestFramedPatchIsAnOrdinaryPatch(t *testing.T) {
	old := make([]byte, 30_000)
	_, _ = rand.NewChaCha8([32]byte{}).Read(old)
	for name, file := range map[string][]byte{
		"shorter": old[100:15_000],
		"longer":  slices.Concat(old, make([]byte, 11_000)),
		"filler":  slices.Concat(old[:500], bytes.Repeat([]byte(filler), 50), old[500:9000]),
	} {
		patch, err := packFrames(old, file, 10_000)
		must(t, err)
		p := Packing{Encoding: EncodingPatch, Size: int64(len(patch)), SHA256: sha256.Sum256(patch)}
		err = unpack(io.Discard, bytes.NewReader(patch), p, old, ManifestFile{Size: int64(len(file)), SHA256: sha256.Sum256(file)})
		if err != nil || len(patch) > 500 {
			t.Errorf("%s: got %d bytes and error %v, want at most 500 bytes", name, len(patch), err)
		}
	}
}
