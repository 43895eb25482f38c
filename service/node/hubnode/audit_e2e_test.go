//go:build e2e || race

package hubnode

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/exchange/signers"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/geo"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/orders"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/communelist"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/stations"
	"tramxa/replication/replicationtest"
	"tramxa/service/node/office/audittest"
)

func TestEveryChangeIsAudited(t *testing.T) {
	for name, size := range map[string]int{"leader": 1, "follower": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes := openNodes(t, size, nil)
			walkChanges(t, nodes[size-1], nodes[0])
		})
	}
}

// walkChanges uses every route of n that changes something.
func walkChanges(t *testing.T, n, leader *Node) {
	w := walkOf(t, n)
	w.Login()

	w.Page("POST /nguoi-dung", "login=Hoa&name=Hoa&role=analyst&password="+audittest.Password, "operator.add")
	w.Page("POST /nguoi-dung/sua", "login=hoa&name=Hoa&role=auditor", "operator.change")
	w.Page("POST /nguoi-dung/dat-lai", "login=hoa&password=bay tam chin muoi mot", "operator.password")
	w.Page("POST /tai-khoan", "old="+audittest.Password+"&password=bay tam chin muoi hai&again=bay tam chin muoi hai", "operator.password")

	w.Command("POST /v1/units", "Mã xã;Tên xã;Mã tỉnh\n23764;Xã Ia Grai;52\n23767;Xã Ia Hrung;52\n", "units.import")
	w.Command("POST /v1/units/former", string(must(json.Marshal(new(communes.List)))), "units.former")
	for s := range journal.Station(5) {
		pc := replicationtest.NewStation(s+1, 1)
		pc.SetGenesis(uint32(s+1), "23764", time.Now())
		w.Command("POST /v1/stations", string(must(pc.Registration().Marshal())), "station.add")
		if s+1 == 2 { // requests need a PC
			must(leader.Hello(t.Context(), link.Hello{ProtocolMin: 1, ProtocolMax: 1, Station: 2, Epoch: 1, Install: [16]byte{2}, PeerKey: pc.Registration().PublicKey}))
		}
		if s+1 == 5 { // a book, so that there are figures to publish
			day, id := population.DateOf(time.Now().AddDate(-2, 0, 0)), func(serial uint32) population.ID { return population.NewID(5, serial) }
			head := population.Member{ID: id(3), Relation: population.RelHead, Facts: population.Facts{Name: "Siu Blin", Sex: population.Female, Born: population.Date{Year: 1990, Month: 3, Day: 1}}}
			must(0, pc.Write(population.AreaDefined{ID: id(1), Number: 1, Unit: 23764, Hamlet: "Làng Mẫu", Date: day},
				population.HouseholdOpened{ID: id(2), Type: population.KindFamily, Area: id(1), Number: population.HouseholdNumber{Number: 1},
					Date: day, Period: population.PeriodOf(day), Members: []population.Member{head}}))
			batch, _, err := pc.Batch(journal.LaneRegister, 1, 2)
			must(leader.Submit(t.Context(), must(batch, err)))
		}
	}
	w.Command("POST /v1/units/adopt?province=12", "", "units.import")
	outdate := func() {
		rows := communelist.Of("12")
		rows[0].Name = "Tên Cũ"
		must(0, docstore.Write(t.Context(), n.Hub, borders.BuiltIn.Set("12", rows)))
		if !slices.ContainsFunc(n.Checks(), func(c check.Check) bool { return c.Name == "communes" }) {
			t.Error("got no check for an outdated list of communes, want one")
		}
	}
	outdate()
	w.Command("POST /v1/units/corrections", "", "units.import")
	outdate()
	w.Page("POST /dia-gioi/danh-muc", "", "units.import")
	w.Command("POST /v1/addresses?address=hub.example:443", "", "addresses.set")
	w.Command("DELETE /v1/addresses", "", "addresses.set")
	w.Page("POST /trang-thai/dia-chi", "dia-chi=hub.example:443,[2001:db8::7]:8492", "addresses.set")
	w.Command("POST /v1/station/unlock?station=1", "", "station.unlock")
	w.Command("POST /v1/numbers", "", "station.number")
	w.Command("POST /v1/invitations?unit=23767&station=20", "", "station.invite")
	w.Page("POST /tram/moi", "unit=23767 Xã Ia Hrung&station=21&sure=1", "station.invite")
	w.Command("POST /v1/invitations/withdraw?station=20", "", "station.withdraw")
	w.Page("POST /tram/thu-hoi", "station=21", "station.withdraw")
	w.Command("POST /v1/invitations/all", "", "station.invite_all")
	w.Page("POST /tram/trien-khai", "again=1", "station.invite_all")

	w.Command("POST /v1/districts/invite?name=A&address=127.0.0.1:1&file=true", "", "district.invite")
	w.Page("POST /tram/khu-vuc", "do=invite&name=B&address=127.0.0.1:2", "district.invite")
	for id, do := range []func(form, want string){
		func(form, want string) { w.Command("POST /v1/districts/change?"+form, "", want) },
		func(form, want string) { w.Page("POST /tram/khu-vuc", form+"&sure=1", want) },
	} {
		district := fmt.Sprint("&district=", id+1)
		do("do=assign&station=1"+district, "district.assign")
		do("do=edit&name=C"+district, "district.edit")
		do("do=remove"+district, "district.remove")
	}

	w.Command("POST /v1/notices", `{"title":"Tập huấn","text":"Thứ ba tới."}`, "notice.send")
	w.Command("POST /v1/remind", "", "month.remind")
	w.Page("POST /nhac", "", "month.remind")
	w.Command("POST /v1/deadline?days=6", "", "deadline.set")
	w.Command("GET /v1/deadline", "")
	w.Page("POST /han-nop", "ngay=5&tu=03/2026", "deadline.set")
	w.Command("POST /v1/plan?year=2026&set=fertility=2.1", "", "plan.set")
	w.Command("GET /v1/plan", "")
	w.Page("POST /ke-hoach", "nam=2026&fertility=2,05", "plan.set")
	w.Page("POST /lien-he", "ten.23764=Hoa&so.23764=0912345678", "contacts.set")

	w.Command("POST /v1/paper/enter?commune=23767&period=2026-03&value=1%3D4", "", "paper.enter")
	w.Page("POST /bao-cao-giay/nhap", "xa=23767&ky=2026-03&ban=1&so.1=5", "paper.correct")
	w.Command("POST /v1/paper/withdraw?commune=23767&period=2026-03", "", "paper.withdraw")
	w.Command("POST /v1/paper/restore?commune=23767&period=2026-03", "", "paper.restore")
	w.Page("POST /bao-cao-giay/rut", "xa=23767&ky=2026-03", "paper.withdraw")
	sheet := []byte("STT,Số lượng\n1,7\n")
	w.Command("POST /v1/paper/import?commune=23767&period=2026-04", `[{"data":`+string(must(json.Marshal(sheet)))+`}]`, "paper.enter")
	upload := regexp.MustCompile(`name="lan-tai" value="(\w+)"`).FindSubmatch(w.Upload("POST /bao-cao-giay/tep", sheet))
	w.Page("POST /bao-cao-giay/luu", "xa.0.0=23767&ky.0.0=2026-05&lan-tai="+string(upload[1]), "paper.enter")
	running := []byte("Từ tháng 4 đến tháng 6 năm 2026\nSTT,Số lượng\n1,20\n")
	w.Command("POST /v1/paper/import?commune=23767&period=2026-06", `[{"data":`+string(must(json.Marshal(running)))+`}]`, "paper.enter")
	w.Page("POST /bao-cao-giay/nhap", "xa=23767&ky=2026-05&ban=1&so.1=5", "paper.correct")
	w.Command("POST /v1/paper/subtract?commune=23767&period=2026-06", "", "paper.correct")
	w.Page("POST /bao-cao-giay/rut", "xa=23767&ky=2026-05", "paper.withdraw")
	w.Page("POST /bao-cao-giay/luy-ke", "xa=23767&ky=2026-06&dung=all&giu=1", "paper.keep")
	w.Command("POST /v1/editions?period=2026-04&maker=Lan&head=Nam&incomplete=true", "", "report.sign")
	seen := regexp.MustCompile(`name="da-xem" value="([^"]+)"`).FindSubmatch(w.Get("/tong-hop/ky?ky=2026-04"))
	w.Page("POST /tong-hop/ky", "ky=2026-04&lan=2&nguoi-lap=Lan&thu-truong=Minh&ly-do=Đổi người ký&da-xem="+string(seen[1]), "report.sign")
	w.Command("POST /v1/paper/book-from?commune=23767&when=not-yet", "", "paper.book_start")
	w.Page("POST /bao-cao-giay/tinh-so", "xa=23767&bo=1", "paper.book_start")

	w.Command("POST /v1/defaults?metered=yes&stations=1", "", "station.defaults")
	w.Page("POST /tram/thiet-lap", "do=all&send=11:00", "station.defaults")
	w.Command("POST /v1/requests?station=2&kind=verify", "", "station.request")
	w.Page("POST /tram/2/yeu-cau", "kind=diagnosis", "station.request")
	w.Page("POST /tram/2/yeu-cau", "kind=diagnosis") // it is waiting
	must(0, docstore.Write(t.Context(), n.Hub, hub.Bundles.Set(hub.StationKey(2)+"/00", []byte("PK"))))
	failed := orders.Entry{Request: orders.Request{Kind: orders.Backup, PC: orders.PC([16]byte{2})}, Result: orders.Result{Outcome: orders.Failed}}
	must(0, docstore.Write(t.Context(), n.Hub, hub.Results.Set(hub.StationKey(2)+"/backup", failed)))
	w.Command("POST /v1/requests/dismiss?station=2&kind=backup", "", "station.dismiss")
	w.Command("POST /v1/requests/bundle?station=2", "", "station.bundle")
	w.Page("POST /tram/2/yeu-cau", "", "station.bundle")

	w.Command("POST /v1/station?station=1", "")
	w.Command("POST /v1/station?station=1&do=replace", "", "station.replace")
	w.Command("POST /v1/station?station=1&do=readmit", "", "station.readmit")
	w.Command("POST /v1/replace?station=1&epoch=1", "", "station.replace")
	w.Page("POST /tram/1", "do=replace&sure=1", "station.replace")
	w.Command("POST /v1/station?station=1&do=rekey", "", "station.rekey")
	w.Command("POST /v1/station?station=1&do=stolen", "", "station.stolen")
	w.Command("POST /v1/station?station=1&do=new-pc&stolen=yes", "", "station.stolen")
	w.Command("POST /v1/station/unlock?station=1&backup=true", "", "station.open_copy")
	w.Page("POST /tram/1/khoa", "do=stolen&sure=1", "station.stolen")
	w.Command("POST /v1/station?station=1&do=succeed&by=2", "", "station.succeed")
	w.Command("POST /v1/fence?station=3&epoch=1", "", "station.close")
	w.Page("POST /tram/4", "do=close&sure=1", "station.close")
	w.Page("POST /tram/4/so.xlsx", "", "station.book")

	outlines := geo.SyntheticMap([]string{"23764", "23767"})
	w.Command("POST /v1/outlines?preview=1", string(outlines))
	w.Command("POST /v1/outlines", string(outlines), "outlines.import")
	w.Upload("POST /ban-do/ranh-gioi?ngay=2026-01-01", outlines, "outlines.import")

	const rename = `{"kind":"rename","from":["23767"],"to":"23767 Phường Ia Hrung","day":"2026-07-01"}`
	var made struct{ ID string }
	must(0, json.Unmarshal(w.Command("POST /v1/borders", rename, "border.enter"), &made))
	w.Command("POST /v1/borders", rename) // a retry changes nothing
	w.Command("DELETE /v1/borders?id="+made.ID, "", "border.remove")
	form := "viec=rename&tu=23767&den=23767 Phường Ia Hrung&ngay=01/07/2026"
	w.Page("POST /dia-gioi", form) // the preview
	w.Page("POST /dia-gioi", form+"&ghi="+made.ID, "border.enter")
	w.Page("POST /dia-gioi", "huy="+made.ID, "border.remove")

	public, key, _ := ed25519.GenerateKey(nil)
	ca := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "CA"}, IsCA: true, BasicConstraintsValid: true, NotAfter: time.Now().AddDate(1, 0, 0)}
	root := must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, ca, ca, public, key))))
	w.Command("POST /v1/signers", string(root.Raw), "signers.add")
	w.Command("DELETE /v1/signers?fingerprint="+signers.Fingerprint(root), "", "signers.remove")
	w.Upload("POST /goc-ky-so", root.Raw, "signers.add")
	w.Page("POST /goc-ky-so/bo", "dau="+signers.Fingerprint(root), "signers.remove")

	must(0, json.Unmarshal(w.Command("POST /v1/token/issue", `{"agency":"Sở Nội vụ","purpose":"Bầu cử","exact_counts":true}`, "token.issue"), &made))
	w.Command("POST /v1/token/keep-exact", `"`+made.ID+`"`, "token.keep_exact")
	w.Command("POST /v1/token/hide-small", `"`+made.ID+`"`, "token.hide_small")
	w.Command("POST /v1/token/round", `"`+made.ID+`"`, "token.round")
	later := n.today().AddDays(200)
	w.Command("POST /v1/token/extend", fmt.Sprintf(`{"id":%q,"until":"%s"}`, made.ID, later), "token.extend")
	w.Command("POST /v1/token/revoke", `"`+made.ID+`"`, "token.revoke")
	field := regexp.MustCompile(`name="id" value="(\w+)"`)
	page := string(w.Get("/co-quan/cap"))
	if !strings.Contains(page, `value="rounded" checked`) {
		t.Errorf("got the form %s, want rounded counts preselected", page)
	}
	id := "id=" + field.FindStringSubmatch(page)[1]
	w.Page("POST /co-quan/cap", id+"&agency=Sở Nội vụ&purpose=Bầu cử&exact=1", "token.issue")
	w.Page("POST /co-quan/so-nho", id, "token.hide_small")
	w.Page("POST /co-quan/so-nho", id+"&counts=rounded", "token.round")
	w.Page("POST /co-quan/gia-han", id+"&until="+later.Vi(), "token.extend")
	w.Page("POST /co-quan/thu-hoi", id, "token.revoke")
	mapping := []byte("kind,key,name,dhis2_id,category_option_combo\nunit,23764,,Commune0001,\n")
	w.Command("POST /v1/dhis2/import", string(must(json.Marshal(mapping))), "dhis2.mapping")
	w.Upload("POST /co-quan/dhis2/bang-ma", bytes.ReplaceAll(mapping, []byte("0001"), []byte("0002")), "dhis2.mapping")

	w.Page("POST /hoi/da-luu", "viec=luu&ten=A&cau-hoi=rows%3Dsex", "question.save", "question.ask") // then shows the answer
	w.Page("POST /hoi/gui", "ten=A", "question.send")
	w.Page("POST /hoi/thoi-gui", "ten=A", "question.recall")

	w.Page("POST /hoi/xem-truoc", "ten=A", "table.publish")
	w.Page("POST /hoi/cong-bo/"+must(questions.Tables(n.Hub))[0].ID, "viec=go", "table.withdraw")
	const xlsform = "type,name,label\ninteger,n,N\n"
	w.Command("POST /v1/rounds?name=kham", "", "round.publish")
	w.Command("POST /v1/rounds/form?name=a&title=A&question=sex%3Dmale", xlsform, "round.publish")
	w.Command("POST /v1/rounds/correct?id=tinh-a&title=C", "", "round.correct")
	w.Command("POST /v1/rounds/end?id=tinh-a", "", "round.end")
	w.Upload("POST /dot/mau", []byte(xlsform)) // a draft
	w.Page("POST /dot/moi", "ma=b&ten=B&ai=sex%3Dmale&cau=N&loai=integer", "round.publish")
	w.Page("POST /dot/tinh-b/sua", "ten=D", "round.correct")
	w.Page("POST /dot/tinh-b", "", "round.end")
	w.Command("POST /v1/samples", "", "sample.order")
	year := fmt.Sprint(n.today().Year - 1)
	w.Command("POST /v1/opendata/publish", `{"year":`+year+`,"incomplete":true}`, "open.publish")
	w.Command("POST /v1/opendata/withdraw", `{"year":`+year+`}`, "open.withdraw")
	w.Page("POST /co-quan/du-lieu-mo", "do=publish&incomplete=1&year="+year, "open.publish")

	w.Command("POST /v1/acme/start", `{"directory":"https://`+w.Site+`","names":["hub.example"]}`, "acme.start") // the pages are no CA
	w.Command("POST /v1/acme/renew", "", "acme.renew")
	w.Command("POST /v1/acme/stop", "", "acme.stop")
	w.Command("POST /v1/clock", "", "clock.confirm")
	w.Command("POST /v1/metrics?listen=", "", "metrics.set")
	w.Command("POST /v1/pages", "{}", "pages.set")
	w.Command("POST /v1/alerts/receiver", `{"webhook":"http://`+w.Site+`/healthz"}`, "alerts.set")
	w.Command("POST /v1/alerts/off?channel=webhook", "", "alerts.remove")
	w.Command("POST /v1/finalize?stations=true", "", "finalize.stations")
	w.Page("POST /hoan-tat", "viec=cac-tram", "finalize.stations")

	const (
		reads    = "changes nothing"
		book     = "needs a station's book; its action is checked in cmd/tramxa/testdata/script/"
		courier  = "needs a station's file; its action is checked in cmd/tramxa/testdata/script/courier.txtar"
		feed     = "needs PostgreSQL; its action is checked in package pgfeed"
		members  = "needs a second node; checked in cmd/tramxa/provinceguide_test.go"
		guided   = "needs the authority's key; its action is checked by TestHubSetupToPairedPhone"
		releases = "needs a signed release; its action is checked by TestHubReleaseCommands"
		restored = "needs a backup or a restored hub; its action is checked in cmd/tramxa/hubaccess_test.go"
	)
	w.Finish(map[string]string{
		"POST /v1/access/list": reads, "POST /v1/acme/status": reads, "POST /v1/alerts/test": reads, "POST /v1/borders/preview": reads,
		"POST /v1/dhis2/file": reads, "POST /v1/dhis2/mapping": reads, "POST /v1/feed/check": reads, "POST /v1/feed/status": reads,
		"POST /v1/opendata/draft": reads, "POST /v1/opendata/list": reads, "POST /v1/token/list": reads,

		"POST /v1/dhis2/push": book + "sharing.txtar", "POST /co-quan/dhis2": book + "sharing.txtar",
		"POST /bao-cao-giay/tep":    reads,
		"POST /dot/mau":             reads,
		"POST /chat-luong/chon-mau": book + "sample.txtar",
		"POST /v1/courier":          courier, "POST /mang-den": courier,
		"POST /v1/feed/start": feed, "POST /v1/feed/stop": feed, "POST /v1/feed/run": feed,
		"POST /v1/setup": guided, "POST /v1/members/code": guided, "POST /trang-thai/may/ma": guided,
		"POST /v1/members": members, "POST /trang-thai/may": members,
		"POST /v1/releases": releases, "POST /v1/releases/ring": releases, "POST /phat-hanh": releases,
		"POST /v1/backup": restored, "POST /v1/access/confirm": restored, "POST /v1/access/revoke": restored, "POST /sau-khoi-phuc": restored,
		"POST /v1/members/revoke":   "needs the authority's key; checked in cmd/tramxa/revoke_test.go",
		"POST /v1/circulars":        "needs a signed circular; checked in cmd/tramxa/testdata/script/circular.txtar",
		"POST /v1/districts/import": "needs a district server; its action is checked in package districtnode",
	})

	analyst := staff.Actor{Login: "hoa", Role: staff.Analyst}
	if _, err := n.StationService().Invite(t.Context(), analyst, stations.InviteRequest{Unit: "23764"}); !errors.Is(err, staff.ErrNotAllowed) {
		t.Errorf("an analyst invites a station: got %v, want %v", err, staff.ErrNotAllowed)
	}
}
