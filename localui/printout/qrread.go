package printout

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	_ "image/jpeg" // of cameras
	_ "image/png"  // of screens

	"github.com/makiuchi-d/gozxing"
	multiqr "github.com/makiuchi-d/gozxing/multi/qrcode"
	"github.com/makiuchi-d/gozxing/qrcode"
)

// maxDots bounds a picture, and so the memory that reading it takes.
const maxDots = 5_000_000

// ErrNoQR says that no code in a picture can be read.
var ErrNoQR = errors.New("no QR code can be read in the picture")

// ReadQR returns the text of a QR code in a JPEG or PNG.
func ReadQR(picture []byte) (string, error) {
	size, _, err := image.DecodeConfig(bytes.NewReader(picture))
	if err != nil {
		return "", err
	}
	if int64(size.Width)*int64(size.Height) > maxDots {
		return "", fmt.Errorf("a picture of %d × %d dots is too large", size.Width, size.Height)
	}
	img, _, err := image.Decode(bytes.NewReader(picture))
	if err != nil {
		return "", err
	}
	dots, err := gozxing.NewBinaryBitmapFromImage(img)
	if err != nil {
		return "", err
	}
	hints := map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_TRY_HARDER: true}
	if found, err := qrcode.NewQRCodeReader().Decode(dots, hints); err == nil {
		return found.GetText(), nil
	}
	// Data in a large code may look like one of its corners. This reader tries all of them.
	if found, _ := multiqr.NewQRCodeMultiReader().DecodeMultiple(dots, hints); len(found) > 0 {
		return found[0].GetText(), nil
	}
	return "", ErrNoQR
}
