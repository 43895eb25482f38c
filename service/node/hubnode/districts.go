package hubnode

import (
	"cmp"
	"net/http"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/replication/district"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/stations"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func newDistricts(h *hub.Hub, node *identity.Node, log cliout.Logger) *districts.Service {
	return &districts.Service{Hub: h, Node: node,
		Describe: func(r *district.Roster) ([]byte, error) { return figures.DescribeDistrict(h, r) },
		OnError: func(id districts.ID, err error) {
			log.For("districts", node.ID).Warn("cannot serve a district", "district", uint32(id), "error", err)
		}}
}

func (n *Node) openDistricts(w *components) {
	w.pages.Stations.Districts = n.Districts
	w.handle("GET /v1/districts", control.JSONHandler(func(r *http.Request) (any, error) {
		n.CatchUp(r.Context())
		return n.listDistricts()
	}))
	w.handle("POST /v1/districts/invite", control.JSONHandler(n.inviteDistrict))
	w.handle("POST /v1/districts/change", control.JSONHandler(n.changeDistrict))
	w.handle("POST /v1/districts/import", control.JSONHandler(func(r *http.Request) (any, error) { return n.Districts.ImportBundle(r.Context(), n.console(), r.Body) }))
}

// DistrictInvitation is the output of 'hub districts invite' and 'hub districts replace'. It has either a
// code or credentials.
type DistrictInvitation struct {
	districts.Invitation
	Credentials []byte            `json:"credentials,omitempty"`
	Warnings    stations.Warnings `json:"warnings,omitempty"`
}

func districtParam(r *http.Request) (districts.ID, error) {
	text := r.URL.Query().Get("district")
	id, err := strconv.ParseUint(text, 10, 32)
	if text != "" && (err != nil || id == 0) {
		return 0, cliout.Usagef("%q is not a district number", text)
	}
	return districts.ID(id), nil
}

func (n *Node) inviteDistrict(r *http.Request) (any, error) {
	ctx, q := r.Context(), r.URL.Query()
	id, err := districtParam(r)
	if err != nil {
		return nil, err
	}
	var i DistrictInvitation
	if id == 0 {
		i.Invitation, err = n.Districts.Invite(ctx, n.console(), q.Get("name"), q.Get("address"))
	} else {
		i.Invitation, err = n.Districts.Replace(ctx, n.console(), id)
	}
	if err == nil && q.Get("file") == "true" {
		i.Invitation = districts.Invitation{District: i.District, Name: i.Name, Address: i.Address}
		i.Credentials, err = n.Districts.Credentials(ctx, i.District)
	} else {
		i.Warnings = privateWarning(i.Hub())
	}
	return i, err
}

func (n *Node) changeDistrict(r *http.Request) (any, error) {
	ctx, q := r.Context(), r.URL.Query()
	id, err := districtParam(r)
	var stations []journal.Station
	for _, text := range q["station"] {
		s, bad := strconv.ParseUint(text, 10, 32)
		if stations = append(stations, journal.Station(s)); bad != nil {
			err = cmp.Or(err, cliout.Usagef("%q is not a station number", text))
		}
	}
	if err != nil {
		return nil, err
	}
	switch q.Get("do") {
	case "assign":
		err = n.Districts.Assign(ctx, n.console(), id, stations...)
	case "edit":
		err = n.Districts.Edit(ctx, n.console(), id, q.Get("name"), q.Get("address"))
	case "remove":
		err = n.Districts.Remove(ctx, n.console(), id, q.Get("give_up") == "true")
	default:
		err = cliout.Usagef("unknown change %q", q.Get("do"))
	}
	if err != nil {
		return nil, err
	}
	return n.listDistricts()
}

// listDistricts returns the districts with their checks.
func (n *Node) listDistricts() ([]districts.District, error) {
	list, err := districts.All(n.Hub)
	for i, d := range fleet.Districts(list, n.Hub.Now()) {
		list[i].Checks = d.Checks
	}
	return list, err
}
