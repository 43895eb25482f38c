package importer_test

import (
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// TestWeddingOfBrideInTwoFiles imports a bride first as her parents' single daughter and then as a wife.
func TestWeddingOfBrideInTwoFiles(t *testing.T) {
	const heading = "Thôn;Địa bàn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Hôn nhân;Số CCCD;Số con;Ngày kết hôn\n"
	for _, children := range []string{"0", "1"} {
		s := newestStation(t)
		s.take(heading + "Làng Kép;1;1;Lê Văn Sơn;Chủ hộ;Nam;02/03/1970;Góa\nLàng Kép;1;1;Lê Thị Mai;Con;Nữ;05/06/2000;Chưa kết hôn;064300000123\n")
		o := s.options()
		o.Decisions = importer.Decisions{string(importer.KindTwice): importer.Accept}
		res := s.run(s.assemble(heading+"Làng Ốp;1;1;Vũ Văn Bảo;Chủ hộ;Nam;14/02/1998;Có vợ\nLàng Ốp;1;1;Lê Thị Mai;Vợ;Nữ;05/06/2000;Có chồng;064300000123;"+
			children+";20/02/2024\n", columnmap.AskFormer, "Trà Vi"), o)
		if len(res.Lost) > 0 {
			t.Errorf("%s children: got the dropped values %+v, want none", children, res.Lost)
		}
		s.View(func(v *register.View) {
			got, _ := timeline.NewReader(v).Wedding(v.Person(v.ByPersonalNumber("064300000123")[0]), population.PeriodOf(opening))
			if want := population.MonthPeriod(2024, 2); got != want {
				t.Errorf("%s children: got a wedding in %v, want %v", children, got, want)
			}
		})
	}
}

// TestCandidatesByPaperNumbers looks for a woman whose name the book has shortened, by the numbers that
// two former communes share.
func TestCandidatesByPaperNumbers(t *testing.T) {
	const heading = "Thôn;Địa bàn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh\n"
	s := newestStation(t)
	s.take(heading + "Làng Kép;1;1;Lê Văn Sơn;Chủ hộ;Nam;02/03/1970\n")
	s.take(heading+"Làng Ốp;1;1;Nguyễn Trinh;Chủ hộ;Nữ;05/06/2000\n", columnmap.AskFormer, "Trà Vi")
	res, err := importer.Preview(t.Context(), s.assemble("Địa bàn;Hộ số;Họ tên vợ;Năm sinh;BPTT\n1;1;Nguyễn Phương Trinh;2000;Vòng\n"), s.options())
	if err != nil {
		t.Fatal(err)
	}
	if len(res.Doubts) != 1 || len(res.Doubts[0].Candidates) == 0 || res.Doubts[0].Candidates[0].Name != "Nguyễn Trinh" {
		t.Errorf("got the doubts %+v, want one that offers Nguyễn Trinh", res.Doubts)
	}
}

// TestReasonForNamesake checks that a doubt calls a person different only if she is.
func TestReasonForNamesake(t *testing.T) {
	const heading = "Thôn;Địa bàn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh\n"
	const parents = "Làng Kép;1;1;Lê Văn Sơn;Chủ hộ;Nam;02/03/1970\nLàng Kép;1;1;Hồ Thị Bình;Vợ;Nữ;13/08/1972\n"
	for _, tt := range []struct {
		before, name string
		want         importer.Reason
	}{
		{"", "Lê Thị Mai", importer.NamesakeAdded},
		{parents, "Lê Thị Mai", importer.NamesakeTaken},
		{parents, "Lê Thị Mài", importer.Similar},
	} {
		s := newestStation(t)
		s.take(heading + parents + "Làng Kép;1;1;Lê Thị Mai;Con;Nữ;05/06/2000\n")
		file := heading + tt.before + "Làng Ốp;2;7;Vũ Văn Bảo;Chủ hộ;Nam;14/02/1998\nLàng Ốp;2;7;" + tt.name + ";Vợ;Nữ;05/06/2000\n"
		res, err := importer.Preview(t.Context(), s.assemble(file), s.options())
		if err != nil {
			t.Fatal(err)
		}
		if len(res.Doubts) != 1 || res.Doubts[0].Reason != tt.want {
			t.Errorf("%s: got the doubts %+v, want one with the reason %s", file, res.Doubts, tt.want)
		}
	}
}

// TestBrideInTwoFilesKeepsHerMother imports the lists of a bride's parents and of her husband on one day,
// in either order. She ends up with her husband.
func TestBrideInTwoFilesKeepsHerMother(t *testing.T) {
	const (
		heading = "Thôn;Địa bàn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Số CCCD\n"
		parents = "Làng Kép;1;1;Lê Văn Sơn;Chủ hộ;Nam;02/03/1970\nLàng Kép;1;1;Hồ Thị Bình;Vợ;Nữ;13/08/1973;064173000456\nLàng Kép;1;1;Lê Thị Mai;Con;Nữ;05/06/2000;064300000123\n"
		husband = "Làng Ốp;1;1;Vũ Văn Bảo;Chủ hộ;Nam;14/02/1998\nLàng Ốp;1;1;Lê Thị Mai;Vợ;Nữ;05/06/2000;064300000123\n"
	)
	for _, tt := range []struct {
		first, second string
		decisions     importer.Decisions
	}{
		{parents, husband, importer.Decisions{string(importer.KindTwice): importer.Accept}},
		{husband, parents, importer.Decisions{string(importer.KindTwice): importer.Reject}},
	} {
		s := newestStation(t)
		s.take(heading + tt.first)
		o := s.options()
		o.Decisions = tt.decisions
		s.run(s.assemble(heading+tt.second, columnmap.AskFormer, "Trà Vi"), o)
		s.View(func(v *register.View) {
			bride, mother := v.Person(v.ByPersonalNumber("064300000123")[0]), v.ByPersonalNumber("064173000456")[0]
			if got := v.WithKin(bride).Mother; got != mother || bride.Relation != population.RelSpouse {
				t.Errorf("%v: got the mother %v and the relation %d, want %v and a wife", tt.decisions, got, bride.Relation, mother)
			}
		})
	}
}
