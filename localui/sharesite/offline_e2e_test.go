//go:build e2e

package sharesite_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/localui/browsertest"
	"tramxa/localui/sharesite"
	"tramxa/replication/province/agency"
)

// A proxy passes requests to the site, unless a fault is set.
type proxy struct {
	site  http.Handler
	fault atomic.Pointer[http.HandlerFunc]
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if fault := p.fault.Load(); fault != nil {
		(*fault)(w, r)
	} else {
		p.site.ServeHTTP(w, r)
	}
}

func respond(status int, contentType, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

var (
	noConnection http.HandlerFunc = func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

	faults = map[string]http.HandlerFunc{
		"no connection":    noConnection,
		"bad gateway":      respond(http.StatusBadGateway, "text/html", "<h1>Bad Gateway</h1>"),
		"maintenance page": respond(http.StatusOK, "text/html", "<h1>Maintenance</h1>"),
		"maintenance JSON": respond(http.StatusOK, "application/json", `{"message": "maintenance"}`),
		"proxy's login":    respond(http.StatusUnauthorized, "application/json", `{"message": "log in"}`),
	}
)

// everythingStored is a script that returns all that the origin has stored.
const everythingStored = `(async () => {
	const all = [JSON.stringify([localStorage, sessionStorage, document.cookie, history.state, await indexedDB.databases()])];
	for (const name of await caches.keys()) {
		const cache = await caches.open(name);
		for (const request of await cache.keys()) all.push(request.url, await (await cache.match(request)).text());
	}
	return all.join("\n");
})()`

// waitStored waits until the service worker has stored the open page.
func (h tab) waitStored() {
	h.t.Helper()
	h.Until(`caches.match(location.pathname).then((r) => r && navigator.serviceWorker.controller ? "stored" : "")`, "stored")
}

func (h tab) text(selector string) string {
	return h.Eval(fmt.Sprintf("document.querySelector(%q).innerText", selector))
}

func (h tab) choose(id, value string) {
	h.Eval(fmt.Sprintf(`{ const e = document.getElementById(%q); e.value = %q; e.dispatchEvent(new Event("change", {bubbles: true})); }`, id, value))
}

// setClock sets the time of the pages that are opened afterwards.
func (h tab) setClock(now time.Time) {
	h.AddInitScript(fmt.Sprintf("Date.now = () => %d", now.UnixMilli()))
}

func TestInstalledPagesWorkOffline(t *testing.T) {
	browser := browsertest.Start(t, browsertest.Options{})
	w := newFixture(t)
	w.importOutlines(t, "99001", "99002", "99003", "99004")
	w.publish(t, "2025", "2026-01", "2026-02", "2026-04")
	p := &proxy{site: w.site}
	server := httptest.NewServer(p)
	defer server.Close()
	run := func(name string, test func(h tab)) {
		t.Run(name, func(t *testing.T) {
			h := tab{browser.ForSubtest(t).Open(""), t}
			defer h.Go("about:blank")
			defer p.fault.Store(nil)
			h.setClock(w.Now())
			test(h)
		})
	}

	run("portal", func(h tab) {
		h.Go(server.URL + sharesite.OpenDataPath)
		h.waitStored()
		h.checkLayout("portal")
		h.checkInstallable()
		want := h.text(".headlines")
		h.Click(".place-table a")
		h.reads("← Các xã, phường")
		h.waitStored()
		h.checkLayout("commune")
		for name, fault := range faults {
			p.fault.Store(&fault)
			h.Go(server.URL + sharesite.OpenDataPath + "?fbclid=1")
			h.reads("Đây là bản lưu lúc")
			if got := h.text(".headlines"); got != want {
				h.t.Errorf("%s: got %q, want %q", name, got, want)
			}
		}
		p.fault.Store(&noConnection)
		h.Click(".place-table a")
		h.reads("← Các xã, phường")
		h.Go(server.URL + sharesite.OpenDataPath + "/noi/99001")
		h.reads("Máy chưa lưu trang này")
	})

	grant := agency.Grant{Lists: []string{"voters", "elderly", "first-grade"}, Persons: true}
	figures, voters := server.URL+sharesite.Path+"so-lieu/", server.URL+sharesite.Path+"danh-sach/voters/"
	const fresh, stored = "Cập nhật lúc 09:00 10/07/2026", "Số đã lưu lúc 09:00 10/07/2026"
	open := func(h tab, address string) (totals string) {
		h.Go(address)
		h.reads(fresh)
		h.waitStored()
		return h.text("#totals")
	}
	wantNoTotals := func(h tab) {
		h.t.Helper()
		if got := h.text("#totals") + h.Eval("Object.keys(localStorage).filter((key) => key.includes('totals')).join()"); got != "" {
			h.t.Errorf("got %q, want no totals", got)
		}
	}

	run("totals", func(h tab) {
		token := w.issue(h.t, grant)
		want := map[string]string{figures: open(h, figures+"#"+token.Secret)}
		h.checkLayout("leaders")
		h.checkInstallable()
		open(h, voters) // with the token of the other page
		h.checkLayout("all-communes")
		h.checkInstallable()
		sum := 0
		for _, c := range ask[struct{ Communes []agency.Commune }](h.t, w, "token", token).Communes {
			n := ask[agency.ListCount](h.t, w, "lists/voters/"+c.Code, token).Total
			sum += n
			h.Until(`document.getElementById("totals").innerText.replace(/\s+(chưa khóa sổ\s+)?/g, " ")`, fmt.Sprint(c.Name, " ", n))
		}
		if got := strings.ReplaceAll(h.text(".list-total b"), ".", ""); got != fmt.Sprint(sum) {
			h.t.Errorf("got %s voters in all communes, want %d", got, sum)
		}
		h.choose("commune", "99001")
		h.Click("#names:not([hidden])")
		list, _ := w.atStation(h.t, "voters", w.Today)
		h.reads(list[1][1])
		want[voters] = h.text("#totals")
		all := h.Eval(everythingStored)
		if !strings.Contains(all, "chia-se-totals") || !strings.Contains(all, "/danh-sach/voters/") || strings.Contains(all, "/api/v1/lists") {
			h.t.Errorf("got %.300q in storage, want the totals and the page, and no response of the API", all)
		}
		for _, row := range list[1:] {
			if strings.Contains(all, row[1]) {
				h.t.Fatalf("got %q in storage, want no name", row[1])
			}
		}

		for name, fault := range faults {
			p.fault.Store(&fault)
			for address, want := range want {
				h.Go(address)
				h.reads("Không liên lạc được")
				h.reads(stored)
				if got := h.text("#totals") + h.text("#rows"); got != want {
					h.t.Errorf("%s, %s: got %q, want %q", name, address, got, want)
				}
			}
		}
		h.Go(voters)
		h.reads("Không liên lạc được")
		h.ConsoleMessages() // the faults
		// Chromium fetches the manifest at a time of its own choosing.
		h.checkLayout("offline", "/manifest.webmanifest")
		h.choose("commune", "99002")
		h.reads("Máy chưa lưu số")
		h.choose("commune", "")
		h.reads(stored)
		p.fault.Store(nil)
		h.Eval("dispatchEvent(new Event('online'))")
		h.reads(fresh)

		_, err := w.office.Revoke(h.t.Context(), "lan", token.ID)
		must(h.t, err)
		h.Go(figures)
		h.reads("đã bị thu hồi")
		wantNoTotals(h)
	})

	run("sign out", func(h tab) {
		open(h, figures+"#"+w.issue(h.t, grant).Secret)
		open(h, voters)
		p.fault.Store(&noConnection)
		h.Click("#leave")
		h.reads("Mã truy cập")
		wantNoTotals(h)
		if got := h.Eval("JSON.stringify(localStorage)"); got != "{}" {
			h.t.Errorf("got %s in storage, want nothing", got)
		}
	})

	run("expiry", func(h tab) {
		g := grant
		g.Until = w.Today
		open(h, figures+"#"+w.issue(h.t, g).Secret)
		p.fault.Store(&noConnection)
		h.setClock(w.Now().Add(14 * time.Hour)) // 23:00 on the last day
		h.Reload()
		h.reads(stored)
		h.setClock(w.Now().Add(16 * time.Hour))
		h.Reload()
		h.reads("Mã đã hết hạn")
		wantNoTotals(h)
	})
}

// checkInstallable waits until Chromium offers to install the open page, which then shows its button.
func (h tab) checkInstallable() {
	h.t.Helper()
	h.Until(`"hidden " + document.getElementById("install").hidden`, "hidden false")
}
