package hubbackup

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/identity"
)

const (
	backupMagic = "TXHC"
	headerSize  = 4 + 1 + sealedSize + 8 + 32 + 32 + 8 + 8 + 4
)

// ErrDamaged is wrapped by every error about a damaged or incomplete backup.
var ErrDamaged = errors.New("hub backup is damaged or not a tramxa file")

// ErrNewer means that a newer version of tramxa created the backup.
var ErrNewer = hint.New("hub backup was made by a newer tramxa", "restore it with that version or a later one")

// Header is the unencrypted header of a backup. It is authenticated only when the backup is opened.
type Header struct {
	Pin    identity.Pin
	Number uint64
	Made   time.Time
	sealed [sealedSize]byte
	keyID  [8]byte
	salt   [32]byte
}

func (h Header) encode() []byte {
	b := append([]byte(backupMagic), version)
	b = append(append(append(append(b, h.sealed[:]...), h.keyID[:]...), h.salt[:]...), h.Pin[:]...)
	b = binary.BigEndian.AppendUint64(b, h.Number)
	b = binary.BigEndian.AppendUint64(b, uint64(h.Made.Unix()))
	return binary.BigEndian.AppendUint32(b, checksum(b))
}

// maxMade is the end of the year 9999, the latest time that can be formatted.
const maxMade = 253402300799

func parseHeader(b []byte) (Header, error) {
	bad := func(what string) (Header, error) { return Header{}, fmt.Errorf("%w: %s", ErrDamaged, what) }
	if len(b) != headerSize || string(b[:4]) != backupMagic {
		return bad("no header")
	}
	if binary.BigEndian.Uint32(b[headerSize-4:]) != checksum(b[:headerSize-4]) {
		return bad("header checksum mismatch")
	}
	if b[4] != version {
		return Header{}, fmt.Errorf("%w (version %d)", ErrNewer, b[4])
	}
	var h Header
	b = b[5:]
	for _, p := range [][]byte{h.sealed[:], h.keyID[:], h.salt[:], h.Pin[:]} {
		b = b[copy(p, b):]
	}
	h.Number = binary.BigEndian.Uint64(b)
	made := binary.BigEndian.Uint64(b[8:])
	if h.Number == 0 || h.Number > maxNumber || made > maxMade {
		return bad("a number is out of range")
	}
	h.Made = time.Unix(int64(made), 0).UTC()
	if err := checkSealed(h.sealed[:]); err != nil {
		return bad(err.Error())
	}
	return h, nil
}

// ReadHeader reads the header at the start of a backup. Errors include ErrDamaged and ErrNewer.
func ReadHeader(r io.Reader) (Header, error) {
	b := make([]byte, headerSize)
	if _, err := io.ReadFull(r, b); err != nil {
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return Header{}, fmt.Errorf("%w: the header is cut short", ErrDamaged)
		}
		return Header{}, err
	}
	return parseHeader(b)
}
