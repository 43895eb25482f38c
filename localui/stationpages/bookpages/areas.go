package bookpages

import (
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

func (s *Pages) areas(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := areasBody{CanWrite: pagekit.MayWrite(v.User)}
	opened := r.URL.Query().Get("mo")
	err := s.View(r.Context(), func(book *register.View) error {
		count := s.HouseholdCounter(book)
		for _, a := range book.Areas() {
			if book.HidesArea(a.ID) {
				continue
			}
			l := areaLine{ID: a.ID.String(), Name: v.AreaName(a), Homes: count(a.ID), Closed: a.Closed, Unit: strconv.FormatUint(uint64(a.Unit), 10)}
			l.Collaborator = pagekit.CollaboratorName(book, a.ID, territory.Now)
			l.Former, b.HasFormer = a.Former, b.HasFormer || a.Former != ""
			b.Areas = append(b.Areas, l)
			if l.ID != opened {
				continue
			}
			if err := s.LogAccess(r.Context(), v, access.Page(r.URL.Path), a.ID); err != nil {
				return err
			}
			b.Open = &l
			if homes := book.HouseholdsOf(a.ID); len(homes) > 0 {
				b.Homes = homesList(v.Localizer, book, homes).View(v.Localizer, "/dia-ban", url.Values{"mo": {opened}}, r.URL.Query(), "#ho")
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if opened != "" && b.Open == nil {
		return localui.ErrNotFound
	}
	return s.Show(w, v, http.StatusOK, "areas", v.Text("areas.title"), b)
}
