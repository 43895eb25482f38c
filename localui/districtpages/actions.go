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
	"tramxa/replication/district"
)

// hubTimeout is how long a page waits for the hub. It is below the HTTP server's read timeout.
const hubTimeout = 20 * time.Second

// send forwards the waiting files now. If that takes long, it continues in the background.
func (p *pages) send(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	ctx, cancel := context.WithTimeout(r.Context(), hubTimeout)
	defer cancel()
	err := p.o.Server.Sync(ctx)
	switch {
	case ctx.Err() != nil:
		p.o.Server.Wake()
		return p.showStatus(w, r, v, message{Done: v.Text("relay.sending")})
	case err != nil:
		return p.showStatus(w, r, v, message{Failed: v.Text("relay.not_sent", "why", v.ErrorMessage(err))})
	}
	return p.showStatus(w, r, v, message{Done: v.Text("relay.sent")})
}

// attach writes an action to the audit log and makes the response a download. Its name ends in suffix.
func (p *pages) attach(w http.ResponseWriter, r *http.Request, v *localui.Visit, action, suffix string) error {
	name := fmt.Sprintf("khu-vuc-%d-%s%s", p.o.Server.Identity().District, p.o.Tier.Now().In(clock.Country).Format("20060102-1504"), suffix)
	if err := p.Record(r, v, action, name); err != nil {
		return err
	}
	localui.SetAttachment(w, "application/octet-stream", name)
	return nil
}

func (p *pages) exportBundle(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if err := p.attach(w, r, v, "district.export", district.BundleExtension); err != nil {
		return err
	}
	_, err := p.o.Server.ExportBundle(w)
	return err
}

func (p *pages) importBundle(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	_, file, err := localui.ReadUpload(r)
	if err != nil {
		return err
	}
	if file == nil {
		return p.showStatus(w, r, v, message{Failed: v.Text("courier.none")})
	}
	confirmed, err := p.o.Server.ImportBundle(bytes.NewReader(file))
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
	err := p.o.Server.EachRefused(func(name string, content []byte) error {
		f, err := archive.CreateHeader(&zip.FileHeader{Name: name, Modified: p.o.Tier.Now()})
		if err == nil {
			_, err = f.Write(content)
		}
		return err
	})
	if err := errors.Join(err, archive.Close()); err != nil {
		return err
	}
	if err := p.attach(w, r, v, "district.export", "-bi-tu-choi.zip"); err != nil {
		return err
	}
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
	if err := p.Record(r, v, "district.discard", strconv.FormatUint(station, 10)); err != nil {
		return err
	}
	n := p.o.Server.DiscardRefused(journal.Station(station))
	return p.showStatus(w, r, v, message{Done: v.Text("relay.discarded", "n", v.Num(n))})
}

func (p *pages) exportKey(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b, err := p.o.Server.Credentials()
	if err == nil {
		err = p.attach(w, r, v, "district.key", ".key")
	}
	if err == nil {
		_, err = w.Write(b)
	}
	return err
}

func (p *pages) rejoin(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	ctx, cancel := context.WithTimeout(r.Context(), hubTimeout)
	defer cancel()
	if err := p.o.Rejoin(ctx, r.PostForm.Get("code"), r.PostForm.Get("hub")); err != nil {
		return p.showStatus(w, r, v, message{Failed: v.ErrorMessage(err)})
	}
	r.PostForm = nil
	w.Header().Set("Refresh", "5; url="+statusPath)
	return p.showStatus(w, r, v, message{Done: v.Text("relay.rejoined")})
}
