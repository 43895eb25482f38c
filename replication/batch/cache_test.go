package batch

import (
	"bytes"
	"testing"
)

// FuzzDecodedCache checks that any cache yields either the batch's own records or nothing, so
// its format may change between versions.
func FuzzDecodedCache(f *testing.F) {
	src := source(records(41, 10, 1))
	raw := mustEncode(f, src)
	b, err := Decode(raw)
	if err != nil {
		f.Fatal(err)
	}
	good := b.DecodedCache()
	f.Add(good)
	f.Add([]byte{cacheVersion, 0xff, 0xff, 0xff, 0xff, 0x07})
	for i := 0; i < len(good); i += 17 {
		flipped := bytes.Clone(good)
		flipped[i] ^= 4
		f.Add(flipped)
		f.Add(good[:i])
	}
	f.Fuzz(func(t *testing.T, cache []byte) {
		got, ok := DecodeFromCache(raw, cache, src.Secret)
		if !ok && bytes.Equal(cache, good) {
			t.Fatal("its own crib is refused")
		}
		if ok && (equal(src.Records, got.Records) != nil || got.Header != b.Header || !bytes.Equal(got.Signature, b.Signature)) {
			t.Fatal("another batch is taken for it")
		}
	})
}
