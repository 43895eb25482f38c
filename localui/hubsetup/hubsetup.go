// Package hubsetup has the pages of a hub's guided setup, the page that makes a join code, and the page that
// corrects the list of communes. Package hubpages adds them to its site.
package hubsetup

import (
	"embed"
	"errors"
	"net/http"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/replication/province/setup"
	"tramxa/replication/province/staff"
)

//go:embed templates/*.html locale
var pageFiles embed.FS

func init() { localui.RegisterTemplates(pageFiles) }

// Paths of the one-time link, whose query parameter LinkParam has the token, and of the page that makes a join code.
const (
	LinkPath  = setup.Path + "/mo"
	LinkParam = "ma"
	CodePath  = "/trang-thai/may/ma"
)

// Pages serves the setup on a hub's site.
type Pages struct {
	Site  *localui.Site
	Setup *setup.Service
	Place string

	Actor        func(*http.Request, *localui.Visit) staff.Actor
	AccountFault func(localui.Localizer, error) string // explains a refused account; "" for other errors
}

// Register adds the pages with handle, which must admit only operators.
func (p Pages) Register(handle func(pattern string, h localui.Handler)) {
	handle("GET "+CodePath, p.codeForm)
	handle("POST "+CodePath, p.codePost)
	handle("GET "+CorrectionsPath, p.correctionsPage)
	handle("POST "+CorrectionsPath, p.correctCommunes)
	if !p.Setup.Guided() {
		return
	}
	handle("GET "+setup.Path, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return p.showSteps(w, r, v, stepsBody{Open: r.Form.Get("buoc")}, nil)
	})
	handle("POST "+localui.CommunesPath, p.importCommunes)
	handle("POST "+setup.Path+"/phieu", p.newSheet)
	for path, step := range map[string]stepForm{
		"/xa":         {"communes", p.adoptCommunes},
		"/sao-luu":    {"backup", p.setBackupFolder},
		"/phieu/ma":   {"sheet", p.confirmSheet},
		"/khoa":       {"authority", p.moveAuthority},
		"/dien-thoai": {"phones", p.setPhones},
	} {
		handle("POST "+setup.Path+path, p.post(step))
	}
}

// refusal returns the text of an error that the user can correct. It returns any other error.
func refusal(w localui.Localizer, err error) (string, error) {
	if e, ok := errors.AsType[*i18n.Error](err); ok {
		return e.In(w.Lang), nil
	}
	return "", err
}
