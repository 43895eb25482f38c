package localui_test

import (
	"bytes"
	"context"
	"mime/multipart"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/localui/stationpages"
)

// withLists lets lists be handed in.
func withLists(w *world, o *stationpages.Options) {
	w.t.Helper()
	d, err := cryptfile.Open(filepath.Join(w.t.TempDir(), "drawer"), bytes.Repeat([]byte{3}, 32), nil)
	if err != nil {
		w.t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	w.cut = stop
	var works sync.WaitGroup
	w.t.Cleanup(func() { stop(); works.Wait() })
	o.Lists = &stationpages.ListOptions{Drawer: d, Memory: &importer.Memory{Dir: w.t.TempDir()}, Work: func(_ string, fn func(context.Context)) error {
		works.Go(func() { fn(ctx) })
		return nil
	}, Import: func() importer.Options {
		return importer.Options{Registrar: w.station.Registrar(), Store: w.station.Store(), Unit: 23764}
	}}
}

// send hands a file in and waits until the page tells what became of it.
func (b *browser) send(at, name, text string) answer {
	b.w.t.Helper()
	return b.settled(b.hand(at+"/tep", name, text))
}

// hand sends a file as a form does; one without a name is none.
func (b *browser) hand(at, name, text string) answer {
	b.w.t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	part, err := form.CreateFormFile("tep", name)
	if err == nil {
		_, err = part.Write([]byte(text))
	}
	if err == nil {
		err = form.Close()
	}
	if err != nil {
		b.w.t.Fatal(err)
	}
	req, err := http.NewRequest(http.MethodPost, b.w.server.URL+at, &body)
	if err != nil {
		b.w.t.Fatal(err)
	}
	req.Header.Set("Content-Type", form.FormDataContentType())
	return b.do(req)
}

// settled follows a page that shows itself again until the work has ended.
func (b *browser) settled(a answer) answer {
	b.w.t.Helper()
	for end := time.Now().Add(2 * time.Minute); a.header.Get("Refresh") != ""; a = b.get(a.path) {
		if time.Now().After(end) {
			b.w.t.Fatalf("%s does not end:\n%s", a.path, a.text())
		}
		time.Sleep(20 * time.Millisecond)
	}
	return a
}
