//go:build e2e

package images

import (
	"bytes"
	"compress/gzip"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/service/boot/disk"
	"tramxa/service/seed"
)

// built builds a small image from synthetic parts, with the real ext4 tools.
func built(t *testing.T) (dir string, m Manifest) {
	t.Helper()
	if len(Missing()) > 0 {
		t.Skipf("skipped: tools of Debian are missing: %v", Missing())
	}
	p := plan(t)
	p.dir = t.TempDir()
	p.Size = Size{Boot: 130, Root: 32, Data: 64}
	key, err := x509.MarshalPKCS8PrivateKey(testKey)
	if err != nil {
		t.Fatal(err)
	}
	p.SignKeys = []string{"key.pem"}
	for name, b := range map[string][]byte{"tramxa": []byte("program"), "key.pem": pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})} {
		if err := os.WriteFile(p.path(name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out := t.TempDir()
	b, err := newBuilder(p, Options{Out: out})
	if err != nil {
		t.Fatal(err)
	}
	o := outputs{"boot.img": make([]byte, disk.Sector), "core.img": make([]byte, 2*disk.Sector), "packages.tsv": []byte("bash\t5.2\tamd64\tbash\t5.2\n"),
		"loader.tsv": []byte("grub-pc-bin\t2.12\tamd64\tgrub2\t2.12\n")}
	for _, name := range outputNames {
		if o[name] == nil {
			o[name] = []byte("invented " + name)
		}
	}
	parts := Parts{filepath.Join(out, "root.squashfs"), filepath.Join(out, "vmlinuz"), filepath.Join(out, "initrd.img")}
	for _, name := range []string{parts.Squash, parts.Kernel, parts.Ramdisk, filepath.Join(out, "packages.tsv")} {
		if err := os.WriteFile(name, []byte("invented"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	img := filepath.Join(out, p.Name+".img")
	at, err := b.disk(t.Context(), img, parts, o)
	if err != nil {
		t.Fatal(err)
	}
	if err := compress(img); err != nil {
		t.Fatal(err)
	}
	if m, err = b.manifest(parts, o, at); err != nil {
		t.Fatal(err)
	}
	return out, m
}

var testKey = ed25519.NewKeyFromSeed(bytes.Repeat([]byte{7}, ed25519.SeedSize))

func TestImageIsReproducible(t *testing.T) {
	dir, a := built(t)
	_, b := built(t)
	for i := range a.Files {
		if a.Files[i] != b.Files[i] {
			t.Errorf("%+v then %+v", a.Files[i], b.Files[i])
		}
	}
	checkForWindows(t, dir, a)
}

// checkForWindows checks that the .gz holds the image, with a first partition that Windows
// mounts and a seed file that Notepad shows in lines.
func checkForWindows(t *testing.T, dir string, m Manifest) {
	t.Helper()
	packed, err := os.ReadFile(filepath.Join(dir, m.Name+".img.gz"))
	if err != nil {
		t.Fatal(err)
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	b := make([]byte, m.SeedAt+SeedSize)
	_, err = io.ReadFull(r, b)
	rest, err2 := io.Copy(io.Discard, r)
	if got := int64(len(b)) + rest; errors.Join(err, err2) != nil || got != m.Files[0].Size {
		t.Fatalf("got %d bytes, %v, want %d", got, errors.Join(err, err2), m.Files[0].Size)
	}
	if got := b[446+4]; got != 0x0c {
		t.Errorf("got partition type %#x, want 0xc", got)
	}
	if text := string(b[m.SeedAt:]); !strings.HasPrefix(text, "# tramxa seed") || strings.ContainsAny(strings.ReplaceAll(text, "\r\n", ""), "\r\n") {
		t.Errorf("got the seed file %.200q, want CRLF line ends", text)
	}
}

func TestManifestIsSigned(t *testing.T) {
	dir, m := built(t)
	text, err := os.ReadFile(filepath.Join(dir, m.Name+".manifest.json"))
	if err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(filepath.Join(dir, m.Name+".manifest.json.sig"))
	if err != nil {
		t.Fatal(err)
	}
	var list []Signature
	if err := json.Unmarshal(b, &list); err != nil {
		t.Fatal(err)
	}
	stranger, _, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	mine := testKey.Public().(ed25519.PublicKey)
	if n := CheckSignatures(text, list, []ed25519.PublicKey{mine, stranger}); n != 1 {
		t.Errorf("%d signatures hold", n)
	}
	if n := CheckSignatures(append(text, ' '), list, []ed25519.PublicKey{mine}); n != 0 {
		t.Error("an altered manifest is signed")
	}
	// One key that signs twice is one key.
	if n := CheckSignatures(text, append(list, list...), []ed25519.PublicKey{mine}); n != 1 {
		t.Errorf("a signature given twice counts %d", n)
	}
	if list[0].Key != base64.StdEncoding.EncodeToString(mine) {
		t.Error("signed with another key")
	}
}

func TestUSBImagePerStation(t *testing.T) {
	dir, m := built(t)
	sheet := "\ufeffstation,unit,name,address,gateway\n1,23764,Xã Ia Grai,,\n2,23767,\"Xã Ia Hrung, thôn 2\",192.168.1.10/24,192.168.1.1\n"
	common := &seed.Seed{Version: 1, Hub: []string{"hub.example:8470"}, HubPin: "pin"}
	list, err := ReadSheet(strings.NewReader(sheet), common)
	if err != nil {
		t.Fatal(err)
	}
	read, err := ReadManifest(filepath.Join(dir, m.Name+".manifest.json"))
	if err != nil {
		t.Fatal(err)
	}
	original, err := os.ReadFile(filepath.Join(dir, m.Name+".img"))
	if err != nil {
		t.Fatal(err)
	}
	ids := map[uint32]bool{}
	for i, s := range list {
		out := filepath.Join(t.TempDir(), USBImageName(s))
		if err := WriteUSBImage(dir, read, s, out); err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(out)
		if err != nil {
			t.Fatal(err)
		}
		got, err := seed.Parse(b[m.SeedAt : m.SeedAt+SeedSize])
		if err != nil || got.Station != uint32(i+1) || got.Hub[0] != "hub.example:8470" {
			t.Errorf("stick %d: %+v, %v", i, got, err)
		}
		tab, err := disk.Parse(b)
		if err != nil {
			t.Fatal(err)
		}
		ids[tab.ID] = true
		copy(b[440:444], original[440:444])
		copy(b[m.SeedAt:m.SeedAt+SeedSize], original[m.SeedAt:])
		if !bytes.Equal(b, original) {
			t.Error("more than seed and number differ")
		}
		if err := WriteUSBImage(dir, read, s, out); err == nil {
			t.Error("a stick's image was overwritten")
		}
	}
	if len(ids) != 2 {
		t.Error("two sticks have the same number")
	}
}
