package link

import (
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
)

// Flow control limits.
const (
	maxBatch   = batch.MaxPacked
	FirstSlice = 16 << 10  // initial window: unacknowledged bytes allowed until the connection proves fast
	maxWindow  = 256 << 10 // largest window
	maxSlice   = 16 << 10  // bytes of one slice
	maxMessage = maxSlice + 64
)

// MessageType is the first byte of every message after the upgrade.
type MessageType uint8

// The message types; the numbers are part of the format. Station to hub are
// odd, hub to station even.
const (
	TypeOffer  MessageType = 1 // starts a batch: its size, ID and optionally its first bytes
	TypeSlice  MessageType = 3 // bytes of the batch at an offset
	TypeHave   MessageType = 2 // acknowledges the bytes up to an offset
	TypeResult MessageType = 4 // the Result for the batch
	TypeFetch  MessageType = 5 // requests bytes of an archived batch; read-only links only
	TypeChunk  MessageType = 6 // bytes of an archived batch; empty if the hub lacks it
	TypeMail   MessageType = 8 // announces new mail; only if the hello had CapMail

	TypeFileRequest MessageType = 11 // a stationfiles.Request; only if the welcome had CapFiles
	TypeFileReply   MessageType = 12 // a stationfiles.Reply
	TypeHealth      MessageType = 13 // a health.Record; only if the welcome had Health
)

// Message is one WebSocket message on a link. Type determines which fields are used.
type Message struct {
	Type       MessageType
	Stream     journal.Lane  // the lane of the batch
	Offset     uint32        // Slice, Chunk: offset of Data; Have: bytes received; Fetch: first byte wanted
	Size       uint32        // Offer: batch size; Fetch: bytes wanted; Chunk: batch size, or 0 if the hub lacks it
	Epoch      journal.Epoch // Fetch
	Seq        journal.Seq   // Fetch, Chunk: selects the batch that contains this record
	ID         [16]byte      // Offer: batch.ID
	Data       []byte        // Offer (at offset 0), Slice, Chunk, FileRequest, FileReply, Health
	Result     Result        // Result
	ShortHash  bool          // Result: only the first 8 bytes of Hash are sent
	MailNumber uint64        // Mail: number of the new message
}

// Marshal encodes m.
func (m Message) Marshal() []byte {
	w := writer{b: make([]byte, 0, len(m.Data)+32)}
	w.u8(uint8(m.Type))
	w.u8(uint8(m.Stream))
	switch m.Type {
	case TypeOffer:
		w.uvarint(uint64(m.Size))
		w.bytes(m.ID[:])
		w.bytes(m.Data)
	case TypeSlice:
		w.uvarint(uint64(m.Offset))
		w.bytes(m.Data)
	case TypeHave:
		w.uvarint(uint64(m.Offset))
	case TypeFetch:
		w.uvarint(uint64(m.Epoch))
		w.uvarint(uint64(m.Seq))
		w.uvarint(uint64(m.Offset))
		w.uvarint(uint64(m.Size))
	case TypeChunk:
		w.uvarint(uint64(m.Seq))
		w.uvarint(uint64(m.Size))
		w.uvarint(uint64(m.Offset))
		w.bytes(m.Data)
	case TypeMail:
		w.uvarint(m.MailNumber)
	case TypeFileRequest, TypeFileReply, TypeHealth:
		w.bytes(m.Data)
	case TypeResult:
		v := m.Result
		w.u8(uint8(v.Kind))
		w.uvarint(uint64(v.Seq))
		w.u8(bit(m.ShortHash, 1))
		if m.ShortHash {
			w.bytes(v.Hash[:8])
		} else {
			w.bytes(v.Hash[:])
		}
		if v.Want != 0 || v.Leader != "" || v.RetryAfter != 0 {
			w.uvarint(uint64(v.Want))
			w.uvarint(uint64(v.RetryAfter.Milliseconds()))
			w.str(v.Leader)
		}
	}
	return w.b
}

// ParseMessage decodes the output of Message.Marshal and rejects any other encoding. Data aliases b.
func ParseMessage(b []byte) (Message, error) {
	if len(b) > maxMessage {
		return Message{}, fmt.Errorf("%w: %d bytes", ErrMalformed, len(b))
	}
	r := reader{b: b}
	m := Message{Type: MessageType(r.u8()), Stream: journal.Lane(r.u8())}
	switch m.Type {
	case TypeOffer:
		m.Size = uint32(r.uvarint(maxBatch))
		copy(m.ID[:], r.take(len(m.ID)))
		m.Data = r.rest()
		r.must(m.Size > 0 && len(m.Data) <= int(m.Size) && len(m.Data) <= maxSlice)
	case TypeSlice:
		m.Offset = uint32(r.uvarint(maxBatch))
		m.Data = r.rest()
		r.must(len(m.Data) > 0 && len(m.Data) <= maxSlice)
	case TypeHave:
		m.Offset = uint32(r.uvarint(maxBatch))
	case TypeFetch:
		m.Epoch, m.Seq = journal.Epoch(r.uvarint(1<<32-1)), journal.Seq(r.uvarint(1<<63-1))
		m.Offset, m.Size = uint32(r.uvarint(maxBatch)), uint32(r.uvarint(maxWindow))
		r.must(m.Epoch > 0 && m.Seq > 0 && m.Size > 0)
	case TypeChunk:
		m.Seq = journal.Seq(r.uvarint(1<<63 - 1))
		m.Size, m.Offset = uint32(r.uvarint(maxBatch)), uint32(r.uvarint(maxBatch))
		m.Data = r.rest()
		r.must(m.Seq > 0 && len(m.Data) <= maxSlice && int(m.Offset)+len(m.Data) <= int(m.Size) && (m.Size == 0) == (len(m.Data) == 0))
	case TypeMail:
		m.MailNumber = r.uvarint(1<<63 - 1)
		r.must(m.MailNumber > 0 && m.Stream == 0)
	case TypeFileRequest, TypeFileReply, TypeHealth:
		m.Data = r.rest()
		r.must(m.Stream == 0)
	case TypeResult:
		r.result(&m)
	default:
		r.bad = true
	}
	return m, r.end("message")
}

func (r *reader) result(m *Message) {
	m.Result.Kind = ResultKind(r.u8())
	m.Result.Seq = journal.Seq(r.uvarint(1<<63 - 1))
	brief := r.u8()
	m.ShortHash = brief == 1
	n := len(m.Result.Hash)
	if m.ShortHash {
		n = 8
	}
	copy(m.Result.Hash[:], r.take(n))
	if len(r.b) > 0 {
		m.Result.Want = journal.Seq(r.uvarint(1<<63 - 1))
		m.Result.RetryAfter = r.millis()
		m.Result.Leader = r.str(maxAddress)
		r.must(m.Result.Want != 0 || m.Result.Leader != "" || m.Result.RetryAfter != 0)
	}
	r.must(m.Result.Kind != 0 && brief <= 1)
}

func (r *reader) rest() []byte {
	b := r.b
	r.b = nil
	return b
}
