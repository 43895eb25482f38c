package tablereader

import (
	"errors"
	"io"
	"strings"
	"testing"
)

// TestBudget checks that the decompression limit applies to all parts together, whatever sizes
// they declare.
func TestBudget(t *testing.T) {
	w := &workbook{left: 100}
	for i, want := range []int{60, 40} {
		n, err := io.Copy(io.Discard, &budget{w: w, r: strings.NewReader(strings.Repeat("a", 60))})
		var e *Error
		if int(n) != want || errors.As(err, &e) != (i == 1) {
			t.Errorf("part %d: %d bytes, %v", i, n, err)
		}
	}
}
