package hubpages

import (
	"net/http"
	"slices"

	"tramxa/localui"
)

func hubPill(w localui.Words, s Status) localui.Pill {
	switch {
	case len(s.Problems) > 0 || s.State == "stopped" || slices.ContainsFunc(s.Sites, func(site Site) bool { return len(site.Faults) > 0 }):
		return localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("pill.act")}
	case s.Leader == "":
		return localui.Pill{Class: "wait", Sign: "●", Text: w.Text("hub.no_leader")}
	}
	return localui.Pill{Class: "good", Sign: "✓", Text: w.Text("hub.works")}
}

// clusterBody is the page of the node and its cluster.
type clusterBody struct {
	Status
	Trust string // page of the hub's own authority; "": there is none
}

func (h *hubPages) cluster(w http.ResponseWriter, _ *http.Request, v *localui.Visit) error {
	b := clusterBody{Status: h.o.Board.Status()}
	if h.o.Trust != nil {
		b.Trust = TrustAt
	}
	return h.Show(w, v, http.StatusOK, "cluster", v.Text("cluster.title"), b)
}
