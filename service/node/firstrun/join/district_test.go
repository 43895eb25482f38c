//go:build e2e

package join_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"mime/multipart"
	"strings"
	"testing"

	"tramxa/replication/district"
	"tramxa/replication/health"
	"tramxa/replication/link"
	"tramxa/replication/replicationtest"
	"tramxa/service/node/hubnode"
)

// TestDistrictsInBrowser manages a district on the hub's pages.
func TestDistrictsInBrowser(t *testing.T) {
	const page = "/tram/khu-vuc"
	nodes, dirs := openHub(t, 1)
	pages := must(hubnode.ServePages(dirs[0], nodes[0], false, io.Discard, quiet))
	defer pages.Close()
	r := replicationtest.NewStation(7, 1).Registration()
	must(0, nodes[0].RegisterStation(t.Context(), r, "Trạm Ia Grai"))
	must(nodes[0].Hello(t.Context(), link.Hello{ProtocolMin: 1, ProtocolMax: 1, Station: 7, Epoch: 1, Install: [16]byte{1}, PeerKey: r.PublicKey}))
	office := browse(t, pages.Addr).post("/dang-nhap", "_login", "tinh", "_password", password)
	office.get(office.get("/tram").sees(`href="(` + page + `)"`)).sees("chưa có máy chủ khu vực nào")
	office.post(page, "do", "invite", "name", "Tây <i>Pleiku", "address", "10.52.3.2:x").sees("Viết như 10.52.3.2:7445")
	text := office.post(page, "do", "invite", "address", "10.52.3.2").sees(`(?s)chỉ ghi địa chỉ nội bộ.*id="code">KV1(?:-\w{4}){3}<.*127.0.0.1:.*readonly>(KV1-.*?)<`)
	office.post(page, "do", "assign", "district", "1").sees("Hãy chọn từ 1")
	office.post(page, "do", "assign", "district", "1", "station", "7").sees("Chưa cài")

	dir := t.TempDir()
	must(district.Join(t.Context(), dir, text))
	server := must(district.Open(district.Options{Dir: dir, Reserve: 1, Health: func() health.Record { return health.Record{} }}))
	must(0, server.Sync(t.Context()))
	if got := server.Roster(); got.Name != "Tây <i>Pleiku" || len(got.Stations) != 1 || len(got.Communes) != 1 || !bytes.Contains(got.Calendar, []byte(`"days":15`)) {
		t.Errorf("roster: %+v with the calendar %s", got, got.Calendar)
	}
	office.get(page).sees("Hoạt động")
	office.get("/tram/thiet-lap").post("/tram/thiet-lap", "do", "all", "backup_days", "9")
	office.get("/lien-he").post("/lien-he", "ten."+r.Unit, "Siu Nay", "so."+r.Unit, "0900000001")
	must(0, server.Sync(t.Context()))
	if got := string(must(json.Marshal(server.Roster()))); !strings.Contains(got, `"backup_days":"9"`) || !strings.Contains(got, "0900000001") || strings.Contains(got, "Siu") {
		t.Errorf("got the roster %s, want 9 days and the phone number, but no name", got)
	}

	office.get("/tram/7").post("/tram/7", "do", "replace", "sure", "1").sees(`(?s)class="note" role="status">Chưa cho phép máy mới: đang chờ[^(]*Chuyển ngay.*name="give_up"`)
	office.post("/tram/7", "do", "replace", "sure", "1", "give_up", "1").sees("Chờ máy mới")

	download := func() []byte { return must(base64.StdEncoding.DecodeString(office.sees(`base64,(.*?)" download`))) }
	office.get(page).post(page, "do", "replace", "district", "1", "sure", "").sees("Chưa làm gì")
	office.post(page, "do", "replace", "district", "1", "sure", "1", "file", "1")
	must(district.Install(dir, download()))
	carry := func() *browser {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		_, err := server.ExportBundle(must(form.CreateFormFile("tep", "goi"+district.BundleExtension)))
		must(0, errors.Join(err, form.Close()))
		return office.read(office.client.Post(office.site+"/mang-den", form.FormDataContentType(), &body))
	}
	carry().sees("Gói bị hỏng trên đường, hoặc là của khu vực") // signed with the revoked key
	server = must(district.Open(district.Options{Dir: dir, Reserve: 1}))
	carry().sees("Đã nhận 0 tệp của khu vực")
	must(server.ImportBundle(bytes.NewReader(download())))

	office.get(page).sees(`\(USB\)`)
	office.post(page, "do", "edit", "district", "1", "name", "Ia Grai", "address", "kv.example").sees("kv.example:7445")
	office.post(page, "do", "remove", "district", "1", "sure", "1").sees("chưa có máy chủ khu vực nào")
}

// TestRolloutInBrowser checks that the roll-out page and the month board agree on invited and joined communes.
func TestRolloutInBrowser(t *testing.T) {
	nodes, dirs := openHub(t, 1)
	pages := must(hubnode.ServePages(dirs[0], nodes[0], false, io.Discard, quiet))
	defer pages.Close()
	office := browse(t, pages.Addr).post("/dang-nhap", "_login", "tinh", "_password", password)
	_, _, err := nodes[0].ImportUnits(t.Context(), strings.NewReader("Mã xã;Tên xã;Mã tỉnh\n23764;Xã Ia Grai;52\n23767;Xã Ia Hrung;52\n"))
	must(0, err)
	office.get("/tram/trien-khai?tinh=52").post("/tram/trien-khai", "tinh", "52").sees(`(?s)chỉ ghi địa chỉ nội bộ.*Đã mời 2 xã.*base64,JVBERi.*Đã mời</dt><dd>2 / 2`)
	r := replicationtest.NewStation(900, 1)
	r.SetGenesis(900, "23764", nodes[0].Now())
	must(0, nodes[0].RegisterStation(t.Context(), r.Registration(), "Trạm Ia Grai"))
	office.get("/").sees(`Xã Ia Hrung <span class="tag off">Đã mời</span>`)
	office.sees(`tag off"> Chưa có sổ kỳ này`)
	office.sees(`(?s)>1 chưa tham gia, 1 chưa có sổ kỳ này\..*>Chưa có sổ kỳ này <b>1<.*>Chưa tham gia <b>1<`)
	office.get("/pham-vi").sees("2 chưa tham gia hoặc chưa có sổ")
	office.get("/?loc=not_joined").sees(`(?s)Ia Hrung.*Đã mời</span> Chờ xã cài máy`)
	if strings.Contains(office.page, "Ia Grai") {
		t.Error("got Ia Grai among the communes that have not joined, want only Ia Hrung")
	}
}
