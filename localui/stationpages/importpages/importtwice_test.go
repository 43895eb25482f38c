package importpages_test

import (
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/match"
	"tramxa/appliance/register"
)

//ci:race
func TestPersonInTwoHouseholdsIsComparedOnce(t *testing.T) {
	const parents = listHeader + "8;Thôn Trà Vi;5;Lê Công Lâm;Chủ hộ;Nam;15/01/1956;Góa;\n8;Thôn Trà Vi;5;Lê Văn An;Con;Nam;22/03/1985;;064085000123\n"
	o := newOfficer(t, firstList)
	o.submit(o.submit(o.preview(parents), "vao"), "tiep")
	page := o.Get("/nhap?nhom=twice").MustContain("Trần Thị Bình · 1988", "Lê Công Lâm · 1956", "Đề xuất: là chủ hộ này.", `name="qd.twice:3" value="" checked`)
	if strings.Contains(page.Body, "064085000123") {
		t.Errorf("got the personal number in\n%s\nwant it masked", page.Text())
	}
	o.submit(page, "quyet-dinh", "qd.twice:3", "reject")
	o.submit(o.submit(o.Get("/nhap"), "vao").MustContain("Đã nhập vào sổ"), "bo")
	if got := o.preview(parents + "8;Thôn Trà Vi;5;Lê Thị Út;Con;Nữ;22/03/1999;;\n").Text(); strings.Contains(got, "ở hai hộ") {
		t.Errorf("got\n%s\nwant no second question", got)
	}
}

func TestUntouchedRowStaysOnTheDuplicatesPage(t *testing.T) {
	t.Parallel()
	for _, touched := range []bool{false, true} {
		o := newOfficer(t, firstList)
		first, page := o.present()["Đỗ Thị Tươi"].ID, o.preview(namesake)
		for range 2 { // the second form shows the stored answer
			answer := regexp.MustCompile(`<select name="hoi.line-3".*?value="(\w+)" selected`).FindStringSubmatch(page.Body)[1]
			page = o.submit(page, "cot", "hoi.line-3", answer)
		}
		if touched {
			page = o.submit(page, "cot", "hoi.line-3", "new").MustContain(`value="new" selected`)
		}
		o.submit(page, "vao").MustContain("Đã nhập vào sổ")
		o.wantPeople(6)
		second := o.present()["Đỗ Thị Tươi"].ID
		o.w.View(func(v *register.View) {
			if got := match.MarkedDistinct(v, first, second) != 0; got != touched {
				t.Errorf("got marked as distinct = %t, want %t", got, touched)
			}
		})
	}
}
