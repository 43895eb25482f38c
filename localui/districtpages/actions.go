package districtpages

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/localui"
	"tramxa/localui/netview"
	"tramxa/replication/district"
	"tramxa/replication/netcheck"
)

// hubTimeout is how long a page waits for the hub. It is below the HTTP server's read timeout.
const hubTimeout = 20 * time.Second

// send forwards the waiting files now. If that takes long, it continues in the background.
func (p *pages) send(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	ctx, cancel := context.WithTimeout(r.Context(), hubTimeout)
	defer cancel()
	err := p.o.Relay.Sync(ctx, p.Actor(r, v))
	switch {
	case ctx.Err() != nil:
		p.o.Relay.Server.Wake()
		return p.showStatus(w, r, v, message{Done: v.Text("relay.sending")})
	case err != nil:
		return p.showStatus(w, r, v, message{Failed: v.Text("relay.not_sent", "why", v.ErrorMessage(err))})
	}
	return p.showStatus(w, r, v, message{Done: v.Text("relay.sent")})
}

func (p *pages) connection(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return netview.Page{Parent: statusPath, Check: p.o.CheckConnection, MaySet: true, Show: p.Show,
		Proxy:    func() netcheck.ProxySetting { return netcheck.LoadProxy(p.o.Dir) },
		SetProxy: func(s netcheck.ProxySetting) error { return p.o.Relay.SetProxy(r.Context(), p.Actor(r, v), p.o.Dir, s) }}.Serve(w, r, v)
}

// attach makes the response a download whose name ends in suffix.
func (p *pages) attach(w http.ResponseWriter, suffix string) {
	name := fmt.Sprintf("khu-vuc-%d-%s%s", p.o.Relay.Server.Identity().District, p.o.Tier.Now().In(clock.Country).Format("20060102-1504"), suffix)
	localui.SetAttachment(w, "application/octet-stream", name)
}

func (p *pages) exportBundle(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	p.attach(w, district.BundleExtension)
	return p.o.Relay.ExportBundle(r.Context(), p.Actor(r, v), w)
}

func (p *pages) importBundle(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	_, file, err := localui.ReadUpload(r)
	if err != nil {
		return err
	}
	if file == nil {
		return p.showStatus(w, r, v, message{Failed: v.Text("courier.none")})
	}
	confirmed, err := p.o.Relay.ImportBundle(r.Context(), p.Actor(r, v), bytes.NewReader(file))
	if err != nil {
		p.Log.Warn("cannot import the province's bundle", "error", err)
		return p.showStatus(w, r, v, message{Failed: v.ErrorMessage(err)})
	}
	if confirmed == 0 {
		return p.showStatus(w, r, v, message{Done: v.Text("relay.imported_nothing")})
	}
	return p.showStatus(w, r, v, message{Done: v.Text("relay.imported", "n", v.Num(confirmed))})
}

// exportRefused sends the files that the province has refused as a zip archive.
func (p *pages) exportRefused(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b bytes.Buffer // a slow browser must not block the spool
	archive := zip.NewWriter(&b)
	err := p.o.Relay.ExportRefused(r.Context(), p.Actor(r, v), func(name string, content []byte) error {
		f, err := archive.CreateHeader(&zip.FileHeader{Name: name, Modified: p.o.Tier.Now()})
		if err == nil {
			_, err = f.Write(content)
		}
		return err
	})
	if err := errors.Join(err, archive.Close()); err != nil {
		return err
	}
	p.attach(w, "-bi-tu-choi.zip")
	_, err = b.WriteTo(w)
	return err
}

func (p *pages) discardRefused(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	station, err := strconv.ParseUint(r.PostForm.Get("tram"), 10, 32)
	if err != nil {
		return localui.ErrBadInput
	}
	if r.PostForm.Get("chac") == "" {
		return p.showStatus(w, r, v, message{Failed: v.Text("relay.discard_unsure")})
	}
	n, err := p.o.Relay.DiscardRefused(r.Context(), p.Actor(r, v), journal.Station(station))
	if err != nil {
		return err
	}
	return p.showStatus(w, r, v, message{Done: v.Text("relay.discarded", "n", v.Num(n))})
}

func (p *pages) exportKey(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b, err := p.o.Relay.Key(r.Context(), p.Actor(r, v))
	if err == nil {
		p.attach(w, ".key")
		_, err = w.Write(b)
	}
	return err
}

func (p *pages) rejoin(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	ctx, cancel := context.WithTimeout(r.Context(), hubTimeout)
	defer cancel()
	if err := p.o.Rejoin(ctx, p.Actor(r, v), r.PostForm.Get("code"), r.PostForm.Get("hub")); err != nil {
		return p.showStatus(w, r, v, message{Failed: v.ErrorMessage(err)})
	}
	r.PostForm = nil
	w.Header().Set("Refresh", "5; url="+statusPath)
	return p.showStatus(w, r, v, message{Done: v.Text("relay.rejoined")})
}
