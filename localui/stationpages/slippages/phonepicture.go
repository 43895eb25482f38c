package slippages

import (
	"errors"
	"io"
	"net/http"

	"tramxa/localui"
	"tramxa/localui/printout"
)

const maxPicture = 4 << 20

// readPicture answers the text of the QR code in a camera's picture, or nothing. The picture
// is never written anywhere.
func readPicture(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
	parts, err := r.MultipartReader()
	if err != nil {
		return localui.ErrBadInput
	}
	part, err := parts.NextPart()
	if err != nil {
		return localui.ErrBadInput
	}
	picture, err := io.ReadAll(io.LimitReader(part, maxPicture+1))
	if err != nil || len(picture) > maxPicture {
		return localui.ErrTooLarge
	}
	text, err := printout.ReadQR(picture)
	if err != nil && !errors.Is(err, printout.ErrNoQR) {
		return localui.ErrBadInput
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, text) // the camera asks again
	return nil
}
