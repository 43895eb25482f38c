package localui

import (
	"net"
	"net/http"
	"slices"
	"strings"

	"tramxa/appliance/lib/httpguard"
	"tramxa/localui/formguard"
)

// MaxBody is the default size limit of a request body in bytes. The form of a household of
// twenty has about 6 kB.
const MaxBody = 64 << 10

// WithRequestChecks wraps next with the checks common to all pages. It rejects unknown Host names (against
// DNS rebinding), cross-origin writes, and plain HTTP from other machines. It also limits the
// body size, sets the security headers, and protects the forms with package formguard.
func WithRequestChecks(hosts []string, next http.Handler) http.Handler {
	protection := http.NewCrossOriginProtection()
	protection.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "phiếu gửi từ trang khác, không được nhận / cross-origin request refused", http.StatusForbidden)
	}))
	checked := protection.Handler(formguard.Handler{Next: httpguard.Handler(next, PanicPage), Limit: bodyLimit, Notice: unsavedNotice})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		setHeaders(w.Header())
		w.Header().Set("Server", "tramxa") // see tunnel.ErrWebPage
		if r.TLS == nil && !IsLoopback(r) {
			http.Error(w, "chỉ qua https / over https only", http.StatusForbidden)
			return
		}
		if !allowedHost(hosts, r.Host) && !ownHost(r) {
			http.Error(w, "địa chỉ này không phải của trạm / this address is not the station's", http.StatusMisdirectedRequest)
			return
		}
		checked.ServeHTTP(w, r)
	})
}

// setHeaders sets the headers of every response. It omits Strict-Transport-Security, which
// applies to all ports of a host: that would block the plain HTTP help page and stop users from
// accepting a reissued certificate.
func setHeaders(h http.Header) {
	h.Set("Content-Security-Policy", "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Cache-Control", "no-store")
}

// allowedHost reports whether host, ignoring any port, is listed in hosts or is a loopback name.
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

func hostOf(host string) string {
	if h, _, err := net.SplitHostPort(host); err == nil {
		host = h
	}
	return strings.ToLower(strings.Trim(host, "[]"))
}

// ownHost reports whether the request's Host is the local address of its connection, or this
// machine's name with or without .local. DNS rebinding cannot use these, because public DNS
// resolves neither single-label nor .local names (RFC 6762).
func ownHost(r *http.Request) bool {
	name := hostOf(r.Host)
	if ip := net.ParseIP(name); ip != nil {
		at, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
		return at != nil && at.IP.Equal(ip)
	}
	return slices.Contains(machineNames(), name)
}

// IsLoopback reports whether the request comes from a loopback address.
func IsLoopback(r *http.Request) bool {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}

// IsDirectLoopback reports whether a browser on this PC sent the request. A proxy on this PC also
// connects from loopback, but passes on another Host or adds a header.
func IsDirectLoopback(r *http.Request) bool {
	for name := range r.Header {
		if name == "Via" || strings.Contains(name, "Forwarded") || strings.HasSuffix(name, "-Ip") {
			return false
		}
	}
	return IsLoopback(r) && allowedHost(nil, r.Host)
}

// IsOwnScreen reports whether the browser on the bootable image's screen sent the request. Any
// program on this PC can claim so: use it to choose wording, never to grant a right.
func IsOwnScreen(r *http.Request) bool {
	return IsDirectLoopback(r) && strings.HasSuffix(r.UserAgent(), " tramxa-screen")
}

// Upload paths for files carried by hand: messages from phones, the hub's reply to a courier
// file, and, at the hub, a station's courier file.
const (
	PhoneMessagesPath = "/dien-thoai/thu"
	CourierReplyPath  = "/mang-di/tra-loi"
	CourierUploadPath = "/mang-den"
)

// InvitationPath is the setup's upload path for an invitation, as a file or a photo of its QR code.
const InvitationPath = "/cai-dat/giay-moi"

// CommunesPath is a station's upload path for the national list of communes.
const CommunesPath = "/danh-muc-xa"

// VitalPath is the upload path for birth and death certificates in XML.
const VitalPath = "/giay-to/tep"

// DHIS2MappingPath is the upload path for the table that maps communes and report rows to DHIS2 IDs.
const DHIS2MappingPath = "/co-quan/dhis2/bang-ma"

// OutlinesPath is the upload path for the map outlines of a province's communes.
const OutlinesPath = "/ban-do/ranh-gioi"

// SignersPath is the hub's upload path for trusted root certificates.
const SignersPath = "/goc-ky-so"

// StaffListPath is the upload path for a list of collaborators.
const StaffListPath = "/cong-tac-vien/nhap"

// ScanQRPath accepts a camera image and responds with the text of its QR code.
const ScanQRPath = "/doc-ma"

// SignedReportPath is the upload path for a signed report.
const SignedReportPath = "/thang/ban-ky"
