package hubpages

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"tramxa/appliance/exchange/export"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/replication/hub"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/stations"
)

// standingBody is the template data of a station's page.
type standingBody struct {
	stations.Status
	Line          FleetLine
	Dismissals    []dismissal
	Keys          string
	Persons       int
	Heirs, Months []localui.OptionView // possible successors and starting months
	Error, Tried  string
	Done, Manages bool
	Loses         bool   // the attempted succession would drop data from the counts
	FilesWait     bool   // the old PC's files may wait at its district
	NoSheet       bool   // as in the refused form “Máy mới”
	KeyFile       string // likewise
}

func (h *hubPages) standingOf(r *http.Request) (s stations.Status, err error) {
	n, err := parseStation(r.PathValue("n"))
	if err == nil {
		s, err = h.o.Stations.Office.Status(n)
	}
	if errors.As(err, new(*i18n.Error)) {
		err = localui.ErrNoStation
	}
	return s, err
}

// standingShow shows the page of one station. failed is the error of the action that the user has tried, or nil.
func (h *hubPages) standingShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, failed error) error {
	text, status, err1 := stationFault(v, failed)
	s, err2 := h.standingOf(r)
	all, err3 := h.readFleet(r)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(x fleet.Station) bool { return x.Station == s.Station })
	if i < 0 {
		return localui.ErrNoStation
	}
	line := newFleetLine(v.Localizer, all[i], h.o.Now())
	b := standingBody{
		Status: s, Line: line, Error: text,
		Tried: r.PostForm.Get("do"), Done: r.Form.Has("xong"), Manages: h.may(v, manage),
	}
	if b.Manages {
		b.Dismissals = dismissals(v, s.Station, line.Checks)
	}
	if !s.KeysAt.IsZero() {
		b.Keys = v.Clock(s.KeysAt, h.o.Now())
	}
	b.NoSheet = r.PostForm.Has("no_sheet")
	b.KeyFile = r.PostForm.Get("key")
	b.Loses = errors.Is(failed, stations.ErrLoss)
	b.FilesWait = errors.Is(failed, districts.ErrFilesWait)
	b.Persons, err1 = h.o.Stations.Office.Population(s.Station)
	b.Heirs, err2 = h.successorOptions(v.Localizer, s, cmp.Or(r.PostForm.Get("by"), fmt.Sprint(s.Successor.New)))
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	from := cmp.Or(r.PostForm.Get("from"), s.Successor.From.String())
	for p := h.o.Stations.Office.CurrentMonth(); len(b.Months) < 12; p = p.Prev() {
		b.Months = append(b.Months, localui.OptionView{Value: p.String(), Label: v.Period(p), On: p.String() == from})
	}
	return h.Show(w, v, status, "standing", line.Title, b)
}

// successorOptions lists the commune's other open stations, each with its number of persons.
func (h *hubPages) successorOptions(w localui.Localizer, s stations.Status, chosen string) (heirs []localui.OptionView, _ error) {
	all, err := h.o.Stations.Office.Statuses()
	for _, x := range all {
		if x.Unit != s.Unit || x.Station == s.Station || x.Fenced {
			continue
		}
		persons, wrong := h.o.Stations.Office.Population(x.Station)
		err = cmp.Or(err, wrong)
		n := fmt.Sprint(x.Station)
		heirs = append(heirs, localui.OptionView{Value: n, Label: w.Text("tram.heir", "n", n, "persons", w.Num(persons)), On: n == chosen})
	}
	return heirs, err
}

func (h *hubPages) standingPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s, err := h.standingOf(r)
	if err != nil {
		return err
	}
	if err := h.applyStationAction(r, v, s); err != nil {
		return h.standingShow(w, r, v, err)
	}
	return localui.Redirect(w, r, fmt.Sprintf("/tram/%d?xong=1", s.Station))
}

var errNotSure = i18n.NewError("Chưa làm gì. Hãy đánh dấu ô xác nhận rồi bấm lại.", "Nothing was done. Tick the box and press again.")

func (h *hubPages) applyStationAction(r *http.Request, v *localui.Visit, s stations.Status) error {
	if r.PostForm.Get("sure") == "" {
		return errNotSure
	}
	switch office, by := h.o.Stations.Office, actorOf(r, v); r.PostForm.Get("do") {
	case "replace":
		return office.UnbindPC(r.Context(), by, s.Station, r.PostForm.Has("give_up"))
	case "close":
		return office.Close(r.Context(), by, s.Station)
	case "succeed":
		next, err1 := parseStation(r.PostForm.Get("by"))
		from, err2 := population.ParsePeriod(r.PostForm.Get("from"))
		if err1 == nil && err2 == nil {
			return office.SetSuccessor(r.Context(), by, hub.Succession{Old: s.Station, New: next, From: from}, r.PostForm.Has("anyway"))
		}
	}
	return localui.ErrBadInput
}

// bookForSuccessor exports section I (mục I) of a closed station's register as a table that
// another station can import. It does not export the register of an active station.
func (h *hubPages) bookForSuccessor(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s, err := h.standingOf(r)
	if err != nil || s.State != stations.Closed || !h.may(v, manage) {
		return cmp.Or(err, localui.ErrForbidden)
	}
	var file bytes.Buffer
	table, err := tablewriter.New("xlsx", &file, "Sổ A0")
	if err := cmp.Or(err, h.record(r, v, "station.book", fmt.Sprint(s.Station))); err != nil {
		return err
	}
	err = h.o.Hub.Register(s.Station, func(book *register.View) error {
		_, err := export.WriteRegister(book, table)
		return cmp.Or(err, table.Close())
	})
	if err != nil {
		return err
	}
	localui.SetAttachment(w, tablewriter.ContentType("xlsx"), fmt.Sprintf("so-a0-tram-%d.xlsx", s.Station))
	_, _ = file.WriteTo(w) // the user can repeat the download
	return nil
}
