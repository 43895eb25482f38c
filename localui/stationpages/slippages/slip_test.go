package slippages_test

import (
	"net/url"
	"regexp"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// The signing page warns of unfinished and missing slips.
func TestSigningWarnsOfMissingSlips(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	w.MustRecord(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Date: pagetest.Day(2027, 1, 1)})
	b, at := w.Login("nam"), w.SlipURL()
	b.Get("/thang/khoa?ky=2027-02").Is(200).MustContain("2 địa bàn chưa có phiếu thu tin")
	b.Post(at, pagetest.SlipRow("3", "a", "ho", "12", "nguoi", "1", "date", "6")).Is(200)
	b.Get("/thang/khoa?ky=2027-02").Is(200).MustContain("1 phiếu thu tin gõ dở", "1 địa bàn chưa có phiếu thu tin")
}

// TestASlipWithoutScript enters, approves and undoes a slip.
func TestASlipWithoutScript(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	b.Get("/phieu-thu-tin?ky=2027-02").Is(200).MustContain(at, "Thôn 1", "Chưa có")
	b.Post(at, pagetest.SlipRow("1", "a", "ho", "12")).Is(200).MustContain("Trạm điền sẵn", "2 · Trần Thị Bình · 1984", "3 · Nguyễn Thị Chi")
	b.Post(at, pagetest.SlipRow("1", "a", "ho", "12", "child.name", "Nguyễn Văn Dũng", "child.sex", "male", "child.born", "5", "nguoi", "2", "order", "2")).Is(200).
		MustContain("Nguyễn Văn Dũng", "05/02/2027", "Trần Thị Bình", "đã lưu")
	b.Post(at, pagetest.SlipRow("3", "b", "ho", "12", "nguoi", "9", "date", "6")).Is(200).MustContain("Chưa thấy người này trong hộ")
	b.Post(at, pagetest.SlipRow("3", "c", "ho", "77", "nguoi", "1", "date", "6")).Is(200).MustContain("không có hộ số đó")
	b.Get(at + "/ho?bang=4&so=77").MustContain("Hộ mới, số 77")
	b.Get(at + "/ho?bang=7&so=77").MustContain("Sổ chưa có hộ 77")
	b.Post(at, pagetest.SlipRow("1", "a", "ho", "12", "child.name", "Khác")).Is(409).MustContain("Người khác vừa sửa dòng này", `value="Khác"`)
	b.Post(at, url.Values{"viec": {"tong"}, "bang": {"1"}, "giay": {"2"}}).Is(200).MustContain("Bảng 1: trên giấy 2 dòng, đã gõ 1")
	b.Post(at, url.Values{"viec": {"tong"}, "bang": {"1"}, "giay": {"hai"}}).Is(422).MustContain("Trạm không nhận")

	head := w.Login("huong")
	head.Get(at).Is(200).MustContain("Trần Văn Nam cũng đang mở phiếu này", "Nguyễn Văn Dũng")
	head.Post(at, url.Values{"viec": {"duyet"}}).Is(409).MustContain("sang bước khác")
	b.Post(at, url.Values{"viec": {"nop"}}).Is(200).MustContain("Chờ duyệt")
	head.Get("/").Is(200).MustContain("1 phiếu thu tin chờ duyệt")
	head.Post(at, url.Values{"viec": {"tra"}}).Is(422).MustContain("Ghi rõ cần sửa gì")
	head.Post(at, url.Values{"viec": {"tra"}, "loi": {"bảng 3 sai"}}).Is(200).MustContain("Trả lại để sửa", "bảng 3 sai")
	b.Get("/").Is(200).MustContain("1 phiếu thu tin bị trả lại")
	seen := regexp.MustCompile(`name="ten" value="([bc])"><input type="hidden" name="thay" value="(\d+)"><button`)
	for _, m := range seen.FindAllStringSubmatch(b.Get(at).Body, -1) {
		b.Post(at, url.Values{"viec": {"xoa"}, "bang": {"3"}, "ten": {m[1]}, "thay": {m[2]}}).Is(200)
	}
	b.Post(at, url.Values{"viec": {"nop"}}).Is(200).MustContain("Chờ duyệt")
	head.Post(at, url.Values{"viec": {"duyet"}}).Is(200).MustContain("Đã duyệt", "đã vào sổ")
	head.Post(at, url.Values{"viec": {"duyet"}}).Is(200).MustContain("Đã duyệt")
	born := func() (n int) {
		w.View(func(v *register.View) {
			for _, id := range v.PersonsByName(population.PlainNameKey("Nguyễn Văn Dũng")) {
				if p := v.Person(id); p != nil && p.Active() {
					n++
				}
			}
		})
		return n
	}
	if born() != 1 {
		t.Error("the child is not in the book")
	}
	head.Post(at, url.Values{"viec": {"go"}}).Is(200).MustContain("Đã hủy trong sổ")
	if born() != 0 {
		t.Error("the child is in the book still")
	}
	w.Login("kiem").Get(at).Is(403)
	b.Get("/phieu-thu-tin/2027-04/" + at[len(at)-6:]).Is(404)
}

// A former resident who returns through a slip keeps the same record.
func TestFormerResidentReturnsBySlip(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.Departure{Household: ids[0], Persons: []population.ID{ids[3]}, Date: pagetest.Day(2027, 1, 10), To: "Pleiku"})
	b, at := w.Login("nam"), w.SlipURL()
	page := b.Post(at, pagetest.SlipRow("4", "a", "ho", "12", "member.name", "Nguyễn Thị Chi", "member.sex", "female", "member.relation", "3", "member.born", "4/7/2012", "date", "9", "from", "Pleiku")).Is(200).
		MustContain("Đúng, Nguyễn Thị Chi (04/07/2012) trở lại", `name="member.id" value="`+ids[3].String())
	seen := regexp.MustCompile(`name="viec" value="ve">.*name="thay" value="(\d+)"`).FindStringSubmatch(page.Body)
	if seen == nil {
		t.Fatalf("she cannot come back:\n%s", page.Body)
	}
	b.Post(at, url.Values{"viec": {"ve"}, "bang": {"4"}, "ten": {"a"}, "thay": {"99"}, "member.id": {ids[3].String()}}).Is(409).MustContain("Người khác vừa sửa")
	b.Post(at, url.Values{"viec": {"ve"}, "bang": {"4"}, "ten": {"a"}, "thay": {seen[1]}, "member.id": {ids[3].String()}}).Is(200).MustContain("trở lại")
	b.Post(at, url.Values{"viec": {"nop"}}).Is(200)
	w.Login("huong").Post(at, url.Values{"viec": {"duyet"}}).Is(200).MustContain("Đã duyệt")
	w.View(func(v *register.View) {
		if p := v.Person(ids[3]); !p.Active() || len(p.Stays) != 2 {
			t.Errorf("she is not back: %+v", p)
		}
	})
}
