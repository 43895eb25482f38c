package hubnode

import (
	"fmt"
	"io"
)

// VolumeEncryption indicates whether the operating system encrypts the disk that holds a hub's
// data. tramxa does not encrypt those data itself.
type VolumeEncryption string

const (
	VolumeEncrypted VolumeEncryption = "encrypted"
	VolumeClear     VolumeEncryption = "clear"
	VolumeUnknown   VolumeEncryption = "unknown" // could not be determined
)

// Show prints the encryption state for 'hub status'.
func (v VolumeEncryption) Show(w io.Writer) error {
	text := "data: cannot tell whether their disk is encrypted; see to it yourself (SECURITY.md)"
	switch v {
	case VolumeEncrypted:
		text = "data: on a disk that the system encrypts"
	case VolumeClear:
		text = "data: they lie in clear on their disk: whoever takes it can read the whole register; put them on an encrypted volume (SECURITY.md)"
	}
	_, err := fmt.Fprintln(w, text)
	return err
}
