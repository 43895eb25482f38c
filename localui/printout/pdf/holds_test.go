package pdf

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestASignedDocumentHoldsThePages: what is appended to a document, as signatures are,
// changes nothing of its pages; another number on one of them is found. So is it when a
// program writes the file anew.
func TestASignedDocumentHoldsThePages(t *testing.T) {
	drawn := func(number string) []byte {
		var b bytes.Buffer
		d := New(&b, "02-DSX")
		for _, text := range []string{"Tổng số trẻ sinh ra " + number, "Số người chết 3"} {
			if err := d.Page(100, 100, func(c *Canvas) { c.Text(Regular, 12, 10, 10, text) }); err != nil {
				t.Fatal(err)
			}
		}
		if err := d.Close(); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	ours, other := drawn("14"), drawn("41")
	signed := append(bytes.Clone(ours), "\n30 0 obj\n<</Type/Sig/ByteRange[0 1 2 3]/Contents<00>>>\nendobj\n"...)
	if !Holds(signed, ours) || Holds(signed, other) || Holds(other, ours) || Holds(nil, ours) || Holds(ours, nil) || Holds(ours[:len(ours)/2], ours) {
		t.Error("the pages of a signed document are not known again, or those of another are")
	}
	if _, err := exec.LookPath("qpdf"); err != nil {
		t.Skip("skipped: no qpdf here, which writes a document anew")
	}
	file, anew := filepath.Join(t.TempDir(), "a.pdf"), filepath.Join(t.TempDir(), "b.pdf")
	if err := os.WriteFile(file, ours, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, way := range []string{"--linearize", "--stream-data=uncompress", "--object-streams=generate"} {
		if out, err := exec.Command("qpdf", way, file, anew).CombinedOutput(); err != nil {
			t.Fatal(err, string(out))
		}
		b, err := os.ReadFile(anew)
		if err != nil {
			t.Fatal(err)
		}
		if !Holds(b, ours) {
			t.Errorf("%s: the pages are not known again", way)
		}
	}
}
