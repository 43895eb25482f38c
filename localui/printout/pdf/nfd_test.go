package pdf

import (
	"bytes"
	"testing"

	"golang.org/x/text/unicode/norm"
)

func TestDecomposedTextPrintsAsComposed(t *testing.T) {
	write := func(form norm.Form, verbatim bool) []byte {
		var b bytes.Buffer
		d := New(&b, "")
		d.Verbatim = verbatim
		err := d.Page(100, 100, func(c *Canvas) {
			for _, name := range names {
				c.Text(Regular, 9, 5, 10, form.String(name))
				c.TextCentered(Bold, 9, 50, 20, form.String(name))
				c.TextRight(Regular, 9, 95, 30, form.String(name))
			}
		})
		if err != nil || d.Close() != nil {
			t.Fatal("writing the page: ", err)
		}
		return b.Bytes()
	}
	if !bytes.Equal(write(norm.NFD, false), write(norm.NFC, false)) {
		t.Error("NFD and NFC give different pages")
	}
	if bytes.Equal(write(norm.NFD, true), write(norm.NFC, true)) {
		t.Error("Verbatim has no effect")
	}
}
