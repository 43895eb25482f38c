package link

import (
	"errors"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
)

// ackInterval is the number of received bytes after which the hub sends TypeHave. On a fast
// connection every message is larger.
const haveEvery = 4 << 10

// BatchBuffer holds the bytes of a batch that the hub has received from a station so far.
type Kept struct {
	ID   [16]byte
	Size int
	Data []byte // only ever appended to
}

// Server is the state machine for the hub's end of one link. It is not safe for concurrent use.
type Server struct {
	station journal.Station
	kept    Kept
	offered bool // buf is the batch that the station is sending on this link
	lane    journal.Lane
	said    int // last acknowledged offset
	head    batch.Header
	taking  bool // the batch is complete and its result is pending
}

// NewServer returns a Server for an accepted link. kept is the batch announced in Welcome.Have,
// or the zero BatchBuffer.
func NewServer(station journal.Station, kept Kept) *Server {
	return &Server{station: station, kept: kept}
}

// ServerEvent is either a received message or the Intake's result for the submitted batch.
type ServerEvent struct {
	Message []byte
	Verdict *Verdict
}

// ServerEffect is exactly one of: a message to send; bytes to cache for the next link (a Keep
// with Size 0 clears the cache); a complete batch to submit to the Intake; or an error that
// closes the link.
type ServerEffect struct {
	Send []byte
	Keep *Kept
	Take []byte
	Err  error
}

// Step processes one event and returns the effects for the caller to perform.
func (s *Server) Step(ev ServerEvent) []ServerEffect {
	if ev.Verdict != nil {
		return s.verdict(*ev.Verdict)
	}
	m, err := ParseMessage(ev.Message)
	switch {
	case err != nil:
		return refused(err)
	case s.taking:
		return refused(fmt.Errorf("%w: message while a result is pending", ErrProtocol))
	case m.Type == TypeOffer && !s.offered:
		return s.offer(m)
	case m.Type == TypeSlice && s.offered && m.Stream == s.lane:
		return s.write(int(m.Offset), m.Data)
	}
	return refused(fmt.Errorf("%w: unexpected message type %d", ErrProtocol, m.Type))
}

func refused(err error) []ServerEffect { return []ServerEffect{{Err: err}} }

func (s *Server) offer(m Message) []ServerEffect {
	if s.kept.ID != m.ID || s.kept.Size != int(m.Size) {
		s.kept = Kept{ID: m.ID, Size: int(m.Size)}
	}
	s.offered, s.lane, s.said = true, m.Stream, len(s.kept.Data)
	if len(s.kept.Data) <= len(m.Data) {
		return s.write(0, m.Data)
	}
	if len(s.kept.Data) == s.kept.Size {
		return s.complete()
	}
	return []ServerEffect{s.have()}
}

func (s *Server) write(offset int, data []byte) []ServerEffect {
	have := len(s.kept.Data)
	if offset > have || offset+len(data) > s.kept.Size {
		return refused(fmt.Errorf("%w: got bytes %d to %d with %d of %d received", ErrProtocol, offset, offset+len(data), have, s.kept.Size))
	}
	if end := offset + len(data); end > have {
		s.kept.Data = append(s.kept.Data, data[have-offset:]...)
	}
	if len(s.kept.Data) == s.kept.Size {
		return s.complete()
	}
	kept := s.kept
	effects := []ServerEffect{{Keep: &kept}}
	if len(s.kept.Data)-s.said >= haveEvery {
		effects = append(effects, s.have())
	}
	return effects
}

func (s *Server) have() ServerEffect {
	s.said = len(s.kept.Data)
	return ServerEffect{Send: Message{Type: TypeHave, Stream: s.lane, Offset: uint32(s.said)}.Marshal()}
}

// complete submits the batch if it matches the offer and belongs to the station.
func (s *Server) complete() []ServerEffect {
	kept := s.kept
	head, err := batch.Peek(kept.Data)
	switch {
	case batch.ID(kept.Data) != kept.ID:
		err = fmt.Errorf("%w: batch does not match the offer", ErrProtocol)
	case err != nil:
		s.kept = Kept{}
		return append([]ServerEffect{{Keep: &Kept{}}}, s.answer(Verdict{Kind: VerdictNotUnderstood})...)
	case head.Origin.Station != s.station || head.Origin.Lane != s.lane:
		err = fmt.Errorf("%w: batch belongs to station %d lane %d", ErrProtocol, head.Origin.Station, head.Origin.Lane)
	}
	if err != nil {
		return []ServerEffect{{Keep: &Kept{}}, {Err: err}}
	}
	s.head, s.taking = head, true
	return []ServerEffect{{Keep: &kept}, {Take: kept.Data}}
}

func (s *Server) verdict(v Verdict) []ServerEffect {
	if !s.taking {
		return refused(errors.New("link: internal error: result without a batch"))
	}
	return append(s.answer(v), ServerEffect{Keep: s.after(v)})
}

// bufferAfter returns the buffer to cache after result v: the whole batch if the station will
// retry it, and otherwise an empty one.
func (s *Server) after(v Verdict) *Kept {
	switch v.Kind {
	case VerdictUnknown, VerdictBusy, VerdictNotLeader:
		kept := s.kept
		return &kept
	}
	s.kept = Kept{}
	return &Kept{}
}

func (s *Server) answer(v Verdict) []ServerEffect {
	brief := (v.Kind == VerdictAccepted || v.Kind == VerdictDuplicate) && v.Seq == s.head.Last && v.Hash == s.head.PostHash
	m := Message{Type: TypeVerdict, Stream: s.lane, Verdict: v, Brief: brief}
	s.taking, s.offered = false, false
	return []ServerEffect{{Send: m.Marshal()}}
}
