package listcheck_test

import (
	"testing"

	"tramxa/appliance/fieldwork/listcheck"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic/appliancetest"
)

// The rows of these tests are about strangers who bear the name of one resident of newVillage.

const (
	weddings = "Kết hôn\nHọ tên vợ;Ngày sinh vợ;Họ tên chồng;Ngày sinh chồng;Ngày kết hôn\n"
	arrivals = "Chuyển đến\nHọ tên;Giới tính;Ngày sinh;Ngày đến;Thôn;Họ tên chủ hộ;Quan hệ\n"
)

// expectForm checks one value of the form that the review filled for a row.
func expectForm(t *testing.T, r *listcheck.Review, row int, name, want string) {
	t.Helper()
	if got := r.Forms[row].Values.Get(name); got != want {
		t.Errorf("row %d: got %s=%q in the form, want %q", row, name, got, want)
	}
}

// khangLeaves records that Ngô Văn Khang, born in 1998, left on 14 March.
func (s *station) khangLeaves() {
	s.T.Helper()
	s.accept("Chuyển đi\nHọ tên,Ngày sinh,Ngày đi,Nơi đến\nNgô Văn Khang,14/07/1998,14/03/2026,Huế\n", 1)
}

func TestGroomIsNotPreselectedByName(t *testing.T) {
	s := newVillage(t, 6)
	r := s.expect(weddings+"Phạm Thị Giang;25/04/2003;Ngô Văn Khang;1998;14/04/2026\n", "missing other_spouse")
	expectForm(t, r, 0, "b", "")
	expectForm(t, r, 0, "other_name", "Ngô Văn Khang")

	r = s.expect(weddings+"Phạm Thị Giang;25/04/2003;Ngô Văn Khang;14/07/1998;14/04/2026\n", "missing")
	expectForm(t, r, 0, "b", s.ids["Ngô Văn Khang"].String())
}

func TestWeddingOfANamesakeIsNotTheRows(t *testing.T) {
	s := newVillage(t, 6)
	s.accept(weddings+"Phạm Thị Giang;25/04/2003;Bùi Văn Tú;1999;14/04/2026\n", 1)

	r := s.expect(weddings+"Phạm Thị Giang;2003;Ngô Văn Khang;14/07/1998;14/04/2026\n", "missing other_spouse")
	if got, want := r.Items[0].Who, s.ids["Ngô Văn Khang"]; got != want {
		t.Errorf("got the wedding of %s, want that of the groom %s", got, want)
	}
}

func TestHamletNeedsAYearOrAnAge(t *testing.T) {
	s := newVillage(t, 6)
	const mothers = "Danh sách ca sinh\nHọ tên mẹ;Tuổi mẹ;Địa chỉ;Họ tên con;Giới tính con;Ngày sinh con\n"
	s.expect(mothers+"Lý Thị Nga;;Thôn 1;Trai;Nam;14/03/2026\n", "missing unsure")
	s.expect(mothers+"Lý Thị Nga;34;Thôn 1;Trai;Nam;14/03/2026\n", "missing")
	s.expect(deaths+"Hồ Thị Bình,,15/09/2026,Thôn 1\n", "missing unsure")
	s.expect(deaths+"Hồ Thị Bình,1948,15/09/2026,Thôn 1\n", "missing")
}

func TestRemarkDoesNotHideANamesake(t *testing.T) {
	s := newVillage(t, 6)
	r := s.expect("Họ tên,Năm sinh,Ngày chết,Ghi chú\nHồ Thị Bình,1948,15/09/2026,Hỏa táng\n", "missing remark")
	if !r.Items[0].Namesake {
		t.Error("got a certain person, want a possible namesake")
	}
}

func TestFathersNameChoosesNoHousehold(t *testing.T) {
	s := newVillage(t, 6)
	r := s.expect("Danh sách trẻ sinh ra\nHọ và tên;Giới tính;Ngày sinh;Họ tên cha\nNgô Gia Huy;Nam;14/03/2026;Ngô Văn Khang\n", "unclear not_found")
	expectForm(t, r, 0, "ho", "")
}

func TestArrivalIsNotTakenForAResident(t *testing.T) {
	s := newVillage(t, 6)
	r := s.expect(arrivals+"Phạm Thị Giang;Nữ;2003;14/07/2026;Thôn 1;;Cháu\n", "unclear unsure")
	expectForm(t, r, 0, "nguoi", "")

	s.expect(arrivals+"Phạm Thị Giang;Nữ;2003;14/07/2026;Thôn 1;Phạm Văn Cường;Con\n", "ignored resident")
	s.expect(arrivals+"Phạm Thị Giang;Nữ;25/04/2003;14/07/2026;Thôn 1;;Con\n", "ignored resident")
}

func TestArrivalReturnsOnlyOnEvidence(t *testing.T) {
	s := newVillage(t, 6)
	s.khangLeaves()

	r := s.expect(arrivals+"Ngô Văn Khang;Nam;1998;14/07/2026;Thôn 1;Tạ Văn Minh;Cháu\n", "unclear several_fit")
	expectForm(t, r, 0, "member.id", "")
	r = s.expect(arrivals+"Ngô Văn Khang;Nam;1998;14/07/2026;Thôn 1;;Cháu\n", "unclear unsure")
	expectForm(t, r, 0, "member.id", "")

	for _, row := range []string{"1998;14/07/2026;Thôn 1;Ngô Văn Long;Con\n", "14/07/1998;14/07/2026;Thôn 1;Tạ Văn Minh;Cháu\n"} {
		r = s.expect(arrivals+"Ngô Văn Khang;Nam;"+row, "missing")
		expectForm(t, r, 0, "member.id", s.ids["Ngô Văn Khang"].String())
	}
}

func TestArrivingFamilyDoesNotJoinItsHeadsNamesake(t *testing.T) {
	s := newVillage(t, 6)
	const son = "Tạ Gia Bảo;Nam;16/06/2015;14/07/2026;Thôn 1;Tạ Văn Minh;Con\n"
	s.expect(arrivals+son, "missing")

	const family = arrivals + "Tạ Văn Minh;Nam;20/11/1975;14/07/2026;Thôn 1;Tạ Văn Minh;Chủ hộ\n" + son
	r := s.expect(family, "missing no_household", "missing no_household")
	expectForm(t, r, 1, "ho", "")

	// Once the head's arrival is recorded, his son follows him.
	opened := population.HouseholdOpened{Type: population.KindFamily, Area: s.area, Number: population.HouseholdNumber{Number: 5}, Date: day(2026, 7, 14)}
	head := appliancetest.Member("Tạ Văn Minh", population.RelHead, population.Male, day(1975, 11, 20), population.Widowed)
	home := s.MustConfirm(2, "thử", opened, population.Arrival{Household: population.PlaceholderID(1), Member: head, Date: opened.Date}).IDs[0]
	expectForm(t, s.expect(family, "agrees", "missing"), 1, "ho", home.String())

	// The only Ngô Văn Khang of the hamlet heads no household.
	s.expect(arrivals+"Ngô Gia Bảo;Nam;16/06/2020;14/07/2026;Thôn 1;Ngô Văn Khang;Con\n", "missing unsure")
}

func TestDepartedNamesakeSettlesNoRow(t *testing.T) {
	s := newVillage(t, 6)
	s.khangLeaves()

	s.expect(deaths+"Ngô Văn Khang,14/07/1998,15/09/2026,\n", "ignored not_resident")
	for _, file := range []string{
		deaths + "Ngô Văn Khang,1998,15/09/2026,\n",
		"Chuyển đi\nHọ tên,Năm sinh,Ngày đi,Nơi đến\nNgô Văn Khang,1998,14/09/2026,Huế\n",
	} {
		expectForm(t, s.expect(file, "unclear unsure"), 0, "nguoi", "")
	}
}

func TestFormDoesNotOpenForTheNamesakeOfAnOutsider(t *testing.T) {
	s := newVillage(t, 6)
	r := s.expect(deaths+"Hồ Thị Bình,1948,15/09/2026,xã Ia Hrung\n", "unclear elsewhere")
	expectForm(t, r, 0, "nguoi", "")
	if got, want := r.Items[0].Summary().Persons, []population.ID{s.ids["Hồ Thị Bình"]}; len(got) != 1 || got[0] != want[0] {
		t.Errorf("got the candidates %v, want %v", got, want)
	}
}

func TestBabyOnASlipIsNotAnotherMothers(t *testing.T) {
	s := newVillage(t, 6)
	row := slip.Row{Ref: "a", Table: 1, Values: map[string][]string{"ho": {"2"}, "nguoi": {"2"}, "child.name": {"Nguyễn Gia Bảo"}, "child.born": {"16"}}}
	if _, err := s.Slips.Put(slip.Key{Area: s.area, Month: population.MonthPeriod(2026, 11)}, 2, row); err != nil {
		t.Fatal(err)
	}

	s.expect(births+"Nguyễn Gia Bảo,Nam,16/11/2026,Đỗ Thị Dung,19/09/1983\n", "settled on_slip")
	s.expect(births+"Nguyễn Gia Bảo,Nam,25/11/2026,Lý Thị Nga,15/03/1992\n", "missing")
}
