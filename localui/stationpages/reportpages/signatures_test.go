package reportpages_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/smallstep/pkcs7"

	"tramxa/appliance/exchange/signers"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/pagetest"
)

// signPDF appends a signature by a new self-signed certificate to a PDF.
func signPDF(t *testing.T, pdf, name string) (string, *x509.Certificate) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Unix(0, 0), NotAfter: time.Unix(1<<32, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	check(err)
	cert, err := x509.ParseCertificate(der)
	check(err)

	const gap, tailFormat = 4002, "/ByteRange[0 %010d %010d %010d]>>\nendobj\n"
	head := pdf + "\n99 0 obj\n<</Type/Sig/Contents"
	tail := fmt.Sprintf(tailFormat, len(head), len(head)+gap, len(fmt.Sprintf(tailFormat, 0, 0, 0)))
	signed, err := pkcs7.NewSignedData([]byte(head + tail))
	check(err)
	signed.SetDigestAlgorithm(pkcs7.OIDDigestAlgorithmSHA256)
	check(signed.AddSigner(cert, key, pkcs7.SignerInfoConfig{}))
	signed.Detach()
	der, err = signed.Finish()
	check(err)
	return fmt.Sprintf("%s<%x%s>%s", head, der, strings.Repeat("0", gap-2-2*len(der)), tail), cert
}

func TestReturnedPDFIsLabelled(t *testing.T) {
	var roots signers.Roots
	w := pagetest.New(t, pagetest.WithDocuments, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Province = trusting{roots: &roots}
	}).WithUsers()
	w.AddFamily()
	b := w.Login("nam")
	b.Get("/thang/khoa?ky=2027-01").MustContain("Báo cáo dân số của xã (tháng)", ">Trưởng trạm y tế</label>")
	b.SignReport("2027-01").Is(http.StatusOK)
	page := func() pagetest.Response { return b.Get("/thang?ky=2027-01").Is(http.StatusOK) }
	hand := func(name, file string) pagetest.Response {
		at := regexp.MustCompile(`action="(/thang/ban-ky[^"]+)"`).FindStringSubmatch(page().Body)[1]
		return b.PostFile(html.UnescapeString(at), name, file).Is(http.StatusOK)
	}
	paper := b.Get("/thang.pdf?ky=2027-01").Is(http.StatusOK).Body
	signed, cert := signPDF(t, paper, "<Trần Thị Lan>")
	_, other := signPDF(t, paper, "<Trần Thị Lan>")

	hand("a.pdf", signed).MustContain("Chữ ký số khớp với tệp", "&lt;Trần Thị Lan&gt;", "Chưa kiểm tra người ký: trạm chưa có")
	roots = signers.Roots{other}
	page().MustContain("Chưa kiểm tra người ký: chứng thư này")
	roots = signers.Roots{other, cert}
	if body := page().MustContain("Đã kiểm tra người ký").Body; regexp.MustCompile("Chưa kiểm tra|không hợp lệ|được thêm vào").MatchString(body) {
		t.Error("a good signature has a warning")
	}
	hand("b.pdf", signed+"4 0 obj<<>>endobj").MustContain("b.pdf</a>", "được thêm vào sau chữ ký")
	hand("c.pdf", strings.Replace(signed, "99 0 obj", "98 0 obj", 1)).MustContain("c.pdf</a>", "Chữ ký số không hợp lệ")

	// A scan is stored with a warning. A picture does not turn another month's report into one.
	if strings.Contains(page().Body, "Bản quét") {
		t.Error("got a warning about a scan, want none before one is uploaded")
	}
	const picture = "\n50 0 obj\n<</Subtype/Image/Width 2480/Height 3508/Filter/DCTDecode>>\nstream\n"
	scan := "%PDF-1.4" + picture + strings.Repeat("\xff\xd8scan", 20<<20/6) + "\nendstream\nendobj\n"
	hand("d.pdf", scan[:1000]).MustContain("chưa có chữ ký số")
	signed, _ = signPDF(t, scan, "Lê Thị Hoa")
	hand("d.pdf", signed).MustContain("d.pdf</a>", "Lê Thị Hoa", "Bản quét: trạm không so được số liệu")
	b.SignReport("2027-02").Is(http.StatusOK)
	signed, _ = signPDF(t, b.Get("/thang.pdf?ky=2027-02").Is(http.StatusOK).Body+picture+"x\nendstream\nendobj\n", "Lê Thị Hoa")
	hand("e.pdf", signed).MustContain("có số khác")
}

// trusting is a province that trusts roots.
type trusting struct {
	pagekit.NoProvince
	roots *signers.Roots
}

func (p trusting) SignerRoots() signers.Roots { return *p.roots }
