package hubpages

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"tramxa/appliance/lib/diskspace"
	"tramxa/localui"
	"tramxa/localui/formguard"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/nation"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// right is the permission that a page requires of an operator's role.
type right = staff.Permission

const (
	seeFigures = staff.SeeFigures
	seeWork    = staff.SeeOperations
	seePersons = staff.SeePersons
	manage     = staff.Manage
	audit      = staff.Audit
)

// errNarrow is returned for a restricted session, which was opened while the hub could not
// record the one-time code as used.
var errNarrow = errors.New("this session can open only the servers page")

// pageCall tracks the required right, response status and audit state of one request.
type pageCall struct {
	http.ResponseWriter
	right    right
	role     staff.Role
	log      func(context.Context, staff.Entry) error
	status   int
	recorded bool
}

type pageCallKey struct{}

func (c *pageCall) WriteHeader(status int) {
	c.status = status
	c.ResponseWriter.WriteHeader(status)
}

func (c *pageCall) Unwrap() http.ResponseWriter { return c.ResponseWriter }

func callOf(r *http.Request) *pageCall {
	if c, ok := r.Context().Value(pageCallKey{}).(*pageCall); ok {
		return c
	}
	return new(pageCall)
}

// handle registers a page that requires a login and a permission. If the handler changes data without
// calling record, the request is written to the audit log under its URL path.
func (h *hubPages) handle(pattern string, need right, page localui.Handler) {
	h.patterns = append(h.patterns, pattern)
	if path, ok := strings.CutPrefix(pattern, "GET "); ok {
		h.needs[strings.TrimSuffix(path, "{$}")] = need
	}
	h.Handle(pattern, nil, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		elsewhere, err := h.authorize(r, v, need)
		if elsewhere != "" {
			formguard.Of(r).Refuse()
			return localui.Redirect(w, r, elsewhere)
		}
		if err == nil {
			a, _ := h.o.Staff.Office.SessionAccount(v.Session) // without an account, the role has no rights
			err = h.callPage(&pageCall{ResponseWriter: w, right: need, role: a.Role, log: h.log}, r, v, h.unlessRebuilding(page))
		}
		if status, key := hubErrorText(err); key != "" {
			w.Header().Del("Content-Disposition")
			return h.Show(w, v, status, "problem", v.Text(key), localui.ErrorPageData{Title: v.Text(key), Hint: v.Text(key + ".hint")})
		}
		return err
	})
}

// log implements staff.Actor.Log.
func (h *hubPages) log(ctx context.Context, e staff.Entry) error {
	h.logChange(ctx, e)
	return nil
}

// logChange writes or queues the audit entry of a change. If the queue on disk fails too, the entry
// waits in memory.
func (h *hubPages) logChange(ctx context.Context, e staff.Entry) {
	if h.o.Staff.Log == nil || h.o.Staff.Log(ctx, e) != nil {
		h.o.Staff.Office.Log(ctx, e)
	}
}

// callPage runs page with c in the request's context. It repeats a GET that fails with nation.ErrWithdrawn before it
// has responded, and adds a manager's successful POST to the audit log unless the page has done so.
func (h *hubPages) callPage(c *pageCall, outer *http.Request, v *localui.Visit, page localui.Handler) error {
	r := outer.WithContext(context.WithValue(outer.Context(), pageCallKey{}, c))
	err := page(c, r, v)
	mayRetry := func() bool { return errors.Is(err, nation.ErrWithdrawn) && r.Method == http.MethodGet && c.status == 0 }
	for n := 1; n < nation.MaxAttempts && mayRetry(); n++ {
		err = page(c, r, v)
	}
	succeeded := err == nil && c.status < http.StatusBadRequest
	isChange := r.Method == http.MethodPost && c.right == manage
	if succeeded && isChange && !c.recorded {
		h.logChange(r.Context(), h.auditEntry(r, v, "page", r.URL.Path))
	}
	return err
}

// authorize checks that the user has the right. It returns an error to deny access, or a path
// to redirect to.
func (h *hubPages) authorize(r *http.Request, v *localui.Visit, need right) (elsewhere string, err error) {
	a, err := h.o.Staff.Office.SessionAccount(v.Session)
	switch path := r.URL.Path; {
	case err != nil:
		return "", localui.ErrForbidden
	case path == serversPath && h.tier == nil && a.Role.May(need): // the servers page must work when nothing else does
		return "", nil
	case v.Session.Narrow && path == "/" && h.tier == nil && a.Role.May(seeWork):
		return serversPath, nil
	case v.Session.Narrow:
		return "", errNarrow
	case a.NeedsEnrollment() && path != accountPath:
		return accountPath, nil
	case a.Role.May(need):
		return "", nil
	case path == "/":
		return h.home(a.Role), nil
	}
	h.o.Staff.Office.LogDenied(staff.Entry{Who: a.Login, What: "page.refused", About: r.Pattern, From: localui.ClientIP(r)})
	return "", localui.ErrForbidden
}

// hubErrorText returns the HTTP status and message key for an error caused by the hub's state.
// The key is "" for other errors.
func hubErrorText(err error) (status int, key string) {
	switch {
	case diskspace.IsFull(err): // the general error page names the disk
	case errors.Is(err, hub.ErrOldNodes):
		return http.StatusServiceUnavailable, "hindrance.old"
	case errors.Is(err, staff.ErrUnrecorded):
		return http.StatusServiceUnavailable, "hindrance.unrecorded"
	case errors.Is(err, hub.ErrUnknownOutcome), errors.Is(err, hub.ErrNotLeader), errors.Is(err, hub.ErrBusy):
		return http.StatusServiceUnavailable, "hindrance.unknown"
	case errors.Is(err, docstore.ErrStale):
		return http.StatusConflict, "hindrance.stale"
	case errors.Is(err, submissions.ErrNotSummarized):
		return http.StatusUnprocessableEntity, "hindrance.not_summarized"
	case errors.Is(err, errNarrow):
		return http.StatusForbidden, "hindrance.narrow"
	}
	return 0, ""
}

// roleOf returns the user's role. If the account cannot be read, it is "", which has no rights.
func (h *hubPages) roleOf(v *localui.Visit) staff.Role {
	a, err := h.o.Staff.Office.SessionAccount(v.Session)
	if err != nil {
		return ""
	}
	return a.Role
}

func (h *hubPages) may(v *localui.Visit, need right) bool { return h.roleOf(v).May(need) }

// record writes an action or a data access to the audit log, with the reason from the form field "why".
// If record fails, the page must not show personal data.
func (h *hubPages) record(r *http.Request, v *localui.Visit, what, about string) error {
	if h.store == nil {
		return staff.ErrUnrecorded
	}
	e := h.auditEntry(r, v, what, about)
	e.Person = callOf(r).right == seePersons || r.Method != http.MethodPost
	return staff.Record(r.Context(), h.store, e)
}

func (h *hubPages) auditEntry(r *http.Request, v *localui.Visit, what, about string) staff.Entry {
	return actorOf(r, v).Entry(h.o.Now(), what, about)
}
