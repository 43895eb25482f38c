package courier

import (
	"bytes"
	"encoding/binary"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/identity"
)

// A hub that does not know a station has no secret to encrypt a response with. It responds with
// a notice, signed by a node. The format, version 1, must not change; numbers are big-endian:
//
//	"TXKU" ‖ u8 1 ‖ u32 station ‖ u32 epoch ‖ u64 hub time ‖ identity.Node.Sign of all before
//
// Versions without notices report the file as written by a newer version.
const (
	noticeMagic   = magic + "U"
	noticeVersion = 1
	noticeSize    = len(noticeMagic) + 1 + 4 + 4 + 8
)

// Notice tells a station that the hub does not know it.
type Notice struct {
	Station journal.Station
	Epoch   journal.Epoch
	At      time.Time // by the hub's clock
}

// IsNotice reports whether file is a notice, possibly a damaged one.
func IsNotice(file []byte) bool { return bytes.HasPrefix(file, []byte(noticeMagic)) }

// Marshal returns the file of n, signed by node.
func (n Notice) Marshal(node *identity.Node) ([]byte, error) {
	b := append([]byte(noticeMagic), noticeVersion)
	b = binary.BigEndian.AppendUint32(b, uint32(n.Station))
	b = binary.BigEndian.AppendUint32(b, uint32(n.Epoch))
	b = binary.BigEndian.AppendUint64(b, uint64(n.At.Unix()))
	signature, err := node.Sign(b)
	return append(b, signature...), err
}

// ReadNotice decodes a notice and verifies that a node of pin's hub signed it. If pin is nil,
// the notice is not verified.
func ReadNotice(file []byte, pin *identity.Pin) (Notice, error) {
	switch {
	case !IsNotice(file):
		return Notice{}, ErrNotCourier
	case len(file) <= noticeSize:
		return Notice{}, ErrTruncated
	case file[len(noticeMagic)] > noticeVersion:
		return Notice{}, ErrNewer
	case pin != nil && !pin.VerifySignature(file[:noticeSize], file[noticeSize:]):
		return Notice{}, ErrAltered
	}
	b := file[len(noticeMagic)+1:]
	return Notice{
		Station: journal.Station(binary.BigEndian.Uint32(b)),
		Epoch:   journal.Epoch(binary.BigEndian.Uint32(b[4:])),
		At:      time.Unix(int64(binary.BigEndian.Uint64(b[8:])), 0),
	}, nil
}
