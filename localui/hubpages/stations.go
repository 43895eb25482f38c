package hubpages

import (
	"cmp"
	"encoding/base64"
	"errors"
	"html/template"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/localui/printout"
	"tramxa/replication/enrolment"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/stations"
)

// StationsOptions holds the options of the station and invitation pages.
type StationsOptions struct {
	Office    *stations.Service  // nil disables these pages
	Districts *districts.Service // nil disables the page of the districts

	Seed func(stations.NewInvitation) ([]byte, error) // encodes seed.toml; nil: it is not offered
}

func (h *hubPages) addStations() {
	if h.o.Stations.Office == nil {
		return
	}
	h.addDistricts()
	h.handle("GET /tram", seeWork, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return h.stationsShow(w, r, v, nil)
	})
	h.handle("POST /tram/moi", manage, h.invitePost)
	h.addRollout()
	h.addRequests()
	h.handle("POST /tram/thu-hoi", manage, h.withdrawPost)
	h.handle("GET /tram/{n}", seeWork, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return h.standingShow(w, r, v, nil)
	})
	h.handle("POST /tram/{n}", manage, h.standingPost)
	h.handle("POST /tram/{n}/khoa", manage, h.keysPost)
	h.handle("POST /tram/{n}/so.xlsx", seePersons, h.bookForSuccessor)
}

// invitingBody is the template data of the station list and its invitation form.
type invitingBody struct {
	Fleet               *FleetView // nil after an error in the form
	Waiting             []invitedView
	NotJoined           notJoined
	Unknown             []unknownView
	Units               []string
	Unit, Name, Station string // as submitted
	Days, Error         string
	Manages, Districts  bool
}

type unknownView struct {
	hub.UnknownStation
	Ago string
}

type invitedView struct {
	stations.PendingInvitation
	Ends             string
	Expired, Manages bool
}

func (h *hubPages) viewOfInvited(i stations.PendingInvitation) invitedView {
	return invitedView{PendingInvitation: i, Ends: i.Until.In(clock.Country).Format("15:04 02/01/2006"), Expired: i.Expired(h.o.Stations.Office.Now())}
}

// stationFault returns the localized text and HTTP status for an *i18n.Error. It returns other
// errors unchanged.
func stationFault(v *localui.Visit, err error) (text string, status int, _ error) {
	if fault, ok := errors.AsType[*i18n.Error](err); ok {
		return fault.In(v.Lang), http.StatusUnprocessableEntity, nil
	}
	return "", http.StatusOK, err
}

func (h *hubPages) stationsShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, failed error) error {
	text, status, err := stationFault(v, failed)
	b := invitingBody{Unit: r.Form.Get("unit"), Name: r.Form.Get("name"), Station: r.Form.Get("station"), Days: r.Form.Get("days"), Error: text, Manages: h.may(v, manage)}
	b.Districts = h.o.Stations.Districts != nil
	var err1 error
	if failed == nil {
		b.Fleet, err1 = h.fleetView(r, v, "/tram")
	}
	waiting, err2 := h.o.Stations.Office.PendingInvitations()
	err3 := h.o.Hub.View(func(state *fsm.View) error {
		return state.Units(func(u fsm.UnitRow) error {
			if u.To == "" {
				b.Units = append(b.Units, u.Code+" "+stations.UnitName(u))
			}
			return nil
		})
	})
	unknown, err4 := h.o.Stations.Office.Hub.UnknownStations()
	if err := cmp.Or(err, err1, err2, err3, err4); err != nil {
		return err
	}
	for _, u := range unknown {
		b.Unknown = append(b.Unknown, unknownView{u, ago(v.Localizer, u.Last, h.o.Now())})
	}
	for _, i := range waiting {
		view := h.viewOfInvited(i)
		view.Manages = b.Manages
		b.Waiting = append(b.Waiting, view)
	}
	if err := h.foldNotJoined(&b, r.URL.Query().Get("q")); err != nil {
		return err
	}
	return h.Show(w, v, status, "stations", v.Text("tram.title"), b)
}

// parseStation parses a station number. Empty input yields 0.
func parseStation(text string) (journal.Station, error) {
	n, err := strconv.ParseUint(cmp.Or(strings.TrimSpace(text), "0"), 10, 32)
	if err != nil {
		return 0, i18n.NewError("Số trạm chỉ gồm chữ số, ví dụ 12.", "A station's number has digits only, such as 12.")
	}
	return journal.Station(n), nil
}

type invitationBody struct {
	stations.NewInvitation
	Ends    string
	QR      template.HTML
	Private bool         // see enrolment.AllPrivate
	Seed    template.URL // part of the page, because the code cannot be retrieved later
}

func (h *hubPages) invitePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s, err1 := parseStation(r.PostForm.Get("station"))
	old, err2 := parseStation(r.PostForm.Get("succeeds"))
	days, err3 := parseDays(r.PostForm.Get("days"))
	if err := cmp.Or(err1, err2, err3); err != nil {
		return h.stationsShow(w, r, v, err)
	}
	l, err := h.o.Stations.Office.Invite(r.Context(), actorOf(r, v), stations.InviteRequest{Station: s, Unit: r.PostForm.Get("unit"), Name: localui.CleanLine(r.PostForm.Get("name")), Succeeds: old,
		Days: days, Ask: r.PostForm.Get("sure") == ""})
	if warnings, ok := errors.AsType[stations.Warnings](err); ok {
		return h.confirmInvitation(w, r, v, warnings)
	}
	if err != nil {
		return h.stationsShow(w, r, v, err)
	}
	qr, err := printout.QRSVG(l.Text)
	if err != nil {
		return err
	}
	b := invitationBody{NewInvitation: l, Ends: h.viewOfInvited(l.PendingInvitation).Ends, QR: qr, Private: enrolment.AllPrivate(l.Hub)}
	if h.o.Stations.Seed != nil {
		file, err := h.o.Stations.Seed(l)
		if err != nil {
			return err
		}
		b.Seed = template.URL("data:application/toml;base64," + base64.StdEncoding.EncodeToString(file))
	}
	return h.Show(w, v, http.StatusOK, "invitation", v.Text("tram.letter", "n", l.Station), b)
}

func (h *hubPages) withdrawPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s, err := parseStation(r.PostForm.Get("station"))
	if err == nil {
		err = h.o.Stations.Office.WithdrawInvitation(r.Context(), actorOf(r, v), s)
	}
	if err != nil {
		return h.stationsShow(w, r, v, err)
	}
	return localui.Redirect(w, r, "/tram")
}
