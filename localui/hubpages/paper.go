package hubpages

import (
	"tramxa/localui/paperpages"
	"tramxa/replication/province/paperentry"
)

// AddPaper adds the pages on which the nation enters the paper reports of provinces.
func (t *Tier) AddPaper(o paperentry.Office) { t.h.addPaper(o) }

func (h *hubPages) addPaper(o paperentry.Office) {
	h.paper = &o
	pages := &paperpages.Pages{Site: h.Site, Office: o, Actor: actorOf, OfProvinces: h.tier != nil}
	pages.Register(h.handle)
}
