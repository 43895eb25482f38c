package link

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"time"

	"tramxa/appliance/journal"
)

// The range of supported protocol versions.
const (
	ProtocolMin = 1
	ProtocolMax = 1
)

// Size limits of Hello and Welcome.
const (
	maxHello   = 512 // bytes before base64
	maxWelcome = 1024
	maxLanes   = 4
	maxNames   = 16 // capabilities per message, besides the Extended ones
	maxName    = 32 // bytes of a capability, an app version
	maxAddress = 255
)

// HashPrefix is the first 8 bytes of a chain hash. It detects accidental divergence but is no
// cryptographic proof.
type HashPrefix [8]byte

// HashPrefixOf returns the first 8 bytes of the chain hash h.
func HashPrefixOf(h journal.Hash) HashPrefix { return HashPrefix(h[:8]) }

// Head identifies the last record in one lane of a station's journal.
type Head struct {
	Lane journal.Lane
	Seq  journal.Seq
	Hash HashPrefix
}

// Hello is the message with which a station opens a link.
type Hello struct {
	ProtocolMin, ProtocolMax uint8
	Station                  journal.Station
	Epoch                    journal.Epoch
	Install                  [16]byte // random, made at the first start of a data directory
	Boot                     [8]byte  // random, per process
	Metered                  bool     // the connection is billed by volume
	ClockTrusted             bool
	Clock                    int64  // seconds since 1970 UTC by the station's clock
	App                      string // program version
	Heads                    []Head // ascending by lane
	Capabilities             []string

	// PeerKey is the station's key from the TLS handshake. The server sets it; it is not part
	// of the message.
	PeerKey ed25519.PublicKey
	// Health is an encoded health.Record or its checksum. It travels next to the message.
	Health []byte
}

// Watermark is the hub's watermark for one lane: the last record that it has committed.
type Watermark struct {
	Lane journal.Lane
	Seq  journal.Seq // last committed; 0 none
	Hash journal.Hash
}

// PartialBatch reports that the hub has the first Offset bytes of a batch.
type PartialBatch struct {
	ID     [16]byte // batch.ID
	Offset uint32
}

// Welcome is the hub's response to a Hello. A zero Window means 16 KiB.
type Welcome struct {
	Status       Status
	Protocol     uint8 // the version chosen
	Epoch        journal.Epoch
	Incarnation  [8]byte // of the hub's state; another value means it was restored or replaced
	HubTime      int64   // seconds since 1970 UTC
	Window       uint32  // limit on unacknowledged bytes
	RetryAfter   time.Duration
	Leader       string
	Marks        []Watermark   // ascending by lane; a lane left out is at 0
	Have         *PartialBatch // set by the server
	Capabilities []string
	// Health is the checksum of the station's health record at the hub, or nil if the hub says nothing
	// about it. It travels next to the message.
	Health []byte
}

// Watermark returns the hub's watermark for lane.
func (w Welcome) Watermark(lane journal.Lane) Watermark {
	for _, m := range w.Marks {
		if m.Lane == lane {
			return m
		}
	}
	return Watermark{Lane: lane}
}

const (
	helloMetered = 1 << 0
	helloTrusted = 1 << 1
)

// Marshal encodes h without its Extended capabilities.
func (h Hello) Marshal() []byte {
	var w writer
	w.u8(h.ProtocolMin)
	w.u8(h.ProtocolMax)
	w.uvarint(uint64(h.Station))
	w.uvarint(uint64(h.Epoch))
	w.bytes(h.Install[:])
	w.bytes(h.Boot[:])
	w.u8(bit(h.Metered, helloMetered) | bit(h.ClockTrusted, helloTrusted))
	w.uvarint(zigzag(h.Clock))
	w.str(h.App)
	w.uvarint(uint64(len(h.Heads)))
	for _, m := range h.Heads {
		w.u8(uint8(m.Lane))
		w.uvarint(uint64(m.Seq))
		w.bytes(m.Hash[:])
	}
	w.names(h.Capabilities)
	return w.b
}

// ParseHello decodes the output of Hello.Marshal and rejects any other encoding.
func ParseHello(b []byte) (Hello, error) {
	if len(b) > maxHello {
		return Hello{}, fmt.Errorf("%w: a hello of %d bytes is too long", ErrMalformed, len(b))
	}
	r := reader{b: b}
	h := Hello{ProtocolMin: r.u8(), ProtocolMax: r.u8()}
	h.Station = journal.Station(r.uvarint(1<<32 - 1))
	h.Epoch = journal.Epoch(r.uvarint(1<<32 - 1))
	copy(h.Install[:], r.take(len(h.Install)))
	copy(h.Boot[:], r.take(len(h.Boot)))
	flags := r.u8()
	h.Metered, h.ClockTrusted = flags&helloMetered != 0, flags&helloTrusted != 0
	h.Clock = unzigzag(r.uvarint(1<<64 - 1))
	h.App = r.str(maxName)
	lane := -1
	for range r.uvarint(maxLanes) {
		m := Head{Lane: journal.Lane(r.u8()), Seq: journal.Seq(r.uvarint(1<<63 - 1))}
		copy(m.Hash[:], r.take(len(m.Hash)))
		r.must(int(m.Lane) > lane)
		lane = int(m.Lane)
		h.Heads = append(h.Heads, m)
	}
	h.Capabilities = r.names()
	r.must(flags>>2 == 0 && h.ProtocolMin > 0 && h.ProtocolMin <= h.ProtocolMax && h.Station > 0 && h.Epoch > 0)
	return h, r.end("hello")
}

// Marshal encodes w without its Extended capabilities.
func (w Welcome) Marshal() []byte {
	var o writer
	o.u8(uint8(w.Status))
	o.u8(w.Protocol)
	o.uvarint(uint64(w.Epoch))
	o.bytes(w.Incarnation[:])
	o.uvarint(zigzag(w.HubTime))
	o.uvarint(uint64(w.Window))
	o.uvarint(uint64(w.RetryAfter / time.Millisecond))
	o.str(w.Leader)
	o.uvarint(uint64(len(w.Marks)))
	for _, m := range w.Marks {
		o.u8(uint8(m.Lane))
		o.uvarint(uint64(m.Seq))
		o.bytes(m.Hash[:])
	}
	o.u8(bit(w.Have != nil, 1))
	if w.Have != nil {
		o.bytes(w.Have.ID[:])
		o.uvarint(uint64(w.Have.Offset))
	}
	o.names(w.Capabilities)
	return o.b
}

// ParseWelcome decodes the output of Welcome.Marshal and rejects any other encoding. It
// preserves an unknown Status.
func ParseWelcome(b []byte) (Welcome, error) {
	if len(b) > maxWelcome {
		return Welcome{}, fmt.Errorf("%w: a welcome of %d bytes is too long", ErrMalformed, len(b))
	}
	r := reader{b: b}
	w := Welcome{Status: Status(r.u8()), Protocol: r.u8(), Epoch: journal.Epoch(r.uvarint(1<<32 - 1))}
	copy(w.Incarnation[:], r.take(len(w.Incarnation)))
	w.HubTime = unzigzag(r.uvarint(1<<64 - 1))
	w.Window = uint32(r.uvarint(maxWindow))
	w.RetryAfter = r.millis()
	w.Leader = r.str(maxAddress)
	lane := -1
	for range r.uvarint(maxLanes) {
		m := Watermark{Lane: journal.Lane(r.u8()), Seq: journal.Seq(r.uvarint(1<<63 - 1))}
		copy(m.Hash[:], r.take(len(m.Hash)))
		r.must(int(m.Lane) > lane)
		lane = int(m.Lane)
		w.Marks = append(w.Marks, m)
	}
	switch have := r.u8(); have {
	case 0:
	case 1:
		w.Have = new(PartialBatch)
		copy(w.Have.ID[:], r.take(len(w.Have.ID)))
		w.Have.Offset = uint32(r.uvarint(maxBatch))
	default:
		r.bad = true
	}
	w.Capabilities = r.names()
	r.must(w.Status != 0)
	return w, r.end("welcome")
}

// headers returns the HTTP headers that carry w.
func (w Welcome) headers() http.Header {
	h := http.Header{welcomeHeader: {header(w.Marshal())}}
	setExtended(h, w.Capabilities)
	return h
}

func header(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

// fromHeader decodes a base64 HTTP header value of at most max decoded bytes.
func fromHeader(s string, max int) ([]byte, error) {
	if len(s) > base64.RawURLEncoding.EncodedLen(max) {
		return nil, fmt.Errorf("%w: an HTTP header of %d characters is too long", ErrMalformed, len(s))
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(s)
	if err != nil {
		return nil, fmt.Errorf("%w: header is not base64", ErrMalformed)
	}
	return b, nil
}

// CapNoTime in a welcome means that the hub's clock is unconfirmed and the station must ignore HubTime.
const CapNoTime = "no-time"

// Time returns the hub's time, or the zero Time if the hub's clock is unconfirmed.
func (w Welcome) Time() time.Time {
	if slices.Contains(w.Capabilities, CapNoTime) {
		return time.Time{}
	}
	return time.Unix(w.HubTime, 0)
}
