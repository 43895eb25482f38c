package station

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"path/filepath"
	"slices"

	"tramxa/appliance/lib/vfs"
	"tramxa/replication/courier"
	"tramxa/replication/link"
)

// extras implements spoke.Extras. It does through courier files what a connected station does
// with HTTP requests.
type extras struct{ *Node }

func (n extras) Export(ctx context.Context) (q courier.Query, requests []courier.Request, err error) {
	for _, d := range link.Documents {
		q.AddDocument(d, n.documents().get(d).Of)
	}
	q.SignerRoots = link.DocumentVersion(n.signerRoots().DER())
	if q.Circulars, err = (circulars{n.Node}).known(ctx); err != nil {
		return q, nil, err
	}
	q.Circulars = q.Circulars[:min(len(q.Circulars), link.MaxHave)]
	if sealed, at := n.sealedKeys(); sealed != nil && at == nil {
		requests = append(requests, courier.Request{Op: courier.StoreKeys, Data: sealed})
	}
	requests = append(requests, n.updateRequests(&q)...)
	if m, err := n.phones(); err == nil && n.unmatchedMoves() != nil {
		q.Mail, q.After = true, m.post.Phones().Mailbox().After
		requests = append(requests, m.queued(ctx)...)
	}
	return q, requests, nil
}

// Import applies the parts of a reply independently, so that one failure does not hold back the others.
func (n extras) Import(ctx context.Context, w link.Welcome, a *courier.Reply, current bool) error {
	errs := []error{n.importKeys(w, a, current), n.importUpdates(w, a, current)}
	if m, err := n.phones(); err == nil && n.unmatchedMoves() != nil {
		errs = append(errs, m.importReply(ctx, a, current))
	}
	if n.Config.HubPin == "" { // nothing can be verified
		return errors.Join(errs...)
	}
	if a.NewSignerRoots && current {
		errs = append(errs, n.storeSignerRoots(a.SignerRoots))
	}
	for _, file := range a.Circulars {
		errs = append(errs, circulars{n.Node}.add(ctx, file))
	}
	return errors.Join(errs...)
}

// importKeys records whether the hub has the encrypted keys.
func (n extras) importKeys(w link.Welcome, a *courier.Reply, current bool) error {
	n.enrollment.mu.Lock()
	defer n.enrollment.mu.Unlock()
	sealed, at := n.sealedKeys()
	if slices.Contains(a.Results, courier.Result{ID: courier.Request{Op: courier.StoreKeys, Data: sealed}.ID()}) && current {
		sum := sha256.Sum256(sealed)
		return vfs.WriteFileAtomic(vfs.OS, filepath.Join(n.Dir, depositFile), append(sum[:], w.Incarnation[:]...), 0o600)
	}
	if at != nil && current && !bytes.Equal(at, w.Incarnation[:]) {
		n.hubLost()
	}
	return nil
}
