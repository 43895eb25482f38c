//go:build e2e

package phonesite_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/localui/browsertest"
	"tramxa/localui/phonesync"
	"tramxa/localui/printout"
)

// receive passes messages to the station, bypassing the hub.
func (w *fixture) receive(letters [][]byte, err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
	for _, l := range letters {
		if got, err := w.post.Receive(context.Background(), l); err != nil || got.Outcome == phonesync.Invalid || got.Outcome == phonesync.Unknown {
			w.t.Fatalf("%+v, %v", got, err)
		}
	}
}

// nothingToCarry is the app's text when the station has acknowledged every message.
const nothingToCarry = "Trạm đã nhận hết"

// byFile exchanges messages and the register through files.
func (w *fixture) byFile(h *thumb) {
	files := w.t.TempDir()
	h.browser.SetDownloadDir(files)
	h.tap("Gửi")
	h.title("Gửi cho trạm")
	h.tap("Đưa tệp")
	h.Until(`document.querySelector(".say") ? "said" : ""`, "said")
	if !strings.Contains(h.text(), nothingToCarry) {
		file := h.browser.WaitDownload(files)
		w.t.Logf("a file of %d bytes", len(file))
		w.receive(phonemsg.ParseText(file))
	}
	w.giveFile(h)
}

func (w *fixture) giveFile(h *thumb) {
	sealed, err := w.post.ExportBook(context.Background(), w.post.Phones().List()[0].ID())
	if err != nil {
		w.t.Fatal(err)
	}
	book := filepath.Join(w.t.TempDir(), "so.txt")
	if err := os.WriteFile(book, []byte(phonemsg.EncodeText("Sổ của trạm", sealed...)), 0o600); err != nil {
		w.t.Fatal(err)
	}
	h.ChooseFile("#letterfile", book)
	h.shows("Đã nhận sổ từ tệp")
}

// byCodes exchanges messages through QR codes.
func (w *fixture) byCodes(h *thumb) {
	h.tap("Gửi")
	h.tap("Hiện mã QR")
	h.Until(`document.querySelector("canvas, .empty") ? "shown" : ""`, "shown")
	if !strings.Contains(h.text(), nothingToCarry) {
		h.looked("22-codes")
		w.receive(h.scan())
	}
	sealed, err := w.post.ExportStatus(context.Background(), w.post.Phones().List()[0].ID())
	if err != nil {
		w.t.Fatal(err)
	}
	codes, err := phonemsg.EncodeQR(sealed)
	if err != nil {
		w.t.Fatal(err)
	}
	h.tap("Về")
	h.tap("Quét mã QR của trạm")
	slices.Reverse(codes)
	for _, code := range append([]string{"https://example.vn"}, codes...) {
		h.Eval(`codes.push(` + quote(code) + `), ""`)
	}
	h.shows("Đã nhận thư của trạm")
}

// TestWithoutTheHub pairs by code and then uses only files and QR codes. The station must get
// every saved row, although the phone's storage fills up and the PIN is forgotten.
func TestWithoutTheHub(t *testing.T) {
	w, files, profile := newFixture(t), t.TempDir(), browsertest.NewProfileDir(t)
	i := w.invite()
	w.exchange() // publishes the invitation under its code
	b := start(t, profile)
	b.SetDownloadDir(files)
	h := newThumb(t, b)
	h.Go(w.url)
	h.fill("Mã 16 chữ", strings.ToLower(i.Code.String()))
	w.both(h, func() bool { // the phones' node may lag behind
		return h.Eval(`document.getElementById("code")?.form.querySelector("button").click(), document.title`) == "Xã Ia Grai"
	})
	h.title("Xã Ia Grai")
	h.installed()
	w.network(false)
	h.fill("Đặt mã PIN", pin)
	h.fill("Gõ lại", pin)
	h.tap("Mở sổ")
	h.shows("Chưa có mạng")
	h.tap("Đưa tệp")
	w.receive(phonemsg.ParseText(b.WaitDownload(files)))
	w.giveFile(h)
	h.title("Hộ dân")

	b.Kill()
	b = start(t, profile) // a browser asks only now and then how much room there is
	b.SetDownloadDir(files)
	h = newThumb(t, b)
	h.Go(w.url)
	h.SetStorageQuota(w.url, 1000)
	h.open(w)
	h.home(1)
	h.tap("Chuyển đi khỏi xã")
	h.tap("Cả hộ chuyển đi")
	h.tap("Hôm nay")
	h.tap("Lưu")
	h.tap("Vẫn lưu")
	h.shows("CHƯA LƯU. Máy hết chỗ")
	h.looked("21-full")
	h.SetStorageQuota(w.url, -1)
	h.tap("Lưu lại")
	h.shows("Đã lưu trên máy")
	h.tap("Gửi")
	h.shows("1 thay đổi")
	w.byCodes(h)
	if rows := w.slip().Rows; len(rows) != 1 || rows[0].Table != 5 {
		t.Fatalf("the station has %+v", rows)
	}
	h.tap("Phiếu")
	h.shows("trạm đã nhận")

	h.home(2)
	h.tap("Thay đổi thông tin")
	h.ClickOn(`document.querySelector("label.tile")`)
	h.tap("Học vấn")
	h.tap("Đại học")
	h.tap("Hôm nay")
	h.save()
	h.Reload()
	h.tap("Quên mã PIN?")
	h.tap("Đưa tệp việc đã lưu")
	w.receive(phonemsg.ParseText(b.WaitDownload(files)))
	if rows := w.slip().Rows; len(rows) != 2 || rows[1].Values["value"][0] != "7" {
		t.Errorf("the station has %+v", rows)
	}
}

// eye is a fake BarcodeDetector that returns the texts in codes.
const eye = `globalThis.codes = []; globalThis.BarcodeDetector = class { async detect() { const text = codes.shift(); return text ? [{ rawValue: text }] : []; } };`

// scan reads the QR codes on the screen, one after the other, as the station's camera does.
func (h *thumb) scan() ([][]byte, error) {
	h.t.Helper()
	var texts []string
	for {
		texts = append(texts, h.code())
		letters, missing, err := phonemsg.ParseQR(texts...)
		if err != nil || missing == nil {
			h.t.Logf("%d QR codes", len(texts))
			return letters, err
		}
		h.tap("Mã sau")
	}
}

// code decodes the QR code on the screen, retrying at other scales.
func (h *thumb) code() string {
	h.t.Helper()
	defer h.SetViewport(360, 740)
	file := filepath.Join(h.t.TempDir(), "code.png")
	for width := 500; width < 800; width += 23 {
		h.SetViewport(width, 1200)
		h.Eval(`document.querySelector("canvas").style.width = "100%", ""`)
		h.Screenshot(file)
		picture, err := os.ReadFile(file)
		if err != nil {
			h.t.Fatal(err)
		}
		if text, err := printout.ReadQR(picture); err == nil {
			return text
		}
	}
	h.t.Fatal("the code cannot be read")
	return ""
}
