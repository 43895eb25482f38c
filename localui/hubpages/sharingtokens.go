package hubpages

import (
	"cmp"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/localui"
	"tramxa/localui/printout"
	"tramxa/localui/sharesite"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/submissions"
)

// tokenLine is a token with the names of the communes and lists that it grants access to.
type tokenLine struct {
	agency.Token
	Places, Titles []string
	LastDay        population.Date
	Warning        []localui.CheckLine
}

func (h *hubPages) tokensPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.tokensShow(w, r, v, nil)
}

func (h *hubPages) tokensShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, wrong error) error {
	o := h.o.Sharing.Office
	list, err1 := o.Tokens()
	land, err2 := o.Map(o.Today())
	checks, err3 := o.TokenChecks(o.Now())
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	var review, lines []tokenLine
	for _, t := range list {
		l := tokenLine{Token: t, LastDay: submissions.VietnamDate(t.Used)}
		l.Warning = v.CheckLines(slices.DeleteFunc(checks.Problems(), func(c check.Check) bool { return c.Subject != t.ID }), o.Now(), nil)
		for _, code := range t.Communes {
			c, _ := land.Commune(code)
			l.Places = append(l.Places, cmp.Or(c.Name, code))
		}
		for _, a := range appsOf(t.Grant) {
			l.Titles = append(l.Titles, a.Title.In(v.Lang))
		}
		if t.Review || len(l.Warning) > 0 {
			review = append(review, l)
		} else {
			lines = append(lines, l)
		}
	}
	return h.showSharing(w, r, v, "sharing-tokens", "token.title", append(review, lines...), wrong)
}

func appsOf(g agency.Grant) []sharesite.App {
	if g.FHIR {
		return nil
	}
	return slices.DeleteFunc(sharesite.Apps(), func(a sharesite.App) bool { return a.List != "" && !slices.Contains(g.Lists, a.List) })
}

type tokenFormBody struct {
	ID              string
	Typed           url.Values
	Lists, Communes []localui.OptionView
}

func (h *hubPages) tokenForm(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.tokenFormShow(w, r, v, nil)
}

func (h *hubPages) tokenFormShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, wrong error) error {
	communes, err := h.o.Sharing.Office.Communes(agency.Grant{})
	b := tokenFormBody{ID: agency.NewTokenID(), Typed: r.PostForm}
	for _, c := range communes {
		b.Communes = append(b.Communes, localui.OptionView{Value: c.Code, Label: c.Name, On: slices.Contains(b.Typed["commune"], c.Code)})
	}
	for _, a := range sharesite.Apps()[1:] {
		b.Lists = append(b.Lists, localui.OptionView{Value: a.List, Label: a.Title.In(v.Lang), On: slices.Contains(b.Typed["list"], a.List)})
	}
	return h.showSharing(w, r, v, "sharing-grant", "token.new", b, cmp.Or(err, wrong))
}

func grantOf(f url.Values, words localui.Localizer) (g agency.Grant, wrong error) {
	day := func(field string) population.Date {
		typed := strings.TrimSpace(f.Get(field))
		d, err := population.ParseViDate(typed)
		if typed != "" && (err != nil || d.IsZero()) {
			text := words.Text("token.bad_date", "field", words.Text("token."+field))
			wrong = i18n.NewError(text, text)
		}
		return d
	}
	g = agency.Grant{Agency: f.Get("agency"), Purpose: f.Get("purpose"), Until: day("until"), Communes: f["commune"], Lists: f["list"],
		Day: day("day"), Persons: f.Has("persons"), Ground: f.Get("ground"), Ethnicity: f.Has("ethnicity"), FHIR: f.Has("fhir"),
		Exact: ruleOf(f) == disclosure.None, Rounded: ruleOf(f) == disclosure.Public}
	return g, wrong
}

// issuedTokenBody is the template data of the only page that shows a token's secret.
type issuedTokenBody struct {
	agency.Issued
	Links []appLink
}

type appLink struct {
	Title, Href string
	Code        template.HTML
}

func (h *hubPages) tokenIssue(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b issuedTokenBody
	g, err := grantOf(r.PostForm, v.Localizer)
	if err == nil {
		b.Issued, err = h.o.Sharing.Office.Issue(r.Context(), actorOf(r, v).Login, r.PostForm.Get("id"), g)
	}
	if err != nil {
		return h.tokenFormShow(w, r, v, err)
	}
	for _, a := range appsOf(b.Grant) {
		l := appLink{Title: a.Title.In(v.Lang), Href: h.sharingSite(r) + a.Path + "#" + b.Secret}
		if l.Code, err = printout.QRSVG(l.Href); err != nil {
			return err
		}
		b.Links = append(b.Links, l)
	}
	return h.showSharing(w, r, v, "sharing-issued", "token.title", b, nil)
}

func (h *hubPages) tokenRevoke(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if _, err := h.o.Sharing.Office.Revoke(r.Context(), actorOf(r, v).Login, r.PostForm.Get("id")); err != nil {
		return h.tokensShow(w, r, v, err)
	}
	return localui.Redirect(w, r, tokensPath+"?xong=1")
}

// ruleOf returns the rule that a form has chosen. A form of an earlier release has only the checkbox "exact".
func ruleOf(f url.Values) disclosure.Rule {
	switch counts := f.Get("counts"); {
	case counts == "exact" || counts == "" && f.Has("exact"):
		return disclosure.None
	case counts == "unrounded" || counts == "":
		return disclosure.Agency
	}
	return disclosure.Public
}

func (h *hubPages) tokenSetRule(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if _, err := h.o.Sharing.Office.SetRule(r.Context(), actorOf(r, v).Login, r.PostForm.Get("id"), ruleOf(r.PostForm)); err != nil {
		return h.tokensShow(w, r, v, err)
	}
	return localui.Redirect(w, r, tokensPath+"?xong=1")
}

func (h *hubPages) tokenExtend(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	g, err := grantOf(r.PostForm, v.Localizer)
	if err == nil {
		_, err = h.o.Sharing.Office.Extend(r.Context(), actorOf(r, v).Login, r.PostForm.Get("id"), g.Until)
	}
	if err != nil {
		return h.tokensShow(w, r, v, err)
	}
	return localui.Redirect(w, r, tokensPath+"?xong=1")
}
