// Package bounded reads input of limited size.
package bounded

import (
	"fmt"
	"io"
)

// Size formats a limit of n bytes without rounding, such as "25 MB", "64 KB" or "60000 bytes".
func Size(n int64) string {
	switch {
	case n%(1<<20) == 0:
		return fmt.Sprintf("%d MB", n>>20)
	case n%(1<<10) == 0:
		return fmt.Sprintf("%d KB", n>>10)
	}
	return fmt.Sprintf("%d bytes", n)
}

// A LimitError is the number of bytes that an input exceeded.
type LimitError int64

func (e LimitError) Error() string { return "the input is too large: the limit is " + Size(int64(e)) }

// Read is like ReadAll with a LimitError.
func Read(r io.Reader, limit int64) ([]byte, error) { return ReadAll(r, limit, LimitError(limit)) }

// ReadAll reads r until EOF. If r holds more than limit bytes, ReadAll stops after limit+1 bytes
// and returns tooLarge, which must not be nil. It returns no data with an error.
func ReadAll(r io.Reader, limit int64, tooLarge error) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(b)) > limit {
		return nil, tooLarge
	}
	return b, nil
}
