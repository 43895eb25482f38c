package link

import "testing"

// TestMintCapabilities checks that requests and grants survive encoding and that other
// capabilities are not mistaken for them.
func TestMintCapabilities(t *testing.T) {
	name := [16]byte{1, 2, 3, 255}
	h := Hello{ProtocolMin: 1, ProtocolMax: 1, Station: 7, Epoch: 1, Capabilities: []string{MintRequestCapability(name)}}
	read, err := ParseHello(h.Marshal())
	if got, ok := read.MintRequest(); err != nil || !ok || got != name {
		t.Fatalf("%x, %v", got, err)
	}
	w := Welcome{Status: StatusWelcome, Protocol: 1, Capabilities: append(LevelCapabilities(3), MintGrantCapability(100_007))}
	said, err := ParseWelcome(w.Marshal())
	if err != nil || said.Mint() != 100_007 || said.Level() != 3 {
		t.Fatalf("%d, %v", said.Mint(), err)
	}
	for _, c := range []string{"mint-", "mint-AQ", "mint-99999999999", "mint", "level-3", "mint-AAAAAAAAAAAAAAAAAAAAAA"} {
		if _, ok := (Hello{Capabilities: []string{c}}).MintRequest(); ok || (Welcome{Capabilities: []string{c}}).Mint() != 0 {
			t.Errorf("%q is taken for one", c)
		}
	}
}
