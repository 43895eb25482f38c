package hubpages

import (
	"context"
	"errors"
	"net/http"

	"tramxa/appliance/auth"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/replication/province/access"
	"tramxa/replication/province/servers"
	"tramxa/replication/province/staff"
)

// Staff holds the options of the account, audit log and server pages.
type Staff struct {
	Office  *staff.Office  // if nil, built from Options.Hub and Options.Auth, without background work
	Servers *servers.Watch // if nil, the servers page shows only this node
	Access  *access.Office // nil disables the page that confirms access after a restore

	// Finalize backs up the hub and finalizes its update. If it is nil, the finalize page is disabled.
	Finalize func(context.Context) error
}

const (
	serversAt   = "/trang-thai"
	membersAt   = "/trang-thai/may"
	operatorsAt = "/nguoi-dung"
	accountAt   = "/tai-khoan"
	trailAt     = "/nhat-ky"
)

func (h *hubPages) addStaff() {
	if h.o.Staff.Office == nil {
		h.o.Staff.Office = staff.New(h.o.Hub, h.Auth, h.o.Now)
	}
	h.Keeper, h.Found, h.Frame = keeper{h.o.Staff.Office}, h.foundOperator, h.ownFrame
	h.handle("GET "+serversAt, seeWork, h.cluster)
	h.handle("GET "+operatorsAt, manage, h.operators)
	h.handle("POST "+operatorsAt, manage, h.operatorAdd)
	h.handle("POST "+operatorsAt+"/sua", manage, h.operatorChange)
	h.handle("POST "+operatorsAt+"/dat-lai", manage, h.operatorReset)
	h.handle("GET "+accountAt, seeFigures, h.ownAccount)
	h.handle("POST "+accountAt, seeFigures, h.ownAccountPost)
	h.offer(serversAt, "menu.cluster", seeWork)
	if h.o.Staff.Servers != nil {
		h.handle("GET "+membersAt, manage, h.memberForm)
		h.handle("POST "+membersAt, manage, h.memberPost)
	}
	if h.o.Staff.Finalize != nil {
		h.handle("GET "+finalizeAt, seeWork, h.finalizePage)
		h.handle("POST "+finalizeAt, manage, h.finalizePost)
	}
	if h.o.Staff.Access != nil {
		h.handle("GET "+restoredAt, manage, h.restoredPage)
		h.handle("POST "+restoredAt, manage, h.restoredPost)
	}
	if h.o.Hub != nil {
		h.handle("GET "+trailAt, audit, h.trail)
		h.handle("GET "+trailAt+".csv", audit, h.trailFile)
	}
}

// officeAccounts adapts a staff.Office to the site's login.
type keeper struct{ *staff.Office }

func (k keeper) User(s auth.Session) (population.User, error) {
	a, err := k.Of(s)
	return population.User{Number: s.User, Login: a.Login, Name: a.Name}, err
}

func (h *hubPages) foundOperator(ctx context.Context, f localui.FirstAccount) error {
	err := h.o.Staff.Office.Found(ctx, f.Login, f.Name, f.Password)
	if errors.As(err, new(staff.Refusal)) {
		return &localui.SayError{In: func(w localui.Words) string { return accountFault(w, err) }}
	}
	return err
}

// ownFrame appends the account pages to the menu and extends the status indicator to all servers.
func (h *hubPages) ownFrame(v *localui.Visit) localui.Frame {
	f := h.frameOf(v)
	add := func(href, label string) { f.Menu = append(f.Menu, localui.MenuItem{Href: href, Label: label}) }
	if h.may(v, manage) {
		if h.accessWaits() {
			add(restoredAt, v.Text("restored.title")+" ⚠")
		}
		add(operatorsAt, v.Text("menu.operators"))
	}
	if h.may(v, audit) && h.o.Hub != nil {
		add(trailAt, v.Text("trail.title"))
	}
	if h.lacksFactor(v) {
		add(accountAt, v.Text("account.title")+" ⚠")
	} else {
		add(accountAt, v.Text("account.title"))
	}
	switch {
	case !h.may(v, seeWork):
		f.Pill = localui.Pill{}
	case h.o.Staff.Servers != nil:
		f.Pill = serversPill(v.Words, h.o.Staff.Servers.Last(), f.Pill)
	}
	return f
}

// lacksFactor reports whether the user should be reminded to set up a second factor.
func (h *hubPages) lacksFactor(v *localui.Visit) bool {
	a, err := h.o.Staff.Office.Of(v.Session)
	return err == nil && a.Factor == "" && !h.Practice && h.o.Staff.Office.Shared()
}

// actorOf returns the user as the actor of a change that writes its own audit entry, and marks
// the request as recorded.
func actorOf(r *http.Request, v *localui.Visit) staff.Actor {
	callOf(r).recorded = true
	return staff.Actor{Login: v.User.Login, From: localui.From(r), Why: r.Form.Get("why")}
}

// accountFault returns a localized explanation of a rejected account change, or "" for other errors.
func accountFault(w localui.Words, err error) string {
	var refusal staff.Refusal
	var locked *auth.LockedError
	switch {
	case errors.As(err, &refusal):
		return w.Text("staff.no." + refusal.Key)
	case errors.As(err, &locked):
		return w.Text("login.locked", "minutes", int(locked.Wait.Minutes())+1)
	case errors.Is(err, auth.ErrWeak):
		return w.Text("staff.no.weak", "min", auth.MinPassword, "max", auth.MaxPassword)
	case errors.Is(err, auth.ErrCommon):
		return w.Text("password.common")
	case errors.Is(err, auth.ErrWrong):
		return w.Text("staff.no.password")
	}
	if _, key := hindrance(err); key != "" {
		return w.Text(key) + ". " + w.Text(key+".hint")
	}
	return ""
}
