package slippages

import (
	"errors"
	"io"
	"net/http"

	"tramxa/localui"
	"tramxa/localui/printout"
)

// readPicture responds with the text of the QR code in a camera image, or with an empty body.
// The image is never stored.
func readPicture(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
	_, picture, err := localui.ReadUpload(r)
	if err != nil {
		return err
	}
	text, err := printout.ReadQR(picture)
	if err != nil && !errors.Is(err, printout.ErrNoQR) {
		return localui.ErrBadInput
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, text) // on failure, the page sends the next image
	return nil
}
