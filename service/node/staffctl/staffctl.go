// Package staffctl serves the commands 'operator' and 'audit' on the control port of a hub, district or nation.
package staffctl

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance/auth"
	"tramxa/appliance/clock"
	"tramxa/appliance/lib/hint"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// Handlers holds what the commands need of a server.
type Handlers struct {
	Accounts func() (*staff.Service, error)
	Store    docstore.Store        // holds the audit log
	Node     string                // the server's name in the audit log
	Flush    func(context.Context) // writes queued audit log entries
}

// Register calls handle for each route.
func (h Handlers) Register(handle func(pattern string, h control.HandlerFunc)) {
	handle("GET /v1/operators", control.JSONHandler(h.listOperators))
	handle("POST /v1/operators", control.JSONHandler(h.changeOperator))
	handle("GET /v1/audit", control.JSONHandler(h.listAudit))
}

// OperatorInfo describes an account in command output. It holds no secrets.
type OperatorInfo struct {
	staff.Profile
	Factor bool `json:"factor"`         // a second factor is set up
	Local  bool `json:"this_node_only"` // the hub's fold version has no document store yet

	Suspended bool `json:"suspended,omitempty"` // since a restore of the hub
}

// OperatorRequest is the request body of the command 'operator'. Do is add, reset, role, disable,
// enable or confirm.
type OperatorRequest struct {
	staff.Profile
	Do       string `json:"do"`
	Password string `json:"password"`
	Why      string `json:"why"`
}

func (h Handlers) listOperators(r *http.Request) (any, error) {
	o, err := h.Accounts()
	if err != nil {
		return nil, err
	}
	list, err := o.Accounts()
	if err != nil {
		return nil, err
	}
	lines := make([]OperatorInfo, len(list))
	for i, a := range list {
		lines[i] = OperatorInfo{a.Profile, a.Factor != "", a.Local, a.Suspended}
	}
	return lines, nil
}

func (h Handlers) changeOperator(r *http.Request) (any, error) {
	var q OperatorRequest
	if err := json.NewDecoder(io.LimitReader(r.Body, 16<<10)).Decode(&q); err != nil {
		return nil, cliout.Usagef("the request is longer than 16 KB or not valid JSON")
	}
	o, err := h.Accounts()
	if err == nil {
		err = q.execute(r.Context(), o, staff.Actor{Login: staff.Console, From: h.Node, Why: q.Why})
	}
	if q.Do == "add" && errors.Is(err, hub.ErrOldNodes) {
		return nil, hint.Wrap(err, "until then '--role operator --factor=false' makes an operator of this node alone")
	}
	if errors.As(err, new(staff.RequestError)) || errors.Is(err, auth.ErrPasswordLength) || errors.Is(err, auth.ErrCommonPassword) {
		return nil, &cliout.ExitError{Err: err, Code: cliout.ExitRefused}
	}
	if err != nil {
		return nil, err
	}
	return h.listOperators(r)
}

func (q OperatorRequest) execute(ctx context.Context, o *staff.Service, by staff.Actor) error {
	switch q.Do {
	case "add":
		return o.Add(ctx, by, q.Profile, q.Password)
	case "reset":
		return o.ResetCredentials(ctx, by, q.Login, q.Password)
	case "role":
		return o.Change(ctx, by, q.Login, func(p *staff.Profile) { p.Role = q.Role })
	case "confirm":
		return o.Confirm(ctx, by, q.Login)
	case "disable", "enable":
		err := o.Change(ctx, by, q.Login, func(p *staff.Profile) { p.Disabled = q.Do == "disable" })
		if a, _ := o.Account(q.Login); err == nil && q.Do == "enable" && a.Suspended {
			return o.Confirm(ctx, by, q.Login)
		}
		return err
	}
	return cliout.Usagef("unknown account action %q", q.Do)
}

// maxAuditEntries limits the output of the command 'audit'. The page's CSV export has no limit.
const maxAuditEntries = 100_000

func (h Handlers) listAudit(r *http.Request) (any, error) {
	f := r.URL.Query()
	q := staff.Query{Who: f.Get("who"), Text: f.Get("find"), Persons: f.Get("persons") == "true"}
	if err := q.SetDays(f.Get("from"), f.Get("to"), clock.Country); err != nil {
		return nil, cliout.Usagef("%v", err)
	}
	limit, err := strconv.Atoi(f.Get("limit"))
	if err != nil || limit < 1 || limit > maxAuditEntries {
		return nil, cliout.Usagef("--limit must be between 1 and %d", maxAuditEntries)
	}
	h.Flush(r.Context())
	list := []staff.Entry{}
	err = staff.WalkAuditLog(r.Context(), h.Store, q, func(_ string, e staff.Entry) bool {
		list = append(list, e)
		return len(list) < limit
	})
	return list, err
}
