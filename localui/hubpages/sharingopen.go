package hubpages

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/submissions"
)

type openDataBody struct {
	Editions   []opendata.Edition
	Year       string
	Incomplete bool
}

// A publisher publishes the open data of a province or of the nation.
type publisher interface {
	Preview(ctx context.Context, year int) (opendata.Edition, []byte, error)
	Publish(ctx context.Context, by string, year int, incomplete bool) (opendata.Edition, error)
	Withdraw(ctx context.Context, by string, year int) error
}

type provincePublisher struct{ office agency.Service }

func (p provincePublisher) Preview(ctx context.Context, year int) (opendata.Edition, []byte, error) {
	return opendata.Preview(ctx, p.office, year)
}

func (p provincePublisher) Publish(ctx context.Context, by string, year int, incomplete bool) (opendata.Edition, error) {
	return opendata.Publish(ctx, p.office, by, year, incomplete)
}

func (p provincePublisher) Withdraw(ctx context.Context, by string, year int) error {
	return opendata.Withdraw(ctx, p.office, by, year)
}

func (h *hubPages) openData() publisher {
	if h.nation != nil {
		return h.nation
	}
	return provincePublisher{h.o.Sharing.Office}
}

func (h *hubPages) openDataPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.openDataShow(w, r, v, nil)
}

func (h *hubPages) openDataShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, wrong error) error {
	list, err := opendata.Editions(h.store)
	b := openDataBody{list, cmp.Or(r.PostForm.Get("year"), strconv.Itoa(int(submissions.VietnamDate(h.o.Now()).Year)-1)), r.PostForm.Has("incomplete")}
	return h.showSharing(w, r, v, "sharing-open", "open.title", b, cmp.Or(err, wrong))
}

func (h *hubPages) openDataPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) (err error) {
	o, by := h.openData(), actorOf(r, v).Login
	year, _ := strconv.Atoi(strings.TrimSpace(r.PostForm.Get("year"))) // 0 is rejected below
	switch r.PostForm.Get("do") {
	case "publish":
		_, err = o.Publish(r.Context(), by, year, r.PostForm.Has("incomplete"))
	case "withdraw":
		err = o.Withdraw(r.Context(), by, year)
	default:
		var csv []byte
		if _, csv, err = o.Preview(r.Context(), year); err == nil {
			localui.SetAttachment(w, tablewriter.ContentType("csv"), "xem-truoc-dan-so-"+strconv.Itoa(year)+".csv")
			_, err = w.Write(csv)
			return err
		}
	}
	if err != nil {
		return h.openDataShow(w, r, v, err)
	}
	return localui.Redirect(w, r, openDataPath+"?xong=1")
}
