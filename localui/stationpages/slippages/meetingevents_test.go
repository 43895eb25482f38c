package slippages_test

import (
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages/pagetest"
)

var (
	takenList = regexp.MustCompile(`(?s)<h3>Đã vào sổ.*?<h3>`)
	takenLine = regexp.MustCompile(`<li>(.*?)</li>`)
)

// wantEvents compares the events on the sheet of area n, printed alone and with the other areas, with want.
func wantEvents(b *pagetest.Browser, month string, n uint32, want ...string) {
	w := b.Station
	w.T.Helper()
	path := "/phieu-thu-tin/" + month + "/giao-ban"
	lists := map[string]string{
		"alone":    takenList.FindString(b.Get(path + "?diaban=" + w.AreaID(n).String()).Is(http.StatusOK).Body),
		"together": takenList.FindAllString(b.Get(path).Is(http.StatusOK).Body, -1)[n-1],
	}
	for how, list := range lists {
		var got []string
		for _, m := range takenLine.FindAllStringSubmatch(list, -1) {
			got = append(got, html.UnescapeString(m[1]))
		}
		if !slices.Equal(got, want) {
			w.T.Errorf("area %d, %s: got\n%s\nwant\n%s", n, how, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

func TestMeetingSheetNamesEachEvent(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	ids, b := w.AddVillage(), w.Login("nam")
	area2 := w.MustRecord(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn Tung", Date: pagetest.Day(2027, 1, 1)}).IDs[0]
	far := w.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: area2, Number: population.HouseholdNumber{Number: 30}, Date: pagetest.Day(2027, 1, 1),
		Members: []population.Member{pagetest.Resident("Siu Thị Na", population.RelHead, population.Female, 1995)}}).IDs
	feb := func(day int) population.Date { return pagetest.Day(2027, 2, day) }
	var key uint64
	act := func(entries ...population.Entry) []uint64 {
		t.Helper()
		key++
		a := w.Submit(2, registrar.Command{Key: registrar.Key{Device: 9, Seq: key}, Entries: entries, Consequences: true, ConfirmAll: "đã hỏi"})
		if a.Status != registrar.StatusRecorded {
			t.Fatalf("got %+v, want the command recorded", a)
		}
		return a.Seqs
	}
	twin := func(name string, order uint8) population.Birth {
		child := pagetest.Member(name, population.RelChild, population.Male, feb(3))
		child.Mother = ids["Trần Thị Bình"]
		return population.Birth{Household: ids["hộ 12"], Child: child, Order: order}
	}

	// The head's death changes the head and makes a widow.
	act(population.HeadChanged{Household: ids["hộ 9"], Head: ids["Đỗ Thị Hoa"], Date: feb(5),
		Relations: []population.MemberRelation{{Person: ids["Phạm Văn Bảy"], Relation: population.RelSpouse}}},
		population.Death{Person: ids["Phạm Văn Bảy"], Date: feb(5)})
	wife := act(population.Death{Person: ids["Hoàng Thị Lý"], Date: feb(9)})
	act(population.Amendment{Target: wife[0], By: population.Death{Person: ids["Hoàng Thị Lý"], Date: feb(8)}})
	act(twin("Nguyễn Văn Cả", 2), twin("Nguyễn Văn Hai", 3))
	act(population.Marriage{A: ids["Lê Văn Phúc"], B: far[1], Date: feb(12)})
	act(population.MoveInside{From: ids["hộ 9"], Into: far[0], Persons: []population.MemberRelation{{Person: ids["Phạm Thị Mai"], Relation: population.RelOther}}, Date: feb(14)})
	act(population.InformationChanged{Person: ids["Nguyễn Thị Chi"], Changed: []population.Field{population.FieldEducation}, To: population.Facts{Education: 3}, Date: feb(15)})
	act(population.Marriage{A: ids["Lê Văn Hùng"], OtherName: "Vũ Thị Xa", Date: feb(16)})
	mistake := act(population.Death{Person: ids["Lê Văn Hùng"], Date: feb(20)})
	act(population.Annulment{First: mistake[0], Last: mistake[0]})

	wantEvents(b, "2027-01", 1)
	wantEvents(b, "2027-02", 1,
		"Hộ 7 · Hoàng Thị Lý: Chết 08/02/2027",
		"Hộ 7 · Lê Văn Phúc, Siu Thị Na: Kết hôn 12/02/2027",
		"Hộ 7 · Lê Văn Hùng, Vũ Thị Xa: Kết hôn 16/02/2027",
		"Hộ 9 · Phạm Văn Bảy: Chết 05/02/2027",
		"Hộ 9 · Phạm Thị Mai: Chuyển trong xã 14/02/2027",
		"Hộ 12 · Nguyễn Văn Cả: Sinh 03/02/2027",
		"Hộ 12 · Nguyễn Văn Hai: Sinh 03/02/2027",
		"Hộ 12 · Nguyễn Thị Chi: Đổi thông tin 15/02/2027")
	wantEvents(b, "2027-02", 2,
		"Hộ 30 · Lê Văn Phúc, Siu Thị Na: Kết hôn 12/02/2027",
		"Hộ 30 · Phạm Thị Mai: Chuyển trong xã 14/02/2027")
}

func TestMeetingSheetOmitsImports(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips, pagetest.WithLists).WithUsers()
	w.AddVillage()
	b := w.Login("nam")
	b.UploadList("/nhap", "so.csv", `Địa bàn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Hôn nhân;Trình độ học vấn;Biện pháp tránh thai;Ngày thực hiện
1;12;Nguyễn Văn An;Chủ hộ;Nam;06/05/1980;Có vợ;THCS;;
1;12;Trần Thị Bình;Vợ;Nữ;06/05/1984;Có chồng;THCS;Vòng tránh thai;10/04/2019
1;12;Nguyễn Thị Chi;Con;Nữ;06/05/2012;Chưa kết hôn;;;
1;20;Lò Văn Inh;Chủ hộ;Nam;01/02/1990;Có vợ;;;
1;20;Lò Thị Muôn;Vợ;Nữ;03/04/1992;Có chồng;;Bao cao su;
`)
	b.WaitForTask(b.Post("/nhap/vao", nil)).MustContain("Đã nhập vào sổ")
	if got := len(liveEntries(w, population.KindContraceptionStarted)); got != 2 {
		t.Fatalf("got %d imported methods, want 2", got)
	}

	deaths := b.UploadList("/so-danh-sach", "khai tu.csv", `DANH SÁCH ĐĂNG KÝ KHAI TỬ QUÝ I NĂM 2027
Họ và tên;Giới tính;Ngày sinh;Ngày chết
Lê Văn Hùng;Nam;06/05/1998;15/03/2027
`).MustContain("Ghi 1 biến động")
	deaths.Body = regexp.MustCompile(`(?s)action="/so-danh-sach/ghi".*?</form>`).FindString(deaths.Body)
	b.Post("/so-danh-sach/ghi", deaths.HiddenFields()).MustContain("Đã ghi 1 biến động")

	wantEvents(b, "2027-01", 1)
	wantEvents(b, "2027-02", 1)
	wantEvents(b, "2027-03", 1, "Hộ 7 · Lê Văn Hùng: Chết 15/03/2027")
}

func TestMeetingSheetGoesToTheSuccessor(t *testing.T) {
	w := withCollaborator(pagetest.New(t, pagetest.WithSlips).WithUsers())
	w.MustRecord(1, population.UserCreated{Login: "toan", Name: "Ngô Văn Toàn", Role: population.RoleCollaborator})
	w.MustRecord(2, population.AreaDefined{ID: w.AreaID(1), Number: 1, Unit: 23764, Hamlet: "Thôn 1", Collaborator: 6, Date: pagetest.Day(2027, 3, 1)})

	b := w.Login("nam")
	b.Get("/phieu-thu-tin/2027-01/giao-ban").MustContain("Tờ giao ban 02/2027", "<b>Siu H&#39;Blin</b>")
	b.Get("/phieu-thu-tin/2027-02/giao-ban").MustContain("Tờ giao ban 03/2027", "<b>Ngô Văn Toàn</b>")
}
