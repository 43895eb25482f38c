package station

import (
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"net/http"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/circular/adopt"
	"tramxa/appliance/rules"
	"tramxa/replication/identity"
	"tramxa/service/node/cliout"
)

// circulars fetches, previews and adopts the province's circulars, for the pages and the command line.
type circulars struct{ n *Node }

func (c circulars) Preview(ctx context.Context, file []byte) (change *adopt.Change, err error) {
	pin, err := identity.ParsePin(c.n.Config.HubPin)
	if err != nil {
		return nil, adopt.ErrNoProvince
	}
	today, _ := c.n.Clock().Today()
	err = c.n.View(ctx, func(v *register.View) error {
		change, err = adopt.Preview(v, file, ed25519.PublicKey(pin[:]), today)
		return err
	})
	return change, err
}

// Adopt records a signed circular in the journal, which puts it in force. key is the idempotency key.
func (c circulars) Adopt(ctx context.Context, actor uint32, key registrar.Key, file []byte) (*adopt.Change, error) {
	change, err := c.Preview(ctx, file)
	if err != nil {
		return nil, err
	}
	a, err := c.n.Registrar().Record(ctx, actor, registrar.Command{Key: key, Entries: []population.Entry{change.Entry()}})
	if err != nil {
		return nil, err
	}
	if a.Status != registrar.StatusRecorded {
		return nil, errors.New(rules.FindingText(a.Findings[0], "en"))
	}
	return change, c.n.View(ctx, circular.LoadCodes)
}

// handleCircular adopts a circular, unless a preview is requested, and returns its changes.
func (n *Node) handleCircular(w http.ResponseWriter, r *http.Request) error {
	file, err := io.ReadAll(io.LimitReader(r.Body, circular.MaxFile+1))
	if err != nil {
		return err
	}
	c := circulars{n}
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
