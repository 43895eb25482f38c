package slippages

import (
	"errors"
	"io"
	"net/http"

	"tramxa/appliance/lib/bounded"
	"tramxa/localui"
	"tramxa/localui/printout"
)

const maxPicture = 4 << 20

// readPicture responds with the text of the QR code in a camera image, or with an empty body.
// The image is never stored.
func readPicture(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
	parts, err := r.MultipartReader()
	if err != nil {
		return localui.ErrBadInput
	}
	part, err := parts.NextPart()
	if err != nil {
		return localui.ErrBadInput
	}
	picture, err := bounded.ReadAll(part, maxPicture, localui.ErrTooLarge)
	if err != nil {
		return localui.ErrTooLarge
	}
	text, err := printout.ReadQR(picture)
	if err != nil && !errors.Is(err, printout.ErrNoQR) {
		return localui.ErrBadInput
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, text) // on failure, the page sends the next image
	return nil
}
