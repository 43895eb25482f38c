package link

import (
	"bytes"
	"encoding/hex"
	"os"
	"slices"
	"strings"
	"testing"

	"tramxa/replication/health"
)

func TestExtendedGolden(t *testing.T) {
	want, err := os.ReadFile("testdata/extended-v1.txt")
	if got := hex.EncodeToString(MarshalExtended([]string{"+a", CapMail, "+tasks-1x4k2p"})) + "\n"; err != nil || got != string(want) {
		t.Errorf("got %q, want %q (%v)", got, want, err)
	}
	if got := MarshalExtended([]string{CapMail}); got != nil {
		t.Errorf("got %x without an extended capability, want nothing to send", got)
	}
}

func TestExtendedFitsReleasedPrograms(t *testing.T) {
	h, w := sampleHello(), sampleWelcome()
	more := slices.Repeat([]string{"+a"}, 40)
	h.Capabilities, w.Capabilities = slices.Concat(more, h.Capabilities), slices.Concat(more, w.Capabilities)
	if got, want := slices.Concat(h.Marshal(), w.Marshal()), slices.Concat(sampleHello().Marshal(), sampleWelcome().Marshal()); !bytes.Equal(got, want) {
		t.Errorf("got the messages %x, want the released ones, %x", got, want)
	}
	const otherHeaders, releasedLimit = 512, 8 << 10
	if got := len(header(make([]byte, maxHello+health.MaxSize+maxExtended))) + otherHeaders; got > releasedLimit {
		t.Errorf("got up to %d bytes of headers, want at most %d", got, releasedLimit)
	}
}

func FuzzExtended(f *testing.F) {
	for _, seed := range []string{"", "\x01", "\x01\x02+a", "\x02\x02+a", "\x01\x02+a\x03+b", "\x01\x04mail", "\x01" + strings.Repeat("\x02+a", maxExtended)} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if names := ParseExtended(b); names != nil && (len(b) > maxExtended || !bytes.Equal(MarshalExtended(names), b)) {
			t.Errorf("got %q from %x, want nil", names, b)
		}
	})
}
