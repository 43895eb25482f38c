package guest

import (
	"encoding/hex"
	"testing"
	"testing/fstest"
)

func TestHasBootEntry(t *testing.T) {
	// HD(1,MBR,0x7a3c0001,0x800,0xc0000)
	path, _ := hex.DecodeString("04012a00" + "01000000" + "0008000000000000" + "00000c0000000000" + "01003c7a000000000000000000000000" + "0101")
	vars := fstest.MapFS{"Boot0003-8be4df61-93ca-11d2-aa0d-00e098032b8c": {Data: path}}
	for id, want := range map[uint32]bool{0x7a3c0001: true, 0x7a3c0003: false, 1: false} {
		if got := hasBootEntry(vars, id); got != want {
			t.Errorf("ID %x: got %v, want %v", id, got, want)
		}
	}
}

func TestHoldsBook(t *testing.T) {
	for file, want := range map[string]bool{"machine-id": false, "tramxa/seed.toml": false,
		"tramxa/station/tramxa.toml": true, "tramxa-keys/station.key": true, "move/move.json": true} {
		if got := holdsBook(fstest.MapFS{file: {}}); got != want {
			t.Errorf("%s: got %v, want %v", file, got, want)
		}
	}
}
