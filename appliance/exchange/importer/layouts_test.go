package importer_test

import (
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

func TestRelationsFromNames(t *testing.T) {
	rows := []struct {
		cells string
		want  population.Code
	}{
		{"Đỗ Thị Dung;1963;Nữ;Đỗ Văn Lộc;Mai Thị Gấm", population.RelSpouse},
		{"Phạm Văn Cường;1960;Nam;PHẠM HỮU TÀI;Lý Thị Sen", population.RelHead},
		{"Phạm Đức Khang;1986;Nam;Phạm Văn Cường;Đỗ Thị Dung", population.RelChild},
		{"Phạm Hữu Tài;1935;Nam;;", population.RelParent},
		{"Mai Thị Gấm;1940;Nữ;;", population.RelParent},
		{"Hà Thị Lụa;1990;Nữ;;", population.RelInLaw},
		{"Phạm Gia Bảo;2015;Nam;Phạm Đức Khang;Hà Thị Lụa", population.RelGrandchild},
		{"Phạm Thị Út;1970;Nữ;Phạm Hữu Tài;Lý Thị Sen", population.RelSibling},
		{"Lý Thị Sen;2001;Nữ;;", population.RelOther}, // a namesake of the head's mother
		{"Tô Văn Toàn;1982;Nam;Tô Văn Ba;Đỗ Thị Dung", population.RelOther},
	}
	file := "Thôn;Họ tên chủ hộ;Họ và tên;Năm sinh;Giới tính;Họ tên cha;Họ tên mẹ\n"
	for i, r := range rows {
		file += "Làng Kép;Phạm Văn Cường;" + r.cells + "\n"
		if i == 3 {
			file += "Làng Kép;Vũ Văn Bảo;Vũ Văn Bảo;1990;Nam;;\n"
		}
	}
	s := newestStation(t)
	if res := s.take(file, "relation-later", "yes", "number-in-order", "yes"); res.Households != 2 || len(res.Lost) != 2 {
		t.Errorf("got %d households and the missing values %+v, want 2 and two relations", res.Households, res.Lost)
	}
	for _, r := range rows {
		name, _, _ := strings.Cut(r.cells, ";")
		if got := s.resident(name).Relation; got != r.want {
			t.Errorf("%s: got the relation %d, want %d", name, got, r.want)
		}
	}
}

func TestDerivedRelationKeepsTheStatedOne(t *testing.T) {
	s := newestStation(t)
	s.take(brideHeader + strings.NewReplacer("#", "", ";Con;", ";Con nuôi;").Replace(brideParents))
	res := s.previewOf("Thôn;Hộ số;Chủ hộ;Họ và tên;Ngày sinh;Họ tên cha\nLàng Kép;1;Lê Văn Sơn;Lê Văn Sơn;22/03/1970\n"+
		"Làng Kép;1;Lê Văn Sơn;Hồ Thị Bình;13/08/1973\nLàng Kép;1;Lê Văn Sơn;Lê Thị Mai;25/06/2000;Lê Văn Sơn\n", "relation-later", "yes")
	if res.Known != 3 || len(res.Items)+len(res.Lost) > 0 {
		t.Errorf("got %+v, want 3 known persons, no change and no missing value", res)
	}
}

func TestInsuranceListFillsNumbers(t *testing.T) {
	s := newestStation(t)
	s.take(brideHeader + strings.ReplaceAll(brideParents, "#", ""))
	for _, heading := range []string{"Thời hạn sử dụng thẻ BHYT, từ ngày", "Giá trị sử dụng từ ngày", "Sử dụng từ ngày", "Ngày ngừng đóng"} {
		res := s.take("Họ và tên;Mã số BHXH;Ngày sinh;" + heading + "\nLê Thị Mai;6421000105;25/06/2000;15/01/2026\nTô Văn Lạ;6421000106;19/09/1993;15/01/2026\n")
		if got := s.resident("Lê Thị Mai").Insurance; got != "6421000105" || res.Health != (importer.HealthCounts{}) || s.members() != 3 {
			t.Errorf("%s: got the number %q, %+v and %d persons, want 6421000105, no health data and 3", heading, got, res.Health, s.members())
		}
		s.mustUndo(res)
	}
}

func TestSavedPlaceIsOnlyForTheSamePersons(t *testing.T) {
	const header, an, son = "Hộ số;Họ và tên;Quan hệ;Năm sinh;Hôn nhân\nNhóm 1\n", "1;Lê Văn An;Chủ hộ;1960;CVC\n", "2;Vũ Văn Sơn;Chủ hộ;1970;CVC\n"
	store := importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
	analyze := func(rows string, m columnmap.Mapping) *columnmap.Plan {
		t.Helper()
		table, err := tablereader.Read(strings.NewReader(header + rows))
		if err != nil {
			t.Fatal(err)
		}
		p, _, err := store.Analyze(table, m, columnmap.Options{Today: today, House: true})
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	var m, none columnmap.Mapping
	p := analyze(an, m)
	m.SetAnswer(p.Blocks[0].HamletID, "Thôn Đông")
	m.SetAnswer(p.Blocks[0].AreaID, "4")
	m.SetValue(columnmap.ColMarital, "CVC", "Có vợ")
	if err := store.Save(p.Shape, m); err != nil {
		t.Fatal(err)
	}
	if p = analyze(an+son, none); p.Blocks[0].Hamlet != "Thôn Đông" || p.Blocks[0].Area != 4 || len(p.Questions) > 0 {
		t.Errorf("the same list with a new row: got %+v and %+v, want area 4 of Thôn Đông and no question", p.Blocks, p.Questions)
	}
	if p = analyze(son, none); p.Blocks[0].Hamlet != "" || p.Blocks[0].Area != 0 || p.Blocks[0].Earlier != "Thôn Đông, 4" || p.Columns[4].Unread > 0 {
		t.Errorf("another list: got %+v and %+v, want the place only as a hint, and no unknown word", p.Blocks, p.Columns[4])
	}
	if p = analyze(an, columnmap.Mapping{Answers: map[string]string{"hamlet": "Thôn Đoài"}}); p.Blocks[0].Hamlet != "Thôn Đoài" {
		t.Errorf("with a hamlet for the whole file: got %+v, want Thôn Đoài", p.Blocks)
	}
}

func TestHouseholdNeedsEvidence(t *testing.T) {
	const header = "Thôn Đông\nHọ tên chủ hộ;Họ và tên;Năm sinh;Địa chỉ\n"
	const old, young = "Lê Văn An;Lê Văn An;1950;Số 1\n", "Lê Văn An;Lê Văn An;1980;Số 2\n"
	const ai, mai = "Lê Văn An;Hồ Thị Ái;1982;Số 2\n", "Lê Văn An;Vũ Thị Mai;1952;\n"
	for _, tt := range []struct{ name, file, want string }{
		{"sorted by name", header + ai + old + young + mai, "[4][5 3]6 head which_head"},
		{"sorted by household", header + old + mai + young + ai, "[3 4][5 6]"},
		{"no households", "Thôn Đông\nHọ và tên;Năm sinh;Giới tính\nLê Văn An;1950;Nam\nVũ Thị Mai;1952;Nữ\n", "3 number no_household4 number no_household"},
	} {
		b, got := newestStation(t).assemble(tt.file, "relation-later", "yes", "number-in-order", "yes", "first-head", "yes"), ""
		for _, h := range b.Households {
			got += fmt.Sprint(h.Lines)
		}
		for _, r := range b.Refused {
			got += fmt.Sprintf("%d %s %s", r.Line, r.Column, r.Reason)
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestSmallBlockKeepsItsHamlet(t *testing.T) {
	file := "Hộ số;Họ và tên;Quan hệ;Năm sinh\nThôn Đông - Địa bàn 1\n"
	for i := range 30 {
		file += fmt.Sprintf("%d;Lê Văn An;Chủ hộ;1960\n", i+1)
	}
	b := newestStation(t).assemble(file + "Xóm Trại - Địa bàn 1\n1;Vũ Văn Sơn;Chủ hộ;1970\n")
	if len(b.Areas) != 2 {
		t.Errorf("got the areas %+v, want Thôn Đông and Xóm Trại", b.Areas)
	}
}

func TestListWithRelationsAddsNobody(t *testing.T) {
	s := newestStation(t)
	s.take(brideHeader + strings.ReplaceAll(brideParents, "#", ""))
	s.take("Thôn;Hộ số;Họ và tên;Quan hệ;Năm sinh\nLàng Kép;9;Tô Văn Lạ;Chủ hộ;1960\n", columnmap.AskKind, "list")
	if got := s.members(); got != 3 {
		t.Errorf("got %d persons, want 3", got)
	}
}

func TestLeavingWordsEmptyIsNotSaved(t *testing.T) {
	store := importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
	if err := store.Save("shape", columnmap.Mapping{Answers: map[string]string{"values-sex": "empty"}}); err != nil {
		t.Fatal(err)
	}
	if got, _, err := store.Load("shape"); err != nil || len(got.Answers) > 0 {
		t.Errorf("got %v and %v, want no answer", got.Answers, err)
	}
}
