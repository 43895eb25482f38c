package hubpages

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
	"tramxa/replication/province/opendata"
)

type openDataBody struct {
	Editions   []opendata.Edition
	Year       string
	Incomplete bool
}

func (h *hubPages) openDataPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.openDataShow(w, r, v, nil)
}

func (h *hubPages) openDataShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, wrong error) error {
	o := h.o.Sharing.Office
	list, err := opendata.Editions(o.Hub)
	b := openDataBody{list, cmp.Or(r.PostForm.Get("year"), strconv.Itoa(int(o.Today().Year)-1)), r.PostForm.Has("incomplete")}
	return h.showSharing(w, r, v, "sharing-open", "open.title", b, cmp.Or(err, wrong))
}

func (h *hubPages) openDataPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) (err error) {
	o, by := h.o.Sharing.Office, actorOf(r, v).Login
	year, _ := strconv.Atoi(strings.TrimSpace(r.PostForm.Get("year"))) // 0 is rejected below
	switch r.PostForm.Get("do") {
	case "publish":
		_, err = opendata.Publish(r.Context(), o, by, year, r.PostForm.Has("incomplete"))
	case "withdraw":
		err = opendata.Withdraw(r.Context(), o, by, year)
	default:
		var csv []byte
		if _, csv, err = opendata.Preview(r.Context(), o, year); err == nil {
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
