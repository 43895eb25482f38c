package hubpages

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/paperpages"
	"tramxa/replication/province/dhis2"
)

type dhis2Body struct {
	dhis2.Export
	Units, Rows int // in the mapping
	Address     string
}

func (h *hubPages) dhis2Page(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	o := h.o.Sharing.Office
	o.Editions = true // as for the page's buttons
	e, err := dhis2.BuildExport(r.Context(), o, r.Form.Get("ky"))
	if e.Period != "" {
		err = nil // the page lists the omissions
	}
	return h.dhis2Show(w, r, v, e, err)
}

func (h *hubPages) dhis2Show(w http.ResponseWriter, r *http.Request, v *localui.Visit, e dhis2.Export, wrong error) error {
	o := h.o.Sharing.Office
	m, err1 := dhis2.EditableMapping(o)
	address, err2 := dhis2.LastAddress(o.Hub)
	b := dhis2Body{Export: e, Address: cmp.Or(r.PostForm.Get("address"), address)}
	b.Units, b.Rows = m.Filled()
	if b.Units+b.Rows > 0 {
		shown, err := o.ParsePeriod(r.Form.Get("ky"))
		if err != nil { // wrong explains it
			shown = report.Months{From: h.dueMonth(), To: h.dueMonth()}
		}
		paperpages.OfferForms(v, dhis2Path, shown, firstMonth, h.dueMonth())
	}
	return h.showSharing(w, r, v, "sharing-dhis2", "dhis2.title", b, cmp.Or(err1, err2, wrong))
}

func (h *hubPages) dhis2File(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	e, err := dhis2.BuildExport(r.Context(), h.sharedBy(r), r.Form.Get("ky"))
	if err != nil {
		return h.dhis2Show(w, r, v, e, err)
	}
	localui.SetAttachment(w, "application/json", fmt.Sprintf("dhis2-%s-%d-trong-%d-xa.json", e.Period, e.Taken, e.Communes))
	return json.NewEncoder(w).Encode(e.Set)
}

func (h *hubPages) dhis2Push(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	to := dhis2.Server{Address: f.Get("address"), Secret: strings.TrimSpace(f.Get("password"))}
	e, err := dhis2.Push(r.Context(), h.sharedBy(r), actorOf(r, v).Login, f.Get("ky"), to, f.Has("try"))
	return h.dhis2Show(w, r, v, e, err)
}

func (h *hubPages) dhis2Mapping(w http.ResponseWriter, _ *http.Request, _ *localui.Visit) error {
	m, err := dhis2.EditableMapping(h.o.Sharing.Office)
	if err != nil {
		return err
	}
	localui.SetAttachment(w, tablewriter.ContentType("xlsx"), "bang-ma-dhis2.xlsx")
	return m.Write(w, "xlsx")
}

func (h *hubPages) dhis2Import(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	_, file, err := localui.ReadUpload(r)
	if err != nil {
		return err
	}
	_, err = dhis2.ImportMapping(r.Context(), h.o.Sharing.Office, actorOf(r, v).Login, file)
	if err != nil {
		return h.dhis2Show(w, r, v, dhis2.Export{}, err)
	}
	return localui.Redirect(w, r, dhis2Path+"?xong=1")
}
