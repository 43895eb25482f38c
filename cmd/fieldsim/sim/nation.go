package sim

import (
	"context"
	"errors"
	"io"
	"strings"

	"tramxa/appliance/lib/vfs"
	"tramxa/replication/nation"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/province/pgfeed"
	"tramxa/service/node/config"
	"tramxa/service/node/nationnode"
)

// A nationServer adds up the one province.
type nationServer struct {
	dir  string
	feed pgfeed.Target
}

// createNation does nothing unless PostgreSQL is installed.
func (w *world) createNation() {
	pg, err := pgtemp.Start(w.ctx, pgtemp.Options{Passwords: true, Settings: []string{"fsync=off"}})
	if errors.Is(err, pgtemp.ErrNotInstalled) {
		w.count("with a nation", skipped)
		return
	}
	check(err)
	w.count("with a nation", done)
	w.cleanup = append(w.cleanup, func() { _ = pg.Stop() })
	dir := w.newPath("nation")
	o := nationnode.InitOptions{InitOptions: nation.InitOptions{URL: pg.URL("postgres"), Provinces: []string{"52"}}}
	o.Configure = func(c *config.Nation) error { c.Page = "127.0.0.1:0"; return nil }
	must(nationnode.Init(w.ctx, dir, o))
	n := must(nationnode.Open(dir, nationnode.Options{Log: w.log, Now: w.now}))
	w.cleanup = append(w.cleanup, n.Close)
	check(n.Start(context.WithoutCancel(w.ctx), io.Discard))
	url := must(vfs.ReadFile(vfs.OS, nationnode.URLFile(dir, "52"), 4<<10))
	w.nation = &nationServer{dir, pgfeed.Target{URL: strings.TrimSpace(string(url)), Province: 52}}
}

// atNation runs the hub's feed, and then a command at the nation.
func (w *world) atNation(route string) []byte {
	w.atHub("POST /v1/feed/run", w.nation.feed)
	return w.insist(func() string { return w.nation.dir }, route, nil)
}
