package district

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/courier"
	"tramxa/replication/link"
)

// A File describes a courier file, which the district cannot read.
//
// A records file has the batches from After+1 to Last. An extras file, whose Last is 0, has everything
// else that the station has for the hub, and replaces the station's earlier one.
type File struct {
	Acked journal.Seq     `json:"-"` // the station's cursor
	After journal.Seq     `json:"after"`
	Last  journal.Seq     `json:"last"`
	Hash  link.HashPrefix `json:"hash"` // of the chain at Last

	Refused Reason `json:"refused,omitempty"` // by the hub; set only in a State
}

// IsExtras reports whether f has no records.
func (f File) IsExtras() bool { return f.Last == 0 }

// name identifies f among the files of its installation.
func (f File) name() string { return fmt.Sprintf("%d-%d", f.After, f.Last) }

// An ID is the start of the SHA-256 of an upload. It names the upload and detects damage.
type ID [8]byte

// IDOf returns the ID of b.
func IDOf(b []byte) ID {
	sum := sha256.Sum256(b)
	return ID(sum[:len(ID{})])
}

func (id ID) String() string { return hex.EncodeToString(id[:]) }

// MarshalText encodes id in hexadecimal.
func (id ID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText decodes the result of MarshalText.
func (id *ID) UnmarshalText(b []byte) error { return unhex(id[:], string(b)) }

// An Installation identifies one PC's copy of a station; see link.Hello.Install.
type Installation [16]byte

func (i Installation) String() string { return hex.EncodeToString(i[:]) }

// MarshalText encodes i in hexadecimal.
func (i Installation) MarshalText() ([]byte, error) { return []byte(i.String()), nil }

// UnmarshalText decodes the result of MarshalText.
func (i *Installation) UnmarshalText(b []byte) error { return unhex(i[:], string(b)) }

var errMalformed = errors.New("district: malformed data")

func unhex(to []byte, s string) error {
	if len(s) != 2*len(to) {
		return errMalformed
	}
	_, err := hex.Decode(to, []byte(s))
	return err
}

// An entry is a courier file with its description, as uploaded, stored and forwarded. Numbers marked v
// are unsigned LEB128.
//
//	u8 1 ‖ v acked ‖ v after ‖ v last ‖ 8 hash ‖ v size ‖ courier file
const (
	entryVersion = 1
	maxEntryHead = 1 + 4*binary.MaxVarintLen64 + len(link.HashPrefix{})
	maxEntry     = maxEntryHead + courier.MaxFile
)

func encodeEntry(f File, content []byte) []byte {
	b := append(make([]byte, 0, maxEntryHead+len(content)), entryVersion)
	for _, n := range []journal.Seq{f.Acked, f.After, f.Last} {
		b = binary.AppendUvarint(b, uint64(n))
	}
	b = binary.AppendUvarint(append(b, f.Hash[:]...), uint64(len(content)))
	return append(b, content...)
}

// A decoder reads binary fields. After an error it returns zeros.
type decoder struct {
	b   []byte
	err error
}

func (d *decoder) uvarint(limit uint64) uint64 {
	n, size := binary.Uvarint(d.b)
	if d.err != nil || size <= 0 || n > limit {
		d.err = errMalformed
		return 0
	}
	d.b = d.b[size:]
	return n
}

func (d *decoder) seq() journal.Seq { return journal.Seq(d.uvarint(math.MaxInt64)) }

func (d *decoder) take(n int) (b []byte) {
	if d.err != nil || n > len(d.b) {
		d.err = errMalformed
		return nil
	}
	b, d.b = d.b[:n], d.b[n:]
	return b
}

// entryHead reads an entry up to its courier file, whose size it returns.
func (d *decoder) entryHead() (f File, size int) {
	version := d.uvarint(entryVersion)
	f = File{Acked: d.seq(), After: d.seq(), Last: d.seq()}
	copy(f.Hash[:], d.take(len(f.Hash)))
	size = int(d.uvarint(courier.MaxFile))
	if version != entryVersion || f.After >= max(f.Last, 1) {
		d.err = errMalformed
	}
	return f, size
}

// A Parcel holds files of one installation on their way to the hub, in the order of import. Its encoding is
//
//	v station ‖ 16 installation ‖ (v time of the handover ‖ entry)…
type Parcel struct {
	Station journal.Station
	Install Installation
	Files   []ParcelFile
}

// A ParcelFile is one file of a Parcel.
type ParcelFile struct {
	File
	ID       ID
	Received time.Time // by the district's clock
	Content  []byte
}

const (
	parcelTarget = 256 << 10 // files are grouped up to this size
	// MaxParcel is the size limit of an encoded Parcel.
	MaxParcel = maxEntry + 64
)

// ParseParcel decodes a parcel. The result refers to b.
func ParseParcel(b []byte) (Parcel, error) {
	d := decoder{b: b}
	p := Parcel{Station: journal.Station(d.uvarint(math.MaxUint32))}
	copy(p.Install[:], d.take(len(p.Install)))
	for d.err == nil && len(d.b) > 0 && len(p.Files) < maxStationFiles {
		received, entry := time.Unix(int64(d.uvarint(maxUnixTime)), 0), d.b
		f, size := d.entryHead()
		content := d.take(size)
		p.Files = append(p.Files, ParcelFile{f, IDOf(entry[:len(entry)-len(d.b)]), received, content})
	}
	if d.err != nil || len(d.b) > 0 || len(p.Files) == 0 {
		return Parcel{}, errMalformed
	}
	return p, nil
}

const maxUnixTime = 1 << 37 // in the year 6325
