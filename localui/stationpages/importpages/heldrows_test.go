package importpages_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// sortedNamesakes is a list in the order of the given names. The heads on lines 6 and 7 are namesakes.
// In the last column, <1> and <2> stand for what tells their households apart.
const sortedNamesakes = `Thôn;Họ và tên;Họ tên chủ hộ;Quan hệ;Giới tính;Ngày sinh;Hôn nhân;<heading>
Thôn Nam;Phạm Gia An;Phạm Văn Cường;Con;Nam;27/07/2021;Chưa kết hôn;
Thôn Nam;Trần Gia Bảo;Trần Văn Hùng;Con;Nam;14/03/1999;Chưa kết hôn;<1>
Thôn Nam;Phạm Văn Cường;Phạm Văn Cường;Chủ hộ;Nam;19/02/1982;Có vợ;
Thôn Nam;Lê Thị Hoa;Phạm Văn Cường;Vợ;Nữ;22/06/1984;Có chồng;
Thôn Nam;Trần Văn Hùng;Trần Văn Hùng;Chủ hộ;Nam;23/01/1970;Có vợ;<1>
Thôn Nam;Trần Văn Hùng;Trần Văn Hùng;Chủ hộ;Nam;24/05/1967;Có vợ;<2>
Thôn Nam;Vũ Thị Lan;Võ Hữu Tài;Vợ;Nữ;15/08/1990;Có chồng;
Thôn Nam;Trần Thị Mai;Trần Văn Hùng;Con;Nữ;16/09/2002;Chưa kết hôn;<2>
Thôn Nam;Đỗ Thị Oanh;Trần Văn Hùng;Vợ;Nữ;17/04/1972;Có chồng;<1>
Thôn Nam;Bùi Đình Sơn;Bùi Đình Sơn;Chủ hộ;Nam;18/10/1950;Góa;
Thôn Nam;Võ Hữu Tài;Võ Hữu Tài;Chủ hộ;Nam;20/11/1988;Có vợ;
Thôn Nam;Hồ Thị Yến;Trần Văn Hùng;Vợ;Nữ;21/12/1969;Có chồng;<2>
`

// namesakesWith returns sortedNamesakes with a last column that is filled only for the two households.
func namesakesWith(heading, first, second string) string {
	return strings.NewReplacer("<heading>", heading, "<1>", first, "<2>", second).Replace(sortedNamesakes)
}

// withEmptyBook returns an officer whose station has imported nothing.
func withEmptyBook(t *testing.T) *officer {
	o := &officer{t: t, w: pagetest.New(t, pagetest.WithLists).WithUsers()}
	o.Browser = o.w.Login("nam")
	return o
}

// previewNumberedInOrder previews a list, and agrees to number its households if the page asks.
func (o *officer) previewNumberedInOrder(list string) pagetest.Response {
	o.t.Helper()
	page := o.preview(list)
	if strings.Contains(page.Body, "hoi.number-in-order") {
		page = o.submit(page, "cot", "hoi.number-in-order", "yes")
	}
	return page
}

func TestHeldRowsSayWhatToCorrect(t *testing.T) {
	const choose, correct = "chọn ở trên", "Hãy sửa các dòng này trong tệp"
	const orphan = "Thôn Nam;Kiều Thị Mơ;Kiều Văn Vắng;Con;Nữ;13/02/2010;Chưa kết hôn;\n"
	want := []string{correct, "Tên chủ hộ: “Trần Văn Hùng”", "các chủ hộ ấy ở dòng 6, 7)", "Tên chủ hộ: “Kiều Văn Vắng”"}

	for _, o := range []*officer{withEmptyBook(t), newOfficer(t, firstList)} {
		page := o.previewNumberedInOrder(namesakesWith("", "", "") + orphan)
		o.wantNone(page.MustContain(want...), choose)
		o.wantNone(o.submit(page, "vao").MustContain(want...), choose)
	}
}

func TestUncertainRowIsChosenAbove(t *testing.T) {
	o := newOfficer(t, firstList)
	o.preview(firstList[:strings.Index(firstList, "7;Làng Kép;2;")] + "7;Làng Kép;1;Vũ Văn Sơn;Em;Nam;1989;;\n").
		MustContain("Dòng chưa chắc là ai thì chọn ở trên")
}

func TestAdviceOnNamesakesLeadsOut(t *testing.T) {
	for _, c := range []struct {
		name, list   string
		importsFirst bool // the list with held rows is imported before it is corrected
		isTaken      bool // the station gave the list's numbers to other households
	}{
		{"numbers", namesakesWith("Hộ số", "105", "106"), true, false},
		{"numbers that other households have", namesakesWith("Hộ số", "1", "5"), true, true},
		{"addresses", namesakesWith("Địa chỉ", "Số 5 Lê Lợi", "Số 6 Lê Lợi"), true, false},
		{"numbers before any import", namesakesWith("Hộ số", "1", "2"), false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := withEmptyBook(t)
			if c.importsFirst {
				o.submit(o.previewNumberedInOrder(namesakesWith("", "", "")), "vao")
				o.wantPeople(8)
			}

			page := o.previewNumberedInOrder(c.list)
			o.wantNone(page, "dòng không đọc được", "hộ số phải là số", "cần xem là ai", "dòng không nhập")
			if c.isTaken {
				page.MustContain("hộ số này là của hộ khác; hộ giữ số cũ")
			} else {
				o.wantNone(page, "giá trị cần bổ sung")
			}

			o.submit(page, "vao")
			o.wantPeople(12)

			o.wantTogether("Trần Gia Bảo", "Đỗ Thị Oanh")
			o.wantTogether("Trần Thị Mai", "Hồ Thị Yến")
			o.wantTogether("Vũ Thị Lan", "Võ Hữu Tài")
			o.wantHeadBorn("Đỗ Thị Oanh", 1970)
			o.wantHeadBorn("Hồ Thị Yến", 1967)
		})
	}
}

// wantHeadBorn checks in which year the head of a member's household was born.
func (o *officer) wantHeadBorn(member string, want int) {
	o.t.Helper()
	p := o.present()[member]
	o.w.View(func(v *register.View) {
		head := v.Person(v.Household(p.Household()).Head)
		if got := int(head.Born.Year); got != want {
			o.t.Errorf("%s: got a head born in %d, want %d", member, got, want)
		}
	})
}

func TestForgottenNumberIsReported(t *testing.T) {
	withEmptyBook(t).preview("Thôn;Hộ số;Họ và tên;Quan hệ\nThôn Nam;1;Lê Văn An;Chủ hộ\nThôn Nam;;Vũ Thị Na;Chủ hộ\nThôn Nam;3;Hà Văn Du;Chủ hộ\n").
		MustContain("hộ số phải là số")
}

func TestNamePartsAreLabelledAndStayWhole(t *testing.T) {
	for _, c := range []struct{ headings, separator string }{{"Ho;Ten", " "}, {"Ho;Dem;Ten", ";"}} {
		list := "Thon;Ho so;" + c.headings + ";Quan hệ;Giới tính;Ngày sinh;Hôn nhân\n"
		for i, name := range []string{"Hoàng_Đình;Khoa", "Trần_Văn;Khải", "Lê_Hữu;Tài"} {
			list += fmt.Sprintf("Thôn Hạ;%d;%s;Chủ hộ;Nam;14/02/197%d;Góa\n", i+1, strings.Replace(name, "_", c.separator, 1), i)
		}

		o := withEmptyBook(t)
		first := o.preview(list)
		again := o.answer(first, "doc-lai", "1")
		for _, page := range []pagetest.Response{first, again} {
			for heading, want := range map[string]string{"Ho": "Họ và chữ đệm", "Ten": "Tên (đứng riêng)"} {
				selected := regexp.MustCompile(`(?s)name="cot\.` + heading + `".*? selected>([^<]*)<`).FindStringSubmatch(page.Body)
				if selected == nil || selected[1] != want {
					t.Errorf("%s: got %.80q for %s, want %q", c.headings, selected, heading, want)
				}
			}
		}

		o.submit(again, "vao")
		if _, ok := o.present()["Hoàng Đình Khoa"]; !ok {
			t.Errorf("%s: got %v, want Hoàng Đình Khoa among them", c.headings, o.present())
		}
	}
}
