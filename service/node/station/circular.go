package station

import (
	"io"
	"net/http"

	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/circular/adopt"
	"tramxa/service/node/cliout"
)

// handleCircular adopts a circular, unless a preview is requested, and returns its changes.
func (n *Node) handleCircular(w http.ResponseWriter, r *http.Request) error {
	file, err := io.ReadAll(io.LimitReader(r.Body, circular.MaxFile+1))
	if err != nil {
		return err
	}
	c := n.Circulars()
	var change *adopt.Change
	if r.URL.Query().Get("preview") == "true" {
		change, err = c.Preview(r.Context(), file)
	} else {
		var actor uint32
		if actor, err = n.actor(r.Context(), r.URL.Query().Get("as")); err != nil {
			return err
		}
		change, err = c.Adopt(r.Context(), actor, registrar.Key{}, file)
	}
	if err != nil {
		return cliout.Refusedf("%w; nothing was changed", err)
	}
	return cliout.WriteJSON(w, change)
}
