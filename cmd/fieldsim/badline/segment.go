package badline

import "encoding/binary"

const (
	ipHead  = 20
	tcpHead = 20
	tcp     = 6 // IP protocol number

	flagFin, flagSyn, flagRst, flagAck = 1, 2, 4, 16
)

// segment is an IPv4 packet that contains a TCP segment.
type segment []byte

func parse(b []byte) segment {
	if len(b) < ipHead+tcpHead || b[0]>>4 != 4 || b[9] != tcp || len(b) < int(b[0]&15)*4+tcpHead {
		return nil
	}
	return b
}

func (s segment) head() []byte { return s[int(s[0]&15)*4:] }
func (s segment) flags() byte  { return s.head()[13] }
func (s segment) ack() uint32  { return binary.BigEndian.Uint32(s.head()[8:]) }
func (s segment) resets() bool { return s.flags()&flagRst != 0 }

// opens reports whether s is the initial SYN of a connection.
func (s segment) opens() bool { return s.flags()&(flagSyn|flagAck) == flagSyn }

func (s segment) payload() int { return len(s.head()) - int(s.head()[12]>>4)*4 }

// end returns the sequence number that follows s.
func (s segment) end() uint32 {
	seq := binary.BigEndian.Uint32(s.head()[4:]) + uint32(s.payload())
	if s.flags()&(flagSyn|flagFin) != 0 {
		seq++
	}
	return seq
}

// flow identifies a connection by the address and port of each end.
type flow [2][6]byte

func (s segment) flow(to int) (f flow) {
	copy(f[1-to][:4], s[12:16])
	copy(f[1-to][4:], s.head()[0:2])
	copy(f[to][:4], s[16:20])
	copy(f[to][4:], s.head()[2:4])
	return f
}

func (s segment) answer(seq uint32) []byte { return s.flow(1).reset(0, seq) }

// reset returns a reset packet for end to, which expects sequence number seq.
func (f flow) reset(to int, seq uint32) []byte {
	b := make([]byte, ipHead+tcpHead)
	b[0], b[3], b[8], b[9] = 4<<4|ipHead/4, byte(len(b)), 64, tcp
	copy(b[12:], f[1-to][:4])
	copy(b[16:], f[to][:4])
	binary.BigEndian.PutUint16(b[10:], checksum(b[:ipHead], 0))
	t := b[ipHead:]
	copy(t[0:], f[1-to][4:])
	copy(t[2:], f[to][4:])
	binary.BigEndian.PutUint32(t[4:], seq)
	t[12], t[13] = tcpHead/4<<4, flagRst
	binary.BigEndian.PutUint16(t[16:], checksum(b[12:], tcp+tcpHead)) // includes the pseudo-header
	return b
}

// checksum returns the Internet checksum of an even number of bytes.
func checksum(b []byte, sum uint32) uint16 {
	for i := 0; i < len(b); i += 2 {
		sum += uint32(binary.BigEndian.Uint16(b[i:]))
	}
	for sum > 0xffff {
		sum = sum>>16 + sum&0xffff
	}
	return ^uint16(sum)
}
