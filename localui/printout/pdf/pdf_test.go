package pdf

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"
)

// names covers the letters of Vietnamese and of the highland languages, some of which
// have no precomposed form.
var names = []string{"Nguyễn Thị Ánh Ngọc", "Đặng Đình Phước", "Rơ Châm H'Blơ̆", "Siu Čhĕp", "Ksor Ñin", "Y Blŭk Êban", "Ê Ƀlô̆ ê̆ ư̆ Ơ̆ Ê̆ Ư̆",
	"ẮẰẲẴẶ ẤẦẨẪẬ ẾỀỂỄỆ ỐỒỔỖỘ ỚỜỞỠỢ ỨỪỬỮỰ ỲỶỸỴ", "ắằẳẵặ ấầẩẫậ ếềểễệ ốồổỗộ ớờởỡợ ứừửữự ỳỷỹỵ đ"}

func sample(t *testing.T, pages int) []byte {
	var b bytes.Buffer
	d := New(&b, "Sổ A0")
	stamp := d.Stamp(100, 100, func(c *Canvas) { c.Box(2, 2, 96, 96, 0.2) })
	for range pages {
		err := d.Page(100, 100, func(c *Canvas) {
			c.DrawStamp(stamp)
			for i, name := range names {
				c.Text(Regular, 9, 5, 10+float64(i)*5, name)
				c.Text(Bold, 9, 5, 55+float64(i)*5, name)
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestFontsCoverAlphabet guards against letters that would print as empty boxes.
func TestFontsCoverAlphabet(t *testing.T) {
	for face, font := range faceFonts {
		for _, r := range norm.NFC.String(strings.Join(names, "")) + "–…•·×→°0123456789/.,:;()'’" {
			if font().glyph(r) == 0 {
				t.Errorf("%s has no %q (%U)", faceNames[face], r, r)
			}
		}
	}
}

func TestOutputIsDeterministic(t *testing.T) {
	if !bytes.Equal(sample(t, 3), sample(t, 3)) {
		t.Error("two runs produced different bytes")
	}
}

// TestTextExtraction checks that pdftotext recovers the text. If TRAMXA_SHOTS is set,
// the PDF is left in that directory.
func TestTextExtraction(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: pdftotext is not installed")
	}
	dir := os.Getenv("TRAMXA_SHOTS")
	if dir == "" {
		dir = t.TempDir()
	}
	file := filepath.Join(dir, "letters.pdf")
	if err := os.WriteFile(file, sample(t, 2), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, flag := range []string{"-layout", "-raw"} {
		out, err := exec.Command("pdftotext", flag, file, "-").CombinedOutput()
		if err != nil {
			t.Fatal(err, string(out))
		}
		text := norm.NFC.String(string(out))
		for _, name := range names {
			if n := strings.Count(text, norm.NFC.String(name)); n != 4 {
				t.Errorf("%s: %q appears %d times, want 4:\n%s", flag, name, n, text)
			}
		}
	}
}

func TestWrap(t *testing.T) {
	text := "Nguyễn Phước Hoàng Trâm Anh Thư xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
	lines := Wrap(Regular, 9, 30, text)
	for _, l := range lines {
		if w := Regular.Width(9, l); w > 30 {
			t.Errorf("%q is %.1f mm wide", l, w)
		}
	}
	if got := strings.ReplaceAll(strings.Join(lines, ""), " ", ""); got != strings.ReplaceAll(text, " ", "") {
		t.Errorf("Wrap lost text: %q", lines)
	}
	if lines := Wrap(Regular, 9, 0.1, "ab"); strings.Join(lines, "") != "ab" {
		t.Errorf("Wrap with a tiny width: %q", lines)
	}
}

// TestCloseErrors checks that Close reports a failed write and a document without pages.
func TestCloseErrors(t *testing.T) {
	d := New(&limitedWriter{remaining: 5000}, "")
	for range 100 {
		_ = d.Page(100, 100, func(c *Canvas) { c.Text(Regular, 9, 5, 5, "a") })
	}
	if err := d.Close(); err != errFull {
		t.Errorf("Close = %v, want the write error", err)
	}
	if err := New(&bytes.Buffer{}, "").Close(); err == nil {
		t.Error("Close accepted a document without pages")
	}
}

type limitedWriter struct{ remaining int }

var errFull = os.ErrClosed

func (f *limitedWriter) Write(b []byte) (int, error) {
	if f.remaining -= len(b); f.remaining < 0 {
		return 0, errFull
	}
	return len(b), nil
}
