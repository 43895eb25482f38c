//go:build e2e && linux

package main

import (
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/service/installdir"
)

// TestUpdateBeforeTheSetup installs an old package, applies a newer bundle and runs the setup
// during the trial. A bad version must be rolled back even before a station exists.
//
//ci:updates
func TestUpdateBeforeTheSetup(t *testing.T) {
	longOnly(t)
	r := buildReleases(t)
	base := installdir.Base(filepath.Join(t.TempDir(), "tramxa"))
	noError(t, os.MkdirAll(string(base), 0o755))
	s := &installed{releases: r, base: base, log: &lockedBuffer{}, env: []string{"TRAMXA_LISTEN=127.0.0.1:0", "TRAMXA_LAN=127.0.0.1:0", "TRAMXA_LAN_HELP=127.0.0.1:0"},
		killing: &killing{t: t, dir: base.Station(), program: filepath.Join(r.dir, "one"), random: rand.New(rand.NewPCG(20260701, 9))}}
	t.Cleanup(s.cleanUp)
	s.start()
	s.runs(testTimeout, "one")
	s.apply(r.bundle(t, 2, r.bad(t, "crashes")))
	s.waitForRollback("2.0.0")
	s.runs(testTimeout, "one")
	s.apply(r.bundle(t, 3, filepath.Join(r.dir, "two")))
	s.runs(testTimeout, "two")

	c := s.browser("/cai-dat/ngon-ngu")
	c.get("/cai-dat/phieu")
	f := &firstStart{t: t, base: base}
	f.through(c)
	c.post("/cai-dat/mo", nil)
	c.waitFor("/dang-nhap")
	c.post("/dang-nhap", url.Values{"_login": {"huong"}, "_password": {"con mèo ăn khế"}})
	if page := c.get("/ky-thuat"); !strings.Contains(page, "2.0.0") || !strings.Contains(page, "Đang thử bản mới") {
		t.Errorf("the page says nothing of the trial:\n%s", page)
	}
	s.confirmed("3.0.0", func() {})
	s.powerCut()
	s.start()
	s.runs(testTimeout, "two")
	if st := s.slots(); st.Current.Version != "3.0.0" {
		t.Errorf("%+v", st)
	}
}
