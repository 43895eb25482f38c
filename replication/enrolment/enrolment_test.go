package enrolment

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"io"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/replication/identity"
	"tramxa/replication/link"
)

func TestParseInvitationNormalizesInput(t *testing.T) {
	for _, typed := range []string{"10-K3QD-9XMA-T2W1", " 1o k3qd 9xma t2wl\r\n", "\ufeffI0–K3QD–9XMA–T2WI", "10K3QD9XMAT2W1@10.0.0.1:8492; [::1]:1"} {
		if i, err := ParseInvitation(typed); err != nil || i.Code() != "10-K3QD-9XMA-T2W1" {
			t.Errorf("%q: %v, %v", typed, i, err)
		}
	}
	for typed, want := range map[string]error{"": ErrCode, "K3QD-9XMA-T2W1": ErrCode, "0-K3QD-9XMA-T2W1": ErrCode, "7-K3QĐ-9XMA-T2W": ErrCode,
		"7-K3QD-9XUA-T2W1": ErrCode, "7-K3QD-9XMA-T2W1#x": ErrCode, "7-K3QD-9XMA-T2W1@tinh": ErrAddress, "7-K3QD-9XMA-T2W1@http://tinh:1": ErrAddress} {
		if _, err := ParseInvitation(typed); !errors.Is(err, want) {
			t.Errorf("%q: %v, want %v", typed, err, want)
		}
	}
}

// TestFormatGolden checks the formats that other versions rely on. The key was computed with
// Python's hashlib.pbkdf2_hmac.
func TestFormatGolden(t *testing.T) {
	key, err := Invitation{Station: 7, secret: "K3QD9XMAT2WF"}.SharedSecret(identity.Pin{})
	if err != nil || hex.EncodeToString(key) != "853747323d687056afbeee110dfce88f521cdf9b5a1877675547311f92ade420" {
		t.Errorf("key %x, %v", key, err)
	}
	var b bytes.Buffer
	err = errors.Join(write(&b, Hello{Op: OpRecover, Station: 7, Install: []byte{1}}), write(&b, message{Refused: ErrBound, Pin: "p", Proof: []byte{2}, Payload: []byte{3}}))
	want := "\x00\x30" + `{"errand":"return","station":7,"install":"AQ=="}` + "\x00\x39" + `{"refused":"wait","pin":"p","proof":"Ag==","load":"Aw=="}`
	if err != nil || b.String() != want {
		t.Errorf("%q, %v", b.String(), err)
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func listen(t *testing.T, node *identity.Node, serve func(*tls.Conn)) []string {
	l := must(tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{node.Cert}, NextProtos: []string{link.EnrollProtocol}}))
	t.Cleanup(func() { l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go serve(c.(*tls.Conn))
		}
	}()
	return []string{l.Addr().String()}
}

//ci:race
func TestRequestNeedsBothProofs(t *testing.T) {
	node := must(must(identity.CreateCA(filepath.Join(t.TempDir(), "ca"))).CreateNode(t.TempDir(), "n1", time.Now()))
	i := NewInvitation(7, nil, node.Pin)
	var done atomic.Int32
	a := Admission{Secret: must(i.SharedSecret(node.Pin)), Do: func([]byte) (StationInfo, error) { done.Add(1); return StationInfo{}, nil }}
	hub := listen(t, node, func(c *tls.Conn) {
		_ = Serve(t.Context(), c, node.Pin, func(context.Context, Hello) (Admission, error) { return a, nil })
	})
	relay := listen(t, node, func(c *tls.Conn) { // even with a node's certificate
		defer c.Close()
		far := must(link.DialEnroll(t.Context(), nil, hub[0]))
		defer far.Close()
		go func() { _, _ = io.Copy(c, far) }()
		_, _ = io.Copy(far, c)
	})
	for name, wrong := range map[string]Invitation{"another code": NewInvitation(7, hub, node.Pin),
		"another pin": {Station: 7, Hub: hub, Pin: identity.Pin{}.String(), secret: i.secret}, "a relay": {Station: 7, Hub: relay, secret: i.secret}} {
		if _, err := wrong.Lookup(t.Context()); !errors.Is(err, ErrProof) {
			t.Errorf("%s: %v", name, err)
		}
	}
	c := must(link.DialEnroll(t.Context(), nil, hub[0]))
	defer c.Close()
	if _, err := roundTrip(c, must(roundTrip(c, Hello{Op: OpLookup, Station: 7}))); !errors.Is(err, ErrProof) {
		t.Errorf("the hub's own proof sent back: %v", err)
	}
	if p, err := (Invitation{Station: 7, Hub: hub, secret: i.secret}).Lookup(t.Context()); err != nil || p.Pin != i.Pin || done.Load() != 1 {
		t.Errorf("the typed code: %+v, %v, done %d times", p, err, done.Load())
	}
}

func FuzzInvitation(f *testing.F) {
	f.Add("7-K3QD-9XMA-T2WF@a:1,b:2#" + identity.Pin{}.String())
	f.Fuzz(func(t *testing.T, text string) {
		i, err := ParseInvitation(text)
		if err != nil || len(i.Text()) > maxInput {
			return
		}
		if again, err := ParseInvitation(i.Text()); err != nil || again.Text() != i.Text() {
			t.Fatalf("%q does not read as it was written: %v", i.Text(), err)
		}
	})
}

func FuzzMessage(f *testing.F) {
	f.Add([]byte("\x00\x0f" + `{"load":"Aw=="}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		var m message
		if read(bytes.NewReader(b), &m) == nil && len(m.Payload) > maxMessage {
			t.Fatal("beyond the bound")
		}
	})
}
