package hubpages

import (
	"errors"
	"net/http"
	"net/url"

	"tramxa/appliance/auth"
	"tramxa/localui"
	"tramxa/replication/province/staff"
)

type operatorsBody struct {
	Lines  []operatorLine
	New    staff.Profile
	Roles  []staff.Role
	Shared bool // the accounts are replicated to every node
	Alone  bool // there is only one enabled operator
	Error  string
	Why    string
	Done   bool
	Min    int
}

type operatorLine struct {
	staff.Profile
	Form               staff.Profile // as submitted
	Factor, Self, Open bool
	Suspended          bool
}

func (h *hubPages) operators(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.operatorsShow(w, r, v, "")
}

// operatorsShow shows the accounts. After an error it also shows the submitted values.
func (h *hubPages) operatorsShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, fault string) error {
	list, err := h.o.Staff.Office.Accounts()
	if err != nil {
		return err
	}
	b := operatorsBody{New: staff.Profile{Role: staff.Analyst, MustFactor: true}, Roles: staff.Roles, Shared: h.o.Staff.Office.HasDocumentStore(),
		Error: fault, Why: r.PostForm.Get("why"), Done: r.URL.Query().Has("xong"), Min: auth.MinPassword}
	typed, adding := parseProfile(r.PostForm), r.URL.Path == operatorsPath
	if fault != "" && adding {
		b.New = typed
	}
	operators := 0
	for _, a := range list {
		l := operatorLine{Profile: a.Profile, Form: a.Profile, Factor: a.Factor != "", Suspended: a.Suspended, Self: a.Login == v.User.Login, Open: !adding && a.Login == typed.Login}
		if l.Open && r.PostForm.Has("role") {
			l.Form = typed
		}
		if a.Role == staff.Operator && !a.Disabled {
			operators++
		}
		b.Lines = append(b.Lines, l)
	}
	b.Alone = operators == 1
	return h.Show(w, v, localui.FormStatus(fault), "operators", v.Text("menu.operators"), b)
}

func parseProfile(f url.Values) staff.Profile {
	return staff.Profile{Login: f.Get("login"), Name: f.Get("name"), Role: staff.Role(f.Get("role")), Disabled: f.Has("disabled"), MustFactor: f.Has("factor")}
}

// operatorAdd creates an account. If the form has no role, it creates an operator or resets the
// password of an existing login.
func (h *hubPages) operatorAdd(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	p, password, short := parseProfile(r.PostForm), r.PostForm.Get("password"), !r.PostForm.Has("role")
	if short {
		p.Role = staff.Operator
	}
	err := h.o.Staff.Office.Add(r.Context(), actorOf(r, v), p, password)
	if short && errors.Is(err, staff.ErrLoginTaken) {
		return h.operatorReset(w, r, v)
	}
	return h.operatorDone(w, r, v, err)
}

func (h *hubPages) operatorChange(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	typed := parseProfile(r.PostForm)
	return h.operatorDone(w, r, v, h.o.Staff.Office.Change(r.Context(), actorOf(r, v), typed.Login, func(p *staff.Profile) { *p = typed }))
}

// operatorReset sets a password. Changing the user's own password requires the field "old".
func (h *hubPages) operatorReset(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if f := r.PostForm; auth.NormalizeLogin(f.Get("login")) == v.User.Login && !f.Has("phone") {
		if !f.Has("old") {
			return h.operatorsShow(w, r, v, v.Text("password.own"))
		}
		token, err := h.o.Staff.Office.ChangeOwnPassword(r.Context(), actorOf(r, v), f.Get("old"), f.Get("password"))
		if err == nil {
			localui.SetSessionCookie(w, r, false, token)
		}
		return h.operatorDone(w, r, v, err)
	}
	reset := h.o.Staff.Office.SetPassword
	if r.PostForm.Has("phone") {
		reset = h.o.Staff.Office.ResetCredentials
	}
	return h.operatorDone(w, r, v, reset(r.Context(), actorOf(r, v), r.PostForm.Get("login"), r.PostForm.Get("password")))
}

func (h *hubPages) operatorDone(w http.ResponseWriter, r *http.Request, v *localui.Visit, err error) error {
	if fault := accountFault(v.Localizer, err); fault != "" {
		return h.operatorsShow(w, r, v, fault)
	}
	if err == nil {
		http.Redirect(w, r, operatorsPath+"?xong=1", http.StatusSeeOther)
	}
	return err
}
