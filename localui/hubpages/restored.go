package hubpages

import (
	"cmp"
	"errors"
	"net/http"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/replication/province/access"
)

const restoredPath = "/sau-khoi-phuc"

type restoredBody struct {
	Status *access.Status // nil if the hub was never restored
	When   string         // time of the backup; at the nation, of the restore
	Error  string
	Done   bool
}

func (h *hubPages) addRestored() {
	if h.o.Staff.Access != nil {
		h.handle("GET "+restoredPath, manage, h.restoredPage)
		h.handle("POST "+restoredPath, manage, h.restoredPost)
	}
}

// accessPending reports whether accounts or other access still await confirmation after a hub restore.
func (h *hubPages) accessPending() bool {
	if h.o.Staff.Access == nil {
		return false
	}
	s, _ := h.o.Staff.Access.Status() // the page itself reports the error
	return s != nil && len(s.Waiting) > 0
}

func (h *hubPages) restoredPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.restoredShow(w, r, v, "")
}

func (h *hubPages) restoredShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, fault string) error {
	s, err := h.o.Staff.Access.Status()
	if err != nil {
		return err
	}
	b := restoredBody{Status: s, Error: fault, Done: r.URL.Query().Has("xong")}
	if s != nil {
		b.When = cmp.Or(s.Backup.Made, s.Started).In(clock.Country).Format("15:04 02/01/2006")
	}
	return h.Show(w, v, localui.FormStatus(fault), "restored", v.Text("restored.title"), b)
}

func (h *hubPages) restoredPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	do := h.o.Staff.Access.Confirm
	switch r.PostForm.Get("do") {
	case "confirm":
	case "revoke":
		do = h.o.Staff.Access.Revoke
	default:
		return localui.ErrBadInput
	}
	err := do(r.Context(), actorOf(r, v), access.Kind(r.PostForm.Get("kind")), r.PostForm["item"])
	if fault, ok := errors.AsType[*i18n.Error](err); ok {
		return h.restoredShow(w, r, v, fault.In(v.Lang))
	}
	if fault := accountFault(v.Localizer, err); fault != "" {
		return h.restoredShow(w, r, v, fault)
	}
	if err == nil {
		http.Redirect(w, r, restoredPath+"?xong=1", http.StatusSeeOther)
	}
	return err
}
