package images

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sort"
	"strings"
	"time"

	"tramxa/appliance/lib/vfs"
)

// ManifestVersion is the version of the manifest format.
const ManifestVersion = 1

// Manifest lists the packages in an image and the hashes of its files.
type Manifest struct {
	Version  int       `json:"version"`
	Name     string    `json:"name"`
	Release  string    `json:"release"`
	Time     time.Time `json:"time"`
	Suite    string    `json:"suite"`
	Mirror   string    `json:"mirror"`
	Security string    `json:"security,omitempty"` // security archive; "": none
	SeedAt   int64     `json:"seed_at"`            // offset of the seed file in the image
	SeedSize int       `json:"seed_room"`          // size of the seed file
	Files    []Sum     `json:"files"`
	Loader   []Sum     `json:"loader"` // parts of the boot loader, inside the image
	Packages []Package `json:"packages"`
}

// Sum is the name, size and SHA-256 of a file.
type Sum struct {
	Name   string `json:"name"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
}

// Package is one Debian package in the image.
type Package struct {
	Name          string `json:"name"`
	Version       string `json:"version"`
	Architecture  string `json:"architecture"`
	Source        string `json:"source"`
	SourceVersion string `json:"source_version"`
}

// parsePackages parses the package list that the build script wrote.
func parsePackages(b []byte) ([]Package, error) {
	var list []Package
	for _, line := range strings.Split(strings.TrimSpace(string(b)), "\n") {
		w := strings.Split(line, "\t")
		if len(w) != 5 || w[0] == "" || w[1] == "" {
			return nil, fmt.Errorf("invalid line %q in the package list", line)
		}
		list = append(list, Package{w[0], w[1], w[2], w[3], w[4]})
	}
	sort.Slice(list, func(i, j int) bool { return list[i].Name < list[j].Name })
	return list, nil
}

// manifest writes the SBOM, manifest, signatures and checksums of a build.
func (b *builder) manifest(parts Parts, o outputs, seedAt int64) (Manifest, error) {
	p := b.plan
	m := Manifest{Version: ManifestVersion, Name: p.Name, Release: p.Release, Time: p.Time.UTC(), Suite: p.Suite, Mirror: p.Mirror, Security: p.securityArchive(), SeedAt: seedAt, SeedSize: SeedSize}
	var err error
	if m.Packages, err = o.packages(); err != nil {
		return m, err
	}
	img := filepath.Join(b.out, p.Name+".img")
	for _, name := range []string{img, img + ".gz", img + ".zst", parts.Squash, parts.Kernel, parts.Ramdisk, filepath.Join(b.out, "packages.tsv")} {
		if err := add(&m.Files, name, filepath.Base(name)); err != nil {
			return m, err
		}
	}
	if err := add(&m.Files, p.path(p.Program), programFile); err != nil {
		return m, err
	}
	if err := b.contents(&m, o); err != nil {
		return m, err
	}
	for _, name := range []string{"boot.img", "core.img", "BOOTX64.EFI", "grubx64.efi", "mmx64.efi", "BOOTIA32.EFI", "unicode.pf2"} {
		m.Loader = append(m.Loader, bytesSum(name, o[name]))
	}
	text, err := json.MarshalIndent(m, "", "\t")
	if err != nil {
		return m, err
	}
	text = append(text, '\n')
	name := filepath.Join(b.out, p.Name+".manifest.json")
	if err := vfs.WriteOutputFile(name, text, 0o644); err != nil {
		return m, err
	}
	if err := b.sign(name, text); err != nil {
		return m, err
	}
	return m, b.checksums()
}

// contents writes NAME.cdx.json and adds it to the manifest.
func (b *builder) contents(m *Manifest, o outputs) error {
	list, err := contents(*m, o)
	if err != nil {
		return err
	}
	name := m.Name + ".cdx.json"
	m.Files = append(m.Files, bytesSum(name, list))
	return vfs.WriteOutputFile(filepath.Join(b.out, name), list, 0o644)
}

func add(to *[]Sum, file, name string) error {
	hash, size, err := sum(file)
	*to = append(*to, Sum{name, size, hash})
	return err
}

// Signature is one signature over the bytes of a manifest.
type Signature struct {
	Key       string `json:"key"` // public key, base64
	Signature string `json:"signature"`
}

// sign writes NAME.manifest.json.sig if the plan names signing keys.
func (b *builder) sign(name string, text []byte) error {
	if len(b.plan.SignKeys) == 0 {
		return nil
	}
	var list []Signature
	for _, k := range b.plan.SignKeys {
		key, err := readKey(b.plan.path(k))
		if err != nil {
			return err
		}
		list = append(list, Signature{
			Key:       base64.StdEncoding.EncodeToString(key.Public().(ed25519.PublicKey)),
			Signature: base64.StdEncoding.EncodeToString(ed25519.Sign(key, signed(text))),
		})
	}
	out, err := json.MarshalIndent(list, "", "\t")
	if err != nil {
		return err
	}
	return vfs.WriteOutputFile(name+".sig", append(out, '\n'), 0o644)
}

// signed returns the message to sign. Its prefix prevents use of the signature for another kind
// of document.
func signed(text []byte) []byte { return append([]byte("tramxa image manifest v1\x00"), text...) }

// CheckSignatures returns the number of trusted keys that have validly signed text.
func CheckSignatures(text []byte, list []Signature, trusted []ed25519.PublicKey) int {
	n := 0
	for _, t := range trusted {
		for _, s := range list {
			key, err1 := base64.StdEncoding.DecodeString(s.Key)
			sig, err2 := base64.StdEncoding.DecodeString(s.Signature)
			if errors.Join(err1, err2) == nil && t.Equal(ed25519.PublicKey(key)) && ed25519.Verify(t, signed(text), sig) {
				n++
				break
			}
		}
	}
	return n
}

func readKey(name string) (ed25519.PrivateKey, error) {
	b, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	block, _ := pem.Decode(b)
	if block == nil {
		return nil, fmt.Errorf("%s is not a PEM-encoded key", name)
	}
	k, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	key, ok := k.(ed25519.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("%s is not an Ed25519 key", name)
	}
	return key, nil
}

// checksums writes SHA256SUMS over all files of the directory.
func (b *builder) checksums() error {
	entries, err := os.ReadDir(b.out)
	if err != nil {
		return err
	}
	var text strings.Builder
	for _, e := range entries {
		if !e.Type().IsRegular() || e.Name() == "SHA256SUMS" || strings.HasSuffix(e.Name(), ".log") {
			continue
		}
		hash, _, err := sum(filepath.Join(b.out, e.Name()))
		if err != nil {
			return err
		}
		fmt.Fprintf(&text, "%s  %s\n", hash, e.Name())
	}
	return vfs.WriteOutputFile(filepath.Join(b.out, "SHA256SUMS"), []byte(text.String()), 0o644)
}
