package hub

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/fsm"
	"tramxa/replication/identity"
	"tramxa/replication/link"
)

// revocationLevel is the first data level at which no node can return to a release that ignores revocations.
const revocationLevel = 7

var errRevocationLevel = fmt.Errorf("%w: revoking a node needs data level 7; run 'tramxa hub finalize' first", ErrRefused)

var _ link.RevocationStore = (*Hub)(nil)

// Revocations returns the revocations in the replicated state.
func (h *Hub) Revocations() (identity.Revocations, error) {
	doc, err := downlink.Revocations.Collection.Read(h, StationDocumentKey)
	return doc.Value, err
}

// IsMember reports whether the named node belongs to the hub or is being added.
func (h *Hub) IsMember(id string) bool {
	if len(h.configuration()) == 0 { // this node has not joined yet
		_, ok := h.members.peer(id)
		return ok
	}
	_, err := h.server(id)
	return err == nil
}

// HasSeen reports whether this node has ever exchanged raft traffic with the named one.
func (h *Hub) HasSeen(id string) bool { return h.seen.knows(id) }

// checkRevokedPeers returns an error if d, a document of a backup, revokes one of peers. Stations would refuse that node.
func checkRevokedPeers(d fsm.Document, peers []Peer) error {
	var revoked identity.Revocations
	if d.Name == link.RevocationsDocument.Name+"/"+StationDocumentKey {
		_ = json.Unmarshal(d.Body, &revoked) // a damaged list must not prevent restoring the records
	}
	for _, p := range peers {
		if revoked.Has(p.ID) {
			return fmt.Errorf("the name %s is revoked; choose one that no node has had", p.ID)
		}
	}
	return nil
}

// AddRevocations stores those of list that the hub's CA has signed. If any is new, it commits also with them.
func (h *Hub) AddRevocations(ctx context.Context, list identity.Revocations, also ...docstore.Edit) error {
	have, err := h.Revocations()
	if list = list.Without(have).Of(h.o.Node.Pin); err != nil || len(list) == 0 {
		return err
	}
	if levels, err := h.Levels(); err != nil || levels.InForce < revocationLevel {
		return cmp.Or(err, errRevocationLevel)
	}
	h.CatchUp(ctx)
	if err := h.signAgain(ctx, list); err != nil {
		return err
	}
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		doc, err := downlink.Revocations.Collection.Get(v, StationDocumentKey)
		if err != nil || len(list.Without(doc.Value)) == 0 {
			return nil, err
		}
		doc.Value = doc.Value.Union(list)
		return append([]docstore.Edit{downlink.Revocations.Collection.Put(doc)}, also...), nil
	})
}

// signAgain replaces the revoked nodes' signatures in the stored documents. Each document has its own
// commit, because a commit's size is limited.
func (h *Hub) signAgain(ctx context.Context, revoked identity.Revocations) error {
	var keys []string
	err := h.View(func(v *fsm.View) error {
		docs, err := downlink.Orders.Collection.List(v, docstore.Range{})
		for _, doc := range docs {
			if len(doc.Value.Requests) > 0 {
				keys = append(keys, doc.Key)
			}
		}
		return err
	})
	for i := 0; i < len(keys) && err == nil; i++ {
		err = docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) { return h.signRequestsAgain(v, keys[i], revoked) })
	}
	if err != nil {
		return err
	}
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		doc, err := downlink.Addresses.Collection.Get(v, StationDocumentKey)
		if err != nil || !revoked.HasSigner(doc.Value.Signature) {
			return nil, err
		}
		doc.Value.Serial++ // a station replaces its copy only for a higher serial
		err = h.SignAddresses(&doc.Value)
		return []docstore.Edit{downlink.Addresses.Collection.Put(doc)}, err
	})
}

func (h *Hub) signRequestsAgain(v *fsm.View, key string, revoked identity.Revocations) (edits []docstore.Edit, err error) {
	station, err1 := strconv.ParseUint(key, 10, 32)
	doc, err2 := downlink.Orders.Collection.Get(v, key)
	err = cmp.Or(err1, err2)
	for i, r := range doc.Value.Requests {
		if err == nil && revoked.HasSigner(r.Signature) {
			doc.Value.Requests[i].Signature, err = h.SignRequest(r.Statement(journal.Station(station)))
			edits = []docstore.Edit{downlink.Orders.Collection.Put(doc)}
		}
	}
	return edits, err
}

// StoreRevocations implements link.RevocationStore.
func (h *Hub) StoreRevocations(ctx context.Context, p link.Peer, content []byte) error {
	var list identity.Revocations
	if len(content) > link.MaxDocument || json.Unmarshal(content, &list) != nil {
		return fmt.Errorf("%w: invalid list of revocations", link.ErrProtocol)
	}
	if err := h.CheckPeer(p); err != nil {
		return err
	}
	if err := h.AddRevocations(ctx, list); err != nil { // the rest of a courier file is still imported
		return fmt.Errorf("%w: %v", errNotStored, err)
	}
	return nil
}
