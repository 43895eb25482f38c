package hubnode

import (
	"errors"
	"io"
	"net/http"

	"tramxa/appliance/exchange/signers"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// openSigners adds the 'hub signers' handlers, each of which returns the resulting list of signers.
func (n *Node) openSigners(w *components) {
	w.handle("GET /v1/signers", control.JSONHandler(n.listSigners))
	w.handle("POST /v1/signers", control.JSONHandler(n.addSigners))
	w.handle("DELETE /v1/signers", control.JSONHandler(n.removeSigner))
}

func (n *Node) listSigners(*http.Request) (any, error) {
	roots, err := n.SignerRoots()
	if err != nil {
		return nil, err
	}
	return roots.List(), nil
}

func (n *Node) addSigners(r *http.Request) (any, error) {
	file, err := io.ReadAll(io.LimitReader(r.Body, signers.MaxRoots+1))
	if err != nil {
		return nil, err
	}
	roots, err := signers.ReadRoots(file)
	if err != nil {
		return nil, cliout.Refusedf("%w; nothing was changed", err)
	}
	if err = n.AddSignerRoots(r.Context(), roots); errors.Is(err, signers.ErrTooLarge) {
		return nil, cliout.Refusedf("%w; nothing was changed", err)
	}
	for i := 0; i < len(roots) && err == nil; i++ {
		err = staff.Record(r.Context(), n.Hub, staff.Entry{Who: staff.Console, What: "signers.add", About: signers.AuditLabel(roots[i])})
	}
	if err != nil {
		return nil, err
	}
	return n.listSigners(r)
}

func (n *Node) removeSigner(r *http.Request) (any, error) {
	removed, err := n.RemoveSignerRoot(r.Context(), r.URL.Query().Get("fingerprint"))
	if errors.Is(err, hub.ErrUnknownRoot) {
		return nil, cliout.Usagef("%v", err)
	}
	if err == nil {
		err = staff.Record(r.Context(), n.Hub, staff.Entry{Who: staff.Console, What: "signers.remove", About: signers.AuditLabel(removed)})
	}
	if err != nil {
		return nil, err
	}
	return n.listSigners(r)
}
