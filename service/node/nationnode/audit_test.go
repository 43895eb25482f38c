//go:build e2e

package nationnode

import (
	"encoding/base64"
	"errors"
	"regexp"
	"testing"

	"tramxa/replication/nation"
	"tramxa/replication/postgres"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/replication/province/staff"
	"tramxa/service/node/office/audittest"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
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

	asBody := func(file []byte) string { return `[{"data":"` + base64.StdEncoding.EncodeToString(file) + `"}]` }
	w.Command("POST /v1/paper/enter?commune=38&period=2026-03&value=1%3D4", "", "paper.enter")
	w.Page("POST /bao-cao-giay/nhap", "xa=38&ky=2026-03&ban=1&so.1=5", "paper.correct")
	w.Command("POST /v1/paper/withdraw?commune=38&period=2026-03", "", "paper.withdraw")
	w.Command("POST /v1/paper/restore?commune=38&period=2026-03", "", "paper.restore")
	w.Page("POST /bao-cao-giay/rut", "xa=38&ky=2026-03", "paper.withdraw")
	sheet := []byte("STT,Số lượng\n1,7\n")
	w.Command("POST /v1/paper/import?province=38&period=2026-04", asBody(sheet), "paper.enter")
	upload := regexp.MustCompile(`name="lan-tai" value="(\w+)"`).FindSubmatch(w.Upload("POST /bao-cao-giay/tep", sheet))
	w.Page("POST /bao-cao-giay/luu", "xa.0.0=38&ky.0.0=2026-05&lan-tai="+string(upload[1]), "paper.enter")
	running := []byte("Từ tháng 4 đến tháng 6 năm 2026\nSTT,Số lượng\n1,20\n")
	w.Command("POST /v1/paper/import?province=38&period=2026-06", asBody(running), "paper.enter")
	w.Page("POST /bao-cao-giay/nhap", "xa=38&ky=2026-05&ban=1&so.1=5", "paper.correct")
	w.Command("POST /v1/paper/subtract?commune=38&period=2026-06", "", "paper.correct")
	w.Page("POST /bao-cao-giay/rut", "xa=38&ky=2026-05", "paper.withdraw")
	w.Page("POST /bao-cao-giay/luy-ke", "xa=38&ky=2026-06&dung=all&giu=1", "paper.keep")
	w.Command("POST /v1/editions?period=2026-04&maker=Lan&head=Nam&incomplete=true", "", "report.sign")
	seen := regexp.MustCompile(`name="da-xem" value="(\w+)"`).FindSubmatch(w.Get("/tong-hop/ky?ky=2026-04"))
	w.Page("POST /tong-hop/ky?ky=2026-04", "lan=2&ly-do=sai tên&nguoi-lap=Hoa&thu-truong=Nam&da-xem="+string(seen[1]), "report.sign")

	database, err := postgres.Config(server.URL("postgres"), "test")
	check(err)
	feed, err := postgres.Connect(ctx, database)
	check(err)
	defer feed.Close()
	exec := func(sql string) {
		t.Helper()
		_, err := feed.Exec(ctx, sql).ReadAll()
		check(err)
	}
	exec(`SET search_path = tramxa_52; INSERT INTO source VALUES (52, 1, 'hub', now());
		INSERT INTO publisher VALUES (52, repeat('aa', 32), gen_random_uuid(), now());
		UPDATE tramxa_nation.province SET key = repeat('bb', 32)`)
	w.Command("POST /v1/key", `{"province":"52","key":"aaaaaaaaaaaaaaaa"}`, "province.key")
	w.Command("POST /v1/key", `{"province":"52","key":"aaaaaaaaaaaaaaaa"}`) // a retry changes nothing
	exec("UPDATE tramxa_nation.province SET key = repeat('bb', 32)")
	w.Page("POST /trang-thai/khoa", "tinh=52&khoa=aaaaaaaaaaaaaaaa", "province.key")

	exec(`SET row_security = off; INSERT INTO tramxa_nation.document VALUES ('open-data/2024', 1, '{"year":2024}'), ('open-data/2025', 1, '{"year":2025}');
		INSERT INTO tramxa_nation.document VALUES ('staff-account/mai', 1, '{"login":"mai","name":"Mai","role":"analyst"}')`) // as a dump does
	w.Command("POST /v1/access/confirm", `{"kind":"opendata","keys":["2024"]}`, "nation.restore", "access.confirm")
	w.Command("POST /v1/access/revoke", `{"kind":"opendata","keys":["2025"]}`, "open.withdraw")
	w.Page("POST /sau-khoi-phuc", "do=confirm&kind=account&item=mai", "access.confirm")

	w.AddRoles()
	w.Browse()

	const figures = "needs a province's figures; "
	w.Finish(map[string]string{
		"POST /bao-cao-giay/tep":   "only reads",
		"POST /v1/access/list":     "only reads",
		"POST /ban-do/ranh-gioi":   figures + "the page is checked in localui/dashboard",
		"POST /co-quan/du-lieu-mo": figures + "its entry is checked in localui/dashboard",
	})
}
