package editionpages

import (
	"cmp"
	"errors"
	"net/http"
	"strconv"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/paperpages"
	"tramxa/localui/reports"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

type signBody struct {
	reports.View
	editions.Request
	Back       string
	Error, Bar string
	Cover      *report.Cover
	Doubts     []localui.Link
	Changes    Changes
}

func (signBody) MaxName() int   { return editions.MaxName }
func (signBody) MaxReason() int { return editions.MaxReason }

// sign shows the sum that a signing would store, and signs it.
func (p *Pages) sign(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	o, err := p.Office(r)
	if err != nil {
		return err
	}
	m, err := report.ParseMonths(cmp.Or(r.FormValue("ky"), submissions.DueMonth(o.Now()).String()))
	if err != nil {
		return localui.ErrNotFound
	}
	f := r.PostForm
	b := signBody{Back: Href(m, editions.Latest)}
	b.Request = editions.Request{Months: m, Maker: f.Get("nguoi-lap"), Head: f.Get("thu-truong"), Reason: f.Get("ly-do"), Seen: f.Get("da-xem"), Incomplete: true}
	status := http.StatusOK
	if r.Method == http.MethodPost {
		if b.Number, _ = strconv.Atoi(f.Get("lan")); b.Number < 1 {
			return localui.ErrBadInput
		}
		_, err := o.Sign(r.Context(), p.Actor(r, v), b.Request)
		if err == nil {
			return localui.Redirect(w, r, b.Back+"&xong")
		}
		refusal, ok := errors.AsType[*i18n.Error](err)
		if !ok {
			return err
		}
		b.Error, status = refusal.In(v.Lang), http.StatusUnprocessableEntity
	}
	if err := b.fill(r, v, o, p.May(v, staff.EnterReports)); err != nil {
		return err
	}
	title := v.Text("edition.sign_title", "period", b.Period)
	if b.Number > 1 {
		title = v.Text("edition.again_title", "period", b.Period)
	}
	return p.Site.Show(w, v, status, "edition-sign", title, b)
}

// fill adds the current figures, and what the user should know before she signs them.
func (b *signBody) fill(r *http.Request, v *localui.Visit, o editions.Office, mayAnswer bool) error {
	m := b.Months
	b.Ky, b.Period = m.String(), v.PeriodName(m)
	v.OfferPeriods(localui.PeriodChoice{Kinds: localui.AllPeriods, Shown: m})
	v.Picker.Label = "" // only the menu and the breadcrumbs use the picker
	if bar, ok := errors.AsType[*i18n.Error](o.Bar(m)); ok {
		b.Bar = bar.In(v.Lang)
		return nil
	}
	s, err := o.Status(r.Context(), m)
	if errors.Is(err, report.ErrLayout) || err == nil && !editions.HasFigures(s.Current) {
		b.Bar = v.Text("edition.no_figures")
		return nil
	}
	if err != nil {
		return err
	}
	sum := s.Current
	b.Fill(v.Localizer, sum.Report, "")
	b.Number, b.Seen, b.Cover, b.Changes = len(s.Editions)+1, editions.Digest(sum), sum.Cover, changesOf(v.Localizer, s.Difference)
	doubts, err := submissions.OpenDoubts(r.Context(), o.Source, m)
	if err != nil {
		return err
	}
	for _, d := range paperpages.DoubtViews(v.Localizer, doubts, m, mayAnswer) {
		b.Doubts = append(b.Doubts, localui.Link{Href: cmp.Or(d.Href, "/?ky="+b.Ky), Label: d.Question})
	}
	for _, n := range sum.Cover.EditionNotes() {
		b.Doubts = append(b.Doubts, localui.Link{Href: "/?ky=" + b.Ky, Label: i18n.Text{Vi: n.Vi, En: n.En}.In(v.Lang)})
	}
	if r.Method == http.MethodPost {
		return nil
	}
	last, err := o.Precedent(m)
	b.Maker, b.Head = cmp.Or(last.Maker, v.User.Name), last.Head
	return err
}
