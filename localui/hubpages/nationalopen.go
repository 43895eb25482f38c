package hubpages

import (
	"context"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/localui/sharesite"
	"tramxa/replication/province/opendata"
)

// addNationalOpenData adds the page that publishes the nation's open data, and the public pages that serve them.
func (h *hubPages) addNationalOpenData() {
	h.nation = &opendata.Nation{Store: h.store, Scopes: h.scopes, Now: h.o.Now}
	h.o.Sharing.Public = func() string { return "" }
	h.handle("GET "+openDataPath, seeWork, h.openDataPage)
	h.handle("POST "+openDataPath, manage, h.openDataPost)
	h.addToMenu(openDataPath, "open.title", seeWork)
	h.Mux.Handle("GET "+sharesite.Path, sharesite.NewOpenData(h.store, h.Renderer, h.Log))
}

// Warm precomputes what the nation's yearbooks must hide, until ctx is canceled. Without it, the first
// yearbook of a day waits while every commune's summaries are read. At a district it returns at once.
func (t *Tier) Warm(ctx context.Context) {
	const first, every = 10 * time.Second, 10 * time.Minute
	for wait := first; t.h.nation != nil && ctxtime.Sleep(ctx, wait); wait = every {
		if err := t.h.nation.Warm(ctx); err != nil && ctx.Err() == nil {
			t.Log.Debug("cannot precompute the disclosure rule", "error", err)
		}
	}
}
