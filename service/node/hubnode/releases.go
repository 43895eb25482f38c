package hubnode

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance/lib/hint"
	"tramxa/localui/hubpages"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/update"
)

// maxBundle is the maximum size of an uploaded bundle, which holds binaries for every platform
// and root file system images.
const maxBundle = 4 << 30

func releaseRoutes(mux *http.ServeMux, h *hub.Hub) {
	handle := limitedRoutes(mux, maxBundle, func(err error) error { return releaseError(h, err) })
	handle("GET /v1/releases", control.JSONHandler(func(*http.Request) (any, error) { return h.Releases() }))
	handle("POST /v1/releases", func(w http.ResponseWriter, r *http.Request) error {
		q := r.URL.Query()
		c, err := h.PublishFrom(r.Context(), r.Body, q.Get("by"), q.Get("insist") == "true")
		if err != nil {
			return err
		}
		return cliout.WriteJSON(w, map[string]any{"release": c.Sequence, "version": c.Version, "parts": len(c.Parts), "ring": fsm.RingOne})
	})
	handle("POST /v1/releases/ring", func(w http.ResponseWriter, r *http.Request) error { return setRing(h, w, r) })
}

func setRing(h *hub.Hub, w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	sequence, err := strconv.ParseUint(q.Get("release"), 10, 60)
	if err != nil {
		return hint.Wrap(cliout.Usagef("the release must be given by its number"), "'tramxa hub release list' shows them")
	}
	word := q.Get("ring")
	switch word {
	case "resume":
		err = h.ResumeRelease(r.Context(), sequence, q.Get("by"))
	case "stop":
		err = h.SetRing(r.Context(), sequence, fsm.RingStop, q.Get("by"), q.Get("reason"))
	case "1", "2", "3":
		err = h.SetRing(r.Context(), sequence, fsm.Ring(word[0]-'0'), q.Get("by"), "")
	default:
		return cliout.Usagef("the ring must be 1, 2 or 3, or stop to halt the rollout")
	}
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, map[string]any{"release": sequence, "ring": word})
}

// releaseError adds a hint or exit code to errors of 'hub release'.
func releaseError(h *hub.Hub, err error) error {
	switch {
	case errors.Is(err, hub.ErrOldPeer):
		return hint.Wrap(err, "update that node first; --insist publishes anyway, and a node with an older version then stops until it is updated")
	case errors.Is(err, hub.ErrNoSpace):
		return hint.Wrap(err, "make room on the disk of this node; a release is removed automatically once two newer ones have replaced it everywhere")
	case errors.Is(err, hub.ErrPartMismatch):
		return &cliout.ExitError{Code: cliout.ExitRefused, Err: hint.Wrap(err, "the bundle was damaged in transit: copy it again")}
	case errors.Is(err, update.ErrFormat), errors.Is(err, update.ErrUnsigned), errors.Is(err, update.ErrDevelopment):
		return &cliout.ExitError{Err: err, Code: cliout.ExitRefused}
	}
	return hubError(h, err)
}

// OpenBundle verifies a release bundle with the keys built into this binary.
func OpenBundle(r io.ReaderAt, size int64) (*hub.Bundle, error) {
	trust, err := update.BuiltInTrust()
	if err != nil {
		return nil, err
	}
	return BundleVerifier(trust)(r, size)
}

// BundleVerifier returns a hub.BundleVerifier that accepts the bundles signed by the keys in trust.
func BundleVerifier(trust update.Trust) hub.BundleVerifier {
	return func(r io.ReaderAt, size int64) (*hub.Bundle, error) {
		b, err := update.OpenBundle(r, size, trust)
		if err != nil {
			return nil, err
		}
		out := &hub.Bundle{Sequence: b.Sequence, MinFrom: b.MinFrom, Version: b.Version, Manifest: b.ManifestBytes(), Signatures: b.SignatureBytes()}
		for _, p := range b.Parts() {
			out.Parts = append(out.Parts, hub.BundlePart{
				ReleasePart: fsm.ReleasePart{Hash: p.SHA256, Size: p.Size, System: p.System, From: p.From},
				Open: func() (io.ReadCloser, error) {
					part, err := b.OpenPart(p.SHA256)
					return io.NopCloser(part), err
				},
			})
		}
		return out, nil
	}
}

// ReleaseAdapter lets the pages list releases and set their rings. It implements hubpages.Releases.
type ReleaseAdapter struct{ N *Node }

func (s ReleaseAdapter) List(context.Context) ([]hub.ReleaseStatus, error) { return s.N.Releases() }

func (s ReleaseAdapter) SetRing(ctx context.Context, sequence uint64, ring int, by string) error {
	err := s.N.SetRing(ctx, sequence, fsm.Ring(ring), by, "")
	if errors.Is(err, hub.ErrNotLeader) {
		err = hubpages.ErrNotLeader
	}
	return err
}
