package tunnel

import (
	"context"
	"net"
	"strings"
	"testing"
)

func setProxyEnv(t *testing.T, proxy, except string) {
	for _, name := range []string{"https_proxy", "ALL_PROXY", "all_proxy", "HTTP_PROXY", "http_proxy", "no_proxy"} {
		t.Setenv(name, "")
	}
	t.Setenv("HTTPS_PROXY", proxy)
	t.Setenv("NO_PROXY", except)
}

var proxyTexts = map[string]Proxy{
	" 10.0.0.1:3128\r\n":        {Addr: "10.0.0.1:3128"},
	"HTTP://proxy/":             {Addr: "proxy:80"},
	"https://[::1]":             {Addr: "[::1]:443", TLS: true},
	`XA\lan:a:b@c#100%@p:8080`:  {Addr: "p:8080", User: `XA\lan`, Password: "a:b@c#100%"},
	"http://lan:a%40b@p:8080/":  {Addr: "p:8080", User: "lan", Password: "a@b"},
	"socks5://p:1080":           {},
	"http://p:8080/proxy.pac":   {},
	"lan:secret":                {},
	"lan@p\xb6":                 {},
	"p:0":                       {},
	"p:3128\r\nX-Header: value": {},
}

func TestParseProxy(t *testing.T) {
	for text, want := range proxyTexts {
		if got, err := ParseProxy(text); got != want || (err != nil) != (want == Proxy{}) {
			t.Errorf("ParseProxy(%q): got %#v and %v, want %#v", text, got, err, want)
		}
	}
}

func FuzzParseProxy(f *testing.F) {
	for text := range proxyTexts {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ParseProxy(text)
		if err != nil || p.User == "" {
			return
		}
		if got, err := ParseProxy(p.Setting()); got != p || strings.ContainsAny(p.Addr, "@\r\n") {
			t.Errorf("got %#v and %v, want %#v", got, err, p)
		}
	})
}

func TestProxyFor(t *testing.T) {
	setProxyEnv(t, "env:1", ".lan,10.0.0.0/8")
	d := &Dialer{Dir: t.TempDir()}
	for _, x := range [][3]string{
		{"", hubAddr, "env:1"}, {"", "tinh.lan:443", ""}, {"", "10.52.0.11:8492", ""},
		{"own:2", "tinh.lan:443", "own:2"}, {NoProxy, hubAddr, ""},
	} {
		must(0, SaveProxy(d.Dir, x[0]))
		if got, err := d.ProxyFor(x[1]); got.Addr != x[2] || err != nil {
			t.Errorf("setting %q, address %s: got %q and %v, want %q", x[0], x[1], got, err, x[2])
		}
	}
}

// TestWindowsProxy has the forms of the registry values ProxyServer and ProxyOverride. See
// https://learn.microsoft.com/en-us/windows/win32/api/winhttp/ns-winhttp-winhttp_proxy_info.
func TestWindowsProxy(t *testing.T) {
	for _, x := range [][4]string{
		{"p:80", "", hubAddr, "p:80"},
		{"http=a:80;https=b:81;socks=c:82", "<local>", hubAddr, "b:81"},
		{"socks=c:82", "", hubAddr, ""},
		{"p:80", "<local>", "tinh:443", ""},
		{"p:80", "10.*; *.TEST", hubAddr, ""},
		{"p", "", hubAddr, "p:80"},
		{"http://p:8080", "", hubAddr, "p:8080"},
		{"a:1 b:2", "", hubAddr, "a:1"},
		{"ftp=a:21 HTTPS=http://B:81;", "", hubAddr, "b:81"},
		{"a:1;https=b:2", "", hubAddr, "b:2"},
		{"http=a:80", "", hubAddr, ""},
		{"[fd00::1]:3128", "", hubAddr, "[fd00::1]:3128"},
		{"p:80", "<local>;<-loopback>", "10.52.0.11:8492", "p:80"},
		{"p:80", "localhost 10.52.*.*", "10.52.0.11:8492", ""},
		{"p:80", "tinh.test:443", hubAddr, ""},
		{"p:80", "tinh.test:80;http://tinh.test;test", hubAddr, "p:80"},
		{"p:80", "https://*.test", hubAddr, ""},
		{"p:80", "[fd00::5]", "[fd00::5]:443", ""},
	} {
		if got, err := ParseProxy(windowsProxy(x[0], x[1], x[2])); got.Addr != x[3] || err != nil {
			t.Errorf("windowsProxy(%q): got %q and %v, want %q", x[:3], got, err, x[3])
		}
	}
}

func TestDialWebPrefersOnlyTheUsersProxy(t *testing.T) {
	setProxyEnv(t, "env:1", "")
	for setting, want := range map[string]string{"own:2": "own:2 site:443", "": "site:443 env:1", NoProxy: "site:443"} {
		var tried []string
		d := &Dialer{Proxy: setting, NetDial: func(_ context.Context, _, addr string) (net.Conn, error) {
			tried = append(tried, addr)
			return nil, net.ErrClosed
		}}
		_, err := d.DialWeb(t.Context(), "tcp", "site:443")
		if got := strings.Join(tried, " "); got != want || err == nil {
			t.Errorf("setting %q: got dials to %q and error %v, want dials to %q and an error", setting, got, err, want)
		}
	}
}
