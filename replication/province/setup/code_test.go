package setup

import (
	"encoding/hex"
	"strings"
	"testing"

	"tramxa/replication/identity"
)

func TestCodeRefusesEveryTypo(t *testing.T) {
	code := Code{Node: "n2", Address: "[2001:db8::1]:8492", secret: [16]byte{1, 2, 3}, hub: [12]byte{4, 5}}
	text := code.Text()
	if got, err := ParseCode(" " + strings.ToUpper(text) + "\n"); got != code || err != nil {
		t.Fatalf("got %+v, %v, want %+v", got, err, code)
	}
	for i := range strings.Index(text, "@") {
		for _, c := range "az27" {
			typo := text[:i] + string(c) + text[i+1:]
			if _, err := ParseCode(typo); err == nil && typo != text {
				t.Errorf("%s: got no error, want ErrCode", typo)
			}
		}
	}
}

// TestCodeFormat pins the text and the derived keys, which the two servers may compute with different releases.
func TestCodeFormat(t *testing.T) {
	code := Code{Node: "n2", Address: "10.52.0.11:8492", secret: [16]byte{1, 2, 3}, hub: [12]byte{4, 5}}
	if got, want := code.Text()+" "+hex.EncodeToString(code.derive("proof")[:8]), "n2.aebagaaaaaaaaaaaaaaaaaaaaacakaaaaaaaaaaaaaaab6rp@10.52.0.11:8492 a498ddf7dd323b8b"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzParseCode(f *testing.F) {
	f.Add(newCode("n2", "10.52.0.11:8492", identity.Pin{1}).Text())
	f.Fuzz(func(t *testing.T, text string) {
		code, err := ParseCode(text)
		if err != nil {
			return
		}
		if again, err := ParseCode(code.Text()); again != code || err != nil {
			t.Errorf("got %+v, %v, want %+v", again, err, code)
		}
	})
}

func TestCodeTypedWithTelex(t *testing.T) {
	const want = "n2.wsbk3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3whg@10.52.0.11:8492"
	if got, err := ParseCode("n2.ứbk3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3k3whg@10.52.0.11:8492"); got.Text() != want {
		t.Errorf("got %s, %v, want %s", got.Text(), err, want)
	}
}
