package aesgcm

import (
	"bufio"
	"crypto/cipher"
	"encoding/binary"
	"fmt"
	"io"
)

// ChunkSize is the plaintext size of every chunk of a stream but the last.
const ChunkSize = 64 << 10

// lastFlag is the bit that is set in the length prefix of a stream's last chunk.
const lastFlag = 1 << 31

// A ChunkCipher encrypts or decrypts the chunks of one file, in order. The nonce of a chunk
// contains its number, so chunks cannot be dropped or reordered. Its key must be unique to the file.
type ChunkCipher struct {
	AEAD cipher.AEAD
	Data []byte // additional data of every chunk

	// CounterOffset is the position of the big-endian 64-bit chunk number in the nonce, 0 to 4.
	// The final byte of the nonce is 1 for the last chunk, so streams need an offset below 4.
	CounterOffset int

	// Prefixed makes a stream put a big-endian 32-bit length before each chunk, with the top
	// bit set for the last. Other data may then follow the stream. Otherwise it ends at EOF.
	Prefixed bool

	n uint64
}

func (c *ChunkCipher) nextNonce(last bool) []byte {
	nonce := make([]byte, nonceSize)
	if last {
		nonce[nonceSize-1] = 1
	}
	binary.BigEndian.PutUint64(nonce[c.CounterOffset:], c.n)
	c.n++
	return nonce
}

// Seal encrypts the next chunk and appends it to dst.
func (c *ChunkCipher) Seal(dst, plaintext []byte, last bool) []byte {
	return c.AEAD.Seal(dst, c.nextNonce(last), plaintext, c.Data)
}

// Open decrypts the next chunk and appends it to dst.
func (c *ChunkCipher) Open(dst, ciphertext []byte, last bool) ([]byte, error) {
	return c.AEAD.Open(dst, c.nextNonce(last), ciphertext, c.Data)
}

// NewWriter returns a writer that encrypts a stream to w.
// Close writes the last chunk and does not close w.
func NewWriter(w io.Writer, c *ChunkCipher) io.WriteCloser { return &writer{w: w, c: c} }

type writer struct {
	w        io.Writer
	c        *ChunkCipher
	buf, out []byte
}

func (w *writer) Write(p []byte) (n int, err error) {
	for n < len(p) {
		if len(w.buf) == ChunkSize { // more follows, so this is not the last chunk
			if err := w.flush(false); err != nil {
				return n, err
			}
		}
		m := min(len(p)-n, ChunkSize-len(w.buf))
		w.buf = append(w.buf, p[n:n+m]...)
		n += m
	}
	return n, nil
}

func (w *writer) Close() error { return w.flush(true) }

func (w *writer) flush(last bool) error {
	w.out = w.out[:0]
	if w.c.Prefixed {
		size := uint32(len(w.buf) + Overhead)
		if last {
			size |= lastFlag
		}
		w.out = binary.BigEndian.AppendUint32(w.out, size)
	}
	w.out = w.c.Seal(w.out, w.buf, last)
	w.buf = w.buf[:0]
	_, err := w.w.Write(w.out)
	return err
}

// NewReader returns a reader that decrypts a stream from r, holding one chunk at a time.
// It returns only authenticated bytes, and io.EOF only after the last chunk. If the stream is
// truncated or altered, the error wraps damaged. A prefixed stream is not read past its end.
func NewReader(r io.Reader, c *ChunkCipher, damaged error) io.Reader {
	if !c.Prefixed {
		r = bufio.NewReaderSize(r, 4*ChunkSize)
	}
	return &reader{r: r, c: c, damaged: damaged, buf: make([]byte, ChunkSize+Overhead)}
}

type reader struct {
	r          io.Reader // a *bufio.Reader unless c.Prefixed
	c          *ChunkCipher
	damaged    error
	buf, plain []byte
	err        error // returned once plain is empty
}

func (r *reader) Read(p []byte) (int, error) {
	for len(r.plain) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		r.err = r.decryptChunk()
	}
	n := copy(p, r.plain)
	r.plain = r.plain[n:]
	return n, nil
}

// decryptChunk reads and decrypts the next chunk into r.plain. It returns io.EOF after the last chunk.
func (r *reader) decryptChunk() error {
	chunk, last, err := r.readChunk()
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return fmt.Errorf("%w: encrypted stream is cut short", r.damaged)
	} else if err != nil {
		return err
	}
	if r.plain, err = r.c.Open(chunk[:0], chunk, last); err != nil {
		return fmt.Errorf("%w: chunk %d does not decrypt", r.damaged, r.c.n-1)
	}
	if last {
		return io.EOF
	}
	return nil
}

func (r *reader) readChunk() (chunk []byte, last bool, err error) {
	if !r.c.Prefixed {
		n, err := io.ReadFull(r.r, r.buf)
		if err == nil {
			_, err = r.r.(*bufio.Reader).Peek(1)
		}
		if n > 0 && (err == io.EOF || err == io.ErrUnexpectedEOF) {
			return r.buf[:n], true, nil
		}
		return r.buf, false, err
	}
	if _, err := io.ReadFull(r.r, r.buf[:4]); err != nil {
		return nil, false, err
	}
	size := binary.BigEndian.Uint32(r.buf)
	size, last = size&^lastFlag, size&lastFlag != 0
	if size > ChunkSize+Overhead || !last && size != ChunkSize+Overhead {
		return nil, false, fmt.Errorf("%w: chunk %d has an invalid length of %d bytes", r.damaged, r.c.n, size)
	}
	_, err = io.ReadFull(r.r, r.buf[:size])
	return r.buf[:size], last, err
}
