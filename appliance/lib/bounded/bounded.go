// Package bounded reads input of limited size.
package bounded

import "io"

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
