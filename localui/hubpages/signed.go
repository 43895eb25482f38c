package hubpages

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/replication/hub"
	"tramxa/replication/province/submissions"
)

// signedBody compares a station's signed report with the hub's own count.
type signedBody struct {
	submissions.Comparison
	Station     journal.Station
	Months      report.Months
	Title       string
	EditionDue  bool
	May, Opened bool // whether the list of persons may be opened, and is open
	Persons     []differingLine
	Health      int
	More        int // number of persons not shown
}

type differingLine struct {
	Name, ID, Then, Today string
	Entries               []string
}

const differingShown = 500

func (h *hubPages) signedOf(r *http.Request, v *localui.Visit) (b signedBody, err error) {
	n, wrong := strconv.ParseUint(r.PathValue("n"), 10, 24)
	if b.Months, err = report.ParseMonths(cmp.Or(r.URL.Query().Get("ky"), h.dueMonth().String())); err != nil || wrong != nil {
		return b, localui.ErrNotFound
	}
	b.Station, b.May = journal.Station(n), h.may(v, seePersons)
	b.Comparison, err = submissions.Compare(h.o.Hub, b.Station, b.Months)
	if errors.Is(err, hub.ErrUnknownStation) || errors.Is(err, submissions.ErrUnsigned) {
		return b, localui.ErrNotFound
	}
	if err == nil {
		b.EditionDue, err = submissions.EditionDue(h.o.Hub, b.Station, b.Months)
	}
	list, unread := h.o.Hub.Stations()
	for _, s := range list {
		if s.Station == b.Station {
			b.Title = cmp.Or(s.Name, s.UnitName, v.Text("board.station", "n", n)) + " · " + v.PeriodName(b.Months)
		}
	}
	v.OfferPeriods(localui.PeriodChoice{Kinds: formPeriods, Shown: b.Months})
	v.Picker.Label = "" // other periods may be unsigned, so only the menu and the breadcrumbs use the picker
	return b, cmp.Or(err, unread)
}

func (h *hubPages) signedRows(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b, err := h.signedOf(r, v)
	if err != nil {
		return err
	}
	return h.Show(w, v, http.StatusOK, "beside", b.Title, b)
}

func (h *hubPages) signedPersons(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b, err := h.signedOf(r, v)
	if err != nil {
		return err
	}
	list, health, err := submissions.ChangedPersons(h.o.Hub, b.Station, b.Months)
	if err != nil {
		return err
	}
	b.Opened, b.Health, b.More = true, health, max(0, len(list)-differingShown)
	about := fmt.Sprintf("%d %s:", b.Station, b.Months)
	for _, d := range list[:len(list)-b.More] {
		l := lineOfDiffering(v.Localizer, d)
		b.Persons, about = append(b.Persons, l), about+" "+l.ID
	}
	if err := h.record(r, v, "signed.persons", about); err != nil {
		return err
	}
	return h.Show(w, v, http.StatusOK, "beside", b.Title, b)
}

func lineOfDiffering(w localui.Localizer, d report.ChangedPerson) differingLine {
	p := cmp.Or(d.Now, d.Was)
	l := differingLine{Name: p.Name, ID: p.ID.String(), Then: countedAs(w, d.Was, d.Then), Today: countedAs(w, d.Now, d.Today)}
	for _, e := range d.Entries {
		key := "beside.written"
		if !e.Live() {
			key = "beside.annulled"
		} else if e.AmendedBy != 0 {
			key = "beside.amended"
		}
		l.Entries = append(l.Entries, w.Text(key, "what", w.Text("kind."+e.Entry.Kind().String())+" "+w.Date(e.Entry.When())))
	}
	return l
}

func countedAs(w localui.Localizer, p *population.Person, lines []report.Line) string {
	if len(lines) == 0 {
		return w.Text("beside.nowhere")
	}
	names := make([]string, len(lines))
	for i, l := range lines {
		names[i] = reports.RowName(w, report.Row{Vi: l.Vi, En: l.En})
	}
	return fmt.Sprintf("%s (%s, %s)", strings.Join(names, ", "), w.Sex(p.Sex), w.Date(p.Born))
}
