package link

import (
	"context"
	"net/http"
	"slices"
)

// serveFetch serves a read-only link. Such a link never becomes the station's active session,
// so it neither replaces another link nor is replaced. A fenced or unknown station is refused,
// because its disk may have been stolen.
func (h *Hub) serveFetch(w http.ResponseWriter, r *http.Request, hello Hello, welcome Welcome, session *session) {
	log := h.o.Log.With("station", uint32(hello.Station), "epoch", uint32(hello.Epoch))
	if slices.Contains(welcome.Capabilities, CapRevoked) {
		refuse(w, welcome)
		return
	}
	welcome.Capabilities = nil // these apply only to sending links
	if welcome.Status == StatusWelcome || welcome.Status == StatusRewound || welcome.Status == StatusForked {
		if h.o.Archive == nil {
			welcome.Status = StatusUpgrade
		} else {
			welcome.Capabilities = append([]string{CapFetch}, h.fileCapabilities(hello)...)
		}
	}
	if len(welcome.Capabilities) == 0 {
		log.Info("read-only link refused", "status", welcome.Status.String())
		refuse(w, welcome)
		return
	}
	ws, err := h.upgrader.Upgrade(w, r, welcome.headers())
	if err != nil {
		log.Info("upgrade failed", "error", err)
		return
	}
	log.Info("station downloads its records", "status", welcome.Status.String())
	session.ws = ws
	l, step := &hubLink{hub: h, hello: hello, session: session}, new(FetchServer)
	err = l.run(r.Context(), l.withFiles(r.Context(), true, func(b []byte) error {
		return l.runFetchEffects(r.Context(), step, step.Step(FetchEvent{Message: b}))
	}))
	log.Debug("read-only link ended", "error", err)
}

func (l *hubLink) runFetchEffects(ctx context.Context, step *FetchServer, effects []FetchEffect) error {
	for _, e := range effects {
		switch {
		case e.Err != nil:
			return e.Err
		case e.Lookup != nil:
			b, err := l.hub.o.Archive.ArchivedBatch(ctx, l.hello.Station, *e.Lookup)
			if err != nil {
				return err
			}
			if err := l.runFetchEffects(ctx, step, step.Step(FetchEvent{Found: true, Batch: b})); err != nil {
				return err
			}
		default:
			if err := l.write(e.Send); err != nil {
				return err
			}
		}
	}
	return nil
}
