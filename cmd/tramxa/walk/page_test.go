//go:build e2e && linux

package walk

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"

	"golang.org/x/net/html"

	"tramxa/cmd/internal/browser"
)

// A page is one response. Unlike a browser.Browser's, it may be a redirect or a download.
type page struct {
	url    *url.URL
	posted bool
	status int
	header http.Header
	body   []byte
	root   *html.Node // empty unless the body is HTML
}

func (p *page) find(all ...browser.Matcher) []*html.Node { return browser.FindAll(p.root, all...) }

func (p *page) isHTML() bool { return strings.HasPrefix(p.header.Get("Content-Type"), "text/html") }

func (p *page) asksLogin() bool { return len(p.find(browser.Attr("name", "_password"))) > 0 }

// starting reports whether p is the placeholder of a server that is opening.
func (p *page) starting() bool {
	return p.status == http.StatusServiceUnavailable && bytes.Contains(p.body, []byte("is starting"))
}

// lacksPlace reports whether p has a menu that marks no entry. A refusal may be of a URL that has no page.
func (p *page) lacksPlace() bool {
	menus := p.find(browser.Tag("nav"), browser.Attr("class", "menu"))
	return p.status == http.StatusOK && len(menus) > 0 && len(browser.FindAll(menus[0], browser.Attr("aria-current", ""))) == 0
}

// complaints returns the page's error messages. A check is about the machine, not the form.
func (p *page) complaints() (texts []string) {
	found := p.find(browser.Attr("class", "note bad"), browser.Attr("role", "alert"))
	if p.status >= http.StatusBadRequest { // a slip saves a row with findings
		found = append(p.find(browser.Attr("class", "finding hard")), found...)
	}
	for _, n := range found {
		if !browser.Has(n, "hidden") && !browser.Has(n, "data-check") {
			texts = append(texts, browser.TextOf(n))
		}
	}
	return texts
}

// text returns the words of the page without its frame.
func (p *page) text() string {
	if main := p.find(browser.Tag("main")); len(main) > 0 {
		return browser.TextOf(main[0])
	}
	return p.header.Get("Content-Type")
}

func (p *page) String() string {
	if to := p.header.Get("Location"); to != "" {
		return fmt.Sprintf("%d to %s", p.status, to)
	}
	return fmt.Sprintf("%d %.160q", p.status, append(p.complaints(), p.text())[0])
}

// A client is a browser's cookies at one server.
type client struct {
	*server
	http      http.Client
	placeless map[string]bool // the shapes of the paths that were reported for lacking a place
}

func (s *server) newClient() *client {
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	// A kept connection would break when the server restarts.
	return &client{s, http.Client{Jar: must(cookiejar.New(nil)), CheckRedirect: stay, Transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true}},
		make(map[string]bool)}
}

func (c *client) send(r *http.Request) (*page, error) {
	r.Header.Set("Accept", "text/html")
	res, err := c.http.Do(r)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	p := &page{url: r.URL, posted: r.Method == http.MethodPost, status: res.StatusCode, header: res.Header, root: new(html.Node)}
	if p.body, err = io.ReadAll(res.Body); err == nil && p.isHTML() {
		p.root, err = html.Parse(bytes.NewReader(p.body))
	}
	return p, err
}

// do sends a request, and fails for an internal error. It waits for a server that reopens, as one does after a
// repair. That hides no crash, which ends the process or leaves a panic in its log.
func (c *client) do(method, target, contentType string, body []byte) (p *page) {
	c.await("a response to "+method+" "+target, func() bool {
		c.checkRunning()
		r := must(http.NewRequest(method, "http://"+c.pages+target, bytes.NewReader(body)))
		r.Header.Set("Content-Type", contentType)
		var err error
		if p, err = c.send(r); err != nil && strings.Contains(c.output(), "panic") {
			c.Fatalf("%s %s: got %v, want a page", method, target, err)
		}
		return err == nil && !p.starting()
	})
	if p.status == http.StatusInternalServerError {
		c.Errorf("%s %s: got %v, want no internal error\n%.600q", method, target, p, body)
	}
	if at := shape(p.url.Path); p.lacksPlace() && !c.placeless[at] {
		c.placeless[at] = true
		c.Errorf("%s %s: got no marked entry in the menu, want a place in the site map", method, target)
	}
	return p
}

func (c *client) get(target string) *page { return c.do(http.MethodGet, target, "", nil) }

// follow follows redirects, and reloads a page that shows progress until the work has ended.
func (c *client) follow(p *page) *page {
	next := func(ref string) { p = c.get(must(p.url.Parse(ref)).RequestURI()) }
	c.await("the end of the work at "+p.url.Path, func() bool {
		if refresh := p.header.Get("Refresh"); refresh != "" {
			_, to, _ := strings.Cut(refresh, "url=")
			next(to)
		}
		for hops := 0; p.header.Get("Location") != ""; hops++ {
			if hops == 10 {
				c.Fatalf("%s: got %v, want an end of the redirects", p.url, p)
			}
			next(p.header.Get("Location"))
		}
		return p.header.Get("Refresh") == ""
	})
	return p
}

// loginRequest returns the request of the login page p, with all that it has kept.
func loginRequest(p *page, login string) request {
	for _, b := range buttonsOf(p) {
		if r := b.prefilled(); r.values.Has("_password") {
			r.values.Set("_login", login)
			r.values.Set("_password", password)
			return r
		}
	}
	panic("not a login page: " + p.String())
}

// open returns the page at target, and logs in if the site asks for that.
func (c *client) open(target string) *page {
	p := c.follow(c.get(target))
	if p.asksLogin() {
		if p = c.follow(c.post(loginRequest(p, user))); p.asksLogin() {
			c.Fatalf("logging in for %s: got %v, want a session", target, p)
		}
	}
	return p
}

// endLogin ends the session at the server, and keeps its cookie, as a timeout does.
func (c *client) endLogin() {
	site := &url.URL{Scheme: "http", Host: c.pages, Path: "/"}
	cookies := c.http.Jar.Cookies(site)
	c.post(request{target: "/dang-xuat"})
	c.http.Jar.SetCookies(site, cookies)
}
