package tunnel

import (
	"cmp"
	"io"
	"net"
	"net/http"
	"regexp"
)

// maxPage is how many bytes of an unexpected response are searched for the words below.
const maxPage = 4 << 10

var (
	maintenanceWords = regexp.MustCompile(`(?i)maintenance|b[aả]o[ _-]?tr[iì]|nâng cấp hệ thống`)
	signInWords      = regexp.MustCompile(`(?i)log[ _-]?[io]n|sign[ _-]?in|[dđ][aă]ng[ _-]?nh[aậ]p|password|captive|hotspot|wi-?fi|auth\b`)
)

// MentionsMaintenance reports whether a page or URL is about maintenance, in Vietnamese or English.
func MentionsMaintenance(text string) bool { return maintenanceWords.MatchString(text) }

// siteError classifies a response from the hub's address that is not the tunnel's. page is the start of its
// body. The sender is either the province's gateway or a device on the commune's network. Nothing is
// authenticated, so the result may only choose the advice.
func siteError(resp *http.Response, page []byte) *Error {
	e := statusError(resp, ErrInspected)
	code, header, host := resp.StatusCode, resp.Header, resp.Request.URL.Hostname()
	if e.Cause != ErrPortal && e.Cause != ErrInspected || code == http.StatusNetworkAuthenticationRequired {
		return e
	}
	text, target := header.Get("Location")+" "+string(page), ""
	if to, err := resp.Location(); err == nil {
		target = to.Hostname()
	}
	// A portal has a certificate for its own name, and redirects to its own host.
	own := resp.TLS != nil && (target == host || resp.TLS.PeerCertificates[0].VerifyHostname(host) == nil)
	switch {
	case code/100 == 5: // gateways invent their own codes, such as Cloudflare's 520 to 530
		e.Cause = ErrHubDown
	case MentionsMaintenance(text), cmp.Or(header.Get("Retry-After"), header.Get("Cf-Ray"), header.Get("Ngrok-Error-Code")) != "":
		e.Cause = ErrHubDown
	case !own, signInWords.MatchString(text), target != host && net.ParseIP(target) != nil: // an inspecting firewall copies the name
	case code == http.StatusNotFound:
		e.Cause = ErrWebPage
	case e.Cause == ErrPortal, code == http.StatusMethodNotAllowed: // a static page refuses a POST
		e.Cause = ErrHubDown
	}
	return e
}

// readPage returns the start of resp's body, as far as it arrives.
func readPage(resp *http.Response) []byte {
	page, _ := io.ReadAll(io.LimitReader(resp.Body, maxPage))
	return page
}
