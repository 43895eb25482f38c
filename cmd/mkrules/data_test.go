package main

import "testing"

func TestJoinedDataFillTheSameMemory(t *testing.T) {
	const head = "\x00asm\x01\x00\x00\x00" + "\x05\x03\x01\x00\x01"
	const two = head + "\x0b\x0e\x02" + "\x00\x41\x05\x0b\x01c" + "\x00\x41\x01\x0b\x02ab"
	got, err := joinData([]byte(two))
	if want := head + "\x0b\x0c\x01" + "\x00\x41\x00\x0b\x06\x00ab\x00\x00c"; err != nil || string(got) != want {
		t.Errorf("got %q, %v\nwant %q", got, err, want)
	}
	for n := len(head) + 1; n < len(two); n++ {
		if _, err := joinData([]byte(two[:n])); err == nil {
			t.Errorf("a module cut at %d is taken", n)
		}
	}
}
