//go:build e2e && linux

package networks

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// traffic logs the IP bytes that a metered station spends on each route, and checks that a restarted station
// resumes its session with nginx. All programs share the router's loopback, which is set up like Ethernet.
func traffic(w *world) {
	m := w.router
	w.pc, w.province, m.env = m, m, "TRAMXA_METERED=true"
	m.sh("ip link set lo mtu 1500 gso_max_segs 1")
	w.dns(publicName + ",127.0.0.1")
	w.hub("127.0.0.1")
	upstream, site, _ := strings.Cut(strings.ReplaceAll(w.manual("upstream"), "10.52.0.1", "127.0.0."), "server {")
	noUpgrade := regexp.MustCompile(`proxy_set_header (Upgrade|Connection) .*`).ReplaceAllString(strings.Replace(site, "443", "444", 1), "")
	w.nginx(m, ":443", "log_format reuse $ssl_session_reused; access_log reuse.log reuse;"+upstream+"server {"+site+"server {"+noUpgrade)
	w.squid("http_port 3128\nhttp_access allow all")
	forward := func(port string) {
		m.nft("flush chain inet t ports; add rule inet t ports tcp dport 443 redirect to :" + port)
	}
	forward("8444")
	w.invite(publicName + ":443")
	w.join()

	for _, route := range []struct{ name, proxy, dialed, server string }{
		{"direct", "none", "443", "8444"},
		{"proxy", "127.0.0.1:3128", "3128", "8444"},
		{"websocket", "none", "443", "443"},
		{"post", "none", "443", "444"},
	} {
		forward(route.server)
		m.sh("tramxa station proxy set " + route.proxy + " --dir xa; rm -f xa/routes.json")
		w.wantSync() // finds the route
		var stop func()
		start := func() { stop = m.start("station", ":8480", "tramxa station run --dir xa") }
		save := func() {
			w.households++
			w.record(fmt.Sprintf(`{"kind":"household_opened","area":%q,"number":"%d","type":"family","date":"2026-02-10","members":[{"relation":1,`+
				`"name":"Rơ Châm Tuyên","born":"%d-01-05","sex":"male","ethnicity":10,"marital":1,"residence":1}]}`, w.area, w.households, 1960+w.households))
		}
		w.bytesUntilSent(route.dialed, start) // a first start also sends the station's files
		running, again := w.bytesUntilSent(route.dialed, save), w.bytesUntilSent(route.dialed, save)
		stop()
		w.write("reuse.log", "")
		save()
		restarted := w.bytesUntilSent(route.dialed, start)
		stop()
		if log := w.read("reuse.log"); route.server != "8444" && (len(log) == 0 || bytes.Contains(log, []byte("."))) {
			w.Errorf("%s: got $ssl_session_reused %q after a restart, want only r", route.name, log)
		}
		m.sh("rm xa/line/last*")
		save()
		fresh := w.bytesUntilSent(route.dialed, start)
		stop()
		w.Logf("%s: bytes for one change: %s and %s while running, %s after a restart, %s without saved sessions", route.name, running, again, restarted, fresh)
	}
}

// bytesUntilSent calls do, and counts the bytes of connections to port until the hub has all records and
// the station has hung up.
func (w *world) bytesUntilSent(port string, do func()) (count []byte) {
	w.pc.nft(`table inet usage; delete table inet usage
		table inet usage { chain c { type filter hook input priority 0; meta l4proto tcp ct original proto-dst ` + port + ` counter; }; }`)
	do()
	w.pc.eventually(`tramxa station status --json --dir xa | grep -E '"waiting": ?0'`)
	w.until(func() error {
		time.Sleep(2 * time.Second)
		last := count
		count = bytes.TrimSpace(w.pc.sh(`nft list table inet usage | sed -n 's/.* bytes //p'`))
		if open := w.pc.sh("ss -Htn state established dport = " + port); len(open) > 0 || !bytes.Equal(count, last) {
			return fmt.Errorf("got %s bytes after %s and the connections %q, want a station that has hung up", count, last, open)
		}
		return nil
	})
	return count
}
