package pagecert

import (
	"crypto/tls"
	"strings"
	"time"

	"tramxa/appliance/lib/i18n"
)

// Managed serves a certificate that the hub renews by ACME. It falls back to manually installed
// files while that certificate is missing, expired, lacks a host or is no longer renewed.
type Managed struct {
	Source func() (pair *tls.Certificate, renewed bool) // pair is nil if there is none
	Files  *Files                                       // nil: no fallback
	Hosts  []string
}

// pick returns the ACME certificate, and whether to serve the manually installed one instead.
func (m Managed) pick() (pair *tls.Certificate, useFiles bool) {
	pair, renewed := m.Source()
	switch {
	case m.Files == nil:
		return pair, false
	case pair == nil || len(missing(pair.Leaf, m.Hosts)) > 0:
		return nil, true
	case renewed && time.Now().Before(pair.Leaf.NotAfter):
		return pair, false
	}
	return pair, m.Files.State().Until.After(time.Now())
}

func (m Managed) GetCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	switch pair, useFiles := m.pick(); {
	case useFiles:
		return m.Files.GetCertificate(hello)
	case pair == nil:
		return nil, ErrNoCertificate
	default:
		return pair, nil
	}
}

// State returns the status of the certificate that is currently served.
func (m Managed) State() State {
	pair, useFiles := m.pick()
	if useFiles {
		return m.Files.State()
	}
	if pair == nil {
		return State{Fault: i18n.Sprintf("Chưa có chứng thư. Gõ “tramxa hub acme start” để xin, hoặc “tramxa hub acme status” để xem lý do.",
			"There is no certificate yet. Order one with 'tramxa hub acme start', or see why with 'tramxa hub acme status'.")}
	}
	s := State{Until: pair.Leaf.NotAfter}
	_, renewed := m.Source()
	if list := missing(pair.Leaf, m.Hosts); len(list) > 0 {
		s.Fault = i18n.Sprintf("Chứng thư không mang tên %s. Gõ lại “tramxa hub acme start” với đủ các tên.",
			"The certificate does not cover %s. Run 'tramxa hub acme start' again with all names.", strings.Join(list, ", "))
	} else if time.Now().After(warnFrom(pair.Leaf, renewed)) {
		s.Fault = i18n.Sprintf("Chứng thư chỉ dùng được đến ngày %s và chưa được gia hạn. Gõ “tramxa hub acme status” để xem lý do.",
			"The certificate is valid only until %s and has not been renewed. 'tramxa hub acme status' says why.", s.Until.Local().Format("02/01/2006"))
	}
	return s
}
