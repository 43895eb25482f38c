package hubpages

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/tablereader"
	"tramxa/localui"
	"tramxa/replication/fsm"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// borderBody is the template data of the border changes page, including the submitted form.
type borderBody struct {
	Order     borders.Request
	Station   string
	Plan      *borders.Change          // preview of the order, awaiting confirmation
	Review    *tablereader.ListSummary // result of reading the household list
	Notes     []string                 // Review in the user's language
	Preview   localui.Preview          // of Plan and Review
	Changes   []borders.Change
	Map       *borders.Map
	Error     string
	Done, May bool
}

func (h *hubPages) borderPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.borderShow(w, v, http.StatusOK, borderBody{Order: borders.Request{Kind: borders.Kind(r.URL.Query().Get("viec"))}, Done: r.URL.Query().Has("xong")})
}

func (h *hubPages) borderShow(w http.ResponseWriter, v *localui.Visit, status int, b borderBody) error {
	err := h.o.Hub.View(func(view *fsm.View) (err error) {
		if b.Changes, err = borders.Changes(view); err == nil {
			b.Map, err = borders.MapOn(h.o.Hub, view, submissions.VietnamDate(h.o.Now()))
		}
		return err
	})
	if err != nil {
		return err
	}
	slices.Reverse(b.Changes)
	fields := 1
	if b.Order.Kind != borders.Split && b.Order.Kind != borders.Rename {
		b.Order.Kind, fields = borders.Merge, max(4, len(b.Order.From)+2)
	}
	b.Order.From, b.May = append(b.Order.From, make([]string, fields)...)[:fields], h.may(v, manage)
	if b.Review != nil {
		b.Preview.Accepted = v.Text("border.rows", "n", v.Num(b.Review.Records), "all", v.Num(b.Review.Rows))
	}
	if b.Plan != nil {
		b.Preview.Verb, b.Preview.Name, b.Preview.Value = v.Text("border.agree"), "ghi", b.Plan.ID
	}
	b.Preview.Rows = b
	return h.Show(w, v, status, "borders", v.Text("border.title"), b)
}

// readList parses and checks an uploaded or typed list of border changes. An uploaded list replaces the
// typed one, so the user can edit it and confirm without choosing the file again.
func (b *borderBody) readList(files []localui.UploadedFile, lang string) error {
	var from io.Reader = strings.NewReader(b.Order.List)
	uploaded := len(files) > 0
	if uploaded {
		from = bytes.NewReader(files[0].Data)
	} else if strings.TrimSpace(b.Order.List) == "" {
		return nil
	}
	list, err := borders.ReadList(from)
	if err != nil {
		return err
	}
	b.Review, b.Notes = &list.Review, list.Review.Notes(lang)
	if uploaded {
		b.Order.List = list.String()
	}
	return nil
}

// borderPost previews a change of commune borders, stores it once it is confirmed, or removes one.
func (h *hubPages) borderPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) (err error) {
	form, err := localui.ReadUploadForm(r)
	if err != nil {
		return err
	}
	f := form.Fields
	b := borderBody{Station: f.Get("tram"), Order: borders.Request{Kind: borders.Kind(f.Get("viec")), Day: f.Get("ngay"), To: f.Get("den"), List: f.Get("ho"),
		From: slices.DeleteFunc(f["tu"], func(s string) bool { return strings.TrimSpace(s) == "" }), Source: strings.TrimSpace(f.Get("cancu")), By: v.User.Login}}
	n, _ := strconv.ParseUint(strings.TrimSpace(b.Station), 10, 24) // a list that needs a station is rejected later
	b.Order.Station = journal.Station(n)
	if err := b.readList(form.Files, v.Lang); err != nil {
		status := http.StatusUnprocessableEntity
		if e, ok := errors.AsType[*tablereader.Error](err); ok {
			b.Error = v.Text("border.unreadable", "why", e.Text(v.Lang))
		} else {
			b.Error, status = h.formError(v, err)
		}
		return h.borderShow(w, v, status, b)
	}
	var plan borders.Change
	by := actorOf(r, v)
	if f.Has("huy") {
		err = borders.Remove(r.Context(), h.o.Hub, by, f.Get("huy"))
	} else if err = h.o.Hub.View(func(view *fsm.View) error { plan, err = borders.Plan(h.o.Hub, view, b.Order); return err }); err == nil {
		b.Plan = &plan
		if f.Get("ghi") != plan.ID {
			return h.borderShow(w, v, http.StatusOK, b)
		}
		_, err = borders.Apply(r.Context(), h.o.Hub, by, b.Order)
	}
	if err != nil {
		var status int
		b.Error, status = h.formError(v, err)
		return h.borderShow(w, v, status, b)
	}
	return localui.Redirect(w, r, "/dia-gioi?xong")
}
