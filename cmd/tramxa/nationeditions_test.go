//go:build e2e

package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/service/node/process/cliout"
)

// TestEditionCommands signs and reissues a month at a hub and at the nation, which also has a province on paper.
func TestEditionCommands(t *testing.T) {
	t.Parallel()
	c := newNationRun(t)
	p, n := c.newProvince("52", "23764"), c.nation
	p.hub.serve("tramxa hub run --dir D")
	n.enter("tramxa nation init --to @chinh.url --provinces 52 --dir T")
	n.enter(c.line("nation pages") + " --page " + c.port(n.id))
	n.do("nation operator add", nationPassword)
	n.serve(c.line("nation run"))
	c.user = &chapterUser{chapter: c.chapter, login: "lan", password: nationPassword}
	c.user.enrol(n)
	p.waitForHub()
	c.enrol(p)
	c.addFamily(p)
	p.sync()
	c.connect(p)

	period, year := " --period "+c.period(), " --year "+c.month.Format("2006")
	wantBirths := func(pc *chapterPC, command string, want int) {
		t.Helper()
		var r report.Report
		pc.decode(command+period, &r)
		if got, _ := r.Total("births"); got.Value != want {
			t.Errorf("%s: got %d births, want %d", command, got.Value, want)
		}
	}
	hubSign, nationSign := "hub editions sign "+c.period(), "nation editions sign "+c.period()
	const signers = " --maker Lan --head Nam"

	// Until the province signs, every output of the nation calls its figures provisional.
	n.expect(0, "", "nation paper enter 38 1=40"+period, "")
	wantBirths(n, "nation report --edition latest", 41)
	const provisional = "Tỉnh chưa ký, số liệu tạm tính: Gia Lai."
	for _, format := range []string{"text", "csv", "docx", "pdf"} {
		c.step("provisional in "+format, func() {
			text := n.expect(0, "", "nation report --edition latest --format "+format+period, "")
			switch format {
			case "docx":
				text = documenttest.Text(c.t, text)
			case "pdf":
				text = strings.Join(documenttest.Pages(c.t, text), " ")
			}
			documenttest.Holds(c.t, text, "1 tỉnh, thành phố báo cáo giấy", provisional)
		})
	}
	c.find(provisional, c.user.page(http.StatusOK, "/tong-hop?ban=ky&ky="+c.period()))
	c.find("Tỉnh chưa ký", c.user.page(http.StatusOK, "/?ky="+c.period()))

	p.hub.expect(0, "no report of the year is signed", "hub editions"+year, "")
	p.hub.expect(cliout.ExitRefused, "no such edition", "hub report --edition latest"+period, "")
	p.hub.expect(cliout.ExitRefused, "sign it as incomplete", hubSign+signers, "")
	p.hub.expect(0, "edition 1, .* by Lan and Nam", hubSign+signers+" --incomplete", "")
	c.addFamily(p)
	p.sync()
	p.feed()
	p.hub.expect(0, "(?s)a new edition is due.*1 → 2.*changed: 23764", "hub editions"+year, "")
	wantBirths(p.hub, "hub report", 2)
	wantBirths(p.hub, "hub report --edition latest", 1)
	wantBirths(n, "nation report", 42)
	wantBirths(n, "nation report --edition latest", 41)
	n.expect(0, "(?s)provinces on paper: 1.*Gia Lai .*edition 1 signed on .*live sum that differ", "nation board"+period, "")
	c.find("Số hiện nay khác bản đã ký", c.user.page(http.StatusOK, "/?ky="+c.period()))

	n.expect(cliout.ExitRefused, "no such edition", "nation report --edition 1"+period, "")
	n.expect(cliout.ExitRefused, "of 34 places are complete", nationSign+signers, "")
	n.expect(0, "edition 1, .* by Lan and Nam", nationSign+signers+" --incomplete", "")

	// The province's reissue reaches the nation's report only when the nation reissues too.
	p.hub.expect(cliout.ExitRefused, "reason", hubSign+" --incomplete", "")
	p.hub.expect(0, "edition 2, .* by Lan and Nam.*; sót", hubSign+" --incomplete --reason sót", "")
	p.feed()
	wantBirths(p.hub, "hub report --edition latest", 2)
	wantBirths(p.hub, "hub report --edition 1", 1)
	n.expect(0, `Gia Lai .*edition 2 signed on .*"sót"`, "nation board"+period, "")
	c.find(`(?s)Phát hành lại lần 2, .* sót.*: 1 → 2`, c.user.page(http.StatusOK, "/?ky="+c.period()))
	wantBirths(n, "nation report --edition latest", 41)
	n.expect(0, "(?s)a new edition is due.*41 → 42.*changed: 52", "nation editions"+year, "")
	n.expect(0, "edition 2, ", nationSign+" --incomplete --reason sót", "")
	n.expect(0, "", "nation paper withdraw 38"+period, "")
	wantBirths(n, "nation report", 2)
	wantBirths(n, "nation report --edition latest", 42)
	wantBirths(n, "nation report --edition 1", 41)
	wantBirths(n, "nation report --edition 1 --commune 38", 40)
	n.expect(cliout.ExitRefused, "no such edition", "nation report --edition 3"+period, "")
	n.expect(cliout.ExitUsage, "'latest'", "nation report --edition last"+period, "")
	n.expect(0, `report\.sign .*\(2\)`, "nation audit", "")

	n.expect(0, "withdrawn", "nation paper list"+period, "")
	n.expect(0, "", "nation paper restore 38"+period, "")
	n.expect(0, `(?m)^1 +40 `, "nation paper show 38"+period, "")

	// A running total loses its earlier month again after that month's correction.
	running := filepath.Join(c.root, "running.csv")
	c.check(os.WriteFile(running, []byte("Từ tháng 1 đến tháng 2 năm 2026\nSTT,Số lượng\n1,70\n"), 0o600))
	n.expect(0, "", "nation paper enter 40 1=30 --period 2026-01", "")
	n.expect(0, "saved .* births 40", "nation paper import "+running+" --province 40 --period 2026-02 --running yes", "")
	n.expect(0, "", "nation paper enter 40 1=32 --period 2026-01 --confirm", "")
	n.expect(0, "", "nation paper subtract 40 --period 2026-02", "")
	n.expect(0, `(?m)^1 +38 `, "nation paper show 40 --period 2026-02", "")

	// A hub's open data name the edition only with --signed.
	for flag, want := range map[string]int{"": 0, " --signed": 2} {
		var file struct {
			Signed int `json:"signed_edition"`
		}
		p.hub.decode("hub opendata draft "+c.period()+flag, &file)
		if file.Signed != want {
			t.Errorf("open data with %q: got edition %d, want %d", flag, file.Signed, want)
		}
	}
}
