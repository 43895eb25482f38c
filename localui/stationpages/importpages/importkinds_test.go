package importpages_test

import (
	"net/url"
	"strings"
	"testing"
)

// rowsOf returns a list whose rows are in area 7 unless they name another.
func rowsOf(rows ...string) string {
	list := "Địa bàn;Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Tình trạng hôn nhân;Số định danh;BPTT\n"
	for _, row := range rows {
		if !strings.Contains(row, "Thôn") {
			row = "7;Làng Kép;" + row
		}
		list += row + "\n"
	}
	return list
}

// exported returns the book's export with part II.
func (o *officer) exported() string {
	return o.Post("/tai-ve/so", url.Values{"kieu": {"csv"}, "muc-dich": {"move"}}).Is(200).Body
}

func TestRefusedUndoNamesTheLaterImport(t *testing.T) {
	o := newOfficer(t, firstList)
	first := o.Get("/nhap").HiddenFields().Get("op")
	o.submit(o.submit(o.preview(listWithBirths), "quyet-dinh", "qd.birth", "accept"), "vao")
	page := o.submit(o.Get("/nhap"), "bo")
	o.submit(page, "lay-lai", "op", first).MustContain("Chưa lấy lại được:<ul><li>", "lấy lại lần nhập “moi.csv”")
	o.wantPeople(6)
}

func TestUncertainRowCanBeAddedAsANewPerson(t *testing.T) {
	an, thuy := "1;Lê Văn An;Chủ hộ;Nam;22/03/1975", "1;Lê Thị Thúy;Con;Nữ;23/12/2015"
	o := newOfficer(t, rowsOf(an, thuy))
	page := o.preview(rowsOf(an, "1;Lê Thị Thùy;Con;Nữ;2016", "1;Lê Văn Dũng;Con;Nam;15/04/2026")).MustContain(`name="hoi.line-3"`, `value="new"`)
	done := o.submit(o.submit(page, "cot", "hoi.line-3", "new"), "vao")
	o.wantPeople(3)
	o.submit(o.submit(o.submit(done, "tiep"), "quyet-dinh", "qd.birth", "accept"), "vao")
	o.wantPeople(4) // she is not added again
}
