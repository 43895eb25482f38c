package batch

// coder is a binary arithmetic coder. If enc is set it encodes bits; otherwise it decodes them.
// Each bit narrows the interval [lo, hi] by its probability, and leading bytes that lo and hi
// share are shifted out.
type coder struct {
	enc    bool
	lo, hi uint32
	code   uint32 // decoding: the bytes read ahead
	b      []byte // encoding: the output so far; decoding: the input
	pos    int    // decoding: bytes read, those past the end counting as zero
}

func newEncoder() *coder { return &coder{enc: true, hi: 1<<32 - 1} }

func newDecoder(b []byte) *coder {
	c := &coder{hi: 1<<32 - 1, b: b}
	for range 4 {
		c.code = c.code<<8 | uint32(c.next())
	}
	return c
}

func (c *coder) next() (v byte) {
	if c.pos < len(c.b) {
		v = c.b[c.pos]
	}
	c.pos++
	return v
}

// bit codes one bit. p/65536 is the probability that it is 1, and p must be neither 0 nor 65536.
func (c *coder) bit(bit int, p uint32) int {
	mid := c.lo + uint32(uint64(c.hi-c.lo)*uint64(p)>>16)
	if !c.enc {
		bit = 0
		if c.code <= mid {
			bit = 1
		}
	}
	if bit == 1 {
		c.hi = mid
	} else {
		c.lo = mid + 1
	}
	for (c.lo^c.hi)>>24 == 0 {
		if c.enc {
			c.b = append(c.b, byte(c.hi>>24))
		} else {
			c.code = c.code<<8 | uint32(c.next())
		}
		c.lo, c.hi = c.lo<<8, c.hi<<8|255
	}
	return bit
}

// tail returns the last bytes of the arithmetic coder's output: the shortest byte string that, padded
// with zeros, lies in the final interval. Encoder and decoder compute the same bytes.
func (c *coder) tail() []byte {
	if c.lo == 0 {
		return nil
	}
	for n := 1; n < 4; n++ {
		low := uint32(1)<<(32-8*n) - 1
		if v := (c.lo + low) &^ low; v >= c.lo && v <= c.hi {
			return be(v)[:n]
		}
	}
	return be(c.lo)
}

func be(v uint32) []byte { return []byte{byte(v >> 24), byte(v >> 16), byte(v >> 8), byte(v)} }

func (c *coder) finish() []byte { return append(c.b, c.tail()...) }

// atEnd reports, after decoding, whether the input ends exactly where the encoder would have ended it.
func (c *coder) atEnd() bool {
	settled := c.pos - 4
	tail := c.tail()
	return settled+len(tail) == len(c.b) && string(tail) == string(c.b[settled:])
}
