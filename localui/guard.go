package localui

import (
	"mime"
	"net"
	"net/http"
	"slices"
	"strings"

	"tramxa/appliance/lib/tablereader"
)

// MaxBody bounds the body of every request, in bytes: a form of one household
// with twenty persons has about six thousand.
const MaxBody = 64 << 10

// Guard wraps pages in what holds for all of them: the Host allow-list (a name
// of somebody else's that was pointed at this address is refused, so that a web
// site cannot read the book through the browser), the same-origin check for
// everything that changes something, the bound on bodies, and the headers.
// In the clear it answers this machine alone, whatever the caller listens on.
func Guard(hosts []string, next http.Handler) http.Handler {
	protection := http.NewCrossOriginProtection()
	protection.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "phiếu gửi từ trang khác, không được nhận / cross-origin request refused", http.StatusForbidden)
	}))
	checked := protection.Handler(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		setHeaders(w.Header())
		if r.TLS == nil && !FromHere(r) {
			http.Error(w, "chỉ qua https / over https only", http.StatusForbidden)
			return
		}
		if !allowedHost(hosts, r.Host) && !ownHost(r) {
			http.Error(w, "địa chỉ này không phải của trạm / this address is not the station's", http.StatusMisdirectedRequest)
			return
		}
		r.Body = http.MaxBytesReader(w, r.Body, bodyLimit(r))
		checked.ServeHTTP(w, r)
	})
}

// setHeaders sets what every answer carries. There is no
// Strict-Transport-Security: it would hold for every port of the name, so the
// help page in the clear could not be reached any more and a certificate made
// anew not be accepted; what comes in the clear from elsewhere is refused.
func setHeaders(h http.Header) {
	h.Set("Content-Security-Policy", "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Cache-Control", "no-store")
}

// allowedHost reports whether host, with or without a port, is one of hosts, or
// a loopback name.
func allowedHost(hosts []string, host string) bool {
	name := hostOf(host)
	if name == "localhost" {
		return true
	}
	if ip := net.ParseIP(name); ip != nil && ip.IsLoopback() {
		return true
	}
	return slices.Contains(hosts, name)
}

// hostOf is the name or address in a Host, lower case, without port.
func hostOf(host string) string {
	if h, _, err := net.SplitHostPort(host); err == nil {
		host = h
	}
	return strings.ToLower(strings.Trim(host, "[]"))
}

// ownHost reports whether the Host of a request is the very address it came in
// at, or this machine's own name, alone or below .local. A web site elsewhere
// cannot take these on: an address is not looked up, and neither a name without
// a dot nor one below .local is given to anybody by the DNS (RFC 6762).
func ownHost(r *http.Request) bool {
	name := hostOf(r.Host)
	if ip := net.ParseIP(name); ip != nil {
		at, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
		return at != nil && at.IP.Equal(ip)
	}
	return slices.Contains(machineNames(), name)
}

// FromHere reports whether the request comes from this machine itself.
func FromHere(r *http.Request) bool {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}

// The pages of a list that was handed in; each intake has its own path: /nhap/tep
// takes the file, /nhap/cot what is corrected, /nhap/bo takes the list away.

// uploads are the paths that take a file. Only they read more than a form has.
var uploads = []string{"/dia-gioi", "/nhap/tep", "/so-lieu-truoc/tep", "/so-danh-sach/tep", PaperAt, LettersAt, PictureAt, AnswerAt, CarriedAt, OutlinesAt, InvitationAt, VitalAt, MappingAt, StaffListAt, SignersAt}

// Files that are carried because no line is there: letters of phones; the province's answer
// to a station's records; at the hub, such records.
const (
	LettersAt = "/dien-thoai/thu"
	AnswerAt  = "/mang-di/tra-loi"
	CarriedAt = "/mang-den"
)

// InvitationAt takes an invitation in the setup, also as a picture of its QR code.
const InvitationAt = "/cai-dat/giay-moi"

// VitalAt takes the XML files of birth and death certificates.
const VitalAt = "/giay-to/tep"

// MappingAt takes the table of what DHIS2 calls communes and rows.
const MappingAt = "/co-quan/dhis2/bang-ma"

// OutlinesAt takes the outlines of a province's communes.
const OutlinesAt = "/ban-do/ranh-gioi"

// SignersAt takes root certificates at the hub.
const SignersAt = "/goc-ky-so"

// StaffListAt takes a list of collaborators.
const StaffListAt = "/cong-tac-vien/nhap"

// PictureAt takes a picture of a camera and answers the text of the QR code in it.
const PictureAt = "/doc-ma"

// PaperAt takes a report that was signed as a file, of MaxPaper at most.
const (
	PaperAt  = "/thang/ban-ky"
	MaxPaper = 4 << 20
)

// bodyLimit is how much of a request's body may be read.
func bodyLimit(r *http.Request) int64 {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err == nil && kind == "multipart/form-data" && slices.Contains(uploads, r.URL.Path) {
		return tablereader.MaxFile + MaxBody
	}
	if r.URL.Path == "/ghi/chuyen-di" || r.URL.Path == "/kiem-tra" { // the form lists every member of a dormitory
		return 8 * MaxBody
	}
	return MaxBody
}
