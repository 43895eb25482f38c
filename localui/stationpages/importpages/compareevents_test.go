package importpages_test

import (
	"maps"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

const deathList = "DANH SÁCH ĐĂNG KÝ KHAI TỬ QUÝ I NĂM 2027\nSTT,Họ và tên,Giới tính,Ngày sinh,Ngày chết,Nơi cư trú\n" +
	"1,Lê Văn Tám,Nam,06/05/1960,15/02/2027,Thôn 1\n2,Đỗ Thị Hoa,Nữ,06/05/1968,20/02/2027,Thôn 1\n" +
	"3,Phạm Thị Mai,Nữ,06/05/2000,14/01/2027,Thôn 1\n4,Mạc Thị Mơ,Nữ,1940,14/01/2027,Thôn 1\n"

// formAt returns the hidden fields of the form with the given action.
func formAt(t *testing.T, page pagetest.Response, action string) url.Values {
	t.Helper()
	page.MustContain(`action="` + action + `"`)
	page.Body = regexp.MustCompile(`(?s)action="` + action + `".*?</form>`).FindString(page.Body)
	return page.HiddenFields()
}

func TestCompareAListOfDeaths(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips).WithUsers()
	ids := w.AddVillage()
	w.MustRecord(2, population.Death{Person: ids["Phạm Thị Mai"], Date: pagetest.Day(2027, 1, 13)})
	w.MustRecord(2, population.Death{Person: ids["Lê Văn Hùng"], Date: pagetest.Day(2027, 2, 13)})
	b := w.Login("nam")
	page := b.UploadList("/so-danh-sach", "khai tu.csv", deathList).Is(200).MustContain("Chưa có trong sổ <b>2</b>", "Chưa rõ <b>1</b>", "Khác thông tin <b>1</b>",
		"Chỉ có trong sổ <b>1</b>", "Khớp <b>0</b>", "Tư pháp – hộ tịch · 01/01/2027 – 31/03/2027", "autofocus>Ghi 2 biến động rõ ràng", "Chết: sổ tự ghi được 1 trong 3 biến động của danh sách. Đầy đủ khoảng 40,0%", "Quá ít để kết luận", "chép lẫn nhau")
	pagetest.CheckPage(t, page, "vi")
	b.Get(hrefOf(t, page, `/ghi/chet\?[^"]*`)).Is(200).MustContain(`value="15/02/2027"`, "Theo danh sách đối chiếu", "Lê Văn Tám")
	b.Get("/so-danh-sach?xem=khac").MustContain("13/01/2027 → 14/01/2027", "/dinh-chinh/")
	b.Get("/so-danh-sach?xem=trong-so").MustContain("Lê Văn Hùng")
	b.Get(hrefOf(t, b.Get("/so-danh-sach?xem=chua-ro"), `/so-danh-sach/dong/3`)+"?q=binh").Is(200).MustContain("Mạc Thị Mơ", "/ghi/chet?nguoi="+ids["Trần Thị Bình"].String())
	b.Post("/tai-ve/so-danh-sach", url.Values{"xem": {"thieu"}, "kieu": {"csv"}, "muc-dich": {"check"}}).Is(200).MustContain("Chết 15/02/2027,Lê Văn Tám")

	accept := formAt(t, page, "/so-danh-sach/ghi")
	w.Login("kiem").Post("/so-danh-sach/ghi", accept).Is(403)
	page = b.Post("/so-danh-sach/ghi", accept).Is(200).MustContain("Đã ghi 2 biến động", "Chưa có trong sổ <b>0</b>", "Đã xử lý <b>2</b>", "khoảng 40,0%")
	last := w.LastSeq()
	b.Post("/so-danh-sach/ghi", accept).Is(200)
	if w.LastSeq() != last {
		t.Errorf("a second click: got record %d, want %d", w.LastSeq(), last)
	}
	b.Get("/phieu-thu-tin/2027-03/giao-ban").Is(200).MustContain("Tư pháp – hộ tịch báo: Mạc Thị Mơ, chết 14/01/2027")

	undo := formAt(t, page, "/so-danh-sach/lay-lai")
	page = b.Post("/so-danh-sach/bo", nil).Is(200).MustContain("Các lần đối chiếu", "khai tu.csv", "khoảng 40,0%")
	minutes := b.Get(hrefOf(t, page, `/so-danh-sach/bien-ban/[0-9]+`)).Is(200)
	minutes.MustBePDF()
	b.Get("/so-danh-sach/lay-lai?"+undo.Encode()).MustContain("sẽ ra khỏi sổ", "Lê Văn Tám")
	b.Post("/so-danh-sach/lay-lai", undo).Is(200).MustContain("đã ra khỏi sổ", "Lê Văn Tám")
	w.View(func(v *register.View) {
		if !v.Person(ids["Lê Văn Tám"]).Active() {
			t.Error("after the undo: got a dead person, want a resident")
		}
	})
	text := pagetest.PDFText(t, []byte(minutes.Body))
	for _, want := range []string{"BIÊN BẢN ĐỐI CHIẾU", "Trần Văn Nam", "Mạc Thị Mơ", "khoảng 40,0%",
		"Chưa rõ 1 0 0 1 Khác thông tin 1 1 0 0 Đã xử lý 2 0 2 0 Cả danh sách 4 1 2 1 Chỉ có trong sổ 1 1 0 0",
		"Chưa rõ: 1", "Khác thông tin: 1", "Đã xử lý: 2", "Chỉ có trong sổ: 1"} {
		if !strings.Contains(text, want) {
			t.Errorf("got the minutes %q, want %q in them", text, want)
		}
	}
}

func TestRemarkAndNamesakeAreBothShown(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	w.AddVillage()

	const list = "DANH SÁCH ĐĂNG KÝ KHAI TỬ QUÝ I NĂM 2027\nHọ và tên,Năm sinh,Ngày chết,Ghi chú\nLê Văn Tám,1960,15/02/2027,Hỏa táng\n"
	w.Login("nam").UploadList("/so-danh-sach", "khai tu.csv", list).Is(200).MustContain("hãy đọc ghi chú của dòng này", "Có thể là người khác trùng tên.")
}

func TestCompareAsksForKindSourceAndSpan(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	w.AddVillage()
	b := w.Login("nam")
	b.UploadList("/so-danh-sach", "ds.csv", "Họ tên vợ,Ngày sinh,Họ tên chồng,Ngày sinh,Ngày đăng ký\nPhạm Thị Mai,06/05/2000,Lê Văn Phúc,06/05/1993,14/02/2027\n").
		Is(200).MustContain("card ask", "Đây là danh sách gì?")
	b.WaitForTask(b.Post("/so-danh-sach/loai", url.Values{"loai": {"marriages"}})).Is(200).MustContain("Danh sách của cơ quan nào?", `value="01/02/2027"`, "Chưa có trong sổ <b>1</b>")
	b.Post("/so-danh-sach/nguon", url.Values{"nguon": {"border_guard"}, "tu": {"31/03/2027"}, "den": {"01/01/2027"}}).Is(200).MustContain(`role="alert"`)
	b.Post("/so-danh-sach/nguon", url.Values{"nguon": {"border_guard"}, "tu": {"01/01/2027"}, "den": {"02/2027"}}).Is(200).MustContain("Biên phòng · 01/01/2027 – 28/02/2027", "Ghi 1 biến động")
	page := b.Post("/so-danh-sach/xong", url.Values{"dong": {"0"}, "xem": {"thieu"}}).Is(200).MustContain("Chưa có trong sổ <b>0</b>", "Đã xử lý <b>1</b>")
	b.Post("/so-danh-sach/luu", formAt(t, page, "/so-danh-sach/luu")).Is(200).MustContain("In biên bản", "Các lần đối chiếu")
}

func TestSavedFormReturnsToTheComparison(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	w.AddVillage()
	b := w.Login("nam")
	page := b.UploadList("/so-danh-sach", "khai tu.csv", deathList).Is(200)
	form := formAt(t, b.Get(hrefOf(t, page, `/ghi/chet\?dong=p2[^"]*`)), "/ghi/chet")
	form.Set("date", "14/01/2027")
	b.Post("/ghi/chet", form).Is(200).MustContain("Đã lưu tại trạm", "Đã xử lý <b>1</b>", `?xem=thieu" aria-current`)
}

func TestAmendADateFromTheComparison(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	w.MustRecord(2, population.Death{Person: w.AddVillage()["Phạm Thị Mai"], Date: pagetest.Day(2027, 1, 13)})
	b := w.Login("nam")
	const counts = "sổ tự ghi được 1 trong 3"
	b.UploadList("/so-danh-sach", "khai tu.csv", deathList).Is(200).MustContain(counts)
	href := hrefOf(t, b.Get("/so-danh-sach?xem=khac"), `/dinh-chinh/[^"]*`)
	action, _, _ := strings.Cut(href, "?")
	form := formAt(t, b.Get(href).Is(200).MustContain(`value="14/01/2027"`, "Sổ đang ghi 13/01/2027"), action)
	form.Set("date", "14/01/2027")
	page := b.Post(action, form).Is(200).MustContain("Đã lưu tại trạm", "Khớp <b>1</b>", `?xem=khac" aria-current`, counts)

	b.Post("/so-danh-sach/luu", formAt(t, page, "/so-danh-sach/luu")).Is(200)
	page = b.Post("/so-danh-sach/xong", url.Values{"dong": {"3"}}).Is(200).MustContain("Biên bản đã cũ", "In bản cũ")
	page = b.Post("/so-danh-sach/luu", formAt(t, page, "/so-danh-sach/luu")).Is(200)
	if strings.Contains(page.Body, "In bản cũ") {
		t.Error("after saving: got outdated minutes, want current ones")
	}
}

func TestAmendABirthDateFromTheComparison(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	mother := w.AddVillage()["Phạm Thị Mai"]
	b := w.Login("nam")
	const list = "DANH SÁCH ĐĂNG KÝ KHAI SINH QUÝ I NĂM 2027\nHọ và tên,Giới tính,Ngày sinh,Họ tên mẹ,Ngày sinh mẹ\nLê Văn Khôi,Nam,14/02/2027,Phạm Thị Mai,06/05/2000\n"
	page := b.UploadList("/so-danh-sach", "sinh.csv", list).Is(200)
	form := formAt(t, b.Get(hrefOf(t, page, `/ghi/sinh\?[^"]*`)), "/ghi/sinh")
	maps.Copy(form, url.Values{"child.name": {"Lê Văn Khôi"}, "child.sex": {"male"}, "child.born": {"13/02/2027"}, "child.relation": {"3"}})
	form.Set("child.mother", mother.String())
	b.Post("/ghi/sinh", form).Is(200)
	b.Post("/so-danh-sach/bo", nil).Is(200)
	page = b.UploadList("/so-danh-sach", "sinh.csv", list).Is(200)
	b.Get(hrefOf(t, page, `/dinh-chinh/[^"]*`)).Is(200).MustContain(`name="child.born" value="14/02/2027"`, "Sổ đang ghi 13/02/2027")
}

func TestImportPointsAListOfEventsToTheComparison(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	w.AddVillage()
	b, last := w.Login("nam"), w.LastSeq()
	b.UploadList("/nhap", "khai tu.csv", deathList).Is(200).MustContain("đây là danh sách biến động")
	b.WaitForTask(b.Post("/nhap/vao", nil))
	if w.LastSeq() != last {
		t.Errorf("got record %d, want %d", w.LastSeq(), last)
	}
	b.WaitForTask(b.Post("/nhap/so-sanh", nil)).Is(200).MustContain("khai tu.csv", "Chưa có trong sổ <b>3</b>")
	b.UploadList("/nhap", "khai tu.csv", deathList).Is(200).MustContain("/nhap/van-nhap")
	b.WaitForTask(b.Post("/nhap/van-nhap", nil)).Is(200).MustContain("khai tu.csv: 4 người")
	b.UploadList("/nhap", "so.csv", "Thôn,Hộ số,Họ và tên,Quan hệ với chủ hộ,Giới tính,Ngày sinh\nThôn 1,90,Hồ Thị Sen,Chủ hộ,Nữ,13/08/1948\n"+deathList).
		Is(200).MustContain("so.csv: 1 người", "Tệp có cả danh sách biến động")
}

func TestBabyTakesItsNameFromABirthList(t *testing.T) {
	t.Parallel()
	o := newOfficer(t, firstList)
	mother := o.present()["Đỗ Thị Tươi"]
	o.w.MustRecord(2, population.Birth{Household: mother.Household(), Child: population.Member{Relation: population.RelChild,
		Facts: population.Facts{Name: "Trai", Sex: population.Male, Born: pagetest.Day(2027, 2, 14), Mother: mother.ID}}})
	baby := o.present()["Trai"]
	page := o.compare("DANH SÁCH ĐĂNG KÝ KHAI SINH QUÝ I NĂM 2027\nHọ và tên;Giới tính;Ngày sinh;Họ tên mẹ\nVũ Gia Huy;Nam;14/02/2027;Đỗ Thị Tươi\n")
	page = o.Get(hrefOf(t, page.MustContain("Trai → Vũ Gia Huy"), `/ghi/doi-thong-tin\?[^"]*`)).Is(200)
	form := formAt(t, page, "/ghi/doi-thong-tin")
	for _, field := range regexp.MustCompile(`<input[^>]* name="([^"]*)" value="([^"]*)"[^>]*>`).FindAllStringSubmatch(page.Body, -1) {
		if strings.Contains(field[0], `type="text"`) || strings.Contains(field[0], " checked") {
			form.Set(field[1], field[2])
		}
	}
	for _, field := range regexp.MustCompile(`(?s)<select[^>]* name="([^"]*)".*?(?:value="([^"]*)" selected|</select>)`).FindAllStringSubmatch(page.Body, -1) {
		form.Set(field[1], field[2])
	}
	o.Post("/ghi/doi-thong-tin", form).Is(200).MustContain("Đã lưu tại trạm", "Khớp <b>1</b>")
	baby.Name = "Vũ Gia Huy"
	if got := o.present()[baby.Name]; got.ID != baby.ID || got.Facts != baby.Facts {
		t.Errorf("got %+v, want %+v", got, baby)
	}
	o.wantPeople(5)
}
