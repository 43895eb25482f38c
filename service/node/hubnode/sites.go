package hubnode

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/localui/hubpages"
	"tramxa/localui/pagecert"
	"tramxa/localui/phonesite"
	"tramxa/localui/sharesite"
	"tramxa/replication/identity"
	"tramxa/replication/province/acmecert"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/httpserver"
)

// Kinds of sites: the pages of the province's office, and the public site of the collaborators'
// phone app.
const (
	office = "office"
	phones = "phones"
)

// site is an HTTPS site for other machines.
type site struct {
	config.Site
	kind   string
	cert   httpserver.Certificate // nil if the site cannot be served
	root   []byte                 // the hub's CA certificate; nil if another CA issued cert
	fault  i18n.Text              // why it cannot be served
	server *httpserver.Site       // nil while not served
	acme   *acmecert.Manager      // nil if the node is stopped
}

// sitesOf prepares the HTTPS sites configured in c. It stores any error in the affected site, so that
// the node still serves stations.
func sitesOf(dir string, c config.Hub, acme *acmecert.Manager, log cliout.Logger) (all []*site) {
	if c.Office != nil {
		all = append(all, newSite(dir, office, *c.Office, acme, log))
	}
	if c.Phones != nil {
		all = append(all, newSite(dir, phones, *c.Phones, acme, log))
	}
	return all
}

func newSite(dir, kind string, c config.Site, acme *acmecert.Manager, log cliout.Logger) *site {
	s := &site{Site: c, kind: kind, acme: acme}
	if err := c.Check(kind); err != nil {
		s.fault = i18n.Text{Vi: fmt.Sprintf("Phần [hub.%s] của %s có lỗi: %v", kind, config.FileName, err), En: fmt.Sprintf("[hub.%s] in %s is wrong: %v", kind, config.FileName, err)}
		return s
	}
	if c.Cert != "" {
		cert := pagecert.Managed{Hosts: c.Hosts(), Source: func() (*tls.Certificate, bool) { return nil, false }}
		if acme != nil {
			cert.Source = acme.Certificate
		}
		if c.Cert != config.ACME {
			cert.Files = pagecert.Open(pagecert.Options{Cert: c.Cert, Key: c.Key, Hosts: c.Hosts(), Public: kind == phones, Log: log.For("certificate", kind)})
		}
		s.cert = cert
		return s
	}
	if kind == phones {
		s.fault = i18n.Text{Vi: "Trang cho điện thoại cần chứng thư của một nơi cấp công khai: --phones-cert acme, hoặc --phones-cert và --phones-key.",
			En: "The phones' site needs a certificate of a public authority: --phones-cert acme, or --phones-cert and --phones-key."}
		return s
	}
	key, err := identity.LoadPageKey(dir)
	if errors.Is(err, fs.ErrNotExist) {
		s.fault = i18n.Text{Vi: "Máy này chưa có khóa để tự cấp chứng thư. Gõ một lần: tramxa hub pages --ca TỆP-KHÓA-GỐC",
			En: "This node has no key yet to issue certificates with. Run once: tramxa hub pages --ca FILE"}
		return s
	}
	var a *pagecert.Authority
	if err == nil {
		a, err = pagecert.NewAuthority(key, c.Hosts())
	}
	if err != nil {
		s.fault = i18n.Text{Vi: fmt.Sprintf("Không cấp được chứng thư: %v", err), En: fmt.Sprintf("No certificate can be issued: %v", err)}
		return s
	}
	s.cert, s.root = a, a.Root()
	return s
}

// openOffice serves the office's pages. The plain-HTTP address shows how to trust the hub's CA,
// or redirects to HTTPS.
func (s *site) openOffice(h http.Handler, trust *hubpages.TrustPage, log cliout.Logger) error {
	var plain http.Handler
	if trust != nil {
		var err error
		if plain, err = trust.Handler(); err != nil {
			return err
		}
	}
	s.open(h, plain, log)
	return nil
}

// openPhones serves phones and agencies, but none of the office's pages. It sets HSTS for a
// year, unless the office site has the same host name, whose plain-HTTP page HSTS would block.
func (s *site) openPhones(post phonesite.Mailboxes, shared, ready http.Handler, offices []string, log cliout.Logger) error {
	h, err := phonesite.New(phonesite.Options{Mailboxes: post, Log: log.For("phones", s.kind)})
	if err != nil {
		return err
	}
	h = sharesite.Mount(shared, h)
	hosts := s.Hosts()
	own := !slices.ContainsFunc(offices, func(h string) bool { return slices.Contains(hosts, h) })
	// A load balancer asks for /readyz by address, not by name.
	s.open(withReadyz(ready, httpserver.RestrictHosts(hosts, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if own {
			w.Header().Set("Strict-Transport-Security", "max-age=31536000")
		}
		h.ServeHTTP(w, r)
	}))), nil, log)
	return nil
}

func (s *site) open(h, plain http.Handler, log cliout.Logger) {
	if s.cert != nil {
		s.server = httpserver.OpenSite(httpserver.SiteOptions{Site: s.Site, Certificate: s.cert, ACME: s.acme, Pages: h, Plain: plain, Log: log.For("site", s.kind)})
	}
}

// SiteStatus describes an HTTPS site in command output.
type SiteStatus struct {
	Kind        string    `json:"kind"` // office, phones
	Addresses   []string  `json:"addresses"`
	Until       time.Time `json:"until,omitzero"`        // certificate expiry; zero if there is no certificate
	Thumbprint  string    `json:"root_sha1,omitempty"`   // SHA-1 of the hub's CA certificate, as Windows shows it
	Fingerprint string    `json:"root_sha256,omitempty"` // its SHA-256
	Root        []byte    `json:"root,omitempty"`        // the CA certificate to install
	Problems    []string  `json:"problems,omitempty"`

	faults []i18n.Text
}

// status returns the site's status, whether or not it is being served.
func (s *site) status() SiteStatus {
	a := SiteStatus{Kind: s.kind, Addresses: s.Addresses(s.Listen)}
	switch {
	case s.server != nil:
		st := s.server.Status()
		a.Addresses, a.Until, a.faults = st.Addresses, st.State.Until, st.Faults
	case s.cert != nil:
		st := s.cert.State()
		a.Until = st.Until
		if st.Fault != (i18n.Text{}) {
			a.faults = []i18n.Text{st.Fault}
		}
	default:
		a.faults = []i18n.Text{s.fault}
	}
	if s.root != nil {
		a.Root, a.Thumbprint, a.Fingerprint = s.root, hubpages.WindowsThumbprint(s.root), localui.Fingerprint(s.root)
	}
	for _, f := range a.faults {
		a.Problems = append(a.Problems, f.En)
	}
	return a
}

// CheckSites returns the status that the sites in c would have, without serving them.
func CheckSites(dir string, c config.Hub, log cliout.Logger) []SiteStatus {
	return siteStatuses(sitesOf(dir, c, nil, log))
}

func siteStatuses(all []*site) []SiteStatus {
	list := make([]SiteStatus, 0, len(all))
	for _, s := range all {
		list = append(list, s.status())
	}
	return list
}

// ShowSites prints the status of the sites for 'hub pages' and 'hub status'.
func ShowSites(w io.Writer, list []SiteStatus) error {
	var b strings.Builder
	if len(list) == 0 {
		b.WriteString("pages open on this machine alone; 'tramxa hub pages' lets others in\n")
	}
	for _, s := range list {
		fmt.Fprintf(&b, "pages of the %s: %s\n", s.Kind, strings.Join(s.Addresses, " "))
		switch {
		case s.Thumbprint != "":
			fmt.Fprintf(&b, "  certificate by the hub's own authority, to be installed once on each device\n  for Windows: %s\n  SHA-256: %s\n", s.Thumbprint, s.Fingerprint)
		case !s.Until.IsZero():
			fmt.Fprintf(&b, "  certificate until %s\n", s.Until.Local().Format(time.DateOnly))
		}
		for _, p := range s.Problems {
			fmt.Fprintf(&b, "problem: %s: %s\n", s.Kind, p)
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}
