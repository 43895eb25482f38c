package station

import (
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/vitalcert"
	"tramxa/appliance/lib/hint"
	"tramxa/localui"
	"tramxa/localui/vitalforms"
	"tramxa/service/node/cliout"
)

// CertificatesRequest holds the birth and death certificates to read, and the IDs of those to confirm.
type CertificatesRequest struct {
	Papers           []vitalcert.Certificate
	Confirm          []string // certificate IDs
	As, Reason, Lang string
}

func (n *Node) handleVital(w http.ResponseWriter, r *http.Request) error {
	var q CertificatesRequest
	if err := json.NewDecoder(io.LimitReader(r.Body, vitalcert.MaxFile)).Decode(&q); err != nil {
		return err
	}
	user, err1 := n.actor(r.Context(), q.As)
	locales, err2 := localui.LoadLocales()
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	c := vitalforms.Clerk{Localizer: localui.Localizer{Locale: locales[q.Lang], Lang: q.Lang}, View: n.View, Registrar: n.Registrar(), User: user, Today: n.Status().Today, Roots: n.SignerRoots()}
	acts := make([]vitalforms.Proposal, len(q.Papers))
	err := n.logAccess(r.Context(), user, access.KindList, 0)
	for i := 0; i < len(acts) && err == nil; i++ {
		if p := q.Papers[i]; slices.Contains(q.Confirm, p.ID()) {
			acts[i], err = c.Confirm(r.Context(), p, q.Reason)
		} else {
			acts[i], err = c.Preview(r.Context(), p)
		}
	}
	if err != nil {
		return hint.Wrap(err, "it can be run again: nothing is written twice")
	}
	return cliout.WriteJSON(w, acts)
}
