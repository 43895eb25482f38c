package link

import (
	"errors"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
)

// ackInterval is the number of received batch bytes after which the hub sends an acknowledgment
// (TypeHave). On a fast connection every message is larger.
const ackInterval = 4 << 10

// BatchBuffer holds the bytes of a batch that the hub has received from a station so far.
type BatchBuffer struct {
	ID   [16]byte
	Size int
	Data []byte // only ever appended to
}

// Server is the state machine for the hub's end of one link. It is not safe for concurrent use.
type Server struct {
	station  journal.Station
	buf      BatchBuffer
	offered  bool // buf is the batch that the station is sending on this link
	lane     journal.Lane
	acked    int // last acknowledged offset
	head     batch.Header
	awaiting bool // the batch is complete and its result is pending
}

// NewServer returns a Server for an accepted link. kept is the batch announced in Welcome.Have,
// or the zero BatchBuffer.
func NewServer(station journal.Station, kept BatchBuffer) *Server {
	return &Server{station: station, buf: kept}
}

// ServerEvent is either a received message or the Intake's result for the submitted batch.
type ServerEvent struct {
	Message []byte
	Result  *Result
}

// ServerEffect is exactly one of: a message to send; bytes to cache for the next link (a Keep
// with Size 0 clears the cache); a complete batch to submit to the Intake; or an error that
// closes the link.
type ServerEffect struct {
	Send   []byte
	Keep   *BatchBuffer
	Submit []byte
	Err    error
}

// Step processes one event and returns the effects for the caller to perform.
func (s *Server) Step(ev ServerEvent) []ServerEffect {
	if ev.Result != nil {
		return s.handleResult(*ev.Result)
	}
	m, err := ParseMessage(ev.Message)
	switch {
	case err != nil:
		return refused(err)
	case s.awaiting:
		return refused(fmt.Errorf("%w: the station sent a message while waiting for a batch's result", ErrProtocol))
	case m.Type == TypeOffer && !s.offered:
		return s.offer(m)
	case m.Type == TypeSlice && s.offered && m.Stream == s.lane:
		return s.write(int(m.Offset), m.Data)
	}
	return refused(fmt.Errorf("%w: unexpected message type %d", ErrProtocol, m.Type))
}

func refused(err error) []ServerEffect { return []ServerEffect{{Err: err}} }

func (s *Server) offer(m Message) []ServerEffect {
	if s.buf.ID != m.ID || s.buf.Size != int(m.Size) {
		s.buf = BatchBuffer{ID: m.ID, Size: int(m.Size)}
	}
	s.offered, s.lane, s.acked = true, m.Stream, len(s.buf.Data)
	if len(s.buf.Data) <= len(m.Data) {
		return s.write(0, m.Data)
	}
	if len(s.buf.Data) == s.buf.Size {
		return s.complete()
	}
	return []ServerEffect{s.have()}
}

func (s *Server) write(offset int, data []byte) []ServerEffect {
	have := len(s.buf.Data)
	if offset > have || offset+len(data) > s.buf.Size {
		return refused(fmt.Errorf("%w: got bytes %d to %d of a batch, but only %d of its %d bytes were received before", ErrProtocol, offset, offset+len(data), have, s.buf.Size))
	}
	if end := offset + len(data); end > have {
		s.buf.Data = append(s.buf.Data, data[have-offset:]...)
	}
	if len(s.buf.Data) == s.buf.Size {
		return s.complete()
	}
	kept := s.buf
	effects := []ServerEffect{{Keep: &kept}}
	if len(s.buf.Data)-s.acked >= ackInterval {
		effects = append(effects, s.have())
	}
	return effects
}

func (s *Server) have() ServerEffect {
	s.acked = len(s.buf.Data)
	return ServerEffect{Send: Message{Type: TypeHave, Stream: s.lane, Offset: uint32(s.acked)}.Marshal()}
}

// complete submits a fully received batch if it has the announced ID and belongs to the station.
func (s *Server) complete() []ServerEffect {
	kept := s.buf
	head, err := batch.PeekHeader(kept.Data)
	switch {
	case batch.ID(kept.Data) != kept.ID:
		err = fmt.Errorf("%w: the batch does not have the ID that the station announced", ErrProtocol)
	case err != nil:
		s.buf = BatchBuffer{}
		return append([]ServerEffect{{Keep: &BatchBuffer{}}}, s.respond(Result{Kind: ResultUnsupported})...)
	case head.Origin.Station != s.station || head.Origin.Lane != s.lane:
		err = fmt.Errorf("%w: the batch belongs to station %d lane %d, which is not the sender's station or the announced lane", ErrProtocol, head.Origin.Station, head.Origin.Lane)
	}
	if err != nil {
		return []ServerEffect{{Keep: &BatchBuffer{}}, {Err: err}}
	}
	s.head, s.awaiting = head, true
	return []ServerEffect{{Keep: &kept}, {Submit: kept.Data}}
}

func (s *Server) handleResult(v Result) []ServerEffect {
	if !s.awaiting {
		return refused(errors.New("link: internal error: got a result, but no batch was submitted"))
	}
	return append(s.respond(v), ServerEffect{Keep: s.bufferAfter(v)})
}

// bufferAfter returns the buffer to cache after result v: the whole batch if the station will
// retry it, and otherwise an empty one.
func (s *Server) bufferAfter(v Result) *BatchBuffer {
	switch v.Kind {
	case ResultUnknown, ResultBusy, ResultNotLeader:
		kept := s.buf
		return &kept
	}
	s.buf = BatchBuffer{}
	return &BatchBuffer{}
}

func (s *Server) respond(v Result) []ServerEffect {
	brief := (v.Kind == ResultAccepted || v.Kind == ResultDuplicate) && v.Seq == s.head.Last && v.Hash == s.head.PostHash
	m := Message{Type: TypeResult, Stream: s.lane, Result: v, ShortHash: brief}
	s.awaiting, s.offered = false, false
	return []ServerEffect{{Send: m.Marshal()}}
}
