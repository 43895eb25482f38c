package linktest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"slices"
	"sync"

	"tramxa/replication/link"
)

// Releases is a link.Releases and link.Province in memory with at most one release. The zero value
// offers nothing.
type Releases struct {
	// Fault, if not nil, is called before each request, which fails with its error. Set it
	// before the first request.
	Fault func() error

	mu        sync.Mutex
	offer     *link.Offer
	files     map[link.Hash][]byte
	asked     []link.UpdateQuery
	circulars [][]byte
	reports   []link.UpdateReport
}

// Publish offers a release whose files have the given contents, all for one platform.
func (r *Releases) Publish(sequence uint64, system string, parts ...[]byte) *link.Offer {
	r.mu.Lock()
	defer r.mu.Unlock()
	o := &link.Offer{Sequence: sequence, Version: "test", Manifest: []byte("manifest"), Signatures: []byte("signatures")}
	r.files = map[link.Hash][]byte{}
	for _, p := range parts {
		h := link.Hash(sha256.Sum256(p))
		r.files[h] = p
		o.Parts = append(o.Parts, link.OfferedPart{SHA256: h, Size: int64(len(p)), System: system})
	}
	r.offer = o
	return o
}

// Corrupt replaces the content served for the release file with hash h.
func (r *Releases) Corrupt(h link.Hash, content []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.files[h] = content
}

// Queries returns the update queries received so far.
func (r *Releases) Queries() []link.UpdateQuery {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append([]link.UpdateQuery(nil), r.asked...)
}

// Reports returns the update reports received so far.
func (r *Releases) Reports() []link.UpdateReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append([]link.UpdateReport(nil), r.reports...)
}

func (r *Releases) fault() error {
	if r.Fault != nil {
		return r.Fault()
	}
	return nil
}

// OfferRelease returns the release if the station runs an older one.
func (r *Releases) OfferRelease(_ context.Context, _ link.Peer, a link.UpdateQuery) (*link.Offer, error) {
	if err := r.fault(); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.asked = append(r.asked, a)
	if r.offer == nil || a.Sequence >= r.offer.Sequence {
		return nil, nil
	}
	return r.offer, nil
}

// OpenReleasePart opens a file of the published release.
func (r *Releases) OpenReleasePart(_ context.Context, _ link.Peer, h link.Hash) (io.ReadSeekCloser, error) {
	if err := r.fault(); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	b, ok := r.files[h]
	if !ok {
		return nil, link.ErrNoPart
	}
	return content{bytes.NewReader(b)}, nil
}

// AddCircular publishes a circular.
func (r *Releases) AddCircular(file []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.circulars = append(r.circulars, file)
}

// Circular returns the first circular that is not in have.
func (r *Releases) Circular(_ context.Context, _ link.Peer, have []link.Hash) ([]byte, error) {
	if err := r.fault(); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, file := range r.circulars {
		if !slices.Contains(have, link.Hash(sha256.Sum256(file))) {
			return file, nil
		}
	}
	return nil, nil
}

// SignerRootsFor returns an empty list of root certificates.
func (r *Releases) SignerRootsFor(context.Context, link.Peer) ([]byte, error) { return nil, r.fault() }

// SubmitReport records a station's update report.
func (r *Releases) SubmitReport(_ context.Context, _ link.Peer, rep link.UpdateReport) error {
	if err := r.fault(); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reports = append(r.reports, rep)
	return nil
}

type content struct{ *bytes.Reader }

func (content) Close() error { return nil }
