package localui_test

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
)

// withSlips gives the pages the slips of the station.
func withSlips(w *world, o *stationpages.Options) {
	key := w.station.Store().Keys().Data.Bytes
	slips, err := slip.Open(slip.Options{Dir: w.t.TempDir(), Key: key[:]})
	if err != nil {
		w.t.Fatal(err)
	}
	o.Slips = slips
}

// slipOf is the address of the slip of February for area 1.
func (w *world) slipOf() (at string) {
	w.view(func(v *register.View) { at = "/phieu-thu-tin/2027-02/" + v.AreaByNumber(1).String() })
	return at
}

func slipRow(table, ref string, more ...string) url.Values {
	q := url.Values{"viec": {"dong"}, "bang": {table}, "ten": {ref}, "thay": {"0"}}
	for i := 0; i < len(more); i += 2 {
		q.Set(more[i], more[i+1])
	}
	return q
}

// TestClosingNamesSlipsThatLack: what lies in a slip that nobody handed in is in no report.
func TestClosingNamesSlipsThatLack(t *testing.T) {
	w := newWorld(t, withSlips).withUsers()
	w.family()
	w.must(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Date: day(2027, 1, 1)})
	b, at := w.as("nam"), w.slipOf()
	if page := b.get("/thang/khoa?ky=2027-02").is(200); strings.Contains(page.body, "phiếu thu tin") {
		t.Error("a commune without slips is asked for them")
	}
	b.post(at, slipRow("3", "a", "ho", "12", "nguoi", "1", "date", "6")).is(200)
	b.get("/thang/khoa?ky=2027-02").is(200).has("1 phiếu thu tin gõ dở", "1 địa bàn chưa có phiếu thu tin")
}

// TestASlipWithoutScript goes from the first row to the book and back.
func TestASlipWithoutScript(t *testing.T) {
	w := newWorld(t, withSlips).withUsers()
	w.family()
	b, at := w.as("nam"), w.slipOf()
	b.get("/phieu-thu-tin").is(200).has(at, "Thôn 1", "Chưa có")
	b.post(at, slipRow("1", "a", "ho", "12")).is(200).has("Trạm điền sẵn", "2 · Trần Thị Bình · 1984", "3 · Nguyễn Thị Chi")
	b.post(at, slipRow("1", "a", "ho", "12", "child.name", "Nguyễn Văn Dũng", "child.sex", "male", "child.born", "5", "nguoi", "2", "order", "2")).is(200).
		has("Nguyễn Văn Dũng", "05/02/2027", "Trần Thị Bình", "đã lưu")
	b.post(at, slipRow("3", "b", "ho", "12", "nguoi", "9", "date", "6")).is(200).has("Chưa thấy người này trong hộ")
	b.post(at, slipRow("3", "c", "ho", "77", "nguoi", "1", "date", "6")).is(200).has("không có hộ số đó")
	b.post(at, slipRow("1", "a", "ho", "12", "child.name", "Khác")).is(409).has("Người khác vừa sửa dòng này", `value="Khác"`)
	b.post(at, url.Values{"viec": {"tong"}, "bang": {"1"}, "giay": {"2"}}).is(200).has("Bảng 1: trên giấy 2 dòng, đã gõ 1")
	b.post(at, url.Values{"viec": {"tong"}, "bang": {"1"}, "giay": {"hai"}}).is(422).has("Trạm không nhận")

	head := w.as("huong")
	head.get(at).is(200).has("Trần Văn Nam cũng đang mở phiếu này", "Nguyễn Văn Dũng")
	head.post(at, url.Values{"viec": {"duyet"}}).is(409).has("sang bước khác")
	b.post(at, url.Values{"viec": {"nop"}}).is(200).has("Chờ duyệt")
	head.get("/").is(200).has("1 phiếu thu tin chờ duyệt")
	head.post(at, url.Values{"viec": {"tra"}}).is(422).has("Ghi rõ cần sửa gì")
	head.post(at, url.Values{"viec": {"tra"}, "loi": {"bảng 3 sai"}}).is(200).has("Trả lại để sửa", "bảng 3 sai")
	b.get("/").is(200).has("1 phiếu thu tin bị trả lại")
	seen := regexp.MustCompile(`name="ten" value="([bc])"><input type="hidden" name="thay" value="(\d+)"><button`)
	for _, m := range seen.FindAllStringSubmatch(b.get(at).body, -1) {
		b.post(at, url.Values{"viec": {"xoa"}, "bang": {"3"}, "ten": {m[1]}, "thay": {m[2]}}).is(200)
	}
	b.post(at, url.Values{"viec": {"nop"}}).is(200).has("Chờ duyệt")
	head.post(at, url.Values{"viec": {"duyet"}}).is(200).has("Đã duyệt", "đã vào sổ")
	head.post(at, url.Values{"viec": {"duyet"}}).is(200).has("Đã duyệt")
	born := func() (n int) {
		w.view(func(v *register.View) {
			for _, id := range v.Similar(population.Key2("Nguyễn Văn Dũng")) {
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
	head.post(at, url.Values{"viec": {"go"}}).is(200).has("Đã gỡ khỏi sổ")
	if born() != 0 {
		t.Error("the child is in the book still")
	}
	w.as("kiem").get(at).is(403)
	b.get("/phieu-thu-tin/2027-04/" + at[len(at)-6:]).is(404)
}

// TestWhoComesBackInASlip: somebody who left and arrives again stays one person.
func TestWhoComesBackInASlip(t *testing.T) {
	w := newWorld(t, withSlips).withUsers()
	ids := w.family()
	w.must(2, population.Departure{Household: ids[0], Persons: []population.ID{ids[3]}, Date: day(2027, 1, 10), To: "Pleiku"})
	b, at := w.as("nam"), w.slipOf()
	page := b.post(at, slipRow("4", "a", "ho", "12", "member.name", "Nguyễn Thị Chi", "member.sex", "female", "member.relation", "3", "member.born", "4/7/2012", "date", "9", "from", "Pleiku")).is(200).
		has("Đúng, Nguyễn Thị Chi (04/07/2012) trở lại", `name="member.id" value="`+ids[3].String())
	seen := regexp.MustCompile(`name="viec" value="ve">.*name="thay" value="(\d+)"`).FindStringSubmatch(page.body)
	if seen == nil {
		t.Fatalf("she cannot come back:\n%s", page.body)
	}
	b.post(at, url.Values{"viec": {"ve"}, "bang": {"4"}, "ten": {"a"}, "thay": {"99"}, "member.id": {ids[3].String()}}).is(409).has("Người khác vừa sửa")
	b.post(at, url.Values{"viec": {"ve"}, "bang": {"4"}, "ten": {"a"}, "thay": {seen[1]}, "member.id": {ids[3].String()}}).is(200).has("trở lại")
	b.post(at, url.Values{"viec": {"nop"}}).is(200)
	w.as("huong").post(at, url.Values{"viec": {"duyet"}}).is(200).has("Đã duyệt")
	w.view(func(v *register.View) {
		if p := v.Person(ids[3]); !p.Active() || len(p.Stays) != 2 {
			t.Errorf("she is not back: %+v", p)
		}
	})
}
