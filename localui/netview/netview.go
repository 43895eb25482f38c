// Package netview shows the connection test and the proxy setting, on the sites of a station and a
// district server and in the setup.
package netview

import (
	"context"
	"embed"
	"errors"
	"net/http"
	"net/url"

	"tramxa/localui"
	"tramxa/replication/netcheck"
	"tramxa/replication/tunnel"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// A Result is the data of the template "net-steps".
type Result struct {
	netcheck.Result
	Verdict string
	Caution string // Warning, localized
	Lines   []localui.CheckResult
}

var (
	labels = map[netcheck.Step]string{netcheck.StepCable: "net.cable", netcheck.StepDNS: "net.dns", netcheck.StepPortal: "net.portal", netcheck.StepProxy: "net.proxy",
		netcheck.StepFirewall: "net.firewall", netcheck.StepClock: "net.clock", netcheck.StepDistrict: "net.district", netcheck.StepProvince: "net.province"}
	states = map[string]localui.CheckResult{"passed": {Class: "good", Sign: "✓", Text: "net.passed"}, "failed": {Class: "bad", Sign: "✕", Text: "net.failed"},
		"skipped": {Class: "off", Sign: "–", Text: "net.skipped"}, "warning": {Class: "warn", Sign: "!", Text: "net.warning"}}
)

// NewResult localizes r.
func NewResult(w localui.Localizer, r netcheck.Result) *Result {
	v := &Result{Result: r, Verdict: r.Advice.In(w.Lang), Caution: r.Warning.In(w.Lang)}
	for _, s := range r.Steps {
		line := states[s.State]
		line.Label, line.Text = w.Text(labels[s.Step]), w.Text(line.Text)
		v.Lines = append(v.Lines, line)
	}
	return v
}

// ProxyOf returns the setting that the fields of the template "proxy-fields" hold.
func ProxyOf(form url.Values) netcheck.ProxySetting {
	return netcheck.ProxySetting{Address: form.Get("proxy"), User: form.Get("proxy_user"), Password: form.Get("proxy_password")}
}

// A Page is the page of the connection test, at Parent+Path, for one request.
type Page struct {
	Parent   string // the status page
	Check    func(context.Context) netcheck.Result
	Proxy    func() netcheck.ProxySetting
	SetProxy func(netcheck.ProxySetting) error // checks the user's rights
	MaySet   bool                              // the user sees the setting and the technical details
	Show     func(w http.ResponseWriter, v *localui.Visit, status int, name, title string, body any) error
}

// Paths below Page.Parent.
const (
	Path      = "/ket-noi"
	ProxyPath = Path + "/proxy"
)

// Serve shows the page. A POST runs the test, and a POST to ProxyPath first saves the setting.
func (p Page) Serve(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	status, b := http.StatusOK, struct {
		Page
		Result  *Result
		Refused string
		Open    bool // the setting is unfolded
	}{Page: p, Open: r.Method != http.MethodPost}
	var err error
	if r.URL.Path == p.Parent+ProxyPath {
		err = p.SetProxy(ProxyOf(r.PostForm))
	}
	switch {
	case errors.Is(err, tunnel.ErrProxySetting):
		status, b.Refused, b.Open = http.StatusUnprocessableEntity, v.ErrorMessage(err), true
	case err != nil:
		return err
	case r.Method == http.MethodPost:
		b.Result = NewResult(v.Localizer, p.Check(r.Context()))
		b.Open = b.Result.Cause.Step() == netcheck.StepProxy || b.Result.Caution != ""
	}
	return p.Show(w, v, status, "connection", v.Text("net.test"), b)
}
