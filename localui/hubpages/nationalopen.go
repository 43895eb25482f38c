package hubpages

import (
	"tramxa/localui/sharesite"
	"tramxa/replication/province/opendata"
)

// addNationalOpenData adds the page that publishes the nation's open data, and the public pages that serve them.
func (h *hubPages) addNationalOpenData() {
	h.nation = &opendata.Nation{Store: h.store, Scopes: h.scopes, Now: h.o.Now}
	h.o.Sharing.Public = func() string { return "" }
	h.handle("GET "+openDataPath, seeWork, h.openDataPage)
	h.handle("POST "+openDataPath, manage, h.openDataPost)
	h.Mux.Handle("GET "+sharesite.Path, sharesite.NewOpenData(h.store, h.Renderer, h.Log))
}
