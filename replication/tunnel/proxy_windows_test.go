package tunnel

import (
	"flag"
	"testing"
)

var wantProxy = flag.String("proxy", "", "the HTTPS proxy in the registry, whose bypass list has *.lan")

// TestSystemProxy is run by TestHubUnderWine, which writes the registry.
func TestSystemProxy(t *testing.T) {
	if *wantProxy == "" {
		t.Skip("skipped: no -proxy")
	}
	setProxyEnv(t, "", "")
	for addr, want := range map[string]Proxy{hubAddr: {Addr: *wantProxy, Source: "windows"}, "tinh.lan:443": {}} {
		if got, err := new(Dialer).ProxyFor(addr); got != want || err != nil {
			t.Errorf("%s: got %#v and %v, want %#v", addr, got, err, want)
		}
	}
}
