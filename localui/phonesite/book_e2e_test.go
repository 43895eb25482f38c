//go:build e2e

package phonesite_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// TestBookLogic runs testdata/book.js, which sets the clock and plays stations of several releases.
//
//ci:browsers
func TestBookLogic(t *testing.T) {
	script, err := os.ReadFile("testdata/book.js")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(newSite(t))
	defer srv.Close()
	if got := start(t, "").Open(srv.URL).Eval(string(script)); got != "passed" {
		t.Errorf("got %q, want passed", strings.Split(got, "\n"))
	}
}

// Members of household 9002.
const (
	grandfather = "Lê Văn Cội"
	grandmother = "Phan Thị Dậu"
	youngWife   = "Trần Thị Bình"
)

// withFamily adds household 9002 and pairs a phone.
func (w *fixture) withFamily() *thumb {
	year := w.desk.Today().Year
	member := func(name string, relation population.Code, sex population.Sex, age uint16) population.Member {
		born := population.Date{Year: year - age, Month: 1, Day: 1}
		return population.Member{Relation: relation, Facts: population.Facts{Name: name, Sex: sex, Born: born, Marital: population.Married, Residence: population.ResPresent}}
	}
	w.record(officer, population.HouseholdOpened{
		Type: population.KindFamily, Area: w.area, Number: population.HouseholdNumber{Number: 9002}, Date: population.Date{Year: year - 1, Month: 6, Day: 1},
		Members: []population.Member{
			member("Lê Văn An", population.RelHead, population.Male, 38),
			member(youngWife, population.RelSpouse, population.Female, 35),
			member(grandfather, population.RelParent, population.Male, 76),
			member(grandmother, population.RelParent, population.Female, 73),
		},
	})
	w.noRules.Store(true)
	h := newThumb(w.t, start(w.t, ""))
	h.pair(w, w.invite())
	h.installed()
	return h
}

func (w *fixture) slipOf(month population.Period) slip.Slip {
	w.t.Helper()
	s, err := w.desk.Slips.Get(slip.Key{Area: w.area, Month: month})
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}

// wantRows compares some columns of a slip at the station, with names for IDs.
func (w *fixture) wantRows(month population.Period, columns string, want ...string) {
	w.t.Helper()
	var got []string
	rows := w.slipOf(month).Rows
	err := w.desk.View(w.t.Context(), func(v *register.View) error {
		for _, r := range rows {
			line := fmt.Sprint(r.Table)
			for column := range strings.FieldsSeq(columns) {
				for _, value := range r.Values[column] {
					if id, err := population.ParseID(value); err == nil && v.Person(id) != nil {
						value = v.Person(id).Name
					}
					line += " " + value
				}
			}
			got = append(got, line)
		}
		return nil
	})
	if err != nil || !slices.Equal(got, want) {
		w.t.Errorf("slip of %s: got %q, %v; want %q", month, got, err, want)
	}
}

// route opens a page of the app and waits until it is drawn.
func (h finger) route(hash string) {
	h.Eval(`new Promise((ok) => { if (location.hash === ` + quote(hash) + `) ok("");
		addEventListener("hashchange", () => ok(""), {once: true}); location.hash = ` + quote(hash) + `; })`)
}

func (h finger) openSlip(month population.Period) { h.route("#/phieu?thang=" + month.String()) }

func (h finger) handIn(month population.Period) {
	h.t.Helper()
	h.openSlip(month)
	h.tap("Xong phiếu")
	h.tap("Đúng, nộp phiếu")
	h.shows("Đã báo xong")
}

// about opens a form from the line of a member of household 9002.
func (h finger) about(w *fixture, name, action string) {
	h.t.Helper()
	h.route(fmt.Sprintf("#/ho/%s~9002", w.area))
	person := `[...document.querySelectorAll("details.person")].find((d) => d.firstChild.textContent.includes(` + quote(name) + `))`
	h.ClickOn(person + `?.firstChild`)
	h.ClickOn(`[...` + person + `.querySelectorAll("a")].find((a) => a.textContent.includes(` + quote(action) + `))`)
	h.shows("Ghi vào phiếu")
}

// wantTexts waits until the elements that match selector have exactly these texts.
func (h finger) wantTexts(selector string, want ...string) {
	h.t.Helper()
	h.Until(`"[" + [...document.querySelectorAll(`+quote(selector)+`)].map((e) => e.textContent).join("|") + "]"`, "["+strings.Join(want, "|")+"]")
}

// TestHerMonth writes last month's slip and this month's, with the mistakes that users made.
//
//ci:browsers
func TestHerMonth(t *testing.T) {
	w := newFixture(t)
	h, today, this := w.withFamily(), w.desk.Today().Vi(), w.slip().Month
	earlier := (this - 1).Last().Vi()
	h.shows("ngày " + this.First().Vi())
	h.looked("70-due")

	h.about(w, grandmother, "Qua đời")
	h.tap("Hôm nay")
	h.shows("Bản nháp giữ lúc")
	h.about(w, grandfather, "Qua đời")
	h.fill("Ngày chết", earlier)
	h.tap("Lưu")
	h.wantTexts(".confirm li", grandfather+", 76 tuổi")
	h.looked("71-confirm")
	h.tap("Vẫn lưu")
	h.wantTexts(".left s", grandfather)
	h.about(w, youngWife, "Mang thai")
	h.tap("Mang thai")
	h.fill("Ngày biết có thai", earlier)
	h.save()
	h.wantTexts(".ask", youngWife+" đang mang thai: đã sàng lọc trước sinh chưa?", grandmother+" Năm nay chưa khám sức khỏe người cao tuổi")
	h.looked("72-waiting")
	h.route("#/hoi")
	h.looked("73-tasks")
	h.handIn(this - 1)
	h.handIn(this)
	w.byHub(h)
	w.wantRows(this-1, "nguoi date", "3 "+grandfather+" "+earlier, "9 "+youngWife+" "+earlier)
	if got := w.slip().State(); got != slip.HandedIn {
		t.Errorf("empty slip: got %s, want %s", got, slip.HandedIn)
	}
	w.approve(w.slipOf(this - 1).Key)
	w.byHub(h)

	h.about(w, youngWife, "Mang thai")
	h.tap("Sảy thai")
	h.fill("Ngày thai kết thúc", today)
	h.save()
	h.about(w, grandmother, "đi khám")
	h.tap("Hôm nay")
	h.save()
	h.wantTexts(".ask")
	h.about(w, youngWife, "Đổi thông tin")
	h.tap("Học vấn")
	h.tap("Đại học")
	h.fill("Từ ngày", (this + 2).First().Vi())
	h.tap("Lưu")
	h.shows("Ngày này chưa đến")
	h.fill("Từ ngày", earlier)
	if got := h.text(); strings.Contains(got, "Ngày này chưa đến") {
		t.Errorf("got %q, want no warning about the retyped date", got)
	}
	h.save()
	w.byHub(h)
	w.wantRows(this, "nguoi date", "9 "+youngWife+" "+today, "11 "+grandmother+" "+today)
	w.wantRows(this-1, "nguoi date", "3 "+grandfather+" "+earlier, "9 "+youngWife+" "+earlier, "6 "+youngWife+" "+earlier)
	if late := w.post.Phones().List()[0].Late; len(late) != 0 {
		t.Errorf("held rows: got %+v, want none", late)
	}

	h.openSlip(this - 1)
	h.wantTexts(".row .tag", "✓✓ đã vào sổ", "✓✓ trạm đã nhận", "✓✓ đã vào sổ")
	h.tap("Người chết: " + grandfather)
	h.title("Sửa")
	h.tap(grandmother)
	h.save()
	w.byHub(h)
	h.openSlip(this - 1)
	h.wantTexts(".row .tag", "✓✓ trạm đã nhận", "✓✓ trạm đã nhận", "✓✓ đã vào sổ")
	h.looked("74-corrected")
}

// TestFiguresOfTheArea counts the office's entries too, no visitor, and a row by its corrected date.
//
//ci:browsers
func TestFiguresOfTheArea(t *testing.T) {
	w := newFixture(t)
	h, today, this := w.withFamily(), w.desk.Today(), w.slip().Month
	residents := func() string {
		h.route("#/so-lieu")
		return h.Eval(`document.querySelector(".figures").rows[2].cells[1].textContent`)
	}
	before := residents()
	var home population.ID
	if err := w.desk.View(t.Context(), func(v *register.View) error {
		home = v.HouseholdAt(w.area, population.HouseholdNumber{Number: 9002})
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	for i, residence := range []population.Code{population.ResPresent, population.ResVisitor} {
		born := population.Date{Year: today.Year - 70, Month: 1, Day: 1}
		facts := population.Facts{Name: []string{"Hà Văn Ở", "Đỗ Văn Khách"}[i], Sex: population.Male, Born: born, Residence: residence}
		w.record(officer, population.Arrival{Household: home, Date: today, Member: population.Member{Relation: population.RelParent, Facts: facts}})
	}
	h.about(w, grandfather, "Qua đời")
	h.fill("Ngày chết", (this - 1).Last().Vi())
	h.save()
	h.tap("Người chết: " + grandfather)
	h.tap("Hôm nay")
	h.save()
	h.handIn(this - 1)
	w.byHub(h)
	w.approve(w.slipOf(this - 1).Key)
	w.byHub(h)

	if got := residents(); got != before {
		t.Errorf("residents after a death, an arrival and a visit: got %s, want %s", got, before)
	}
	h.wantTexts(".figures:nth-of-type(2) td", "0", "1", "1", "0")
	h.route("#/so-lieu?thang=" + (this - 1).String())
	h.wantTexts(".figures:nth-of-type(2) td", "0", "0", "0", "0")
}

// TestLockReachesEveryTab also checks that the lock keeps a row that could not be stored, on any page.
//
//ci:browsers
func TestLockReachesEveryTab(t *testing.T) {
	w := newPostFixture(t, 500)
	first := w.withFamily()
	first.Eval(`delete IDBTransaction.prototype.durability, ""`) // as in Firefox 115
	first.about(w, grandfather, "Qua đời")
	first.tap("Hôm nay")

	second := newThumb(t, first.browser)
	second.open(w)
	second.route("#/nhap/" + w.area.String())
	second.Eval(`window.put = IDBObjectStore.prototype.put; IDBObjectStore.prototype.put = () => { throw new DOMException("full", "QuotaExceededError"); };
		document.activeElement.value = "9002"; document.activeElement.dispatchEvent(new Event("input", {bubbles: true})); ""`)
	second.shows("CHƯA LƯU")
	second.route("#/so-lieu")
	first.tap("Khóa")
	first.shows("Mã PIN 6 số")
	second.shows("Còn dòng CHƯA LƯU")
	second.route("#/")
	if got := second.Eval(`document.title + document.body.textContent`); strings.Contains(got, "Hộ dân") {
		t.Errorf("got the locked page %q, want only the PIN page", got)
	}
	second.fill("Mã PIN 6 số", "135790")
	second.shows("Mã chưa đúng")
	second.Eval(`IDBObjectStore.prototype.put = put, ""`)
	second.fill("Mã PIN 6 số", pin)
	second.shows("Đang ghi dở: Người chết: " + grandfather)
	second.route("#/nhap/" + w.area.String())
	second.shows("9002")
}

// TestANewFamily enters a family from citizen cards, locks the app in between, and corrects the date once for all.
//
//ci:browsers
func TestANewFamily(t *testing.T) {
	w := newPostFixture(t, 500)
	h, this := w.withFamily(), w.slip().Month
	h.tap("+ Hộ mới đến")
	h.tap("Hôm nay")
	h.fill("Địa chỉ", "cuối dốc")
	h.looked("75-family")
	h.tap("Quét thẻ căn cước")
	h.Eval(`codes.push("064090000123||Đỗ Văn Tới|12031990|Nam|Pleiku|01012022"), ""`)
	h.shows("Đã đọc thẻ của Đỗ Văn Tới")
	h.tap("Lưu và thêm người")
	h.shows("Người tiếp theo")
	h.fill("Họ và tên", "064192000456|230111222|Hà Thị Theo|02041992|Nu|Pleiku|01012022")
	h.Press("Enter")
	h.shows("Đã đọc thẻ của Hà Thị Theo")
	h.tap("Vợ/Chồng")
	h.tap("Khóa")
	h.fill("Mã PIN 6 số", pin)
	h.shows("Đã lấy lại phần đang ghi dở")
	h.looked("76-next-member")
	h.save()
	h.title("Hộ 9003")
	h.tap("Ghi việc mới")
	h.tap("Vợ chồng mới sử dụng")
	h.tap("Hôm nay")
	h.tap("Bao cao su")
	h.save()
	h.tap("Chuyển đến từ xã khác: Đỗ Văn Tới")
	h.fill("Số hộ mới", "9004")
	h.fill("Ngày đến", this.First().Vi())
	h.save()
	h.wantTexts(".person .tag", "● chờ vào sổ", "● chờ vào sổ")
	h.route("#/so-lieu")
	h.shows("Chuyển đến từ xã khác\t0\t2")
	h.looked("77-figures")
	h.handIn(this)
	w.byHub(h)
	w.wantRows(this, "ho date address member.name member.sex member.born member.number nguoi",
		"4 9004 "+this.First().Vi()+" cuối dốc Đỗ Văn Tới male 12/03/1990 064090000123",
		"4 9004 "+this.First().Vi()+" Hà Thị Theo female 02/04/1992 064192000456",
		"7 9004 "+w.desk.Today().Vi()+" Hà Thị Theo")
	w.approve(w.slip().Key)
	w.byHub(h)
	h.route(fmt.Sprintf("#/ho/%s~9004", w.area))
	h.wantTexts(".person .who b, .person .tag", "Đỗ Văn Tới", "Hà Thị Theo")
	h.route("#/so-lieu")
	h.shows("Chuyển đến từ xã khác\t2\t0")
}

// TestReportsReachTheStation writes each kind of report, and the rules accept them. The forms for migration lead to the moves.
//
//ci:browsers
func TestReportsReachTheStation(t *testing.T) {
	w := newPostFixture(t, 500)
	h := w.withFamily()
	h.about(w, grandmother, "Chuyển đi khỏi xã")
	h.looked("78-steer")
	h.tap("Chuyển đi nơi khác trong xã")
	h.fill("Đến thôn nào", "Làng Kép")
	h.tap("Hôm nay")
	h.save()
	h.about(w, grandfather, "Bị ghi trùng")
	h.save()
	h.about(w, youngWife, "Tách hộ")
	h.ClickOn(`[...document.querySelectorAll("label.tile")].findLast((e) => e.textContent.includes(` + quote(youngWife) + `))`)
	h.tap("Hôm nay")
	h.save()
	h.write(entry{"9002", "Chuyển đến từ xã khác", []string{"Đến từ nơi khác trong xã", "Từ thôn nào=Làng Kép", "Họ và tên=Lê Văn Sang", "Cháu", "Hôm nay"}})
	h.save()
	h.write(entry{"9002", "Người bị bỏ sót", []string{"Họ và tên=Lê Thị Sót", "Cháu"}})
	h.save()
	h.wantTexts(".person .who b", "Lê Văn An", youngWife, grandfather, "Lê Văn Sang", "Lê Thị Sót")
	h.route("#/bang")
	h.tap("Lời nhắn")
	h.fill("Lời nhắn", "Cầu hỏng")
	h.save()
	w.noRules.Store(false)
	h.open(w)
	h.openSlip(w.slip().Month)
	h.shows("Cầu hỏng")
	h.wantTexts(".unchecked, .finding")
	h.route("#/hoi")
	h.tap("Đã hỏi")
	h.shows("Đã hỏi (1)")
	w.byHub(h)
	w.wantRows(w.slip().Month, "persons nguoi newhead member.name note",
		"23 "+grandmother, "22 "+grandfather, "25 "+youngWife+" "+youngWife, "24 Lê Văn Sang", "21 Lê Thị Sót", "26 Cầu hỏng")
	if got := w.post.Phones().List()[0].Slip(w.slip().Key).Asked; len(got) != 1 {
		t.Errorf("asked questions: got %q, want one", got)
	}
}
