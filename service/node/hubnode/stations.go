package hubnode

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/hubpages"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/stations"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func officeOf(h *hub.Hub, pin identity.Pin) *stations.Service {
	return &stations.Service{Hub: h, Pin: pin, Now: h.Now}
}

// StationService returns the service that invites, replaces and closes stations.
func (n *Node) StationService() *stations.Service { return officeOf(n.Hub, n.Backups.pin) }

func (n *Node) openStations(w *components) {
	w.pages.Stations.Office = n.StationService()
	w.handle("GET /v1/invitations", control.JSONHandler(n.listInvited))
	w.handle("POST /v1/invitations", control.JSONHandler(n.invite))
	w.handle("POST /v1/invitations/withdraw", control.JSONHandler(n.withdraw))
	w.handle("POST /v1/station", n.serveStation)
	w.handle("GET /v1/stations/unknown", control.JSONHandler(func(*http.Request) (any, error) { return n.UnknownStations() }))
}

// ShowUnknownStations prints the stations that contact the node and are not registered.
func ShowUnknownStations(w io.Writer, list []hub.UnknownStation) error {
	for _, s := range list {
		do := fmt.Sprintf("confirm by phone, then run 'tramxa hub invite --station %d --unit CODE' or 'tramxa hub stations add FILE'", s.Station)
		if s.Taken {
			do = "another station has this number; invite the commune as a new station"
		}
		if _, err := fmt.Fprintf(w, "unknown station %d called at %s and is not registered: %s\n", s.Station, cliout.ShortTime(s.Last.Local()), do); err != nil {
			return err
		}
	}
	return nil
}

// stationParam parses the named station number parameter. A missing parameter yields 0.
func stationParam(q url.Values, name string) (journal.Station, error) {
	n, err := strconv.ParseUint(cmp.Or(q.Get(name), "0"), 10, 32)
	if err != nil {
		return 0, cliout.Usagef("%q is not a station number", q.Get(name))
	}
	return journal.Station(n), nil
}

func (n *Node) auditStation(ctx context.Context, what string, s journal.Station) error {
	if !n.HasDocuments() { // the audit log needs the document store
		return nil
	}
	return staff.Record(ctx, n.Hub, staff.Entry{Who: staff.Console, What: "station." + what, About: strconv.FormatUint(uint64(s), 10)})
}

func (n *Node) listInvited(*http.Request) (any, error) {
	return n.StationService().PendingInvitations()
}

func (n *Node) invite(r *http.Request) (any, error) {
	q := r.URL.Query()
	s, err1 := stationParam(q, "station")
	old, err2 := stationParam(q, "succeeds")
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	l, err := n.StationService().Invite(r.Context(), stations.InviteRequest{Station: s, Unit: q.Get("unit"), Name: q.Get("name"), Succeeds: old})
	if err == nil {
		err = n.auditStation(r.Context(), "invite", l.Station)
	}
	return l, err
}

func (n *Node) withdraw(r *http.Request) (any, error) {
	s, err := stationParam(r.URL.Query(), "station")
	if err == nil {
		err = n.StationService().WithdrawInvitation(r.Context(), s)
	}
	if err == nil {
		err = n.auditStation(r.Context(), "withdraw", s)
	}
	if err != nil {
		return nil, err
	}
	return n.listInvited(r)
}

// StationResponse is the output of 'hub station'.
type StationResponse struct {
	stations.Status
	Advice string `json:"advice"` // the action needed, and by whom
}

func (n *Node) serveStation(w http.ResponseWriter, r *http.Request) error {
	s, err := stationParam(r.URL.Query(), "station")
	if err == nil {
		err = n.applyStationAction(r.Context(), s, r.URL.Query())
	}
	if do := r.URL.Query().Get("do"); err == nil && do != "" {
		err = n.auditStation(r.Context(), do, s)
	}
	if err != nil {
		return err
	}
	standing, err1 := n.StationService().Status(s)
	pages, err2 := localui.SharedRenderer()
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	return cliout.WriteJSON(w, StationResponse{standing, hubpages.StationAdvice(localui.Localizer{Locale: pages.Locales["en"], Lang: "en"}, standing)})
}

func (n *Node) applyStationAction(ctx context.Context, s journal.Station, q url.Values) error {
	switch q.Get("do") {
	case "replace":
		gaveUp, err := n.StationService().UnbindPC(ctx, s, q.Get("give_up") == "true")
		return n.auditGiveUp(ctx, s, gaveUp, err)
	case "readmit":
		return n.StationService().ReadmitPCs(ctx, s)
	case "close":
		return n.StationService().Close(ctx, s)
	case "succeed":
		by, err1 := stationParam(q, "by")
		from, err2 := population.ParsePeriod(q.Get("from"))
		if err := cmp.Or(err1, err2); err != nil {
			return cliout.Usagef("%v", err)
		}
		return n.StationService().SetSuccessor(ctx, hub.Succession{Old: s, New: by, From: from}, q.Get("anyway") == "true")
	}
	n.CatchUp(ctx)
	return nil
}
