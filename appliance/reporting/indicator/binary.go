package indicator

import (
	"encoding/binary"
	"errors"
	"math"

	"tramxa/appliance/population"
)

// ErrEncoding means that an encoded month is malformed.
var ErrEncoding = errors.New("malformed monthly totals")

// maxTerms bounds the terms of an encoded PoolMonth.
const maxTerms = 1 << 13

// A codec encodes or decodes, so that one function defines both directions. A list of integers is its length
// without trailing zeros and the elements, as varints. A decoder skips the elements that only a later release knows.
type codec struct {
	b            []byte
	decoding, ok bool
}

func (c *codec) int(n *int32) {
	if !c.decoding {
		c.b = binary.AppendVarint(c.b, int64(*n))
		return
	}
	v, size := binary.Varint(c.b)
	if size <= 0 || v != int64(int32(v)) {
		c.b, c.ok, *n = nil, false, 0
		return
	}
	c.b, *n = c.b[size:], int32(v)
}

// bounded codes a number in [0, limit].
func (c *codec) bounded(n, limit int) int {
	v := int32(n)
	c.int(&v)
	if v < 0 || int(v) > limit {
		c.b, c.ok = nil, false
		return 0
	}
	return int(v)
}

func (c *codec) period(p *population.Period) {
	v := population.Period(c.bounded(int(*p), math.MaxUint16))
	if c.decoding {
		*p = v
	}
}

func (c *codec) list(list []int32) {
	n := len(list)
	for n > 0 && list[n-1] == 0 {
		n--
	}
	for i := range c.bounded(n, 1024) {
		if i < len(list) {
			c.int(&list[i])
		} else {
			c.int(new(int32))
		}
	}
}

func (c *codec) month(m *Month) {
	// Unlisted continues the list of Couples, where releases up to 0.7.0 skip it.
	var couples [2 * Methods]int32
	copy(couples[:], m.Couples[:])
	copy(couples[Methods:], m.Unlisted[:])
	for _, list := range [...][]int32{m.Events[:], m.Mothers[:], m.WithTarget[:], couples[:], m.Targets[:], m.Examined[:]} {
		c.list(list)
	}
	if c.decoding {
		copy(m.Couples[:], couples[:])
		copy(m.Unlisted[:], couples[Methods:])
	}

	for i := range 3 {
		for _, list := range [...][]int32{m.Persons[i][:], m.Died[i][:], m.Came[i][:], m.Left[i][:], m.AgeUnknown[i][:]} {
			c.list(list)
		}
	}
}

func (c *codec) float(f *float64) {
	switch {
	case !c.decoding:
		c.b = binary.BigEndian.AppendUint64(c.b, math.Float64bits(*f))
	case len(c.b) < 8:
		c.ok = false
	default:
		*f, c.b = math.Float64frombits(binary.BigEndian.Uint64(c.b)), c.b[8:]
		c.ok = c.ok && *f >= 0 && *f <= math.MaxInt32
	}
}

func (c *codec) years(years *[3][UnknownAge + 1]float64) {
	for sex := range years {
		for age := range years[sex] {
			c.float(&years[sex][age])
		}
	}
}

func (c *codec) poolMonth(p *PoolMonth) {
	c.month(p.Month)
	c.years(&p.years)
	c.int(&p.backlog)
	c.int(&p.registeredLate)
	c.period(&p.steadyFirst)
	c.period(&p.steadyLast)
	flows, stocks := c.bounded(len(p.flows), maxTerms), c.bounded(len(p.stocks), maxTerms)
	if c.decoding {
		if flows+stocks > len(c.b) {
			c.ok = false
			return
		}
		p.flows, p.stocks = make([]flowTerm, flows), make([]stockTerm, stocks)
	}
	for i := range p.flows {
		t := &p.flows[i]
		t.topic = topic(c.bounded(int(t.topic), math.MaxUint8))
		c.period(&t.since)
		c.list(t.n[:])
	}
	for i := range p.stocks {
		t := &p.stocks[i]
		t.topic = topic(c.bounded(int(t.topic), math.MaxUint8))
		c.period(&t.since)
		c.period(&t.last)
		c.list(t.n[:])
	}
	c.closedPart(p)
}

// closedTag begins the closed part of a PoolMonth. Other trailing data belong to a later release.
const closedTag = 'C'

// closedPart encodes or decodes p.closed, which is optional and follows closedTag.
func (c *codec) closedPart(p *PoolMonth) {
	switch {
	case c.decoding && len(c.b) > 0 && c.b[0] == closedTag:
		c.b, p.closed = c.b[1:], new(Exposure)
	case p.closed != nil:
		c.b = append(c.b, closedTag)
	default:
		return
	}
	m := Month{Flows: p.closed.Closed}
	c.month(&m)
	if c.decoding {
		p.closed.Closed = m.Flows
	}
	c.years(&p.closed.Years)
}

// Encode returns the binary form of m.
func (m *Month) Encode() []byte {
	var c codec
	c.month(m)
	return c.b
}

// DecodeMonth is the inverse of [Month.Encode]. It ignores trailing data, which a later release may add.
func DecodeMonth(b []byte) (*Month, error) {
	c, m := codec{b, true, true}, new(Month)
	c.month(m)
	if !c.ok {
		return nil, ErrEncoding
	}
	return m, nil
}

// Encode returns the binary form of p.
func (p *PoolMonth) Encode() []byte {
	var c codec
	c.poolMonth(p)
	return c.b
}

// DecodePoolMonth is like [DecodeMonth] for [PoolMonth.Encode].
func DecodePoolMonth(b []byte) (*PoolMonth, error) {
	c, p := codec{b, true, true}, &PoolMonth{Month: new(Month)}
	c.poolMonth(p)
	if !c.ok {
		return nil, ErrEncoding
	}
	return p, nil
}
