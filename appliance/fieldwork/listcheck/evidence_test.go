package listcheck_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/fieldwork/listcheck"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic/appliancetest"
)

func TestContentsOutweighAConfirmation(t *testing.T) {
	s := newVillage(t, 6)
	s.said.SetAnswer(columnmap.AskColumns, "yes")
	leaves := func(heading, cell string) string {
		return "Chuyển đi\nHọ tên;Ngày sinh;Ngày đi;" + heading + "\nNgô Văn Khang;14/07/1998;14/06/2026;" + cell + "\n"
	}
	arrives := func(heading, cell string) string {
		return "Chuyển đến\nHọ tên,Giới tính,Ngày sinh,Ngày đến,Địa bàn,Hộ số,Quan hệ," + heading + "\nVõ Thị Sen,Nữ,16/06/1965,14/07/2026,1,4,Mẹ," + cell + "\n"
	}
	born := func(heading, cell string) string {
		return "Danh sách ca sinh\nHọ tên sản phụ,Ngày sinh sản phụ,Họ tên con,Giới tính con,Ngày sinh con," + heading + "\nLý Thị Nga,15/03/1992,Trai,Nam,14/03/2026," + cell + "\n"
	}
	dies := func(heading, cell string) string {
		return "Họ tên,Địa chỉ,Ngày chết," + heading + "\nHồ Thị Bình,Thôn 1,15/09/2026," + cell + "\n"
	}
	for _, c := range [][2]string{
		{leaves("Nơi đến", "Thôn 1, xã Ia Ly"), "missing"},
		{leaves("Nơi đến", "Thôn 1"), "ignored within_commune"},
		{leaves("Nơi đến", "Làng Mới, Ia Grai"), "missing maybe_within_commune"},
		{leaves("Ngày về", "14/08/2026"), "missing temporary"},
		{leaves("Ngày đến", "14/08/2026"), "missing temporary"},
		{leaves("Hạn", "14/02/2027"), "missing temporary"},
		{leaves("Lý do", "Nghĩa vụ quân sự"), "missing remark"},
		{leaves("Diện", "Tạm vắng"), "missing temporary"},
		{"KHAI BÁO TẠM VẮNG\n" + leaves("Nơi đến", "Huế"), "missing temporary"},
		{leaves("Loại biến động", "Đi nghĩa vụ"), "unclear no_kind"},
		{arrives("Tình trạng cư trú", "Thường trú"), "missing"},
		{arrives("Tình trạng cư trú", "Tạm trú"), "missing temporary"},
		{arrives("Tình trạng cư trú", "Ở chơi"), "missing unreadable"},
		{arrives("CCCD", "064070000102"), "missing inconsistent"},
		{born("Tình trạng con", "Sống"), "missing"},
		{born("Tình trạng con", "Chết lưu"), "missing remark"},
		{born("Tình trạng con", "TCL"), "missing remark"},
		{born("Thai chết lưu", "x"), "missing remark"},
		{born("Ngày chết", "15/03/2026"), "missing inconsistent"},
		{strings.Replace(born("Ghi chú", ""), "Trai", "(chết lưu)", 1), "missing remark"},
		{strings.Replace(born("Ghi chú", ""), "Trai", "Sảy thai", 1), "missing remark"},
		{born("Ghi chú", "Con thứ 3"), "missing"},
		{leaves("Nơi đến", "Thành phố Hồ Chí Minh"), "missing"},
		{leaves("Nơi đến", "Không đi nữa"), "missing unreadable"},
		{leaves("Nơi đến", "Hộ số 12"), "missing unreadable"},
		{leaves("Nơi đến", "DU LỊCH ĐÀ LẠT"), "missing temporary"},
		{dies("Quan hệ với chủ hộ", "Vợ"), "missing unsure"},
		{dies("Quan hệ với chủ hộ", "Cháu"), "missing mismatch"},
		{dies("Tuổi", "78"), "missing"},
		{dies("Tuổi", "3 tháng"), "unclear several_fit"},
		{dies("Tuổi", "già"), "missing unreadable"},
		{dies("CCCD", "064190000102"), "missing mismatch"},
		{dies("Ngày đăng ký", "15/08/2026"), "missing inconsistent"},
		{deaths + "Hồ Thị Bình,13/08/1948,15/02/2026 ÂL,\n", "missing unreadable"},
		{deaths + "Hồ Thị Bình,13/08/1948,15/02/2026?,\n", "missing unreadable"},
		{deaths + "Hồ Thị Bình,13/08/1948,5h30 ngày 15/2,\n", "missing"},
	} {
		r := s.expect(c[0], c[1])
		if counted := len(r.Minutes.Counts) > 0 && r.Minutes.Counts[0].OnlyList > 0; counted != (c[1] == "missing") {
			t.Errorf("%s: got %+v, want only a clear row to count", c[0], r.Minutes.Counts)
		}
	}
}

func TestGuessesNeedAConfirmation(t *testing.T) {
	s := newVillage(t, 6)
	for _, header := range []string{
		"Khai tử\nHọ tên,Ngày sinh,Ngày chuyển", "Khai tử\nHọ tên,Ngày sinh,Ngày báo tử vong", "Khai tử\nHọ tên,Ngày sinh,Ngày chết (âm lịch)",
		"Khai tử\nHọ tên đại diện,Ngày sinh,Ngày chết", "Báo mất thẻ\nHọ tên,Ngày sinh,Ngày mất", "Họ tên,Ngày sinh,Ngày chết\nChưa xác minh",
		"Danh sách công dân xã Ia Grai có thân nhân chết\nHọ tên,Ngày sinh,Ngày chết", "Chuyển đi thôn 1 (dự kiến)\nHọ tên,Ngày sinh,Ngày đi",
		"Họ tên,Ngày sinh,Ngày đi", "Chuyển đi\nHọ tên,Ngày sinh,Ngày đăng ký", "Danh sách chuyển đi tập huấn\nHọ tên,Ngày sinh,Ngày đi",
	} {
		t.Log(header)
		s.expect(header+"\nHồ Thị Bình,13/08/1948,15/02/2026\n", "missing unconfirmed")
	}
	s.expect("Họ tên,Ngày sinh,Họ tên chồng,Ngày chết\nHồ Thị Bình,13/08/1948,Lê Văn An,15/02/2026\n", "missing unconfirmed")
}

func TestAnswersCompleteAList(t *testing.T) {
	s := newVillage(t, 6)
	s.said.SetAnswer(columnmap.AskEventKind, "deaths") // must not turn the other kinds into deaths
	s.expect(allKinds, slices.Repeat([]string{"missing"}, 7)...)
	s.said = columnmap.Mapping{Answers: map[string]string{"area": "1", "month-first": "yes"}}
	r := s.expect("Chuyển đến\nHọ tên,Giới tính,Năm sinh,Ngày đến,Hộ số,Quan hệ\nVõ Thị Sen,Nữ,1965,4/7/2026,4,Mẹ\n", "missing")
	if got := r.Items[0]; got.Date != day(2026, 4, 7) || got.Household != s.ids["4"] {
		t.Errorf("got %+v, want an arrival in household 4 on 7 April", got.Summary())
	}
}

func TestUnreadColumnsAreShownOnce(t *testing.T) {
	s := newVillage(t, 6)
	s.saved = &importer.MappingStore{Dir: t.TempDir(), Key: make([]byte, 32)}
	const header = "Khai tử\nHọ tên người đề nghị,Đương sự,Ngày sinh,Ngày chết,Ghi chú,Xử lý\n"
	const file = header + "Lê Văn An,Hồ Thị Bình,13/08/1948,15/02/2026,Hỏa táng,\n"
	_, _, err1 := s.Accept(t.Context(), s.request(file), nil)
	_, err2 := s.Keep(t.Context(), s.request(file))
	if want := listcheck.ErrUnconfirmed; !errors.Is(err1, want) || !errors.Is(err2, want) {
		t.Errorf("got %v and %v, want %v", err1, err2, want)
	}
	s.said.SetAnswer(columnmap.AskColumns, "yes")
	s.said.SetValue(columnmap.ColRemark, "Hỏa táng", columnmap.RemarkOK)
	if err := s.request(file).List.Save(s.saved); err != nil {
		t.Fatal(err)
	}
	s.said = columnmap.Mapping{}
	s.accept(file, 1)
	if s.person("Lê Văn An").Dead || !s.person("Hồ Thị Bình").Dead {
		t.Error("got the applicant's death, want his wife's")
	}
	const later = header + "Tạ Văn Minh,Lý Thị Nga,15/03/1992,15/04/2026,,Trả lại\n"
	s.expect(later, "missing unconfirmed")
	if got, want := s.request(later).List.Unread, []string{"Xử lý"}; !slices.Equal(got, want) {
		t.Errorf("got the unread columns %q, want %q", got, want)
	}
}

func TestNewWordsInAnUnreadColumn(t *testing.T) {
	s := newVillage(t, 6)
	file := func(first, second string) string {
		return "Khai tử\nHọ tên;Ngày sinh;Ngày chết;Mục 4\nHồ Thị Bình;13/08/1948;15/02/2026;" + first + "\nLý Thị Nga;15/03/1992;15/04/2026;" + second
	}
	confirm := columnmap.Mapping{Answers: map[string]string{columnmap.AskColumns: "yes"}}
	skip := columnmap.Mapping{Columns: map[string]columnmap.Column{"Mục 4": columnmap.ColSkip}}
	for _, c := range []struct {
		said                     columnmap.Mapping
		before, harmless, denial string
	}{
		{confirm, "Đã xử lý", "đã xử lý", "báo nhầm"},
		{confirm, "Có", "-", "Không"},
		{confirm, "12/TP", "31/TP", "32/TP (thu hồi)"},
		{confirm, "Đã Xử Lý", "Đã Xử Lý", "Không Đúng"},
		{confirm, "1", "1", "0"},
		{confirm, "Có", "Có", "✗"},
		{confirm, "Mai Văn Ký|Đỗ Thị Hạ", "Siu H'Lan", "Sai"},
		{confirm, "Gia Lai|Phú Thọ", "tỉnh Đắk Lắk", "BÁO NHẦM"},
		{skip, "Đợt 1", "Đợt 2", "Rút Hồ Sơ"},
		{skip, "", "", "trùng"},
	} {
		t.Log(c)
		s.saved, s.said = &importer.MappingStore{Dir: t.TempDir(), Key: make([]byte, 32)}, c.said
		before := strings.Split(c.before, "|")
		if err := s.request(file(before[0], before[len(before)-1])).List.Save(s.saved); err != nil {
			t.Fatal(err)
		}
		for _, s.said = range []columnmap.Mapping{c.said, {}} { // a script repeats its flags every month
			s.expect(file(c.harmless, c.denial), "missing", "missing remark")
		}
		s.said.SetValue(columnmap.ColRemark, c.denial, columnmap.RemarkOK)
		s.expect(file(c.harmless, c.denial), "missing", "missing")
	}
	s.saved, s.said = nil, confirm
	for _, mark := range []string{"báo nhầm", "Trùng CCCD", "x", "?", "(*)", "20/04/2026"} {
		t.Log(mark)
		s.expect(file("-", mark), "missing", "missing remark")
		s.expect(strings.Replace(file("", mark), "Mục 4", "Ghi chú", 1), "missing", "missing remark")
	}
	for heading, private := range map[string]string{"Chẩn đoán": "lao phổi", "Ghi chú": "trùng 064188001234"} {
		for _, c := range s.request(strings.Replace(file("", private), "Mục 4", heading, 1)).List.Columns {
			if len(c.Values) > 0 {
				t.Errorf("%s: got questions about %v, want none", heading, c.Values)
			}
		}
	}

	// One row cannot show that a column holds names.
	s.saved = &importer.MappingStore{Dir: t.TempDir(), Key: make([]byte, 32)}
	oneRow, _, _ := strings.Cut(file("Đã Xử Lý", ""), "\nLý Thị Nga")
	if err := s.request(oneRow).List.Save(s.saved); err != nil {
		t.Fatal(err)
	}
	s.expect(file("Đã Xử Lý", "Không Đúng"), "missing", "missing remark")
}

func TestDoubtfulKindNeverAgrees(t *testing.T) {
	s := newVillage(t, 6)
	s.MustRecord(2, population.Death{Person: s.ids["Hồ Thị Bình"], Date: day(2026, 1, 20)})
	const file = "Danh sách thân nhân người chết\n" + deaths + "Hồ Thị Bình,13/08/1948,20/01/2026,\nLý Thị Nga,15/03/1992,15/03/2026,\n"
	r := s.expect(file, "unclear no_kind", "missing unconfirmed")
	if got, want := r.Minutes.Counts[0], (eventlist.Counts{Kind: eventlist.Death, Unclear: 1, Doubtful: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	s.said.SetAnswer(columnmap.AskEventKind, "deaths")
	s.expect(file, "agrees", "missing")
}

func TestBirthListWithoutMothersNamesABaby(t *testing.T) {
	s := newVillage(t, 6)
	s.MustConfirm(2, "đã hỏi", population.Birth{Household: s.ids["4"], Child: appliancetest.Member("Trai", population.RelChild, population.Male, day(2026, 5, 14), 1)})
	r := s.expect("Khai sinh\nHọ và tên khai sinh,Ngày sinh,Giới tính\nTạ Gia Huy,14/05/2026,Nam\n", "differs")
	if got, want := r.Items[0].Differences, []eventlist.Difference{{Field: "name", Book: "Trai", List: "Tạ Gia Huy"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestKnownDetailsNeedNoAnswer(t *testing.T) {
	s := newVillage(t, 6)
	const dies, leaves, row = "Họ tên,Ngày sinh,Ngày chết,", "Họ tên,Ngày sinh,Ngày chuyển đi,", "\nHồ Thị Bình,13/08/1948,15/02/2026,"
	for _, c := range [][2]string{
		{dies + "STT,Số,Quyển số,Dân tộc,Quốc tịch,Nơi chết,Nguyên nhân chết,Ngày đăng ký,Người ký" + row + "1,12,01/2026,Kinh,Việt Nam,Nhà,Bệnh,20/02/2026,Mai Văn Ký", "missing"},
		{"Sổ khai tử xã Ia Grai tỉnh Gia Lai năm 2026\n" + dies + "Người đi khai tử,Quan hệ với người chết,Ghi chú" + row + "Lê Văn An,Chồng,Tuổi già", "missing"},
		{dies + "Họ tên người yêu cầu" + row + "Lê Văn An", "missing"},
		{leaves + "Nghề nghiệp,Lý do" + row + "Làm nông,Theo gia đình", "missing"},
		{"Khai sinh\nHọ tên,Giới tính,Ngày sinh,Nơi sinh,Họ tên mẹ,Ngày sinh mẹ,Quốc tịch của mẹ\nTạ Gia Huy,Nam,14/03/2026,Trạm,Lý Thị Nga,15/03/1992,Việt Nam", "missing"},
		{dies + "Quan hệ với người chết,Người ký" + row + "Vợ,Mai Văn Ký", "missing unconfirmed"},
		{leaves + "Nguyên nhân chết" + row + "Bệnh", "missing unconfirmed"},
	} {
		t.Log(c[0])
		s.expect(c[0], c[1])
	}
}

func TestEventDateInThreeColumns(t *testing.T) {
	s := newVillage(t, 6)
	for header, want := range map[string]string{
		"Ngày chết,Tháng chết,Năm chết": "missing", "Ngày chết,,\n,,Ngày,Tháng,Năm": "missing", "Ngày mất,Tháng,Năm": "missing",
		"Ngày tháng năm chết,,\n,,Ngày,Tháng,Năm": "missing", "Ngày,Tháng,Năm": "missing unconfirmed",
	} {
		t.Log(header)
		r := s.expect("Khai tử\nHọ tên,Ngày sinh,"+header+"\nHồ Thị Bình,08/13/1948,5,2,2026\n", want)
		if got, want := r.Items[0].Date, day(2026, 2, 5); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
	s.expect("Khai tử\nHọ tên,Ngày sinh,Ngày chết,Tháng,Năm\nHồ Thị Bình,13/08/1948,5,2,2026\nLý Thị Nga,15/03/1992,5,,2026\n", "missing", "missing unreadable")
}

func TestSavedAnswersDoNotDecideTheKind(t *testing.T) {
	s := newVillage(t, 6)
	const header = "Họ tên,Ngày sinh,Ngày biến động\n"
	for _, s.said = range []columnmap.Mapping{
		{Answers: map[string]string{columnmap.AskEventKind: "deaths"}},
		{Columns: map[string]columnmap.Column{"Ngày biến động": columnmap.ColDeathDate}},
	} {
		s.saved = &importer.MappingStore{Dir: t.TempDir(), Key: make([]byte, 32)}
		if err := s.request(header + "Hồ Thị Bình,13/08/1948,15/02/2026\n").List.Save(s.saved); err != nil {
			t.Fatal(err)
		}
		s.said = columnmap.Mapping{Answers: map[string]string{columnmap.AskColumns: "yes"}}
		s.expect(header+"Ngô Văn Khang,14/07/1998,14/06/2026\n", "missing unconfirmed") // he moved away
	}
}

func TestAgreementNeedsTheSamePerson(t *testing.T) {
	s := newVillage(t, 6)
	s.MustRecord(2, population.Death{Person: s.ids["Hồ Thị Bình"], Date: day(2026, 1, 20)})
	s.expect("Họ tên,Tuổi,Ngày chết\nHồ Thị Bình,10,20/01/2026\n", "unclear mismatch")
	const wedding = "Kết hôn\nHọ tên vợ,Ngày sinh,Họ tên chồng,Ngày sinh,Ngày kết hôn\nMạc Thị Mơ,16/06/2000,Ngô Văn Khang,14/07/1998,14/06/2026\n"
	if got := s.accept(wedding, 1).Items[0].Doubt; got != "" {
		t.Errorf("a bride from another commune: got the doubt %q, want none", got)
	}
}

func TestHouseholdNumberWithoutArea(t *testing.T) {
	s := newVillage(t, 6)
	const file = "Chuyển đến\nHọ tên,Giới tính,Năm sinh,Ngày đến,Hộ số,Quan hệ\nVõ Thị Sen,Nữ,1965,14/7/2026,4,Mẹ\n"
	s.expect(file, "missing")
	area := s.MustRecord(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Date: day(2026, 1, 1)}).IDs[0]
	s.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 1}, Date: day(2026, 1, 1),
		Members: []population.Member{appliancetest.Member("Mai Văn Tư", population.RelHead, population.Male, day(1980, 5, 14), 1)}})
	s.expect(file, "missing no_household") // each area counts from 1
	if got := s.request(file).List.Defaults; len(got) != 1 || got[0].ID != "area" {
		t.Errorf("got %v, want a question about the area", got)
	}
}

func TestLetterheadAndCertificateNeedNoAnswer(t *testing.T) {
	newVillage(t, 6).expect("DANH SÁCH KHAI TỬ\n(Kèm theo Công văn số 12/UBND)\nHọ tên,Ngày sinh,Ngày chết,Số trích lục\n"+
		"Hồ Thị Bình,13/08/1948,15/02/2026,12\nTổng cộng: 1 người\nNgười lập biểu\nMai Thị Thu\n", "missing")
}

func TestUnconfirmedMinutesReplaceNone(t *testing.T) {
	s := newVillage(t, 6)
	var stored []uint64
	for _, answer := range []string{"", "yes", ""} {
		s.said = columnmap.Mapping{Answers: map[string]string{columnmap.AskColumns: answer}}
		r, err := s.Keep(t.Context(), s.request("Khai tử\nHọ tên,Ngày sinh,Ngày chết,Ngăn kéo\nHồ Thị Bình,13/08/1948,15/02/2026,Q1\n"))
		if err != nil {
			t.Fatal(err)
		}
		stored = append(stored, r.Stored.Op)
	}
	if stored[0] == stored[1] || stored[1] != stored[2] {
		t.Errorf("got the minutes %v, want only the first replaced", stored)
	}
}
