package pdf

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestContainsPages checks that appended data and a rewrite by qpdf are accepted, and
// that a changed figure is not.
func TestContainsPages(t *testing.T) {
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
	if !ContainsPages(signed, ours) || ContainsPages(signed, other) || ContainsPages(other, ours) || ContainsPages(nil, ours) || ContainsPages(ours, nil) || ContainsPages(ours[:len(ours)/2], ours) {
		t.Error("signed document rejected, or a different document accepted")
	}
	if _, err := exec.LookPath("qpdf"); err != nil {
		t.Skip("skipped: qpdf is not installed")
	}
	file, rewritten := filepath.Join(t.TempDir(), "a.pdf"), filepath.Join(t.TempDir(), "b.pdf")
	if err := os.WriteFile(file, ours, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, flag := range []string{"--linearize", "--stream-data=uncompress", "--object-streams=generate"} {
		if out, err := exec.Command("qpdf", flag, file, rewritten).CombinedOutput(); err != nil {
			t.Fatal(err, string(out))
		}
		b, err := os.ReadFile(rewritten)
		if err != nil {
			t.Fatal(err)
		}
		if !ContainsPages(b, ours) {
			t.Errorf("%s: rewritten document rejected", flag)
		}
	}
}
