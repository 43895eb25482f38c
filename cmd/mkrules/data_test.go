package main

import (
	"bytes"
	"encoding/binary"
	"testing"
)

func TestJoinDataPreservesMemory(t *testing.T) {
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

func TestDropLinesKeepsSharedTables(t *testing.T) {
	const pctab, functab, fn = 72, 88, 96
	memory := func(file, line uint32, lineTable string) []byte {
		b := make([]byte, fn+funcPCData+4)
		copy(b, pcHeader)
		copy(b[pctab+1:], "\x02\x05\x00"+"\x04\x05\x00"+lineTable+"\x06\x05\x00")
		for at, value := range map[int]uint32{headerNFunc: 1, headerPCTab: pctab, headerFuncTab: functab, functab + 4: fn - functab,
			fn + funcPCSP: 1, fn + funcPCFile: file, fn + funcPCLine: line, fn + funcNPCData: 1, fn + funcPCData: 4} {
			binary.LittleEndian.PutUint32(b[at:], value)
		}
		return b
	}
	got := memory(4, 7, "\x00\x02\x03\x03\x00") // the file table equals the one in pcdata
	dropLines(got)
	if want := memory(0, 0, "\x00\x00\x00\x00\x00"); !bytes.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}
