//go:build e2e

package paperpages_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

const formPath = "/bao-cao-giay/nhap"

func TestTypeCorrectAndWithdraw(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 2, january))
	const march = "xa=99001&ky=2026-03&"
	for form, want := range map[string]string{
		march + "so.1=12&so.1.1=13":                    "Dòng 1.1 là 13, lớn hơn tổng số ở dòng 1 là 12",
		march + "so.1=12&so.1.1=7&so.1.2=6":            "Dòng 1.1 + 1.2 là 13",
		march + "so.1=-1":                              "không phải số nguyên",
		march + "so.1=1,5":                             "không phải số nguyên",
		march + "so.1=":                                "chưa có số nào",
		march + "so.99=1":                              "không có dòng “99”",
		march + "so.1=1&ngay-nhan=mai":                 "Hãy ghi ngày nhận",
		march + "so.1=1&ngay-nhan=06/01/2027":          "đến hôm nay",
		"xa=99001&ky=2027-02&so.1=1":                   "Chưa đến kỳ",
		"xa=99001&ky=2026-Q1&so.32=2":                  "chỉ ghi 0 hoặc 1",
		"xa=99001&ky=2026&so.19=9&so.19.1=5&so.19.7=5": "Dòng 19.1 + 19.7 là 10",
	} {
		c.post(formPath, form, 422, want)
	}
	c.post(formPath, "xa=12345&ky=2026-03&so.1=1", 404, "không có xã mã “12345”")
	c.wantTotal("2026-03", "births", -1)

	c.post(formPath, march+"so.1=12&so.1.1=0&so.1.2=&ngay-nhan=03/04/2026", 200, "Đã lưu báo cáo của Xã Thử 1", "Còn 1 xã")
	c.get("/?ky=2026-03", "Xem báo cáo giấy", "Gõ báo cáo")
	for link, want := range map[string]bool{"doi-chieu?xa=99001": true, "nhap?xa=99001": false, "doi-chieu?xa=99002": false, "nhap?xa=99002": true} {
		if got := strings.Contains(c.page, link); got != want {
			t.Errorf("the board links to %s: got %v, want %v", link, got, want)
		}
	}
	c.wantTotal("2026-03", "births_male", 0)
	c.wantTotal("2026-03", "births_female", -1)
	c.post(formPath, march+"ban=1&so.1=13", 200, "Nhận ngày 03/04/2026")
	c.post(formPath, march+"ban=1&so.1=14", 422, "Thay báo cáo đã lưu?", "13 → 14") // a colleague's stale form
	c.wantTotal("2026-03", "births", 13)

	c.post("/bao-cao-giay/rut", march, 200, "Đã rút báo cáo")
	c.wantTotal("2026-03", "births", -1)
	c.get(formPath+"?"+march, "Lấy lại báo cáo")
	c.post("/bao-cao-giay/rut", march+"lay-lai=1", 200)
	c.wantTotal("2026-03", "births", 13)
	want := []string{"lan paper.correct 99001 2026-03 [1] 12 → 13", "lan paper.enter 99001 2026-03", "lan paper.restore 99001 2026-03", "lan paper.withdraw 99001 2026-03"}
	if got := c.audited(); !slices.Equal(got, want) {
		t.Errorf("got the audit log %q, want %q", got, want)
	}

	// A confirmation holds only for the values that were asked about.
	c.post(formPath, "xa=99001&ky=2026-05&so.1=130", 422, "là 130, còn tháng 03/2026 là 13")
	yes := c.field("dung")
	c.post(formPath, "xa=99001&ky=2026-05&so.1=1300&"+yes, 422)
	c.post(formPath, "xa=99001&ky=2026-05&so.1=130&"+yes, 200)

	c.post(formPath, "xa=99001&ky=2026-Q1&so.4=10", 422, "quý 1/2026 ghi 10, các kỳ trong đó cộng lại là 13")
	c.post(formPath, "xa=99001&ky=2026-Q1&so.2=12.345&so.4=30&so.27=2&so.27.1=80", 200)
	c.post(formPath, "xa=99001&ky=2026-02&so.1=18", 422, "ghi 30, các kỳ trong đó cộng lại là 31")
	c.post(formPath, "xa=99001&ky=2026-Q2&so.2=21.345", 422, "còn quý 1/2026 là 12345")
	c.wantTotal("2026-Q1", "end", 12345)
}

func TestOnlyOperatorsAndAnalystsEnter(t *testing.T) {
	w := provincetest.Empty(t, 1, january)
	m := report.Months{From: january, To: january}
	for role, want := range map[staff.Role]error{staff.Operator: nil, staff.Analyst: nil, staff.Auditor: staff.ErrNotAllowed, staff.Agency: staff.ErrNotAllowed} {
		by := staff.Actor{Login: "hoa", Role: role}
		_, enter := paperentry.Enter(t.Context(), paperentry.AtHub(w.Hub), by, paperentry.Input{Commune: "99001", Months: m, Values: map[string]string{"1": "3"}})
		_, upload := paperentry.Import(t.Context(), paperentry.AtHub(w.Hub), by, paperentry.Upload{})
		for _, got := range []error{enter, upload, paperentry.SetWithdrawn(t.Context(), paperentry.AtHub(w.Hub), by, "99001", m, true)} {
			if !errors.Is(got, want) {
				t.Errorf("%s: got %v, want %v", role, got, want)
			}
		}
	}
}

func TestFormerCommune(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 2, january))
	must(borders.Apply(t.Context(), c.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-07-01", From: []string{"99001", "99002"}, To: "99003 Xã Hợp Nhất"}))
	c.post(formPath, "xa=99003&ky=2026-06&so.1=4", 404)
	c.post(formPath, "xa=99002&ky=2026-06&so.1=4", 200)
	c.post(formPath, "xa=99002&ky=2026-07&so.1=5", 422, "sáp nhập từ 01/07/2026")
	c.post(formPath, "xa=99002&ky=2026-07&so.1=5&"+c.field("dung"), 200, "Xã Thử 2 xã cũ", "Còn 1 xã")
	if want := "Thử 2 (99002), xã cũ"; !strings.Contains(c.page, want) {
		t.Errorf("got no choice %q, want one", want)
	}
	part := paperentry.File{Name: "Hợp Nhất (cũ) T7 2026.csv", Data: []byte("STT,Số lượng\n1,7\n")}
	c.upload([]paperentry.File{part}, "Cần xác nhận: 1", "số của toàn Xã Hợp Nhất")
	c.get("/bao-cao-giay/doi-chieu?xa=99002&ky=2026-07", "Tổng số trẻ sinh 5")
	c.wantTotal("2026-06", "births", 4)
	c.wantTotal("2026-07", "births", 5)
}

func TestCompare(t *testing.T) {
	w := provincetest.Empty(t, 1, january)
	book := w.Join(99001, january.First(), 5)
	book.Record(january, 3, 0)
	book.Close(january)
	book.Record(january+1, 2, 0)
	c := newClerk(t, w)
	c.post(formPath, "xa=99001&ky=2026-01&so.1=4&so.1.4=0", 200, "Đối chiếu")
	c.get("/bao-cao-giay/doi-chieu?xa=99001&ky=2026-01", "lệch nhau 1 trong 2 dòng", "Tổng số trẻ sinh 4 3 −1", "con thứ 2 chưa rõ 0")
	c.post(formPath, "xa=99001&ky=2026-02&so.1=1", 200)
	c.get("/bao-cao-giay/doi-chieu?xa=99001&ky=2026-02", "Tổng số trẻ sinh 1 2 1", "chưa khóa sổ")
	c.confirm("xa=99001&ky=2025-12&so.1=1")
	c.get("/bao-cao-giay/doi-chieu?xa=99001&ky=2025-12", "Chưa đối chiếu được")
}

func TestInABrowser(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 3, january))
	h := c.openBrowser()
	h.Go(c.site + formPath + "?xa=99001&ky=2026-03")
	for range 2 { // the list offers the next commune
		h.WaitPage(formPath, "[data-typing]")
		h.WaitLoaded()
		h.WaitFocus(`[name="so.1"]`)
		h.Press("9", "Enter", "5", "Enter", "4", "Ctrl+Enter")
		h.WaitPage("/bao-cao-giay", "#xa")
		h.WaitFocus("#xa")
		h.Press("Tab", "Enter")
	}
	h.WaitPage(formPath, "[data-typing]")
	h.CheckAccessibility("form")
	c.wantTotal("2026-03", "births_female", 8)

	h.Go(c.site + formPath + "?xa=99001&ky=2026-04")
	h.WaitLoaded()
	h.WaitFocus(`[name="so.1"]`)
	h.Press("9", "0", "Ctrl+Enter")
	h.WaitPage(formPath, "[name=dung]")
	h.WaitLoaded()
	h.WaitFocus("[name=dung]")
	h.Press("Space", "Ctrl+Enter")
	h.WaitPage("/bao-cao-giay", "#xa")
	c.wantTotal("2026-04", "births", 90)

	file := filepath.Join(t.TempDir(), "bao cao.csv")
	must(0, os.WriteFile(file, []byte("STT,Số lượng\n1,7\n"), 0o600))
	h.Go(c.site + "/bao-cao-giay?ky=2026-03")
	h.WaitPage("/bao-cao-giay", "#tep")
	h.CheckAccessibility("list")
	h.ChooseFile("#tep", file)
	h.Click("main .main-act")
	h.WaitPage("/bao-cao-giay/tep", "#ky-chung")
	h.CheckAccessibility("preview")
	h.Click("#back")
	h.WaitPage("/bao-cao-giay", "#tep")
	h.Eval(`history.back()`)
	h.WaitPage("/bao-cao-giay/tep", "#ky-chung")
	h.Eval(`document.getElementById("xa.0.0").value = "99003"; document.getElementById("ky-chung").value = "2026-03"`)
	h.Click("main .main-act")
	h.WaitPage("/bao-cao-giay/luu", ".tag.good")
	h.Click("#back")
	h.WaitPage("/bao-cao-giay", "#tep")
	h.Eval(`history.back()`)
	h.WaitPage("/bao-cao-giay/luu", ".paper-preview") // the browser may have kept the page
	h.Eval(`location.assign(location.href)`)
	h.WaitPage("/bao-cao-giay/luu", ".tag.off")
	c.wantTotal("2026-03", "births", 25)
}

func TestTypeAFormerCommuneThatTheBookLacks(t *testing.T) {
	w := provincetest.Empty(t, 1, january)
	b := w.Join(99001, january.First(), 10)
	b.Record(january, 2, 0)
	b.Close(january)
	c := newClerk(t, w)
	c.get(formPath+"?xa=99001&ky=2026-01&xa-cu=Ia+D%C3%AAr", "Xã Thử 1, phần Ia Dêr")
	form := c.field("xa") + "&ky=2026-01&so.1=12&"
	c.post(formPath, form, 422, "Chưa cộng được")
	b.NameFormer("An")
	c.post(formPath, form, 422, "Sổ của trạm có: An.")
	c.post(formPath, form+c.field("dung"), 200, "Đã lưu báo cáo của Xã Thử 1, phần Ia Dêr")
	c.wantTotal("2026-01", "births", 14)
	c.post(formPath, "xa=99001/xa ia der&ky=2026-01&so.1=13&ban=1", 200)
	c.wantTotal("2026-01", "births", 15)
	c.post(formPath, "xa=99001/An&ky=2026-01&so.1=1", 422, "đã có An")
	c.post(formPath, "xa=99001/&ky=2026-01&so.1=1", 404, "ghi tên một xã cũ")
	c.post("/bao-cao-giay/rut", "xa=99001/ia der&ky=2026-01", 200)
	c.wantTotal("2026-01", "births", 2)
}
