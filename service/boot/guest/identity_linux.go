package guest

import (
	"bytes"
	"encoding/binary"
	"io/fs"
	"os"
	"slices"

	"tramxa/service/boot/disk"
)

// takeID gives the boot drive its own ID, unless a working station's boot entry depends on the old one.
func (p *preparation) takeID(used bool) error {
	t, err := readTable(p.state.Disk)
	if err != nil || used && hasBootEntry(os.DirFS(efiDir+"/efivars"), t.ID) {
		return err
	}
	f, err := os.OpenFile(p.state.Disk, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	return disk.TakeID(uncached{f})
}

// hasBootEntry reports whether a UEFI boot entry names the disk id.
func hasBootEntry(efivars fs.FS, id uint32) bool {
	// A device path pads the ID to 16 bytes, and then gives 1 for MBR as the table's and the ID's type.
	want := slices.Concat(binary.LittleEndian.AppendUint32(nil, id), make([]byte, 12), []byte{1, 1})
	names, _ := fs.Glob(efivars, "Boot????-*") // the pattern is valid
	return slices.ContainsFunc(names, func(name string) bool {
		b, _ := fs.ReadFile(efivars, name)
		return bytes.Contains(b, want)
	})
}

// holdsBook reports whether a data partition holds a station, a key, or the copy of a move.
func holdsBook(data fs.FS) bool {
	return slices.ContainsFunc([]string{"tramxa/*/tramxa.toml", "tramxa-keys/*", "move/*"}, func(pattern string) bool {
		names, _ := fs.Glob(data, pattern) // the patterns are valid
		return len(names) > 0
	})
}
