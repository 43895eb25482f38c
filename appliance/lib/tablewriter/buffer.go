package tablewriter

import (
	"bytes"
	"io"

	"github.com/klauspost/compress/s2"
)

// A Buffer holds a file until it is complete. It compresses the bytes, because the register of a ward as
// CSV would otherwise double a station's heap. The zero value is empty.
type Buffer struct {
	packed chunks
	w      *s2.Writer
	size   int
}

// chunks stores each write separately, so that growing never copies the file.
type chunks []io.Reader

func (c *chunks) Write(p []byte) (int, error) {
	*c = append(*c, bytes.NewReader(bytes.Clone(p)))
	return len(p), nil
}

func (b *Buffer) Write(p []byte) (int, error) {
	if b.w == nil {
		b.w = s2.NewWriter(&b.packed, s2.WriterConcurrency(1), s2.WriterBlockSize(64<<10))
	}
	b.size += len(p)
	return b.w.Write(p)
}

// Len returns the number of bytes that have been written.
func (b *Buffer) Len() int { return b.size }

// WriteTo writes the file to w. The Buffer must not be used afterwards.
func (b *Buffer) WriteTo(w io.Writer) (int64, error) {
	if b.w == nil {
		return 0, nil
	}
	if err := b.w.Close(); err != nil {
		return 0, err
	}
	return io.Copy(w, s2.NewReader(io.MultiReader(b.packed...)))
}
