package hubpages

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/replication/orders"
	"tramxa/replication/province/stations"
)

func (h *hubPages) addRequests() {
	h.handle("GET /tram/{n}/yeu-cau", seeWork, h.requestsPage)
	h.handle("POST /tram/{n}/yeu-cau", manage, h.requestsPage)
	h.handle("GET /tram/thiet-lap", seeWork, h.defaultsPage)
	h.handle("POST /tram/thiet-lap", manage, h.defaultsPage)
}

// A dismissal is the form that ends a bad check.
type dismissal struct {
	Station     journal.Station
	What, Title string
	Repeat      orders.Kind // "" for a twin
}

func dismissals(v *localui.Visit, s journal.Station, checks check.List) (list []dismissal) {
	for _, c := range checks {
		if what := stations.DismissalOf(c); what != "" {
			list = append(list, dismissal{s, what, c.Title.In(v.Lang), orders.KindOf(c)})
		}
	}
	return list
}

// requestsPage shows the requests to a station. A POST sends one, dismisses a failure, or downloads the diagnostic bundle.
func (h *hubPages) requestsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	office := h.o.Stations.Office
	s, err1 := parseStation(r.PathValue("n"))
	list, err2 := office.Requests(s)
	if err1 != nil || errors.Is(err2, stations.ErrNoStation) {
		return localui.ErrNotFound
	}
	var failed error
	switch kind := orders.Kind(r.PostForm.Get("kind")); {
	case r.Method != http.MethodPost:
	case r.PostForm.Has("dismiss"):
		if failed = office.Dismiss(r.Context(), actorOf(r, v), s, r.PostForm.Get("dismiss")); failed == nil {
			return localui.Redirect(w, r, fmt.Sprintf("/tram/%d?xong=1", s))
		}
	case kind != "":
		if failed = office.Request(r.Context(), actorOf(r, v), s, kind); failed == nil {
			return localui.Redirect(w, r, r.URL.Path)
		}
	default:
		var b []byte
		if b, failed = office.Bundle(r.Context(), actorOf(r, v), s); failed == nil {
			localui.SetAttachment(w, "application/zip", fmt.Sprintf("chan-doan-tram-%d.zip", s))
			_, err := w.Write(b)
			return err
		}
	}
	text, status, err := stationFault(v, failed)
	if err := cmp.Or(err, err2); err != nil {
		return err
	}
	return h.Show(w, v, status, "requests", v.Text("request.title"), map[string]any{"Station": s, "Unable": list.Unable, "Kinds": orders.Kinds,
		"Lines": localui.RequestLines(v.Localizer, list.List, h.o.Now()), "Dismissals": dismissals(v, s, list.Failed), "Error": text, "Manages": h.may(v, manage)})
}

// defaultsPage shows the stations' settings. A POST changes defaults.
func (h *hubPages) defaultsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var failed error
	if r.Method == http.MethodPost {
		if failed = h.setDefaults(r, v); failed == nil {
			return localui.Redirect(w, r, r.URL.Path+"?xong=1")
		}
	}
	text, status, err1 := stationFault(v, failed)
	d, err2 := h.o.Stations.Office.Defaults()
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	typed, ticked := d.All, make(map[string]bool)
	if failed != nil && r.PostForm.Get("do") == "all" {
		typed = formSettings(r)
	}
	for _, s := range r.PostForm["station"] {
		ticked[s] = true
	}
	return h.Show(w, v, status, "defaults", v.Text("setting.defaults"), map[string]any{"All": typed, "Stations": d.Stations, "Names": orders.Names,
		"Ticked": ticked, "Error": text, "Done": r.URL.Query().Has("xong"), "Manages": h.may(v, manage)})
}

func formSettings(r *http.Request) orders.Settings {
	s := make(orders.Settings)
	for _, name := range orders.Names {
		s[name] = r.PostForm.Get(name)
	}
	return s
}

func (h *hubPages) setDefaults(r *http.Request, v *localui.Visit) error {
	change := formSettings(r)
	var to []journal.Station
	for _, text := range r.PostForm["station"] {
		s, err := parseStation(text)
		if err != nil {
			return err
		}
		to = append(to, s)
	}
	do := r.PostForm.Get("do")
	if (do == "all") != (to == nil) {
		return i18n.NewError("Hãy đánh dấu ít nhất một trạm.", "Tick at least one station.")
	}
	for name, value := range change {
		if do == "reset" {
			change[name] = ""
		} else if do == "some" && value == "" {
			delete(change, name)
		}
	}
	return h.o.Stations.Office.SetDefaults(r.Context(), actorOf(r, v), change, to)
}
