package hubnode

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/province/acmecert"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
)

func (n *Node) openACME(w *components) {
	n.acme = acmecert.New(n.Hub, w.log.For("acme", n.Config.ID))
	w.run(n.acme.Run)
	w.handle("POST /v1/acme/{command}", n.controlACME)
}

// controlACME runs a command of 'hub acme'. Start and renew wait for the CA.
func (n *Node) controlACME(w http.ResponseWriter, r *http.Request) (err error) {
	switch command := r.PathValue("command"); command {
	case "status":
		return cliout.WriteJSON(w, n.acme.Status())
	case "start":
		var s acmecert.Settings
		if err := json.NewDecoder(io.LimitReader(r.Body, 128<<10)).Decode(&s); err != nil {
			return cliout.Usagef("the ACME settings are longer than 128 KB or not valid JSON")
		}
		err = n.acme.Start(r.Context(), staff.Console, s)
	case "renew":
		err = n.acme.Renew(r.Context(), staff.Console)
	case "stop":
		err = n.acme.Stop(r.Context(), staff.Console)
	default:
		return cliout.Usagef("this node does not know 'hub acme %s'", command)
	}
	switch {
	case errors.Is(err, acmecert.ErrInvalid):
		return cliout.Usagef("%v", err)
	case errors.Is(err, acmecert.ErrOff):
		return &cliout.ExitError{Code: cliout.ExitRefused, Err: hint.Wrap(err, "turn it on with 'tramxa hub acme start'")}
	case err != nil:
		return err
	}
	return cliout.WriteJSON(w, n.acme.Wait(r.Context()))
}
