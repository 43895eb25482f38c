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
	"tramxa/replication/province/setup"
	"tramxa/replication/province/staff"
)

// StaffOptions holds the options of the account, audit log and server pages.
type StaffOptions struct {
	Office  *staff.Service   // if nil, built from Options.Hub and Options.Auth, without background work
	Servers *servers.Watcher // if nil, the servers page shows only this node
	Setup   *setup.Service   // nil disables the setup's pages and join codes
	Access  *access.Service  // nil disables the page that confirms access after a restore

	// Log records a change that was made, even if the hub cannot write. If it is nil or fails, such entries wait in memory.
	Log func(context.Context, staff.Entry) error

	// Finalize backs up the hub and finalizes its update, and if stations is set, theirs. If it is nil, the
	// finalize page is disabled.
	Finalize func(ctx context.Context, by staff.Actor, stations bool) error
}

const (
	serversPath   = "/trang-thai"
	membersPath   = "/trang-thai/may"
	operatorsPath = "/nguoi-dung"
	accountPath   = "/tai-khoan"
	auditPath     = "/nhat-ky"
)

func (h *hubPages) addStaff() {
	if h.o.Staff.Office == nil {
		h.o.Staff.Office = staff.New(h.o.Hub, h.Auth, h.o.Now)
	}
	h.addAccounts()
	h.handle("GET "+serversPath, seeWork, h.cluster)
	if h.o.Staff.Servers != nil {
		h.handle("GET "+membersPath, manage, h.memberForm)
		h.handle("POST "+membersPath, manage, h.memberPost)
		h.handle("GET "+addressesPath, manage, h.addresses)
		h.handle("POST "+addressesPath, manage, h.addresses)
	}
	if h.o.Staff.Finalize != nil {
		h.handle("GET "+finalizePath, seeWork, h.finalizePage)
		h.handle("POST "+finalizePath, manage, h.finalizePost)
	}
	h.addRestored()
}

// addAccounts adds the login, the accounts and the audit log.
func (h *hubPages) addAccounts() {
	h.Accounts, h.CreateFirstAccount, h.Frame = officeAccounts{h.o.Staff.Office}, h.createFirstOperator, h.frameOf
	h.handle("GET "+operatorsPath, manage, h.operators)
	h.handle("POST "+operatorsPath, manage, h.operatorAdd)
	h.handle("POST "+operatorsPath+"/sua", manage, h.operatorChange)
	h.handle("POST "+operatorsPath+"/dat-lai", manage, h.operatorReset)
	h.handle("GET "+accountPath, seeFigures, h.ownAccount)
	h.handle("POST "+accountPath, seeFigures, h.ownAccountPost)
	if h.store != nil {
		h.handle("GET "+auditPath, audit, h.auditPage)
		h.handle("GET "+auditPath+".csv", audit, h.auditFile)
	}
}

// officeAccounts adapts a staff.Service to the site's login.
type officeAccounts struct{ *staff.Service }

func (k officeAccounts) User(s auth.Session) (population.User, error) {
	a, err := k.SessionAccount(s)
	return population.User{Number: s.User, Login: a.Login, Name: a.Name}, err
}

func (h *hubPages) createFirstOperator(ctx context.Context, f localui.FirstAccount) error {
	err := h.o.Staff.Office.CreateFirstOperator(ctx, f.Login, f.Name, f.Password)
	if errors.As(err, new(staff.RequestError)) {
		return &localui.UserError{In: func(w localui.Localizer) string { return accountFault(w, err) }}
	}
	return err
}

// actorOf returns the user for a change that writes its own audit entry, and marks the request as audited.
func actorOf(r *http.Request, v *localui.Visit) staff.Actor {
	callOf(r).recorded = true
	return staff.Actor{Login: v.User.Login, Role: callOf(r).role, From: localui.ClientIP(r), Why: r.Form.Get("why"), Log: callOf(r).log}
}

// accountFault returns a localized explanation of a rejected account change, or "" for other errors.
func accountFault(w localui.Localizer, err error) string {
	var refusal staff.RequestError
	var locked *auth.LockedError
	switch {
	case errors.As(err, &refusal):
		return w.Text("staff.no." + refusal.Key)
	case errors.As(err, &locked):
		return w.Text("login.locked", "minutes", int(locked.Wait.Minutes())+1)
	case errors.Is(err, auth.ErrPasswordLength):
		return w.Text("staff.no.weak", "min", auth.MinPassword, "max", auth.MaxPassword)
	case errors.Is(err, auth.ErrCommonPassword):
		return w.Text("password.common")
	case errors.Is(err, auth.ErrBadCredentials):
		return w.Text("staff.no.password")
	}
	if _, key := hubErrorText(err); key != "" {
		return w.Text(key) + ". " + w.Text(key+".hint")
	}
	return ""
}
