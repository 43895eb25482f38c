package hubpages

import (
	"crypto/sha1"
	"encoding/hex"
	"log/slog"
	"net/http"
	"strings"

	"tramxa/localui"
)

// TrustPage configures the page from which a device installs the hub's CA certificate, so that its
// browser trusts the hub's pages.
type TrustPage struct {
	Root      []byte // the certificate to install
	Place     string
	Addresses []string // URLs of the hub's pages
	Log       *slog.Logger
}

// TrustPath is the path of the certificate page on the office site. rootFile is served below it.
const (
	TrustPath = "/chung-thu/"
	rootFile  = "tramxa-tinh.crt"
)

// trustBody is the template data of the certificate page.
type trustBody struct {
	File                 string
	Windows, Fingerprint string
	Addresses            []string
}

// Handler returns a handler for the page and the certificate file. It may be served over plain HTTP.
func (t TrustPage) Handler() (http.Handler, error) {
	body := func() any {
		return trustBody{rootFile, WindowsThumbprint(t.Root), localui.Fingerprint(t.Root), t.Addresses}
	}
	return localui.PublicPage{Page: "trust", Place: t.Place, Body: body, Files: map[string][]byte{rootFile: t.Root}, Log: t.Log}.Handler()
}

// WindowsThumbprint returns a certificate's SHA-1 hash in the format that Windows shows when it
// asks whether to trust a CA.
func WindowsThumbprint(der []byte) string {
	sum := sha1.Sum(der)
	text := strings.ToUpper(hex.EncodeToString(sum[:]))
	var parts []string
	for ; text != ""; text = text[8:] {
		parts = append(parts, text[:8])
	}
	return strings.Join(parts, " ")
}
