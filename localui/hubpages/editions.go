package hubpages

import (
	"context"
	"net/http"
	"strings"

	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/editionpages"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// signs reports whether the server signs reports, as a hub and the nation do.
func (h *hubPages) signs() bool { return h.tier == nil || h.tier.Level == coverage.Nation }

func (h *hubPages) officeOf(whole submissions.Scope) editions.Office {
	return editions.Office{Store: h.store, Source: whole.Source, Now: h.o.Now}
}

func (h *hubPages) addEditions() {
	if !h.signs() {
		return
	}
	office := func(r *http.Request) (editions.Office, error) {
		all, err := h.scopes(r.Context())
		if err != nil {
			return editions.Office{}, err
		}
		return h.officeOf(all[0]), nil
	}
	(&editionpages.Pages{Site: h.Site, Office: office, Actor: actorOf, May: h.may, FirstMonth: firstMonth}).Register(h.handle)
}

// withEditions returns href, a link to a page of figures, with the parameter that selects editions.
func withEditions(href string) string {
	separator := "?"
	if strings.Contains(href, "?") {
		separator = "&"
	}
	return href + separator + editionpages.Param + "=" + editionpages.Latest
}

// sumSource returns the source of a request's sums: the live one, unless the request selects editions.
// An edition's number applies to the months m.
func (h *hubPages) sumSource(scope selection, m report.Months) (submissions.Source, error) {
	if scope.edition == "" || !h.signs() {
		return scope.Source, nil
	}
	if scope.Code != "" { // only the whole territory is signed
		return editions.Unsigned(scope.Source), nil
	}
	number, err := editions.ParseNumber(scope.edition, editionpages.Latest)
	return h.officeOf(scope.Scope).Select(m, number), err
}

// namesEdition reports whether a request selects an edition by its number.
func (h *hubPages) namesEdition(scope selection) bool {
	return h.signs() && scope.Code == "" && scope.edition != "" && scope.edition != editionpages.Latest
}

// editionState returns the state of the signing for the page of a sum, or nil if the sum is not the office's own.
func (h *hubPages) editionState(r *http.Request, v *localui.Visit, q submissions.Query, sum *submissions.Sum) (*editionpages.State, error) {
	scope := selectionOf(r.Context())
	if !h.signs() || scope.Code != "" {
		return nil, nil
	}
	maySign := h.may(v, staff.SignReports) && len(q.Communes) == 0 && editions.HasFigures(sum)
	justSigned := r.URL.Query().Has("xong")
	s, err := editionpages.ReadState(r.Context(), v.Localizer, h.officeOf(scope.Scope), q.Months, sum.Report, maySign, justSigned)
	if s != nil && s.Latest.Number != 0 {
		isUsual := (q.Form == "" || q.Form == q.Months.TotalsForm()) && q.Borders.IsZero()
		s.PrintsSigned = isUsual && sum.Cover.Edition == nil
	}
	return s, err
}

// signingOf returns the office's own signing of the months m. Only the whole territory has one.
func (h *hubPages) signingOf(ctx context.Context, w localui.Localizer, m report.Months) (editionpages.Signing, error) {
	scope := selectionOf(ctx)
	if !h.signs() || scope.Code != "" {
		return editionpages.Signing{}, nil
	}
	return editionpages.ReadSigning(ctx, w, h.officeOf(scope.Scope), m)
}

// dueEditions is like editionpages.DueLinks for the server's own office, if it signs.
func (h *hubPages) dueEditions(ctx context.Context, w localui.Localizer, m, shown report.Months) ([]localui.Link, error) {
	if !h.signs() {
		return nil, nil
	}
	all, err := h.scopes(ctx)
	if err != nil {
		return nil, err
	}
	return editionpages.DueLinks(ctx, w, h.officeOf(all[0]), m, shown)
}

// editionConcerns returns a concern if the dashboard shows an edition of the months m whose figures have changed.
func (h *hubPages) editionConcerns(ctx context.Context, v *localui.Visit, m report.Months) ([]dashboard.Concern, error) {
	if selectionOf(ctx).edition == "" || !h.may(v, seeWork) {
		return nil, nil
	}
	s, err := h.signingOf(ctx, v.Localizer, m)
	if err != nil || !s.Due {
		return nil, err
	}
	return []dashboard.Concern{{Urgency: dashboard.Overdue, Figure: v.Text("edition.number", "n", s.Number), Text: v.Text("edition.outdated"),
		Action: v.Text("edition.again"), Href: s.Href}}, nil
}

// sharedBy returns the service for a request that publishes figures.
func (h *hubPages) sharedBy(r *http.Request) agency.Service {
	o := h.o.Sharing.Office
	o.Editions = r.Form.Get(editionpages.Param) != ""
	return o
}
