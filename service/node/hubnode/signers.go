package hubnode

import (
	"errors"
	"io"
	"net/http"

	"tramxa/appliance/exchange/signers"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
)

// openSigners serves 'hub signers'. Each request returns the resulting list.
func (n *Node) openSigners(w *components) {
	w.handle("GET /v1/signers", n.listSigners)
	w.handle("POST /v1/signers", n.addSigners)
	w.handle("DELETE /v1/signers", n.removeSigner)
}

func (n *Node) listSigners(w http.ResponseWriter, _ *http.Request) error {
	roots, err := n.SignerRoots()
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, roots.List())
}

func (n *Node) addSigners(w http.ResponseWriter, r *http.Request) error {
	file, err := io.ReadAll(io.LimitReader(r.Body, signers.MaxRoots+1))
	if err != nil {
		return err
	}
	roots, err := signers.ReadRoots(file)
	if err != nil {
		return cliout.Refusedf("%w; nothing was changed", err)
	}
	if err = n.AddSignerRoots(r.Context(), roots); errors.Is(err, signers.ErrTooLarge) {
		return cliout.Refusedf("%w; nothing was changed", err)
	}
	for i := 0; i < len(roots) && err == nil; i++ {
		err = staff.Record(r.Context(), n.Hub, staff.Entry{Who: staff.Console, What: "signers.add", About: signers.Label(roots[i])})
	}
	if err != nil {
		return err
	}
	return n.listSigners(w, r)
}

func (n *Node) removeSigner(w http.ResponseWriter, r *http.Request) error {
	removed, err := n.RemoveSignerRoot(r.Context(), r.URL.Query().Get("fingerprint"))
	if errors.Is(err, hub.ErrUnknownRoot) {
		return cliout.Usagef("%v", err)
	}
	if err == nil {
		err = staff.Record(r.Context(), n.Hub, staff.Entry{Who: staff.Console, What: "signers.remove", About: signers.Label(removed)})
	}
	if err != nil {
		return err
	}
	return n.listSigners(w, r)
}
