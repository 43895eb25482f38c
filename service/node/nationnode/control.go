package nationnode

import (
	"context"
	"net/http"
	"slices"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/evidence"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/runner"
	"tramxa/replication/province/staff"
	"tramxa/service/node/office/staffctl"
	"tramxa/service/node/process/control"
	"tramxa/service/node/process/op"
)

// Handler returns the handler of the control port.
func (n *Node) Handler() http.Handler {
	mux := new(evidence.Mux)
	n.routes(func(pattern string, h control.HandlerFunc) {
		mux.Handle(pattern, control.HandlerFunc(func(w http.ResponseWriter, r *http.Request) error { return Explain(h(w, r)) }))
	})
	return mux
}

func (n *Node) routes(handle func(string, control.HandlerFunc)) {
	op.Server{Node: n, Handle: handle}.Register(StatusCommand, AcceptKeyCommand, RegionsCommand, MatchCommand, MigrationCommand)
	op.Server{Node: n, Handle: handle, Explain: accessError}.Register(AccessCommand)
	n.registerOffice(handle)
	n.registerPaper(handle)
	staffctl.Handlers{
		Accounts: n.accounts, Store: n.Store, Node: "nation",
		Flush: func(ctx context.Context) { _ = n.Staff.Flush(ctx) }, // the entries stay queued
	}.Register(handle)
}

// Checks returns the server's failed jobs and the problems of its certificate.
func (n *Node) Checks() check.List {
	list := slices.Concat(n.scheduler.Checks(), n.failures.Checks(), runner.Checks(n.dir))
	for _, site := range n.sites() {
		if len(site.Faults) > 0 {
			c := check.Check{Name: "certificate", Subject: site.Kind, Title: i18n.Text{Vi: "Chứng thư", En: "Certificate"}}
			list = append(list, c.Failed(n.now(), site.Faults[0]))
		}
	}
	return list
}

func (n *Node) console() staff.Entry { return staff.Entry{At: n.now(), Who: staff.Console} }
