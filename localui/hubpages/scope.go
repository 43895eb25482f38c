package hubpages

import (
	"context"
	"net/http"
	"net/url"
	"path"
	"strings"

	"tramxa/appliance/reporting/coverage"
	"tramxa/localui"
	"tramxa/localui/editionpages"
	"tramxa/replication/province/submissions"
)

// A selection is the scope that a request asks for, among those that the user may see.
type selection struct {
	submissions.Scope
	all     []submissions.Scope
	edition string // the value of editionpages.Param
}

// partScope returns the code of the scope that shows the inside of a part, or "" if there is none.
func (s selection) partScope(code string) string {
	part, _ := s.PartScope(s.all, code)
	return part.Code
}

type selectionKey struct{}

// handleScoped is like handle for a page of figures. The page finds its scope with selectionOf.
func (h *hubPages) handleScoped(pattern string, need right, page localui.Handler) {
	h.handle(pattern, need, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		all, err := h.scopes(r.Context())
		if err != nil {
			return err
		}
		s := selection{Scope: all[0], all: all}
		if len(all) > 1 {
			if s, err = h.selectScope(r, v, all); err != nil {
				return err
			}
		}
		s.edition = r.URL.Query().Get(editionpages.Param)
		if h.tier != nil {
			v.Reword(h.Reworded(scopeWordings(s.Level)...))
		}
		return page(w, r.WithContext(context.WithValue(r.Context(), selectionKey{}, s)), v)
	})
}

func selectionOf(ctx context.Context) selection { return ctx.Value(selectionKey{}).(selection) }

// scopeWordings returns the wordings for the whole and the parts of a scope.
func scopeWordings(l coverage.Level) []string {
	switch l {
	case coverage.District:
		return []string{"district"}
	case coverage.Nation:
		return []string{"provinces"}
	case coverage.Region:
		return []string{"provinces", "region"}
	case coverage.Regions:
		return []string{"provinces", "regions"}
	}
	return []string{"province"}
}

// selectScope returns the requested scope and sets v.Scope. Other agencies get only the whole nation,
// because the disclosure rule does not protect the differences between scopes.
func (h *hubPages) selectScope(r *http.Request, v *localui.Visit, all []submissions.Scope) (selection, error) {
	q := r.URL.Query()
	s, ok := submissions.FindScope(all, q.Get(localui.ScopeParam))
	switch inside := h.may(v, seeWork); {
	case !ok:
		return selection{}, localui.ErrNotFound
	case !inside && s.Code != "":
		return selection{}, localui.ErrForbidden
	case !inside:
		return selection{Scope: s, all: all[:1]}, nil
	}
	v.Scope = localui.Scope{Code: s.Code, Action: strings.TrimSuffix(r.URL.Path, path.Ext(r.URL.Path)),
		Kept: keptParams(q, "ky", "tu", "den", "mau", "chi-so", "so-voi", "ban")}
	for _, o := range all {
		group, label := v.Text("scope.nation"), o.Name
		switch o.Level {
		case coverage.Nation:
			label = v.Text("scope.by_province")
		case coverage.Regions:
			label = v.Text("scope.by_region")
		case coverage.Region:
			group = v.Text("scope.regions")
		default:
			group = v.Text("scope.provinces")
		}
		if n := len(v.Scope.Groups); n == 0 || v.Scope.Groups[n-1].Label != group {
			v.Scope.Groups = append(v.Scope.Groups, localui.OptionGroup{Label: group})
		}
		last := &v.Scope.Groups[len(v.Scope.Groups)-1]
		last.Options = append(last.Options, localui.OptionView{Value: o.Code, Label: label, On: o.Code == s.Code})
	}
	return selection{Scope: s, all: all}, nil
}

// partHref returns the link from a part of the selected scope to a page about it. A province or region
// opens as a scope of its own, and a commune with the query parameter param.
func (s selection) partHref(page string, q url.Values, param, code string) string {
	if inside := s.partScope(code); inside != "" {
		q.Del(param)
		q.Set(localui.ScopeParam, inside)
	} else {
		q.Set(param, code)
		if s.Code != "" {
			q.Set(localui.ScopeParam, s.Code)
		}
	}
	return page + "?" + q.Encode()
}
