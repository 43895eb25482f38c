package link

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"testing"
)

// TestMailMessageRoundTrip also checks that a truncated message is an error.
func TestMailMessageRoundTrip(t *testing.T) {
	all := []MailMessage{{Number: 1_798_000_000, From: BoxID{1, 2}, Sent: 7, At: 1_798_000_000, Ciphertext: []byte("sealed")}, {Number: 1_798_000_001, From: HubBox, Sent: 1, Ciphertext: make([]byte, MaxMailMessage)}}
	var b []byte
	for _, l := range all {
		b = AppendMailMessage(b, l)
	}
	r := bytes.NewReader(b)
	for _, want := range all {
		if got, err := ReadMailMessage(r); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("letter %d comes back as %d, %v", want.Number, got.Number, err)
		}
	}
	if _, err := ReadMailMessage(r); !errors.Is(err, io.EOF) {
		t.Errorf("after the last: %v", err)
	}
	one := AppendMailMessage(nil, all[0])
	for n := 1; n < len(one); n++ {
		if _, err := ReadMailMessage(bytes.NewReader(one[:n])); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("cut at %d: %v", n, err)
		}
	}
	if _, err := ReadMailMessage(bytes.NewReader(AppendMailMessage(nil, MailMessage{Number: 1, Ciphertext: make([]byte, MaxMailMessage+1)}))); !errors.Is(err, ErrProtocol) {
		t.Errorf("too large: %v", err)
	}
}

func FuzzMailMessage(f *testing.F) {
	f.Add(AppendMailMessage(nil, MailMessage{Number: 1, From: BoxID{1}, Sent: 2, At: 3, Ciphertext: []byte("x")}))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := bytes.NewReader(b)
		l, err := ReadMailMessage(r)
		if err != nil {
			return
		}
		if read := b[:len(b)-r.Len()]; !bytes.Equal(AppendMailMessage(nil, l), read) {
			t.Fatalf("%x is read as %+v", read, l)
		}
	})
}
