package bookpages

import (
	"net/http"
	"net/url"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// areaURL returns the URL of an area's households.
func areaURL(area population.ID) string { return "/dia-ban?mo=" + area.String() + "#ho" }

// areas lists the areas, and the households of the one that the parameter mo names.
func (s *Pages) areas(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := areasBody{CanWrite: pagekit.MayWrite(v.User)}
	opened := r.URL.Query().Get("mo")
	err := s.View(r.Context(), func(book *register.View) error {
		counts, err := s.HouseholdCounts(book)
		if err != nil {
			return err
		}
		for _, a := range book.Territory().Areas(territory.Now) { // the Territory is cached, whereas book.Areas reads a row for each area
			if book.HidesArea(a.ID) {
				continue
			}
			name := pagekit.AreaNameOn(v.Localizer, book, a.ID, territory.Now)
			l := areaLine{ID: a.ID.String(), Name: name, Collaborator: a.Collaborator.Name, Homes: counts[a.ID], Counting: counts == nil, Closed: a.Closed}
			l.Former, b.HasFormer = a.Former, b.HasFormer || a.Former != ""
			b.Areas = append(b.Areas, l)
			if l.ID != opened {
				continue
			}
			if err := s.LogAccess(r.Context(), v, access.Page(r.URL.Path), a.ID); err != nil {
				return err
			}
			b.Open = &l
			homes := book.HouseholdsOf(a.ID)
			l.Homes = len(homes)
			if len(homes) > 0 {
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
