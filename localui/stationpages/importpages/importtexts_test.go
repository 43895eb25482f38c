package importpages_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// namesake lists a household in another hamlet. Line 3 has the name and birthday of a person in firstList.
const namesake = listHeader + "9;Làng Blang;3;Hà Văn Bảo;Chủ hộ;Nam;14/02/1990;Có vợ;\n9;Làng Blang;3;Đỗ Thị Tươi;Vợ;Nữ;23/12/1992;Có chồng;\n"

// withMethods adds a column of contraceptive methods to a list that starts with firstList.
func withMethods(list string) string {
	return strings.NewReplacer("Số định danh\n", "Số định danh;BPTT\n", "1988;Có chồng;\n", "1988;Có chồng;;Vòng\n").Replace(list)
}

func (o *officer) wantNone(page pagetest.Response, parts ...string) {
	o.t.Helper()
	for _, part := range parts {
		if strings.Contains(page.Body, part) {
			o.t.Errorf("got %q on the page, want none:\n%s", part, page.Text())
		}
	}
}

func TestUndoWarnsOfClosedMonthsAndReportsSuccess(t *testing.T) {
	const warning, success = `method="get" action="/nhap/lay-lai"`, "Đã lấy lại lần nhập “moi.csv”"
	o := newOfficer(t, firstList)
	done := o.Get("/nhap").MustContain(`<details class="confirm">`, "Đúng, lấy lại", "Số liệu tính từ ngày 01/01/2026")
	o.wantNone(done, warning)
	o.w.MustRecord(1, population.PeriodClosed{Period: population.PeriodOf(pagetest.Day(2026, 1, 1))})
	done = o.submit(o.preview(firstList+"7;Làng Kép;1;Lê Văn Cẩn;Bố;Nam;1950;;\n"), "vao")
	o.wantNone(done, warning) // this import counts in February
	op := done.HiddenFields().Get("op")
	history := o.submit(done, "bo").MustContain(warning, "5 dòng; 1 người được thêm hoặc sửa")
	pagetest.CheckPage(t, history, "vi")
	o.wantNone(o.Get("/nhap?da-lay="+op), success)
	o.submit(o.Get("/nhap/lay-lai?op="+op).MustContain("moi.csv", "không làm sai số nào"), "lay-lai", "op", op)
	o.Get("/nhap?da-lay=" + op).MustContain(success)
	o.wantPeople(4)
}

func TestQuestionsAboutPersonsPrecedeTheImportButton(t *testing.T) {
	o := newOfficer(t, firstList)
	precedes := func(page pagetest.Response) bool {
		return strings.Index(page.Body, "hoi.line-3") < strings.Index(page.Body, "/nhap/vao")
	}
	page := o.preview(namesake).MustContain(`value="later" selected`, "“Người mới” được thêm vào sổ", `action="/nhap/cot"`)
	if !precedes(page.MustContain(`aria-label="Đỗ Thị Tươi" autofocus`)) {
		t.Error("got the open question after the button, want it before")
	}
	page = o.WaitForTask(o.Post("/nhap/cot", url.Values{"hoi.line-3": {"", "new"}})).MustContain("autofocus>Nhập 2 người")
	if precedes(page) {
		t.Error("got the answered question before the button, want it after")
	}
}

func TestChoicesSurviveALogin(t *testing.T) {
	o := newOfficer(t, firstList)
	o.preview(listWithBirths)
	form := url.Values{"nhom": {"birth"}, "qd.birth:6": {"accept"}, "qd.birth:7": {"reject"}}
	form.Set("ban", o.Get("/nhap?nhom=birth").MustContain(`action="/nhap/quyet-dinh"`).HiddenFields().Get("ban"))
	overview := o.Get("/nhap").HiddenFields()
	o.restart()
	b := o.w.NewBrowser()
	b.Post("/nhap/vao", overview).Is(401).MustContain(`action="/nhap/vao"`)
	kept := b.Post("/nhap/quyet-dinh", form).Is(401).MustContain("Đăng nhập và lưu tiếp").HiddenFields()
	kept.Set("_login", "nam")
	kept.Set("_password", pagetest.Password)
	o.wantChoices(b.WaitForTask(b.Post("/nhap/quyet-dinh", kept)).Is(200), "birth:6=accept birth:7=reject")
	o.w.Login("kiem").Post("/nhap/quyet-dinh", form).Is(403)
}

func TestRowsOfDeadAndDepartedPersonsAreNotRefused(t *testing.T) {
	o := newOfficer(t, firstList)
	all := o.present()
	left := all["Đỗ Thị Tươi"]
	o.w.RecordConfirmed(population.Death{Person: all["Trần Thị Bình"].ID, Date: pagetest.Day(2026, 3, 5)})
	o.w.RecordConfirmed(population.Departure{Household: left.Stays[0].Household, Persons: []population.ID{left.ID}, Date: pagetest.Day(2026, 2, 2), To: "Pleiku"})
	page := o.preview(listWithBirths).MustContain("người đã chết hoặc đã đi: 1", "Người đã đi, nay có tên lại: 1")
	o.wantNone(page, "dòng không nhập", "sửa trong tệp", "đã chuyển đi: Đã đi")
	o.Post("/tai-ve/nhap", url.Values{"kieu": {"csv"}, "muc-dich": {"check"}}).MustContain("người đã chết hoặc đã đi,,3,Trần Thị Bình")
}

func TestLaterFileShowsWhatIsWritten(t *testing.T) {
	o := newOfficer(t, firstList)
	page := o.preview(withMethods(listWithBirths)+"7;Làng Kép;1;Lê Thị Gấm;Con;Nữ;15/04/2026;;\n7;Làng Kép;2;Vũ Văn Hải;Con;Nam;16/05/2026;;\n").
		MustContain("và 1 dòng nữa", `value="book" selected`)
	page = o.submit(page, "cot", "hoi.kind", "list").MustContain(`value="list" selected`)
	page = o.submit(page, "cot", "hoi.kind", "book")
	page = o.submit(page, "quyet-dinh", "qd.birth", "accept", "qd.birth:9", "arrival")
	tiles := []string{"<b>3</b><span>trẻ sinh sau ngày mở sổ<", "<b>1</b><span>trẻ sinh sau ngày mở sổ: ghi là chuyển đến<"}
	o.wantNone(page.MustContain(tiles...), ">0</b>")
	o.wantNone(o.submit(page, "vao").MustContain(tiles...).MustContain("ngày mở sổ không đổi"), ">0</b>", "Số liệu tính từ")
}

func TestLowDataLevelSaysWhatItCannotStore(t *testing.T) {
	const origins, health = "chưa lưu được tên xã cũ", "1 giá trị của mục II chỉ ghi được sau"
	o := &officer{t: t, w: pagetest.NewAtLevel(t, 2, pagetest.WithLists).WithUsers()}
	o.Browser = o.w.Login("nam")
	page := o.preview(firstList)
	o.wantNone(page, origins)
	page = o.submit(page, "cot", "hoi.former", "Ia Sao").MustContain(origins)
	o.wantNone(page, "xã cũ: Ia Sao")
	o.submit(page, "vao").MustContain("Đã nhập vào sổ", origins)
	o.preview(strings.NewReplacer("BPTT", "Số con hiện có", "Vòng", "2").Replace(withMethods(firstList))).MustContain(health)
	o.w.Finalize()
	o.wantNone(o.WaitForTask(o.Get("/nhap")).MustContain("Mục II còn thiếu trong sổ: 1"), health)
}

func TestRefusedUndoLinksItsObstaclesAndSaysIfThereAreMore(t *testing.T) {
	list := listHeader
	for i := range 9 {
		list += fmt.Sprintf("7;Làng Kép;%d;Hà Văn %can;Chủ hộ;Nam;%d;;\n", 1+i, 'B'+i, 1940+3*i)
	}
	o := newOfficer(t, list)
	op, n := o.Get("/nhap").HiddenFields().Get("op"), 0
	for _, p := range o.present() {
		o.w.RecordConfirmed(population.Death{Person: p.ID, Date: pagetest.Day(2026, 3, 5)})
		n++
		page := o.submit(o.Get("/nhap"), "lay-lai", "op", op)
		if got, want := strings.Count(page.Body, `<li><a href="/da-luu/`), min(n, 8); got != want {
			t.Errorf("%d deaths: got %d links, want %d", n, got, want)
		}
		if got, want := strings.Contains(page.Body, "có thể còn nữa"), n >= 8; got != want {
			t.Errorf("%d deaths: says that there may be more: got %v, want %v", n, got, want)
		}
		o.Get(hrefOf(t, page, `/da-luu/[0-9]+`)).Is(200).MustContain(p.Name)
	}
}

func TestHalfOfASwapOfNumbersSaysWhyItIsNotWritten(t *testing.T) {
	const why = "hãy nhận cả nhóm"
	o := newOfficer(t, firstList)
	page := o.preview(strings.NewReplacer("Kép;1;", "Kép;2;", "Kép;2;", "Kép;1;").Replace(firstList))
	page = o.submit(page, "quyet-dinh", "qd.place:2", "accept").MustContain("1 không ghi", why)
	o.wantNone(page, "giá trị cần bổ sung")
	o.wantNone(o.submit(page, "quyet-dinh", "qd.place", "accept").MustContain("2 sẽ ghi"), why)
}

func TestFocusMovesToTheNextOpenGroup(t *testing.T) {
	o := newOfficer(t, firstList+"7;Làng Kép;1;Lê Văn Cẩn;Con;Nam;13/05/2010;;\n")
	page := o.preview(listWithBirths+"7;Làng Kép;2;Lê Văn Cẩn;Cháu;Nam;13/05/2010;;\n").MustContain(`nhom=birth" autofocus`, "Làng Kép, chủ hộ Vũ Văn Sơn")
	page = o.submit(page, "quyet-dinh", "qd.birth", "accept").MustContain(`nhom=move" autofocus`)
	done := o.submit(o.submit(page, "quyet-dinh", "qd.move", "reject").MustContain(`aria-label="Lê Văn Cẩn" autofocus`), "vao").MustContain("người mới")
	o.wantNone(o.submit(done, "lay-lai", "op", done.HiddenFields().Get("op")).MustContain("Đã lấy lại"), "người mới")
}
