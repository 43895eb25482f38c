package tunnel

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/net/http/httpproxy"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/spare"
	"tramxa/appliance/lib/vfs"
)

// ProxyFile holds the proxy setting in the directory of a station or district server. The setting is
// not in tramxa.toml, which diagnostic bundles include and older versions reject with an unknown key.
const ProxyFile = "proxy.txt"

const maxProxyFile = 4 << 10

// NoProxy is the setting that ignores the proxy of the environment and of Windows.
const NoProxy = "none"

// A Proxy is an HTTP proxy. The zero value means none.
type Proxy struct {
	Addr     string // host:port
	TLS      bool   // the connection to the proxy uses TLS
	User     string
	Password string `json:"-"`
	Source   string // set by Dialer.ProxyFor: "setting", "environment" or "windows"
}

// String returns the proxy's address, without the user and password.
func (p Proxy) String() string { return p.Addr }

// Setting returns the text that ParseProxy reads. It contains the password.
func (p Proxy) Setting() string {
	u := url.URL{Scheme: "http", Host: p.Addr}
	if p.TLS {
		u.Scheme = "https"
	}
	if p.User != "" {
		u.User = url.UserPassword(p.User, p.Password)
	}
	return u.String()
}

// ParseProxy parses [http[s]://][user[:password]@]host[:port]. The user and password may be
// percent-encoded. The text "" and NoProxy give the zero Proxy. The error is ErrProxySetting.
func ParseProxy(text string) (p Proxy, err error) {
	if text = strings.TrimSpace(text); text == "" || text == NoProxy {
		return p, nil
	}
	port := "80"
	if scheme, rest, ok := strings.Cut(text, "://"); ok && !strings.Contains(scheme, ":") {
		if text, p.TLS = rest, strings.EqualFold(scheme, "https"); p.TLS {
			port = "443"
		} else if !strings.EqualFold(scheme, "http") {
			return Proxy{}, ErrProxySetting
		}
	}
	if at := strings.LastIndex(text, "@"); at >= 0 {
		user, password, _ := strings.Cut(text[:at], ":")
		p.User, p.Password, text = unescape(user), unescape(password), text[at+1:]
	}
	text = strings.TrimSuffix(text, "/")
	u, err := url.Parse("//" + text)
	if err != nil || u.Host != text || strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) ||
		u.Hostname() == "" || strings.Contains(u.Hostname(), ":") && net.ParseIP(u.Hostname()) == nil {
		return Proxy{}, ErrProxySetting
	}
	port = cmp.Or(u.Port(), port)
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return Proxy{}, ErrProxySetting
	}
	p.Addr = net.JoinHostPort(u.Hostname(), port)
	return p, nil
}

func unescape(s string) string {
	if plain, err := url.PathUnescape(s); err == nil {
		return plain
	}
	return s
}

// ProxySpare returns the ProxyFile in dir with its second copy. The file may have been edited by hand, so it
// counts as damaged only if it is empty, zero-filled, or the copy cut off within its line.
func ProxySpare(dir string) spare.File {
	name := filepath.Join(dir, ProxyFile)
	return spare.File{Name: name, Verify: func(b []byte) error {
		second, _ := vfs.ReadFile(vfs.OS, name+spare.Suffix, maxProxyFile)
		rest, cut := bytes.CutPrefix(second, b)
		if len(bytes.Trim(b, "\x00")) == 0 || cut && !bytes.HasSuffix(b, []byte("\n")) && len(bytes.TrimSpace(rest)) > 0 {
			return ErrProxySetting
		}
		return nil
	}}
}

// SaveProxy stores a setting for the Dialers of dir, which use it from their next connection on. The
// setting is a text for ParseProxy; "" restores the default, the proxy of the environment or of Windows.
func SaveProxy(dir, setting string) error {
	if _, err := ParseProxy(setting); err != nil {
		return err
	}
	return ProxySpare(dir).Write([]byte(LockProxy(strings.TrimSpace(setting), proxyKey(dir)) + "\n"))
}

// LoadProxy returns the setting that SaveProxy stored, or "". It may contain a password.
// If the file is lost or damaged, LoadProxy reads its second copy.
func LoadProxy(dir string) (string, error) {
	f := ProxySpare(dir)
	b, err := vfs.ReadFile(vfs.OS, f.Name, maxProxyFile)
	if errors.Is(err, fs.ErrNotExist) || err == nil && f.Verify(b) != nil {
		if second := f.Copy(); second != nil {
			b, err = second, nil
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return UnlockProxy(strings.TrimSpace(strings.TrimPrefix(string(b), "\ufeff")), proxyKey(dir)), err
}

// ProxyFor returns the proxy for addr: that of the setting, else of the environment, else of Windows.
// The error is ErrProxySetting or ErrProxyScript.
func (d *Dialer) ProxyFor(addr string) (p Proxy, err error) {
	text, source := d.Proxy, "setting"
	if text == "" && d.Dir != "" {
		if text, err = LoadProxy(d.Dir); err != nil {
			return Proxy{Source: source}, ErrProxySetting
		}
	}
	if text == "" {
		text, source = getenv("HTTPS_PROXY", "ALL_PROXY", "HTTP_PROXY"), "environment"
		// httpproxy only evaluates NO_PROXY here, because it misreads passwords that are not percent-encoded.
		rules := httpproxy.Config{HTTPSProxy: "proxy", NoProxy: getenv("NO_PROXY")}
		if u, _ := rules.ProxyFunc()(&url.URL{Scheme: "https", Host: addr}); u == nil {
			return p, nil
		}
	}
	if text == "" {
		list, bypass, script := systemProxy()
		if list == "" && script {
			return p, ErrProxyScript
		}
		text, source = windowsProxy(list, bypass, addr), "windows"
	}
	if p, err = ParseProxy(text); p.Addr != "" || err != nil {
		p.Source = source
	}
	return p, err
}

// CheckProxy asks the proxy that a user has set for a connection to addr. It reports whether one is set. The
// cause is ErrProxy, or another error about the proxy, or nil.
func (d *Dialer) CheckProxy(ctx context.Context, addr string) (set bool, cause *i18n.Error) {
	p, err := d.ProxyFor(addr)
	if p.Source == "setting" && err != nil {
		return true, ErrProxySetting
	} else if p.Source != "setting" {
		return false, nil
	}
	c, err := search{d: d, addr: addr, proxy: p}.connect(ctx, true, func() {})
	if err == nil {
		c.Close()
		return true, nil
	}
	if cause = streamError(err).Cause; cause != ErrProxyPassword && cause != ErrProxyScheme {
		cause = ErrProxy
	}
	return true, cause
}

// DialWeb connects to an ordinary web server, for an http.Transport. It tries the proxy and the direct path
// in the order of DialTLS. Unlike DialTLS it cannot tell the server from a middlebox, so it remembers no route.
func (d *Dialer) DialWeb(ctx context.Context, _, addr string) (net.Conn, error) {
	proxy, _ := d.ProxyFor(addr) // without a usable proxy, the direct path may work
	s := search{d: d, addr: addr, proxy: proxy}
	c, err := s.connect(ctx, s.preferred().Proxy, func() {})
	if err != nil && proxy.Addr != "" {
		return s.connect(ctx, !s.preferred().Proxy, func() {})
	}
	return c, err
}

// getenv returns the first of the variables that is set, in upper or lower case.
func getenv(names ...string) (value string) {
	for _, name := range names {
		value = cmp.Or(value, os.Getenv(name), os.Getenv(strings.ToLower(name)))
	}
	return value
}

// windowsProxy selects the proxy for addr from a list such as "http=a:80;https=b:80", unless addr
// matches a bypass list such as "10.*;https://a:443;<local>".
func windowsProxy(list, bypass, addr string) (proxy string) {
	split := func(s string) []string { return strings.Fields(strings.ReplaceAll(strings.ToLower(s), ";", " ")) }
	unbracket := strings.NewReplacer("[", "", "]", "").Replace // of an IPv6 address
	host, port, _ := net.SplitHostPort(strings.ToLower(addr))
	for _, pattern := range split(bypass) {
		pattern = strings.TrimSuffix(strings.TrimPrefix(pattern, "https://"), ":"+port)
		if ok, _ := path.Match(unbracket(pattern), host); ok || pattern == "<local>" && !strings.ContainsAny(host, ".:") {
			return ""
		}
	}
	for _, entry := range split(list) {
		if scheme, server, ok := strings.Cut(entry, "="); !ok {
			proxy = cmp.Or(proxy, entry)
		} else if scheme == "https" {
			return server
		}
	}
	return proxy
}

// connect asks the proxy at the other end of c for a connection to addr.
func (p Proxy) connect(ctx context.Context, c net.Conn, addr string) (net.Conn, error) {
	raw := c
	defer context.AfterFunc(ctx, func() { raw.Close() })()
	if p.TLS {
		host, _, _ := net.SplitHostPort(p.Addr)
		c = tls.Client(c, &tls.Config{ServerName: host})
	}
	req := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: addr}, Host: addr, Header: http.Header{"User-Agent": {userAgent}}}
	if p.User != "" {
		req.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(p.User+":"+p.Password)))
	}
	var resp *http.Response
	err := req.Write(c)
	if err == nil { // the hub sends nothing first, so the buffer takes no byte of its stream
		resp, err = http.ReadResponse(bufio.NewReader(io.LimitReader(c, maxHeader)), req)
	}
	var e *Error
	switch {
	case err != nil && ctx.Err() != nil: // the proxy is still waiting for the hub
		e = &Error{Cause: ErrNoAnswer, Connected: true, Err: context.DeadlineExceeded}
	case err != nil: // err may quote an echo of the request
		e = &Error{Cause: ErrProxy, Connected: true, Err: errors.New("no valid response to CONNECT")}
	case resp.StatusCode/100 != 2:
		if e = statusError(resp, ErrProxy); e.Cause == ErrHubDown { // or the proxy's own uplink is down
			e.Cause = ErrNoAnswer
		}
	default:
		return c, nil
	}
	raw.Close()
	e.Err = fmt.Errorf("%s: %w", p, e.Err)
	return nil, e
}
