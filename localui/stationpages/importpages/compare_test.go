package importpages_test

import (
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/lib/leaktest"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// In a compared list of births, a missing child links to a prefilled birth form and a wrong
// date to the correction form. Saving a form resolves its line; the comparison itself records
// nothing.
func TestCompareFindsMissingPersons(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	b.Get("/so-danh-sach").Is(200).MustContain("Ai còn thiếu trong sổ?", `type="file"`)
	page := b.UploadList("/so-danh-sach", "khai sinh 2027.csv", "Họ và tên;Giới tính;Ngày sinh;Họ tên mẹ\n"+
		"Nguyễn Gia Huy;Nam;5/3/2027;Trần Thị Bình\n"+
		"Nguyễn Thị Chi;Nữ;14/7/2012;Trần Thị Bình\n"+
		"Rơ Mah Thiêu;Nam;1/2/2027;Siu H'Blen\n").Is(200)
	page.MustContain("khai sinh 2027.csv: 3 người", "Chưa có trong sổ <b>2</b>", "Khác thông tin <b>1</b>", "Phiếu Sinh", "Chọn hộ…")
	w.View(func(v *register.View) {
		if n := len(v.Members(ids[0])); n != 3 {
			t.Errorf("%d persons are in the household: the list was written into the book", n)
		}
	})

	form := b.Get(hrefOf(t, page, `/ghi/sinh\?nguoi=[^"]*`)).Is(200).
		MustContain(`value="Nguyễn Gia Huy"`, `value="05/03/2027"`, `value="male" checked`)
	if strings.Contains(form.Path, "Huy") {
		t.Error("a name stands in the address")
	}
	f := form.HiddenFields()
	for name, value := range map[string]string{"child.name": "Nguyễn Gia Huy", "child.sex": "male", "child.born": "05/03/2027", "child.mother": ids[2].String(), "child.relation": "3", "order": "2"} {
		f.Set(name, value)
	}
	b.Post("/ghi/sinh", f).Is(200).MustContain("Đã lưu")
	b.Get("/so-danh-sach").Is(200).MustContain("Chưa có trong sổ <b>1</b>", "Đã xử lý <b>1</b>")

	differs := b.Get("/so-danh-sach?xem=khac").Is(200).MustContain("<b>Ngày sinh: 04/07/2012 → 14/07/2012</b>")
	b.Get(hrefOf(t, differs, `/ghi/doi-thong-tin\?nguoi=[^"]*`)).Is(200).MustContain(`name="to.born" value="14/07/2012"`, `value="Nguyễn Thị Chi"`)

	line := b.Get(hrefOf(t, b.Get("/so-danh-sach?xem=thieu"), `/so-danh-sach/dong/[0-9]+`)).Is(200).MustContain("Rơ Mah Thiêu", "Siu H&#39;Blen")
	b.Get(line.Path+"?q=an").MustContain("/ghi/bo-sot", "1-12")
	b.Post("/so-danh-sach/xong", url.Values{"dong": {"2"}, "xem": {"thieu"}}).Is(200).MustContain("Chưa có trong sổ <b>0</b>", "Đã xử lý <b>2</b>")

	saved := b.Post("/tai-ve/so-danh-sach", url.Values{"xem": {"khac"}, "kieu": {"csv"}, "muc-dich": {"check"}}).Is(200)
	saved.MustContain("Nguyễn Thị Chi,14/07/2012,Nữ,Trần Thị Bình", "Ngày sinh: 04/07/2012 → 14/07/2012")
	b.Post("/so-danh-sach/bo", nil).Is(200).MustContain(`type="file"`)
	w.Login("kiem").Get("/so-danh-sach").Is(403)
}

func TestCompareTakesNoNamesake(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	b.UploadList("/so-danh-sach", "hoc sinh.csv", "Họ và tên;Giới tính;Ngày sinh;Số CCCD;Họ tên mẹ;Địa chỉ\n"+
		"Lê Gia Huy;Nam;15/3/2015;064215000111;Trần Thị Bình;xã Ia Hrung\n").Is(200).MustContain("Chưa có trong sổ <b>1</b>", "Chọn hộ…")
	namesake := pagetest.Member("Lê Gia Huy", population.RelOther, population.Male, pagetest.Day(2015, 3, 15))
	namesake.Number, namesake.Marital = "064215000987", population.NeverMarried
	w.RecordConfirmed(population.PersonRegistered{Household: ids[0], Member: namesake, Date: pagetest.Day(2027, 3, 1)})
	b.Get("/so-danh-sach").Is(200).MustContain("Chưa có trong sổ <b>1</b>")
}

func TestPossibleNamesakeCanBeAddedAsAnotherPerson(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	w.AddFamily()
	b := w.Login("nam")

	page := b.UploadList("/so-danh-sach", "hoc sinh.csv", "Họ và tên;Ngày sinh;Địa chỉ\nNguyễn Thị Chi;2012;xã Ia Hrung\n").Is(200)
	page.MustContain("Có thể là người khác trùng tên.")
	b.Get(hrefOf(t, page, `/so-danh-sach/dong/0`) + "?q=an").Is(200).MustContain("/ghi/bo-sot")
}

// Residents of a collective household are matched like any others.
func TestCompareADormitory(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	home := population.HouseholdOpened{Type: population.KindCollective, Area: area, Number: population.HouseholdNumber{Number: 50}, Date: pagetest.Day(2027, 1, 1)}
	for i, name := range []string{"Lê Văn Tám", "Phạm Văn Sơn"} {
		home.Members = append(home.Members, population.Member{Relation: []population.Code{population.RelHead, population.RelOther}[i],
			Facts: population.Facts{Name: name, Sex: population.Male, Born: pagetest.Day(2001, 2, 23+i), Ethnicity: 1, Marital: population.NeverMarried, Residence: 1}})
	}
	w.MustRecord(2, home)
	b := w.Login("nam")
	b.UploadList("/so-danh-sach", "xuong may.csv", "Họ và tên;Giới tính;Ngày sinh\nLê Văn Tám;Nam;23/2/2001\n").Is(200).MustContain("Khớp <b>1</b>", "Đã xử lý <b>0</b>")
}

// The page lists unmatched persons born in the list's range of years.
func TestOnlyInTheBook(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	w.AddFamily()
	b := w.Login("nam")
	page := b.UploadList("/so-danh-sach", "hoc sinh.csv", "Họ tên,Ngày sinh\nLê Văn Ba,1/1/2012\nLê Thị Tư,31/12/2013\n")
	page.MustContain("Chỉ có trong sổ <b>1</b>")
	b.Get("/so-danh-sach?xem=trong-so").MustContain("Nguyễn Thị Chi")
	b.Get("/so-danh-sach?xem=trong-so&tu=1980&den=2027").MustContain("Trần Thị Bình", "Chỉ có trong sổ <b>3</b>")
}

// For a file that is not a list, the page explains the problem and what to do.
func TestCompareRejectsInvalidFiles(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	b.UploadList("/so-danh-sach", "anh.jpg", "\xff\xd8\xff\xe0 abc").Is(200).MustContain(`role="alert"`, `type="file"`)
	b.UploadList("/so-danh-sach", "thu.csv", "a,b\n1,2\n").Is(200).MustContain("chưa hiểu bảng này", "<td>a</td>")
	b.UploadList("/so-danh-sach", "rong.csv", "").Is(200).MustContain("Chưa chọn tệp")
	b.UploadList("/so-danh-sach", "tot.csv", "Họ tên,Ngày sinh\nLê Văn Ba,1/1/2012\n").Is(200).MustContain("tot.csv: 1 người")
}

func hrefOf(t *testing.T, a pagetest.Response, pattern string) string {
	t.Helper()
	m := regexp.MustCompile(`href="(` + pattern + `)"`).FindStringSubmatch(a.Body)
	if m == nil {
		t.Fatalf("%s has no link to %s:\n%s", a.Path, pattern, a.Text())
	}
	return strings.ReplaceAll(m[1], "&amp;", "&")
}

// No file of the station, even a temporary one, holds an uploaded list unencrypted.
func TestUploadsAreNeverStoredUnencrypted(t *testing.T) {
	dir := filepath.Dir(t.TempDir())
	t.Setenv("TMPDIR", dir)
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	list := "Họ tên,Ngày sinh,CCCD\n" + strings.Repeat("Rơ Mah Thiêu,5/3/2027,064227001234\n", 3000)
	for _, at := range []string{"/so-danh-sach", "/nhap"} {
		b.UploadList(at, "danh sach.csv", list).Is(200)
	}
	found, err := leaktest.Find(dir, "Rơ Mah Thiêu", "064227001234")
	if err != nil || len(found) > 0 {
		t.Errorf("%q: %v", found, err)
	}
}
