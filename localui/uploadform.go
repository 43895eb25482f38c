package localui

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"path"
	"strings"

	"tramxa/appliance/lib/bounded"
)

// maxUploadParts limits the files and fields of one form. A folder with the outline of every commune has 3,321 files.
const maxUploadParts = 10_000

// An UploadPart is a file or a text field of a form. It can be read until the next part is asked for.
type UploadPart struct {
	io.Reader
	Field    string
	FileName string // without folders; "" for a text field, and for a file input that was left empty
}

// UploadParts returns the parts of a form as they arrive, so that a large file need not be in memory.
// An error is ErrTooLarge or ErrBadInput, and ends the sequence.
//
// A form that was sent again after a login has no parts, because its files were dropped.
func UploadParts(r *http.Request) iter.Seq2[UploadPart, error] {
	return func(yield func(UploadPart, error) bool) {
		parts, err := r.MultipartReader()
		if err != nil {
			return
		}

		for count := 0; ; count++ {
			part, err := parts.NextPart()
			if errors.Is(err, io.EOF) {
				return
			}
			if err != nil {
				yield(UploadPart{}, BodyError(err))
				return
			}
			if count == maxUploadParts {
				yield(UploadPart{}, ErrTooLarge)
				return
			}

			if !yield(UploadPart{Reader: part, Field: part.FormName(), FileName: baseName(part.FileName())}, nil) {
				return
			}
		}
	}
}

// baseName returns "T3.xlsx" for `C:\Bao cao\T3.xlsx`, as which an old browser sends it.
func baseName(name string) string {
	if name == "" {
		return ""
	}
	name = path.Base(strings.ReplaceAll(name, `\`, "/"))
	return CleanLine(strings.ToValidUTF8(name, "?"))
}

// ReadUpload returns the name and content of the first file in a form, or zero values if there is
// none. It returns ErrTooLarge if the file exceeds the UploadLimit of the request's path.
func ReadUpload(r *http.Request) (name string, file []byte, err error) {
	for part, err := range UploadParts(r) {
		if err != nil {
			return "", nil, err
		}
		if part.FileName != "" {
			file, err = bounded.ReadAll(part, UploadLimit(r.URL.Path), ErrTooLarge)
			return part.FileName, file, BodyError(err)
		}
	}
	return "", nil, nil
}

// An UploadForm is a whole form in memory.
type UploadForm struct {
	Files  []UploadedFile
	Fields url.Values

	// Digest identifies the files, their names and their order, to which the fields of a preview refer.
	Digest string
}

// An UploadedFile is a file of an UploadForm.
type UploadedFile struct {
	Field, Name string
	Data        []byte
}

// ReadUploadForm reads a form with any number of files. It returns ErrTooLarge if together they exceed the limit
// of the request's path.
func ReadUploadForm(r *http.Request) (UploadForm, error) {
	if !IsUpload(r) {
		return UploadForm{Fields: r.PostForm}, nil
	}
	limits := uploads[r.URL.Path]
	room := max(limits.file, limits.total)

	form := UploadForm{Fields: make(url.Values)}
	digest := sha256.New()
	for part, err := range UploadParts(r) {
		if err != nil {
			return UploadForm{}, err
		}

		if part.FileName == "" {
			text, err := bounded.ReadAll(part, bodyLimit(r), ErrTooLarge)
			if err != nil {
				return UploadForm{}, BodyError(err)
			}
			form.Fields.Add(part.Field, string(text))
			continue
		}

		data, err := bounded.ReadAll(part, room, ErrTooLarge)
		if err != nil {
			return UploadForm{}, BodyError(err)
		}
		room -= int64(len(data))
		form.Files = append(form.Files, UploadedFile{Field: part.Field, Name: part.FileName, Data: data})
		fmt.Fprintf(digest, "%q %d ", part.FileName, len(data))
		digest.Write(data)
	}

	form.Digest = fmt.Sprintf("%.16x", digest.Sum(nil))
	return form, nil
}

func (f UploadForm) size() (n int) {
	for _, file := range f.Files {
		n += len(file.Data)
	}
	for _, values := range f.Fields {
		for _, text := range values {
			n += len(text)
		}
	}
	return n
}
