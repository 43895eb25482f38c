package nationnode

import (
	"context"
	"net/http"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/nation"
	"tramxa/replication/province/access"
	"tramxa/replication/province/staff"
	"tramxa/service/node/control"
	"tramxa/service/node/op"
	"tramxa/service/node/staffctl"
	"tramxa/service/node/tlssite"
)

// Status is the output of 'nation status'.
type Status struct {
	nation.Status
	Running bool             `json:"running"`
	Page    string           `json:"page,omitempty"` // host:port of the local pages
	Sites   []tlssite.Status `json:"sites"`
	Problem *control.Problem `json:"problem,omitempty"` // why the main server cannot be read

	Matching *MatchingStatus `json:"matching,omitempty"`
	Restore  *access.Status  `json:"restore,omitempty"` // nil if the nation was never restored
	Checks   check.List      `json:"checks,omitempty"`
}

// A KeyRequest is the request body of 'nation accept-key'.
type KeyRequest struct {
	Province string `json:"province"`
	Key      string `json:"key"`
}

// Handler returns the handler of the control port.
func (n *Node) Handler() http.Handler {
	mux := http.NewServeMux()
	n.routes(func(pattern string, h control.HandlerFunc) {
		mux.Handle(pattern, control.HandlerFunc(func(w http.ResponseWriter, r *http.Request) error { return Explain(h(w, r)) }))
	})
	return mux
}

func (n *Node) routes(handle func(string, control.HandlerFunc)) {
	op.Server{Node: n, Handle: handle}.Register(RegionsCommand,
		op.Op{Route: "GET /v1/status", Action: op.Do((*Node).status, nil)},
		op.Op{Route: "POST /v1/key", JSONBody: true, Action: op.Do((*Node).acceptKey, nil)})
	op.Server{Node: n, Handle: handle, Explain: accessError}.Register(AccessCommand)
	handle("POST /v1/match", n.serveMatch)
	handle("GET /v1/migration", n.serveMigration)
	n.registerOffice(handle)
	staffctl.Handlers{
		Accounts: n.accounts, Store: n.Store, Node: "nation",
		Flush: func(ctx context.Context) { _ = n.Staff.Flush(ctx) }, // the entries stay queued
	}.Register(handle)
}

func (n *Node) status(ctx context.Context, _ struct{}) (Status, error) {
	s := Status{Running: n.Addr != "", Page: n.Addr, Sites: n.sites(), Checks: n.Checks()}
	var err error
	if s.Status, err = n.Figures.Refresh(ctx); err != nil {
		s.Problem = new(control.NewProblem(Explain(err)))
	} else {
		s.Matching = n.matchingStatus(ctx)
		o, _ := n.Access()
		s.Restore, _ = o.Status() // 'nation access' reports the error
	}
	return s, nil
}

// Checks returns the server's failed jobs and the problems of its certificate.
func (n *Node) Checks() check.List {
	list := append(n.scheduler.Checks(), n.failures.Checks()...)
	for _, site := range n.sites() {
		if len(site.Faults) > 0 {
			c := check.Check{Name: "certificate", Subject: site.Kind, Title: i18n.Text{Vi: "Chứng thư", En: "Certificate"}}
			list = append(list, c.Failed(n.now(), site.Faults[0]))
		}
	}
	return list
}

func (n *Node) console() staff.Entry { return staff.Entry{At: n.now(), Who: staff.Console} }

func (n *Node) acceptKey(ctx context.Context, q KeyRequest) (Status, error) {
	if err := n.Store.AcceptKey(ctx, n.console(), q.Province, q.Key); err != nil {
		return Status{}, err
	}
	return n.status(ctx, struct{}{})
}
