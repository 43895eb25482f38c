package nationnode

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/dashboard"
	"tramxa/replication/nation"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/office/officeapi"
	"tramxa/service/node/office/papercmd"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
	"tramxa/service/node/process/op"
)

// registerOffice adds the routes of the commands that show figures.
func (n *Node) registerOffice(handle func(string, control.HandlerFunc)) {
	officeapi.Office{
		Level: "nation", Sender: place, Now: n.now,
		Source: func(r *http.Request) (submissions.Source, error) {
			scope, err := n.scopeOf(r)
			return scope.Source, err
		},
		Signer: func(ctx context.Context) (editions.Office, error) {
			all, err := n.scopes(ctx)
			if err != nil {
				return editions.Office{}, err
			}
			return editions.Office{Store: n.Store, Source: all[0].Source, Now: n.now}, nil
		},
		Dashboard: func(r *http.Request, s figures.Snapshot) (dashboard.Data, error) {
			scope, err1 := n.scopeOf(r)
			tier, err2 := n.tier()
			if err := errors.Join(err1, err2); err != nil {
				return dashboard.Data{}, err
			}
			return tier.DashboardData(r.Context(), scope, s)
		},
	}.Register(func(pattern string, h control.HandlerFunc) {
		handle(pattern, func(w http.ResponseWriter, r *http.Request) error {
			q := r.URL.Query()
			if m, err := report.ParseMonths(cmp.Or(q.Get("period"), q.Get("year"), submissions.DueMonth(n.now()).String())); err == nil { // h reports an error
				r = withPeriod(r, m)
			}
			_, err := n.Figures.Refresh(r.Context())
			if err != nil {
				return err
			}
			// Each failed attempt withdraws one province, before anything is written.
			for range nation.MaxAttempts {
				if err = h(w, r); !errors.Is(err, nation.ErrWithdrawn) {
					break
				}
			}
			return err
		})
	})
}

// registerPaper adds the routes of 'nation paper'.
func (n *Node) registerPaper(handle func(string, control.HandlerFunc)) {
	refreshed := func(pattern string, h control.HandlerFunc) {
		handle(pattern, func(w http.ResponseWriter, r *http.Request) error {
			if _, err := n.Figures.Refresh(r.Context()); err != nil {
				return err
			}
			return h(w, r)
		})
	}
	server := papercmd.Server{Office: n.Figures.PaperOffice(), Console: staff.AtConsole}
	op.Server{Node: server, Handle: refreshed, Explain: papercmd.Explain}.Register(papercmd.NationCommand)
}

// scopeOf returns the scope that the parameters province, region and by-region select.
func (n *Node) scopeOf(r *http.Request) (submissions.Scope, error) {
	all, err := n.scopes(r.Context())
	if err != nil {
		return submissions.Scope{}, err
	}
	var codes []string
	q := r.URL.Query()
	if q.Has("province") {
		code, err := nation.ParseCode(q.Get("province"))
		if err != nil {
			return submissions.Scope{}, cliout.Usagef("--province: %v", err)
		}
		codes = append(codes, code)
	}
	if q.Has("region") {
		codes = append(codes, "vung-"+strings.ToUpper(q.Get("region")))
	}
	if q.Get("by-region") == "true" {
		codes = append(codes, "vung")
	}
	if len(codes) > 1 {
		return submissions.Scope{}, cliout.Usagef("give only one of --province, --region and --by-region")
	}
	scope, ok := submissions.FindScope(all, strings.Join(codes, ""))
	if !ok {
		return scope, hint.Wrap(cliout.Usagef("there is no province or region %q in this period", q.Get("province")+q.Get("region")),
			"'tramxa nation status' lists the provinces, and 'tramxa nation regions' the regions")
	}
	return scope, nil
}
