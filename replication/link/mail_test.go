package link

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"testing"
)

// TestMailMessageRoundTrip also checks that a truncated message is an error.
func TestLettersComeBack(t *testing.T) {
	all := []Letter{{Number: 1_798_000_000, From: BoxID{1, 2}, Sent: 7, At: 1_798_000_000, Sealed: []byte("sealed")}, {Number: 1_798_000_001, From: HubBox, Sent: 1, Sealed: make([]byte, MaxLetter)}}
	var b []byte
	for _, l := range all {
		b = appendLetter(b, l)
	}
	r := bytes.NewReader(b)
	for _, want := range all {
		if got, err := ReadLetter(r); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("letter %d comes back as %d, %v", want.Number, got.Number, err)
		}
	}
	if _, err := ReadLetter(r); !errors.Is(err, io.EOF) {
		t.Errorf("after the last: %v", err)
	}
	one := appendLetter(nil, all[0])
	for n := 1; n < len(one); n++ {
		if _, err := ReadLetter(bytes.NewReader(one[:n])); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("cut at %d: %v", n, err)
		}
	}
	if _, err := ReadLetter(bytes.NewReader(appendLetter(nil, Letter{Number: 1, Sealed: make([]byte, MaxLetter+1)}))); !errors.Is(err, ErrProtocol) {
		t.Errorf("too large: %v", err)
	}
}

func FuzzLetter(f *testing.F) {
	f.Add(appendLetter(nil, Letter{Number: 1, From: BoxID{1}, Sent: 2, At: 3, Sealed: []byte("x")}))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := bytes.NewReader(b)
		l, err := ReadLetter(r)
		if err != nil {
			return
		}
		if read := b[:len(b)-r.Len()]; !bytes.Equal(appendLetter(nil, l), read) {
			t.Fatalf("%x is read as %+v", read, l)
		}
	})
}
