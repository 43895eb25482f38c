package pack

import (
	"bytes"
	"testing"
)

func TestIcon(t *testing.T) {
	b := Icon()
	if !bytes.HasPrefix(b, []byte{0, 0, 1, 0, 3, 0, 16, 16}) {
		t.Fatalf("no icon: % x", b[:8])
	}
	// The center of the largest image is white and its corner is transparent.
	at := 6 + 3*16 + (40 + 4*16*16 + 4*16) + (40 + 4*32*32 + 4*32) + 40
	if corner := b[at : at+4]; !bytes.Equal(corner, []byte{0, 0, 0, 0}) {
		t.Errorf("corner % x", corner)
	}
	if middle := b[at+4*(48*24+24):][:4]; !bytes.Equal(middle, []byte{255, 255, 255, 255}) {
		t.Errorf("middle % x", middle)
	}
}
