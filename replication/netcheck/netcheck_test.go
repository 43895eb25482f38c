package netcheck

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/replication/district"
	"tramxa/replication/spoke"
	"tramxa/replication/tunnel"
)

func TestRunNamesTheCause(t *testing.T) {
	now := time.Date(2027, 3, 1, 8, 0, 0, 0, time.UTC)
	hub := func(at time.Time, err error) Target {
		return Target{Address: "localhost:1", Probe: func(context.Context, string) (time.Time, error) { return at, err }}
	}
	failing := func(err error) Target { return hub(time.Time{}, err) }
	blocked := func(e tunnel.Error) Target { e.Connected = true; return failing(&e) }
	relay := func(t Target) Target { t.District = true; return t }
	silent, dns := blocked(tunnel.Error{Cause: tunnel.ErrNoAnswer}), blocked(tunnel.Error{Cause: tunnel.ErrDNS})
	password := blocked(tunnel.Error{Cause: tunnel.ErrProxyPassword, Route: tunnel.Route{Proxy: true}})
	system := blocked(tunnel.Error{Cause: tunnel.ErrProxy, Route: tunnel.Route{Proxy: true}})
	setting := system
	setting.Tunnel = &tunnel.Dialer{Proxy: "localhost:2"}
	bypassing := func(t Target, proxy string) Target {
		t.Tunnel = &tunnel.Dialer{Proxy: proxy, NetDial: func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("refused") }}
		return t
	}
	for _, c := range []struct {
		name    string
		targets []Target
		cause   Cause
		steps   string // the first letter of each state
		advice  string
	}{
		{"no address", nil, NotJoined, "ssssssf", "giấy mời"},
		{"one address works", []Target{dns, hub(now.Add(time.Minute), nil), silent}, "", "pppsppp", "tỉnh tốt"},
		{"clock behind", []Target{hub(now.Add(time.Hour), nil)}, Clock, "pppspfs", "đồng hồ"},
		{"clock ahead", []Target{hub(now.AddDate(-9, 0, 0), nil), relay(failing(nil))}, Clock, "pppspfs", "đồng hồ"},
		{"the first address counts", []Target{dns, silent}, DNS, "pfsssss", "DNS"},
		{"no route to one address", []Target{blocked(tunnel.Error{Cause: tunnel.ErrNoNetwork}), silent}, NoAnswer, "pppsfss", "Tường lửa"},
		{"a gateway has answered", []Target{silent, blocked(tunnel.Error{Cause: tunnel.ErrHubDown})}, ServerDown, "pppspsf", "Mạng vẫn tốt"},
		{"proxy password", []Target{silent, password}, ProxyPassword, "pppfsss", "mật khẩu"},
		{"replaced", []Target{silent, failing(spoke.ErrReplaced), relay(failing(nil))}, Fenced, "pppspsf", "máy khác thay"},
		{"only the district", []Target{silent, relay(failing(nil))}, "", "pppspspp", "qua khu vực"},
		{"bad proxy setting", []Target{setting, relay(hub(now, nil))}, "", "pppwpppp", "qua khu vực"},
		{"direct path beside a bad proxy", []Target{bypassing(hub(now, nil), "localhost:2")}, "", "pppwppp", "tỉnh tốt"},
		{"replaced, and a bad proxy", []Target{bypassing(failing(spoke.ErrReplaced), "localhost:2")}, Fenced, "pppwpsf", "máy khác thay"},
		{"no proxy", []Target{bypassing(hub(now, nil), tunnel.NoProxy)}, "", "pppsppp", "tỉnh tốt"},
		{"bad system proxy", []Target{system, relay(hub(now, nil))}, "", "pppspppp", "qua khu vực"},
		{"hub down", []Target{silent, relay(failing(ErrCutOff))}, CutOff, "pppspspf", "Tỉnh không trả lời. Khu vực giữ"},
		{"fenced behind the district", []Target{relay(failing(district.Fenced.Err()))}, Fenced, "pppspspf", "gọi cho tỉnh"},
		{"old district", []Target{relay(failing(ErrUntested))}, Untested, "pppspsps", "chưa thử được"},
		{"silent district", []Target{relay(silent)}, NoAnswer, "pppsfsss", "máy chủ khu vực"},
		{"not on the roster", []Target{relay(failing(fmt.Errorf("contact: %w", district.ErrNotMember)))}, Refused, "pppspsfs", "nhờ tỉnh xếp"},
		{"unknown error", []Target{failing(errors.New("reset"))}, Busy, "pppspsf", "thử lại"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := Run(t.Context(), func() time.Time { return now }, c.targets)
			var steps string
			for _, s := range r.Steps {
				steps += s.State[:1]
			}
			if got, want := r.Warning == tunnel.ErrProxy.Text, strings.Contains(c.steps, "w"); got != want {
				t.Errorf("%s: got the proxy's advice = %v, want %v", c.name, got, want)
			}
			if r.Cause != c.cause || r.OK != (c.cause == "") || steps != c.steps || !strings.Contains(r.Advice.Vi, c.advice) || r.Advice.En == "" {
				t.Errorf("%s: got %q, %s, %q; want %q, %s, %q", c.name, r.Cause, steps, r.Advice.Vi, c.cause, c.steps, c.advice)
			}
		})
	}
}

func TestProxySetting(t *testing.T) {
	dir := t.TempDir()
	const password = "a:b@c/%41 đ"
	for _, c := range []struct {
		typed, shown ProxySetting
		password     string
		err          error
	}{
		{ProxySetting{" 10.0.0.1:3128 ", "tram", password}, ProxySetting{"10.0.0.1:3128", "tram", ""}, password, nil},
		{ProxySetting{"10.0.0.1:3128", "tram", ""}, ProxySetting{"10.0.0.1:3128", "tram", ""}, password, nil},
		{ProxySetting{"10.0.0.1:port", "tram", "x"}, ProxySetting{"10.0.0.1:3128", "tram", ""}, password, tunnel.ErrProxySetting},
		{ProxySetting{"10.0.0.2:3128", "tram", ""}, ProxySetting{"10.0.0.2:3128", "tram", ""}, "", nil}, // another proxy must not get it
		{ProxySetting{"https://xa:mk@proxy.example", "", ""}, ProxySetting{"https://proxy.example:443", "xa", ""}, "mk", nil},
		{ProxySetting{"none", "xa", "mk"}, ProxySetting{"none", "", ""}, "", nil},
		{ProxySetting{"", "xa", "mk"}, ProxySetting{}, "", nil},
	} {
		err := c.typed.Save(dir)
		text, _ := tunnel.LoadProxy(dir)
		p, _ := tunnel.ParseProxy(text)
		if got := LoadProxy(dir); !errors.Is(err, c.err) || got != c.shown || p.Password != c.password {
			t.Errorf("%q: got %q with the password %q, %v; want %q with %q, %v", c.typed, got, p.Password, err, c.shown, c.password, c.err)
		}
	}
}
