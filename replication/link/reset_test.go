package link

import (
	"errors"
	"io"
	"net"
	"testing"
)

// TestCloseSendsReset checks that reset sends a TCP reset, also through a Meter, after the peer
// has read the earlier data.
func TestCloseSendsReset(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	c, err := new(Meter).Dial(nil)(t.Context(), "tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	there, err := noKeepAliveListener{ln}.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer there.Close()
	if _, err := c.Write([]byte("last words")); err != nil {
		t.Fatal(err)
	}
	got := make([]byte, 10)
	if _, err := io.ReadFull(there, got); err != nil || string(got) != "last words" {
		t.Fatalf("%q, %v", got, err)
	}
	reset(c)
	if _, err := there.Read(got); err == nil || errors.Is(err, io.EOF) {
		t.Errorf("the end was %v, not a reset", err)
	}
}
