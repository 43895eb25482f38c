package formguard

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"hash"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"
)

// maxUploadText limits the text fields that are noted from an upload.
const maxUploadText = 1 << 20

// A body replaces the body of a post. It notes the fields while the handler reads, so that files stream through.
// Readers get the original bytes and errors.
type body struct {
	io.ReadCloser
	unread bytes.Buffer // taken from the original, but not yet by the handler
	values url.Values   // the text fields so far
	err    error        // why the form could not be read whole

	parts *multipart.Reader // nil when all fields are known
	file  *multipart.Part   // the file that is being read
	files hash.Hash         // of their names and content; nil unless the form is an upload
	room  int               // what is left of maxUploadText
}

// readBody reads a form up to its first file. It returns nil if r has no form. The caller limits the body's size.
func readBody(r *http.Request) *body {
	b := &body{ReadCloser: r.Body, values: make(url.Values)}
	switch kind, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind {
	case "application/x-www-form-urlencoded":
		if _, b.err = b.unread.ReadFrom(r.Body); b.err == nil {
			b.values, b.err = url.ParseQuery(b.unread.String())
		}
	case "multipart/form-data":
		b.parts = multipart.NewReader(io.TeeReader(r.Body, &b.unread), params["boundary"])
		b.files, b.room = sha256.New(), maxUploadText
		for b.parts != nil && b.file == nil && b.unread.Len() < maxUploadText {
			b.advance()
		}
	default:
		return nil
	}
	return b
}

func (b *body) Read(p []byte) (int, error) {
	for b.unread.Len() == 0 && b.parts != nil {
		b.advance()
	}
	if b.unread.Len() > 0 {
		return b.unread.Read(p)
	}
	return b.ReadCloser.Read(p) // an http.MaxBytesReader repeats its error
}

// advance reads one text field, or a piece of a file.
func (b *body) advance() {
	var err error
	if b.file == nil {
		err = b.nextPart()
	} else if _, err = io.CopyN(b.files, b.file, 32<<10); err == io.EOF {
		b.file, err = nil, nil
	}
	if err != nil {
		b.parts = nil
	}
	if err != io.EOF {
		b.err = err
	}
}

func (b *body) nextPart() error {
	part, err := b.parts.NextPart()
	if err != nil {
		return err
	}
	if strings.Contains(part.Header.Get("Content-Disposition"), "filename=") { // the name is empty if no file was chosen
		fmt.Fprintf(b.files, "\n%q %q\n", part.FormName(), part.FileName())
		b.file = part
		return nil
	}
	text, err := io.ReadAll(io.LimitReader(part, int64(b.room)))
	if err != nil {
		return err
	}
	const overhead = 256 // also limits the number of fields
	if b.room -= len(text) + len(part.FormName()) + overhead; b.room <= 0 {
		return multipart.ErrMessageTooLarge
	}
	b.values.Add(part.FormName(), string(text))
	return nil
}

// drain notes the fields that the handler did not read.
func (b *body) drain() {
	for b.parts != nil {
		b.unread.Reset()
		b.advance()
	}
}

// digest identifies the form's content, without a login that was added to it. It reads the rest into memory,
// where a handler still finds it.
func (b *body) digest() [sha256.Size]byte {
	for b.parts != nil {
		b.advance()
	}
	content := []byte(input(b.values).Encode())
	if b.files != nil {
		content = b.files.Sum(content)
	}
	return sha256.Sum256(content)
}
