package signers

import (
	"bytes"
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
)

// OpenSSL 3 made the files in testdata. The root issued an intermediate authority, which issued
// the signers' certificates for 25 December 2026 to 24 December 2028.

func read(t testing.TB, name string) []byte {
	t.Helper()
	b, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func rootsOf(t testing.TB, name string) Roots {
	t.Helper()
	roots, err := ReadRoots(read(t, name))
	if err != nil {
		t.Fatal(err)
	}
	return roots
}

func describe(pdf PDF) string {
	var words []string
	for _, s := range pdf.Signatures {
		if s.State == Intact {
			words = append(words, Subject(s.Chain[0]))
		} else {
			words = append(words, string(s.State))
		}
	}
	if pdf.Extended {
		words = append(words, "extended")
	}
	return strings.Join(words, ", ")
}

func TestVerifyPDF(t *testing.T) {
	const office, head = "Trạm Y tế xã Thử", "Trần Thị Lan"
	for _, c := range []struct{ file, old, new, want string }{
		{"cades-ecdsa.pdf", "", "", office},
		{"no-chain.pdf", "", "", head},
		{"sha1-ber.pdf", "", "", head},
		{"twice.pdf", "", "", office + ", " + head},
		{"pss.pdf", "", "", "unsupported"},
		{"timestamped.pdf", "", "", office + ", extended"},
		{"cades-ecdsa.pdf", "595", "596", "altered"},
		{"no-chain.pdf", "595", "596", "altered"},
		{"sha1-ber.pdf", "595", "596", "altered"},
		{"twice.pdf", "595", "596", "altered, altered"},
		{"cades-ecdsa.pdf", "\n", "\r\n", "altered"},
		{"cades-ecdsa.pdf", "<30", "<zz", "unsupported"},
		{"cades-ecdsa.pdf", "[0000000000 ", "[0000000001 ", "altered"},
		{"cades-ecdsa.pdf", "[0000000000 ", "[-1 ", "unsupported"},
		{"cades-ecdsa.pdf", "/ByteRange", "/Other", ""},
	} {
		file := bytes.Replace(read(t, c.file), []byte(c.old), []byte(c.new), 1)
		if got := describe(VerifyPDF(file)); got != c.want {
			t.Errorf("%s with %q for %q: got %q, want %q", c.file, c.new, c.old, got, c.want)
		}
	}
	file := read(t, "no-chain.pdf")
	for tail, want := range map[string]string{
		"\r\n":                        head,
		"3 0 obj<</Type/Page>>endobj": head + ", extended",
		string(byteRange.Find(file)):  head + ", extended",
		"/ByteRange[0 1 2 3]":         head + ", altered, extended",
	} {
		if got := describe(VerifyPDF(slices.Concat(file, []byte(tail)))); got != want {
			t.Errorf("appending %q: got %q, want %q", tail, got, want)
		}
	}
	if got := describe(VerifyPDF(file[:len(file)-1])); got != "altered" {
		t.Errorf("a cut file: got %q", got)
	}
}

func TestCheck(t *testing.T) {
	chain := func(name string) []*x509.Certificate { return VerifyPDF(read(t, name)).Signatures[0].Chain }
	full, bare := chain("cades-ecdsa.pdf"), chain("no-chain.pdf")
	root, both := rootsOf(t, "root.pem"), rootsOf(t, "chain.p7b")
	for i, c := range []struct {
		roots       Roots
		chain       []*x509.Certificate
		first, last string
		want        Trust
	}{
		{root, full, "2027-03-01", "2027-03-02", Checked},
		{root, full, "2028-12-01", "2029-02-01", Checked},
		{root, full, "2020-01-01", "2040-01-01", Checked},
		{root, full, "2029-01-01", "2029-01-02", Expired},
		{root, full, "2026-01-01", "2026-01-02", Expired},
		{root, bare, "2027-03-01", "2027-03-02", UnknownIssuer},
		{both, bare, "2027-03-01", "2027-03-02", Checked},
		{root, root, "2027-03-01", "2027-03-02", Checked}, // no key usage is stated
		{root, full[2:], "2027-03-01", "2027-03-02", UnknownIssuer},
		{root, nil, "2027-03-01", "2027-03-02", UnknownIssuer},
		{nil, full, "2027-03-01", "2027-03-02", NoRoots},
	} {
		first, _ := population.ParseDate(c.first)
		last, _ := population.ParseDate(c.last)
		if got := c.roots.Check(c.chain, first, last); got != c.want {
			t.Errorf("case %d: got %s, want %s", i, got, c.want)
		}
	}
}

func TestSHA1ChainIsNamed(t *testing.T) {
	type holder struct {
		cert *x509.Certificate
		key  *ecdsa.PrivateKey
	}
	issue := func(name string, algorithm x509.SignatureAlgorithm, by holder) holder {
		key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		c := &x509.Certificate{Subject: pkix.Name{CommonName: name}, SignatureAlgorithm: algorithm, BasicConstraintsValid: true, IsCA: name != "signer",
			NotBefore: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
		der, err := x509.CreateCertificate(rand.Reader, c, cmp.Or(by.cert, c), key.Public(), cmp.Or(by.key, key))
		if err == nil {
			c, err = x509.ParseCertificate(der)
		}
		if err != nil {
			t.Fatal(err)
		}
		return holder{c, key}
	}
	const weak, strong = x509.ECDSAWithSHA1, x509.ECDSAWithSHA256
	root, namesake := issue("root", weak, holder{}), issue("root", weak, holder{}) // a root's own signature does not matter
	day := population.Date{Year: 2027, Month: 3, Day: 1}
	for _, c := range []struct {
		middle, signer x509.SignatureAlgorithm
		want           Trust
	}{{strong, strong, Checked}, {strong, weak, SHA1Chain}, {weak, strong, SHA1Chain}, {weak, weak, SHA1Chain}} {
		middle := issue("middle", c.middle, root)
		chain := []*x509.Certificate{issue("signer", c.signer, middle).cert, root.cert, middle.cert}
		if got := (Roots{root.cert}).Check(chain, day, day); got != c.want {
			t.Errorf("%v, %v: got %s, want %s", c.middle, c.signer, got, c.want)
		}
		if got := (Roots{namesake.cert}).Check(chain, day, day); got != UnknownIssuer {
			t.Errorf("%v, %v under another root: got %s, want %s", c.middle, c.signer, got, UnknownIssuer)
		}
	}
}

func TestReadRoots(t *testing.T) {
	pem := string(read(t, "root.pem"))
	der := rootsOf(t, "root.pem").DER()
	for name, file := range map[string]string{
		"DER":     string(der),
		"base64":  base64.StdEncoding.EncodeToString(der) + "\r\n",
		"Notepad": "\ufeff" + strings.ReplaceAll(pem, "\n", "\r\n"),
		"twice":   "subject=Gốc\n" + pem + pem,
	} {
		if roots, err := ReadRoots([]byte(file)); err != nil || len(roots) != 1 || Subject(roots[0]) != "Gốc thử nghiệm" {
			t.Errorf("%s: %d roots, %v", name, len(roots), err)
		}
	}
	for file, want := range map[string]error{
		"":                                  ErrNoCertificate,
		"%PDF-1.4":                          ErrNoCertificate,
		string(der[:500]):                   ErrNoCertificate,
		pem + pem[:500]:                     ErrNoCertificate,
		pem + string(read(t, "signer.pem")): ErrNotAuthority,
		strings.Repeat(pem, 60):             ErrTooLarge,
	} {
		if _, err := ReadRoots([]byte(file)); !errors.Is(err, want) {
			t.Errorf("%d bytes: got %v, want %v", len(file), err, want)
		}
	}
}

func FuzzVerifyPDF(f *testing.F) {
	for _, name := range []string{"cades-ecdsa.pdf", "sha1-ber.pdf", "twice.pdf"} {
		f.Add(read(f, name))
	}
	f.Add(fmt.Appendf(nil, "%%PDF<%s>/ByteRange[0 4 406 0]", strings.Repeat("3080", 100)))
	page := read(f, "no-chain.pdf")[:423] // the same in every file
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, s := range VerifyPDF(file).Signatures {
			if s.State == Intact && !bytes.HasPrefix(file, page) {
				t.Fatal("a changed page has an intact signature")
			}
		}
	})
}

func FuzzReadRoots(f *testing.F) {
	f.Add(read(f, "root.pem"))
	f.Add(read(f, "chain.p7b"))
	f.Fuzz(func(t *testing.T, file []byte) {
		if roots, err := ReadRoots(file); (err == nil) != (len(roots) > 0) {
			t.Fatalf("%d roots, error %v", len(roots), err)
		}
	})
}
