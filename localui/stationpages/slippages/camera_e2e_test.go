//go:build e2e

package slippages_test

import (
	"bytes"
	"crypto/rand"
	"image"
	"image/jpeg"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/boombuler/barcode/qr"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// A PC's webcam reads a phone's QR codes, although the browser cannot decode them itself.
func TestTheStationsCameraReadsASlip(t *testing.T) {
	w := withCollaborator(pagetest.New(t, pagetest.WithPhones).WithUsers())
	w.AddFamily()
	b := w.Login("nam")
	b.Upload(localui.ScanQRPath, []byte("no picture")).Is(http.StatusBadRequest)
	p := paired(b)
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	s := p.Slip(area, population.MonthPeriod(2027, 2))
	for i := range 40 {
		p.Put(s, "k"+strconv.Itoa(i), 6, map[string][]string{"ho": {"12"}, "nguoi": {"1"}, "what": {"name"}, "value": {rand.Text()}, "date": {"6"}})
	}
	sealed, err := p.Send(s)
	if err != nil {
		t.Fatal(err)
	}
	codes, err := phonemsg.EncodeQR(sealed)
	if err != nil || len(codes) < 2 {
		t.Fatalf("%d codes, %v", len(codes), err)
	}
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	flags := []string{"--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream", "--use-file-for-fake-video-capture=" + film(t, codes)}
	h := browsertest.Start(t, browsertest.Options{Flags: flags}).Open(srv.URL + "/dien-thoai")
	h.Until(`String(document.getElementById("quet-mo")?.hidden)`, "false")
	h.Click("#quet-mo")
	h.Until(`document.querySelector(".note.good")?.textContent || ""`, "40 dòng")
}

// film writes a video of QR codes held unsteadily in front of a webcam.
func film(t *testing.T, codes []string) string {
	var frames bytes.Buffer
	for i := range 6 {
		for _, text := range codes {
			code, err := qr.Encode(text, qr.L, qr.AlphaNumeric)
			if err == nil {
				err = jpeg.Encode(&frames, distort(code, 0.05*float64(i-2), 440+12*float64(i)), nil)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	file := filepath.Join(t.TempDir(), "camera.mjpeg")
	if err := os.WriteFile(file, frames.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// distort returns a code dimmed, rotated by angle and scaled to width pixels.
func distort(code image.Image, angle, width float64) image.Image {
	out := image.NewYCbCr(image.Rect(0, 0, 1280, 720), image.YCbCrSubsampleRatio420)
	for i := range out.Cb {
		out.Cb[i], out.Cr[i] = 128, 128
	}
	sin, cos := math.Sincos(angle)
	n := float64(code.Bounds().Dx())
	for i := range out.Y {
		x, y := float64(i%1280-640)/width, float64(i/1280-360)/width
		at := image.Pt(int(math.Floor((x*cos+y*sin+0.5)*n)), int(math.Floor((y*cos-x*sin+0.5)*n)))
		out.Y[i] = uint8(180 + 20*x)
		if at.In(code.Bounds()) {
			if light, _, _, _ := code.At(at.X, at.Y).RGBA(); light == 0 {
				out.Y[i] -= 100
			}
		}
	}
	return out
}
