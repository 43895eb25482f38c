package localui_test

import (
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/lib/leaktest"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// TestWhoIsMissing compares a list of births with the book: the child that is
// missing opens the birth form filled in, a wrong date the form that corrects it,
// and what was written since is done with. Nothing of the list is in the book
// before somebody saves it.
func TestWhoIsMissing(t *testing.T) {
	w := newWorld(t, withLists).withUsers()
	ids := w.family()
	b := w.as("nam")
	b.get("/so-danh-sach").is(200).has("Ai còn thiếu trong sổ?", `type="file"`)
	page := b.send("/so-danh-sach", "khai sinh 2027.csv", "Họ và tên;Giới tính;Ngày sinh;Họ tên mẹ\n"+
		"Nguyễn Gia Huy;Nam;5/3/2027;Trần Thị Bình\n"+
		"Nguyễn Thị Chi;Nữ;14/7/2012;Trần Thị Bình\n"+
		"Rơ Mah Thiêu;Nam;1/2/2027;Siu H'Blen\n").is(200)
	page.has("khai sinh 2027.csv: 3 người", "Chưa có trong sổ <b>2</b>", "Khác thông tin <b>1</b>", "Phiếu Sinh", "Chọn hộ…")
	w.view(func(v *register.View) {
		if n := len(v.Members(ids[0])); n != 3 {
			t.Errorf("%d persons are in the household: the list was written into the book", n)
		}
	})

	form := b.get(hrefOf(t, page, `/ghi/sinh\?nguoi=[^"]*`)).is(200).
		has(`value="Nguyễn Gia Huy"`, `value="05/03/2027"`, `value="male" checked`)
	if strings.Contains(form.path, "Huy") {
		t.Error("a name stands in the address")
	}
	f := form.hidden()
	for name, value := range map[string]string{"child.name": "Nguyễn Gia Huy", "child.sex": "male", "child.born": "05/03/2027", "child.mother": ids[2].String(), "child.relation": "3", "order": "2"} {
		f.Set(name, value)
	}
	b.post("/ghi/sinh", f).is(200).has("Đã lưu")
	b.get("/so-danh-sach").is(200).has("Chưa có trong sổ <b>1</b>", "Đã xử lý <b>1</b>")

	differs := b.get("/so-danh-sach?xem=khac").is(200).has("04/07/2012 → <b>14/07/2012</b>")
	b.get(hrefOf(t, differs, `/ghi/doi-thong-tin\?nguoi=[^"]*`)).is(200).has(`name="to.born" value="14/07/2012"`, `value="Nguyễn Thị Chi"`)

	line := b.get(hrefOf(t, b.get("/so-danh-sach?xem=thieu"), `/so-danh-sach/dong/[0-9]+`)).is(200).has("Rơ Mah Thiêu", "Siu H&#39;Blen")
	b.get(line.path+"?q=an").has("/ghi/bo-sot", "1-12")
	b.post("/so-danh-sach/xong", url.Values{"dong": {"2"}, "xem": {"thieu"}}).is(200).has("Chưa có trong sổ <b>0</b>", "Đã xử lý <b>2</b>")

	saved := b.post("/tai-ve/so-danh-sach", url.Values{"xem": {"khac"}, "kieu": {"csv"}, "muc-dich": {"check"}}).is(200)
	saved.has("Nguyễn Thị Chi,14/07/2012,Nữ,Trần Thị Bình", "Ngày sinh: 04/07/2012 → 14/07/2012")
	b.post("/so-danh-sach/bo", nil).is(200).has(`type="file"`)
	w.as("kiem").get("/so-danh-sach").is(403)
}

// TestCompareADormitory: who lives in a dormitory is in the book like everybody else.
func TestCompareADormitory(t *testing.T) {
	w := newWorld(t, withLists).withUsers()
	var area population.ID
	w.view(func(v *register.View) { area = v.AreaByNumber(1) })
	home := population.HouseholdOpened{Type: population.KindCollective, Area: area, Number: population.HouseholdNumber{Number: 50}, Date: day(2027, 1, 1)}
	for i, name := range []string{"Lê Văn Tám", "Phạm Văn Sơn"} {
		home.Members = append(home.Members, population.Member{Relation: []population.Code{population.RelHead, population.RelOther}[i],
			Facts: population.Facts{Name: name, Sex: population.Male, Born: day(2001, 2, 23+i), Ethnicity: 1, Marital: population.NeverMarried, Residence: 1}})
	}
	w.must(2, home)
	b := w.as("nam")
	b.send("/so-danh-sach", "xuong may.csv", "Họ và tên;Giới tính;Ngày sinh\nLê Văn Tám;Nam;23/2/2001\n").is(200).has("Khớp <b>1</b>", "Đã xử lý <b>0</b>")
}

// TestOnlyInTheBook: who was born in the years of the list and is in no line.
func TestOnlyInTheBook(t *testing.T) {
	w := newWorld(t, withLists).withUsers()
	w.family()
	b := w.as("nam")
	page := b.send("/so-danh-sach", "hoc sinh.csv", "Họ tên,Ngày sinh\nLê Văn Ba,1/1/2012\nLê Thị Tư,31/12/2013\n")
	page.has("Chỉ có trong sổ <b>1</b>")
	b.get("/so-danh-sach?xem=trong-so").has("Nguyễn Thị Chi")
	b.get("/so-danh-sach?xem=trong-so&tu=1980&den=2027").has("Trần Thị Bình", "Chỉ có trong sổ <b>3</b>")
}

// TestWhatIsNoList says what is wrong with a file, and what to do.
func TestWhatIsNoList(t *testing.T) {
	w := newWorld(t, withLists).withUsers()
	b := w.as("nam")
	b.send("/so-danh-sach", "anh.jpg", "\xff\xd8\xff\xe0 abc").is(200).has(`role="alert"`, `type="file"`)
	b.send("/so-danh-sach", "thu.csv", "a,b\n1,2\n").is(200).has("Cột nào của tệp chứa họ và tên?", "<option>a</option>")
	b.send("/so-danh-sach", "rong.csv", "").is(200).has("Chưa chọn tệp")
	b.send("/so-danh-sach", "tot.csv", "Họ tên,Ngày sinh\nLê Văn Ba,1/1/2012\n").is(200).has("tot.csv: 1 người")
}

func hrefOf(t *testing.T, a answer, pattern string) string {
	t.Helper()
	m := regexp.MustCompile(`href="(` + pattern + `)"`).FindStringSubmatch(a.body)
	if m == nil {
		t.Fatalf("%s has no link to %s:\n%s", a.path, pattern, a.text())
	}
	return strings.ReplaceAll(m[1], "&amp;", "&")
}

// TestNoListLiesInClear: who is in a list that was handed in stands in no file of the
// station and in none for a while, before or after the list was read.
func TestNoListLiesInClear(t *testing.T) {
	dir := filepath.Dir(t.TempDir())
	t.Setenv("TMPDIR", dir)
	w := newWorld(t, withLists).withUsers()
	b := w.as("nam")
	list := "Họ tên,Ngày sinh,CCCD\n" + strings.Repeat("Rơ Mah Thiêu,5/3/2027,064227001234\n", 3000)
	for _, at := range []string{"/so-danh-sach", "/nhap"} {
		b.send(at, "danh sach.csv", list).is(200)
	}
	found, err := leaktest.In(dir, "Rơ Mah Thiêu", "064227001234")
	if err != nil || len(found) > 0 {
		t.Errorf("%q: %v", found, err)
	}
}
