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

// maxPixels limits the size of an image, and so the memory to decode it.
const maxPixels = 5_000_000

// ErrNoQR means that an image contains no readable QR code.
var ErrNoQR = errors.New("no QR code can be read in the picture")

// ReadQR returns the text of a QR code in a JPEG or PNG.
func ReadQR(picture []byte) (string, error) {
	size, _, err := image.DecodeConfig(bytes.NewReader(picture))
	if err != nil {
		return "", err
	}
	if int64(size.Width)*int64(size.Height) > maxPixels {
		return "", fmt.Errorf("image of %d × %d pixels is too large", size.Width, size.Height)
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
	// Data in a large code can resemble a finder pattern. This reader tries all candidates.
	if found, _ := multiqr.NewQRCodeMultiReader().DecodeMultiple(dots, hints); len(found) > 0 {
		return found[0].GetText(), nil
	}
	return "", ErrNoQR
}
