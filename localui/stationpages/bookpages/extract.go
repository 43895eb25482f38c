package bookpages

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// extractBody is the data of the extract given to a person on request: the person's data in the
// book and the accesses to it.
type extractBody struct {
	personBody
	OfHealth []healthLine
	Seen     []accessLine
	Printed  string
}

type healthLine struct{ When, Kind, Text string }

type accessLine struct{ At, Who, What string }

func (s *Pages) extract(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil {
		return localui.ErrNotFound
	}
	b := extractBody{Printed: v.Date(s.Today())}
	of, names := []population.ID{id}, make(map[uint32]string)
	err = s.View(r.Context(), func(book *register.View) error {
		p := book.Person(id)
		if p == nil || !p.Exists() {
			return localui.ErrNotFound
		}
		if err := s.LogAccess(r.Context(), v, access.KindPrint, id); err != nil {
			return err
		}
		if b.personBody, err = s.personData(book, v, p); err != nil {
			return err
		}
		for _, l := range append(timeline.LiveEntries(book, population.TypeHealth, id), timeline.LiveEntries(book, population.TypeChildren, id)...) {
			if len(b.OfHealth) == 0 {
				if err := s.LogAccess(r.Context(), v, access.KindHealth, id); err != nil {
					return err
				}
			}
			b.OfHealth = append(b.OfHealth, healthLine{v.Date(l.Entry.When()), pagekit.KindName(v.Localizer, l.Entry), pagekit.EntryDetails(v.Localizer, book, l.Entry)})
		}
		for _, stay := range p.Stays {
			of = append(of, stay.Household)
		}
		for _, u := range book.Users() {
			names[u.Number] = u.Name
		}
		return nil
	})
	if err != nil {
		return err
	}
	if b.Seen, err = s.accessLines(r.Context(), v.Localizer, of, names); err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "extract", v.Text("extract.title"), b)
}

// accessLines lists the accesses to the given persons and households, newest first.
func (s *Pages) accessLines(ctx context.Context, w localui.Localizer, of []population.ID, names map[uint32]string) ([]accessLine, error) {
	if s.Accesses == nil {
		return nil, nil
	}
	list, err := s.Accesses(ctx, of...)
	if err != nil {
		return nil, err
	}
	lines := make([]accessLine, 0, len(list))
	for _, l := range slices.Backward(list) {
		what, _, _ := strings.Cut(l.What, ":")
		if !slices.Contains([]string{access.KindPerson, access.KindHousehold, access.KindHealth, access.KindExport}, what) {
			what = "other"
		}
		if _, _, ok := access.ParsePage(l.What); ok {
			what = access.KindHousehold
		}
		switch l.What {
		case access.KindHealthList:
			what = "health_list"
		case access.KindHealthExport:
			what = "health_export"
		}
		lines = append(lines, accessLine{w.Clock(l.At, time.Time{}), cmp.Or(names[l.Actor], w.Text("look.technician")), w.Text("look." + what)})
	}
	return lines, nil
}
