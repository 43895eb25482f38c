package hint

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

func TestSplit(t *testing.T) {
	eof := Wrap(io.EOF, "copy it again")
	for _, tt := range []struct {
		err                error
		full, text, advice string
	}{
		{io.EOF, "EOF", "EOF", ""},
		{Wrap(io.EOF, ""), "EOF", "EOF", ""},
		{eof, "EOF; hint: copy it again", "EOF", "copy it again"},
		{fmt.Errorf("read: %w (a.csv)", eof), "read: EOF; hint: copy it again (a.csv)", "read: EOF (a.csv)", "copy it again"},
		{Wrap(eof, "retry"), "EOF; hint: copy it again; hint: retry", "EOF; hint: copy it again", "retry"},
		{errors.Join(eof, New("full", "free space")), "EOF; hint: copy it again\nfull; hint: free space", "EOF\nfull; hint: free space", "copy it again"},
	} {
		if tt.err.Error() != tt.full || !errors.Is(tt.err, io.EOF) {
			t.Errorf("error = %q, want %q wrapping io.EOF", tt.err, tt.full)
		}
		if text, advice := Split(tt.err); text != tt.text || advice != tt.advice || Advice(tt.err) != advice {
			t.Errorf("Split(%q) = %q, %q, want %q, %q", tt.err, text, advice, tt.text, tt.advice)
		}
	}
	if err := Wrap(nil, "retry"); err != nil || Advice(nil) != "" {
		t.Errorf("Wrap(nil) = %v", err)
	}
}
