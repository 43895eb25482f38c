//go:build e2e

package nationnode

import (
	"errors"
	"testing"

	"tramxa/replication/nation"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/province/staff"
	"tramxa/service/node/audittest"
	"tramxa/service/node/config"
	"tramxa/service/node/control"
)

func TestEveryChangeIsAudited(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, dir := t.Context(), t.TempDir()
	server, err := pgtemp.Start(ctx, pgtemp.Options{Passwords: true, Settings: []string{"fsync=off"}})
	if errors.Is(err, pgtemp.ErrNotInstalled) {
		t.Skip("skipped:", err)
	}
	check(err)
	t.Cleanup(func() { check(server.Stop()) })
	_, err = Init(ctx, dir, InitOptions{InitOptions: nation.InitOptions{URL: server.URL("postgres"), Provinces: []string{"52"}},
		Configure: func(c *config.Nation) error { c.Page = "127.0.0.1:0"; return nil }})
	check(err)
	n, err := Open(dir, Options{})
	check(err)
	t.Cleanup(n.Close)
	inits := 0
	check(staff.WalkAuditLog(ctx, n.Store, staff.Query{Text: "nation.init"}, func(string, staff.Entry) bool { inits++; return true }))
	if inits != 1 {
		t.Errorf("got %d audit log entries for init, want 1", inits)
	}
	_, err = n.Figures.Refresh(ctx)
	check(errors.Join(err, n.servePages())) // without Start, whose nightly matching could be under way
	tier, err := n.tier()
	check(err)

	w := &audittest.Walk{T: t, Store: n.Store, Control: n.Handler(), Site: n.Addr, Routes: tier.Handler().Patterns}
	n.routes(func(pattern string, _ control.HandlerFunc) { w.Routes = append(w.Routes, pattern) })
	w.Login()
	w.Page("POST /nguoi-dung", "login=Hoa&name=Hoa&role=analyst&password="+audittest.Password, "operator.add")
	w.Page("POST /nguoi-dung/sua", "login=hoa&name=Hoa&role=auditor", "operator.change")
	w.Page("POST /nguoi-dung/dat-lai", "login=hoa&password=bay tam chin muoi mot", "operator.password")
	w.Page("POST /tai-khoan", "old="+audittest.Password+"&password=bay tam chin muoi hai&again=bay tam chin muoi hai", "operator.password")
	w.Command("POST /v1/regions", `{"code":"V1","name":"Vùng một"}`, "region.set")
	w.Page("POST /vung", "ma=V4&ten=Vùng bốn&tinh=52", "region.set")
	w.Command("POST /v1/match", "", "matching.run")
	w.Page("POST /di-cu", "", "matching.run")
	const key, figures = "needs a province whose key has changed; AcceptKey commits the entry with the key", "needs a province's figures; "
	w.Finish(map[string]string{"POST /v1/key": key, "POST /trang-thai/khoa": key,
		"POST /ban-do/ranh-gioi":   figures + "the page is checked in localui/dashboard",
		"POST /co-quan/du-lieu-mo": figures + "package opendata commits the entry with the change",
	})
}
