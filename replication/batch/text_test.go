package batch

import (
	"bytes"
	"errors"
	"testing"
)

func FuzzText(f *testing.F) {
	f.Add([]byte(nil), []byte(nil))
	f.Add([]byte(`{"a":["1"],"b":2}`), []byte(`{"a":["12"],"b":2}`+"\n\x00\x00\x00\x00\x00\xff"))
	f.Add([]byte("aaaa"), bytes.Repeat([]byte("a"), MaxText))
	f.Fuzz(func(t *testing.T, sample, text []byte) {
		text = text[:min(len(text), MaxText)]
		if _, err := UnpackText(sample, text); err != nil && !errors.Is(err, ErrMalformed) {
			t.Errorf("UnpackText of arbitrary bytes: got %v, want ErrMalformed", err)
		}
		if got, err := UnpackText(sample, PackText(sample, text)); err != nil || !bytes.Equal(got, text) {
			t.Errorf("UnpackText: got %q, %v, want %q", got, err, text)
		}
	})
}
