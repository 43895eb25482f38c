package hubpages

import (
	"errors"
	"net/http"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/replication/province/agency"
)

// SharingOptions holds the options of the token, open data and DHIS2 pages. The pages are disabled if
// Office.Hub is nil.
type SharingOptions struct {
	Office agency.Service
	Public func() string // the address of the phones' site, or ""
}

const (
	tokensPath   = "/co-quan"
	openDataPath = tokensPath + "/du-lieu-mo"
	dhis2Path    = tokensPath + "/dhis2"
)

func (h *hubPages) addSharing() {
	if h.o.Sharing.Office.Hub == nil {
		return
	}
	h.handle("GET "+tokensPath, seeWork, h.tokensPage)
	h.handle("GET "+tokensPath+"/cap", manage, h.tokenForm)
	h.handle("POST "+tokensPath+"/cap", manage, h.tokenIssue)
	h.handle("POST "+tokensPath+"/thu-hoi", manage, h.tokenRevoke)
	h.handle("POST "+tokensPath+"/gia-han", manage, h.tokenExtend)
	h.handle("POST "+tokensPath+"/so-nho", manage, h.tokenSetRule)
	h.handle("GET "+openDataPath, seeWork, h.openDataPage)
	h.handle("POST "+openDataPath, manage, h.openDataPost)
	h.handle("GET "+dhis2Path, seeWork, h.dhis2Page)
	h.handle("GET "+dhis2Path+"/tep", seeWork, h.dhis2File)
	h.handle("POST "+dhis2Path, manage, h.dhis2Push)
	h.handle("GET "+localui.DHIS2MappingPath, seeWork, h.dhis2Mapping)
	h.handle("POST "+localui.DHIS2MappingPath, manage, h.dhis2Import)
}

// sharingBody is the template data common to the sharing pages. Own holds the page-specific data.
type sharingBody struct {
	Tabs                        []localui.MenuItem
	Fault, Site                 string
	Done, Manage, Audit, Public bool
	Own                         any
}

// showSharing renders a data sharing page. An *i18n.Error in wrong is displayed; other errors are returned.
func (h *hubPages) showSharing(w http.ResponseWriter, r *http.Request, v *localui.Visit, name, titleKey string, own any, wrong error) error {
	b := sharingBody{Site: h.sharingSite(r), Done: r.URL.Query().Has("xong"), Manage: h.may(v, manage), Audit: h.may(v, audit), Public: h.tier != nil || h.o.Sharing.Public() != "", Own: own}
	status := http.StatusOK
	if f, ok := errors.AsType[*i18n.Error](wrong); ok {
		status, b.Fault = http.StatusUnprocessableEntity, f.In(v.Lang)
	} else if wrong != nil {
		return wrong
	}
	if h.tier != nil { // the nation has only the open data
		return h.Show(w, v, status, name, v.Text(titleKey), b)
	}
	for _, tab := range [][2]string{{tokensPath, "token."}, {openDataPath, "open."}, {dhis2Path, "dhis2."}} {
		b.Tabs = append(b.Tabs, localui.MenuItem{Href: tab[0], Label: v.Text(tab[1] + "title"), Here: strings.HasPrefix(titleKey, tab[1])})
	}
	return h.Show(w, v, status, name, v.Text(titleKey), b)
}

// sharingSite returns the base URL for agencies: the public site or, without one, the host of
// the request.
func (h *hubPages) sharingSite(r *http.Request) string {
	switch public := h.o.Sharing.Public(); {
	case public != "":
		return strings.TrimSuffix(public, "/")
	case r.TLS != nil:
		return "https://" + r.Host
	}
	return "http://" + r.Host
}
