package bounded

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestReadAll(t *testing.T) {
	tooLarge := errors.New("too large")
	for _, tt := range []struct {
		in, want string
		err      error
		unread   int
	}{
		{"", "", nil, 0},
		{"abc", "abc", nil, 0},
		{"abcd", "", tooLarge, 0},
		{"abcdef", "", tooLarge, 2},
	} {
		r := strings.NewReader(tt.in)
		got, err := ReadAll(r, 3, tooLarge)
		if string(got) != tt.want || err != tt.err || r.Len() != tt.unread {
			t.Errorf("ReadAll(%q) = %q, %v with %d bytes unread; want %q, %v, %d", tt.in, got, err, r.Len(), tt.want, tt.err, tt.unread)
		}
	}
	broken := io.MultiReader(strings.NewReader("ab"), iotest.ErrReader(io.ErrUnexpectedEOF))
	if got, err := ReadAll(broken, 3, tooLarge); got != nil || err != io.ErrUnexpectedEOF {
		t.Errorf("ReadAll(broken reader) = %q, %v; want only the read error", got, err)
	}
}
