package tablewriter

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestBufferReturnsWhatWasWritten(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, writes := range []int{0, 1, 40} {
		var b Buffer
		var got, want bytes.Buffer
		for range writes {
			p := bytes.Repeat([]byte{byte(rng.Uint32()), byte(rng.Uint32())}, rng.IntN(50_000))
			want.Write(p)
			if _, err := b.Write(p); err != nil {
				t.Fatal(err)
			}
			clear(p)
		}
		size := b.Len()
		if _, err := b.WriteTo(&got); err != nil || size != want.Len() || !bytes.Equal(got.Bytes(), want.Bytes()) {
			t.Errorf("%d writes: got %d bytes, Len %d and error %v; want the %d written", writes, got.Len(), size, err, want.Len())
		}
	}
}
