package disk

import (
	"encoding/binary"
	"math/rand/v2"
)

// InstalledMask is the XOR of the disk ID and the boot partition's volume ID on a disk that the
// installer wrote. Such a disk has a random ID, and a UEFI boot entry refers to it.
const InstalledMask = 0x54524158

// TakeID replaces the ID that d shares with all copies of its image by a random one. An image's ID
// is odd and a drive's own is even, so one sector holds both the ID and the fact that it was taken.
// The loader reads the ID at each boot, so nothing else has to change with it.
func TakeID(d Device) error {
	first := make([]byte, Sector)
	if _, err := d.ReadAt(first, 0); err != nil {
		return err
	}
	t, err := Parse(first)
	if err != nil || t.ID%2 == 0 {
		return err
	}
	const volumeID = 67 // offset in a FAT32 boot sector
	le, volume := binary.LittleEndian, make([]byte, 4)
	if _, err := d.ReadAt(volume, t.Parts[Boot].Start()+volumeID); err != nil || le.Uint32(volume)^t.ID == InstalledMask {
		return err
	}
	le.PutUint32(first[bootCode:], max(2, rand.Uint32()&^1))
	return writeVerified(d, first, 0)
}
