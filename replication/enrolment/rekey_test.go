package enrolment

import (
	"crypto/ed25519"
	"testing"
)

func FuzzParseNewKeys(f *testing.F) {
	signer := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	f.Add(NewKeys{Generation: 2, Key: []byte{1}, Secret: []byte{2}, Sealed: []byte{3}, Install: []byte{4}}.marshal(signer))
	f.Add([]byte(`{"generation":3}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		const want = "tramxa access keys v1\x002 01 02 03 04"
		if n, err := ParseNewKeys(b, signer.Public().(ed25519.PublicKey)); err == nil && string(n.signedText()) != want {
			t.Errorf("got %q, want only %q to verify", n.signedText(), want)
		}
	})
}
