package hubpages

import (
	"html/template"
	"net/http"
	"slices"

	"tramxa/appliance/auth"
	"tramxa/localui"
	"tramxa/localui/printout"
	"tramxa/replication/province/staff"
)

type accountBody struct {
	staff.Profile
	Shared bool
	Key    string   // proposed second-factor key; "" if the user has one
	Groups []string // Key in groups of four, for typing
	QR     template.HTML
	Error  string
	Done   bool
	Min    int
}

func (h *hubPages) ownAccount(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.ownAccountShow(w, r, v, "")
}

func (h *hubPages) ownAccountShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, fault string) error {
	a, err := h.o.Staff.Office.Account(v.User.Login)
	if err != nil {
		return err
	}
	b := accountBody{Profile: a.Profile, Shared: h.o.Staff.Office.HasDocumentStore(), Error: fault, Done: r.URL.Query().Has("xong"), Min: auth.MinPassword}
	if a.Factor == "" {
		if b.Key = r.PostForm.Get("key"); !staff.IsTOTPKey(b.Key) { // reuse the key after a typo: the phone already has it
			b.Key = staff.NewTOTPKey()
		}
		for group := range slices.Chunk([]byte(b.Key), 4) {
			b.Groups = append(b.Groups, string(group))
		}
		if b.QR, err = printout.QRSVG(staff.TOTPKeyURL(a.Login, b.Key)); err != nil {
			return err
		}
	}
	return h.Show(w, v, localui.FormStatus(fault), "account", v.Text("account.title"), b)
}

// ownAccountPost sets up the second factor, or changes the password.
func (h *hubPages) ownAccountPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) (err error) {
	var token string
	switch f, office := r.PostForm, h.o.Staff.Office; {
	case f.Has("key"):
		token, err = office.EnrollTOTP(r.Context(), actorOf(r, v), f.Get("old"), f.Get("key"), f.Get("code"))
	case f.Get("password") != f.Get("again"):
		return h.ownAccountShow(w, r, v, v.Text("first.differ"))
	default:
		token, err = office.ChangeOwnPassword(r.Context(), actorOf(r, v), f.Get("old"), f.Get("password"))
	}
	if fault := accountFault(v.Localizer, err); fault != "" {
		return h.ownAccountShow(w, r, v, fault)
	}
	if err == nil {
		localui.SetSessionCookie(w, r, false, token)
		http.Redirect(w, r, accountPath+"?xong=1", http.StatusSeeOther)
	}
	return err
}
