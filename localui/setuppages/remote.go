package setuppages

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"net"
	"net/http"
	"sync"
	"time"

	"tramxa/appliance/lib/evidence"
	"tramxa/appliance/lib/typedcode"
	"tramxa/localui"
	"tramxa/localui/formguard"
)

// remoteAccess admits other machines to the setup, first by the code on this machine's screen
// and then by a cookie. Wrong codes cause a backoff per address and count against an hourly
// limit for all addresses.
type remoteAccess struct {
	code string

	mu     sync.Mutex
	tokens map[[32]byte]bool
	wrong  map[string]wrongCodes
	hour   wrongCodes // of all addresses together
}

// wrongCodes counts wrong setup codes and holds the end of the resulting backoff.
type wrongCodes struct {
	n     int
	until time.Time
}

const (
	codeTries    = 5  // per address, before the backoff starts
	codeBudget   = 60 // per hour, for all addresses
	codeWait     = time.Minute
	codeMaxWait  = 15 * time.Minute
	maxTokens    = 100
	maxAddresses = 1000
	accessCookie = "__Host-tramxa-setup"
)

// authorized reports whether the request has a cookie issued for a correct setup code.
func (d *remoteAccess) authorized(r *http.Request) bool {
	c, err := r.Cookie(accessCookie)
	if err != nil {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.tokens[sha256.Sum256([]byte(c.Value))]
}

// try checks a setup code. It returns a cookie token if the code is right, the time to wait if the
// client is rate limited, and zero values if the code is wrong.
func (d *remoteAccess) try(code, from string, now time.Time) (token string, wait time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tokens == nil {
		d.tokens, d.wrong = make(map[[32]byte]bool), make(map[string]wrongCodes)
	}
	w := d.wrong[from]
	if d.hour.n >= codeBudget && now.Before(d.hour.until) {
		return "", d.hour.until.Sub(now)
	}
	if now.Before(w.until) {
		return "", w.until.Sub(now)
	}
	if typedcode.Matches(code, d.code) && len(d.tokens) < maxTokens {
		delete(d.wrong, from)
		token = rand.Text()
		d.tokens[sha256.Sum256([]byte(token))] = true
		return token, 0
	}
	d.count(from, w, now)
	return "", 0
}

func (d *remoteAccess) count(from string, w wrongCodes, now time.Time) {
	if w.n++; w.n >= codeTries {
		w.until = now.Add(min(codeWait<<min(w.n-codeTries, 10), codeMaxWait))
	}
	if len(d.wrong) >= maxAddresses { // the hourly limit still applies
		clear(d.wrong)
	}
	d.wrong[from] = w
	if now.After(d.hour.until) {
		d.hour = wrongCodes{until: now.Add(time.Hour)}
	}
	d.hour.n++
}

// clientKey returns the client's IPv4 address, or its /64 prefix for IPv6, where one machine
// can use many addresses.
func clientKey(r *http.Request) string {
	host := localui.ClientIP(r)
	if ip := net.ParseIP(host); ip != nil && ip.To4() == nil {
		return hex.EncodeToString(ip[:8])
	}
	return host
}

// codeRoute names the form of codePage, which is served before the mux, for package evidence.
const codeRoute = "localui/setuppages/remote.go POST /cai-dat/ma"

// codePage asks a remote client that is not yet authorized for the setup code.
func (s *setup) codePage(v *setupVisit) error {
	if s.o.SetupCode == "" {
		v.status = http.StatusForbidden
		return s.show(v, "setup-code", v.Text("setup.code.title"), setupBody{Data: codeView{HereOnly: true}})
	}
	var view codeView
	if v.r.Method == http.MethodPost && v.r.URL.Path == "/cai-dat/ma" {
		view.Next = v.r.URL.Query().Get("next")
		if err := localui.ParseForm(v.r); err != nil {
			return err
		}
		token, wait := s.access.try(cmp.Or(v.sent("_code"), v.sent("code")), clientKey(v.r), time.Now())
		switch {
		case token != "":
			http.SetCookie(v.w, &http.Cookie{Name: accessCookie, Value: token, Path: "/", HttpOnly: true, Secure: true, SameSite: http.SameSiteStrictMode})
			evidence.Succeeded(codeRoute)
			if view.Next != "" { // the browser posts the kept input again
				http.Redirect(v.w, v.r, localui.SafeRedirectPath(view.Next), http.StatusTemporaryRedirect)
				return nil
			}
			return localui.Redirect(v.w, v.r, "/cai-dat/")
		case wait > 0:
			v.status = http.StatusTooManyRequests
			v.fieldError("code", "setup.code.wait", "minutes", v.Num(int(wait.Minutes())+1))
		default:
			v.fieldError("code", "setup.code.wrong")
		}
	} else {
		v.status = http.StatusUnauthorized
	}
	if kept := formguard.Of(v.r).Kept(); kept != nil && (view.Next != "" || v.r.URL.Path != "/cai-dat/ma") {
		view.Kept, view.Next = kept.Fields, cmp.Or(view.Next, kept.Action())
	}
	return s.show(v, "setup-code", v.Text("setup.code.title"), setupBody{Data: view})
}

type codeView struct {
	HereOnly bool
	Kept     []localui.HiddenField // the input of a form that was posted after a restart
	Next     string                // where Kept goes after the code
}
