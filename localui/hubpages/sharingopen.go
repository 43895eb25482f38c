package hubpages

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/sharesite"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/submissions"
)

type openDataBody struct {
	Editions   []opendata.Edition
	Year       string               // the chosen period
	Periods    []localui.OptionView // those that have ended and are not published; nil at the nation
	Incomplete bool
	Due        []localui.Link // signed periods whose figures have changed
	Reissued   map[string]int // the latest edition of each period that was published from an earlier one
}

// A publisher publishes the open data of a province or of the nation.
type publisher interface {
	Preview(ctx context.Context, m report.Months) (opendata.Edition, []byte, error)
	Publish(ctx context.Context, by string, m report.Months, incomplete bool) (opendata.Edition, error)
	Withdraw(ctx context.Context, by string, m report.Months) error
}

type provincePublisher struct{ office agency.Service }

func (p provincePublisher) Preview(ctx context.Context, m report.Months) (opendata.Edition, []byte, error) {
	return opendata.Preview(ctx, p.office, m)
}

func (p provincePublisher) Publish(ctx context.Context, by string, m report.Months, incomplete bool) (opendata.Edition, error) {
	return opendata.Publish(ctx, p.office, by, m, incomplete)
}

func (p provincePublisher) Withdraw(ctx context.Context, by string, m report.Months) error {
	return opendata.Withdraw(ctx, p.office, by, m)
}

// addNationalOpenData adds the page that publishes the nation's open data, and the public pages that serve them.
func (h *hubPages) addNationalOpenData() {
	h.nation = &opendata.Nation{Store: h.store, Scopes: h.scopes, Now: h.o.Now}
	h.o.Sharing.Public = func() string { return "" }
	h.handle("GET "+openDataPath, seeWork, h.openDataPage)
	h.handle("POST "+openDataPath, manage, h.openDataPost)
	h.Mux.Handle("GET "+sharesite.Path, sharesite.NewOpenData(h.store, h.Renderer, h.Log))
}

func (h *hubPages) openData(r *http.Request) publisher {
	office := h.sharedBy(r)
	if h.nation != nil {
		nation := *h.nation
		nation.Editions = office.Editions
		return &nation
	}
	return provincePublisher{office}
}

func (h *hubPages) openDataPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.openDataShow(w, r, v, nil)
}

func (h *hubPages) openDataShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, wrong error) error {
	list, err := opendata.Editions(h.store)
	today := submissions.VietnamDate(h.o.Now())
	b := openDataBody{Editions: list, Year: r.PostForm.Get("year"), Incomplete: r.PostForm.Has("incomplete")}
	if h.nation != nil {
		b.Year = cmp.Or(b.Year, strconv.Itoa(int(today.Year)-1))
	} else {
		b.Periods = slices.DeleteFunc(sharesite.Periods(v.Localizer, today), func(o localui.OptionView) bool {
			return slices.ContainsFunc(list, func(e opendata.Edition) bool { return e.Key() == o.Value })
		})
	}
	if err == nil {
		err = h.addOutdated(r.Context(), v.Localizer, &b)
	}
	return h.showSharing(w, r, v, "sharing-open", "open.title", b, cmp.Or(err, wrong))
}

// addOutdated sets b.Reissued and b.Due. Each period costs a sum, so b.Due has only those that overlap the last four months.
func (h *hubPages) addOutdated(ctx context.Context, w localui.Localizer, b *openDataBody) (err error) {
	b.Reissued = make(map[string]int)
	for _, e := range b.Editions {
		signed, err := editions.Office{Store: h.store}.Of(e.Months())
		if err != nil {
			return err
		}
		if e.Signed != 0 && len(signed) > e.Signed {
			b.Reissued[e.Key()] = len(signed)
		}
	}
	now := h.currentMonth()
	b.Due, err = h.dueEditions(ctx, w, report.Months{From: now - 4, To: now}, report.Months{})
	return err
}

func (h *hubPages) openDataPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	o, by := h.openData(r), actorOf(r, v).Login
	m, err := opendata.ParsePeriod(r.PostForm.Get("year"))
	if err != nil {
		return h.openDataShow(w, r, v, err)
	}
	switch r.PostForm.Get("do") {
	case "publish":
		_, err = o.Publish(r.Context(), by, m, r.PostForm.Has("incomplete"))
	case "withdraw":
		err = o.Withdraw(r.Context(), by, m)
	default:
		var csv []byte
		if _, csv, err = o.Preview(r.Context(), m); err == nil {
			localui.SetAttachment(w, tablewriter.ContentType("csv"), "xem-truoc-dan-so-"+m.String()+".csv")
			_, err = w.Write(csv)
			return err
		}
	}
	if err != nil {
		return h.openDataShow(w, r, v, err)
	}
	return localui.Redirect(w, r, openDataPath+"?xong=1")
}
