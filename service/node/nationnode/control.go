package nationnode

import (
	"context"
	"encoding/json"
	"io"
	"net/http"

	"tramxa/replication/nation"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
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
	handle("GET /v1/status", n.serveStatus)
	handle("POST /v1/key", n.acceptKey)
	op.Server{Node: n, Handle: handle}.Register(RegionsCommand)
	handle("POST /v1/match", n.serveMatch)
	handle("GET /v1/migration", n.serveMigration)
	n.registerOffice(handle)
	staffctl.Handlers{
		Accounts: func() (*staff.Service, error) { return n.Staff, nil }, Store: n.Store, Node: "nation",
		Flush: func(ctx context.Context) { _ = n.Staff.Flush(ctx) }, // the entries stay queued
	}.Register(handle)
}

func (n *Node) serveStatus(w http.ResponseWriter, r *http.Request) error {
	s := Status{Running: n.Addr != "", Page: n.Addr, Sites: n.sites()}
	var err error
	if s.Status, err = n.Figures.Refresh(r.Context()); err != nil {
		s.Problem = new(control.NewProblem(Explain(err)))
	} else {
		s.Matching = n.matchingStatus(r.Context())
	}
	return cliout.WriteJSON(w, s)
}

func (n *Node) console() staff.Entry { return staff.Entry{At: n.now(), Who: staff.Console} }

func readRequest(r *http.Request, v any) error {
	if json.NewDecoder(io.LimitReader(r.Body, 16<<10)).Decode(v) != nil {
		return cliout.Usagef("the request is longer than 16 KB or not valid JSON")
	}
	return nil
}

func (n *Node) acceptKey(w http.ResponseWriter, r *http.Request) error {
	var q KeyRequest
	if err := readRequest(r, &q); err != nil {
		return err
	}
	if err := n.Store.AcceptKey(r.Context(), n.console(), q.Province, q.Key); err != nil {
		return err
	}
	return n.serveStatus(w, r)
}
