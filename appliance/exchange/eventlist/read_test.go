package eventlist

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
)

var today = population.Date{Year: 2026, Month: 12, Day: 20}

func parse(t *testing.T, text string) *tablereader.Table {
	t.Helper()
	table, err := tablereader.Read(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return table
}

func readAs(file *tablereader.Table, k Kind) (*List, error) {
	return Analyze(file, columnmap.Mapping{Answers: map[string]string{columnmap.AskEventKind: string(k)}}, nil, today)
}

// describe formats the rows of a list, one a line, without their empty values.
func describe(l *List) string {
	var lines []string
	for _, r := range l.Rows {
		text := fmt.Sprint(r.Kind, " ", r.Date.Vi())
		for _, p := range []Party{r.Person, r.Spouse, r.Mother} {
			if p.Name != "" {
				text += fmt.Sprint(" | ", p.Name, " ", []string{"", "m", "f"}[p.Sex], " ", p.Born.Vi(), " ", p.Number, " ", p.Hamlet)
			}
		}
		lines = append(lines, strings.Join(strings.Fields(text+" "+r.Place), " "))
	}
	return strings.Join(lines, "\n")
}

var lists = []struct{ name, file, want string }{
	{"deaths", "DANH SÁCH ĐĂNG KÝ KHAI TỬ QUÝ I NĂM 2026\nSTT,Họ và tên,Giới tính,Ngày sinh,Ngày chết,Nguyên nhân chết\n1,Lê Văn An,Nam,22/05/1944,15/02/2026,Tuổi già\nTổng cộng,1\n",
		"deaths 15/02/2026 | Lê Văn An m 22/05/1944"},
	{"deaths with an informant and a time", "Họ tên người chết;Năm sinh;Ngày đăng ký;Thời gian chết;Họ tên người đi khai tử;Số CCCD;Nơi cư trú cuối cùng\nVũ Thị Hiền;1939;25/03/2026;5 giờ 30 ngày 20/03/2026;Ngô Văn Khang;064098001234;Làng Kép, xã Ia Grai\n",
		"deaths 20/03/2026 | Vũ Thị Hiền 1939 Làng Kép"},
	{"deaths of a slip", "Hộ số,Họ và tên,Quan hệ với chủ hộ,Ngày sinh,Ngày mất\n3,Vũ Thị Hiền,Chủ hộ,30/10/1939,20/03/2026\n", "deaths 20/03/2026 | Vũ Thị Hiền 30/10/1939"},
	{"births", "SỔ ĐĂNG KÝ KHAI SINH\nSTT,Họ và tên trẻ,Giới tính,Ngày sinh,Họ tên mẹ,Năm sinh,Số CCCD mẹ,Họ tên cha,Ngày đăng ký,Nơi thường trú\n1,Phạm Gia Huy,Nam,14/03/2026,Đỗ Thị Dung,1993,064193001234,Phạm Văn Cường,20/03/2026,Làng Kép\n",
		"births 14/03/2026 | Phạm Gia Huy m 14/03/2026 Làng Kép | Đỗ Thị Dung f 1993 064193001234 Làng Kép"},
	{"births by sex", "TT,Họ tên con,Ngày sinh,,Họ tên mẹ,Con thứ mấy\n,,Nam,Nữ,,\n1,Phạm Thị Na,,14/03/2026,Đỗ Thị Dung,2\n", "births 14/03/2026 | Phạm Thị Na f 14/03/2026 | Đỗ Thị Dung f"},
	{"marriages by sex", "Nữ: họ tên,Nữ: CCCD,Nữ: ngày sinh,Ngày kết hôn,Nam: họ tên,Nam: CCCD,Nam: ngày sinh\nPhạm Thị Giang,064301001234,25/04/2001,14/02/2026,Ngô Văn Khang,,14/07/1998\n",
		"marriages 14/02/2026 | Phạm Thị Giang f 25/04/2001 064301001234 | Ngô Văn Khang m 14/07/1998"},
	{"marriages under two rows", "DANH SÁCH ĐĂNG KÝ KẾT HÔN\nSTT,Chồng,,Vợ,,Ngày đăng ký\n,Họ và tên,Năm sinh,Họ và tên,Năm sinh,\n1,Ngô Văn Khang,1998,Phạm Thị Giang,2001,14/02/2026\n",
		"marriages 14/02/2026 | Phạm Thị Giang f 2001 | Ngô Văn Khang m 1998"},
	{"divorces", "Họ tên chồng,Ngày sinh,Họ tên vợ,Ngày sinh,Ngày ly hôn\nPhạm Văn Cường,17/01/1970,Đỗ Thị Dung,19/09/1973,13/05/2026\n",
		"divorces 13/05/2026 | Đỗ Thị Dung f 19/09/1973 | Phạm Văn Cường m 17/01/1970"},
	{"moves by a word", "Họ tên,Ngày sinh,Loại biến động,Ngày biến động,Nơi đi,Nơi đến\nNgô Văn Khang,14/07/1998,Đi,13/05/2026,Làng Kép,Hà Nội\nLý Thị Mơ,2000,Chuyển đến,14/05/2026,Huế,Thôn 2\n",
		"departures 13/05/2026 | Ngô Văn Khang 14/07/1998 Làng Kép Hà Nội\narrivals 14/05/2026 | Lý Thị Mơ 2000 Thôn 2 Huế"},
	{"moves by their dates", "Họ tên,Năm sinh,Ngày đến,Ngày đi\nNgô Văn Khang,1998,,13/05/2026\nLý Thị Mơ,2000,14/05/2026,\n", "departures 13/05/2026 | Ngô Văn Khang 1998\narrivals 14/05/2026 | Lý Thị Mơ 2000"},
	{"two tables", "BIẾN ĐỘNG NHÂN KHẨU\nI. Người chết\nHọ tên,Năm sinh,Ngày chết\nLê Văn An,1944,15/02/2026\nII. Chuyển đi\nHọ tên,Năm sinh,Ngày chuyển,Nơi đến\nNgô Văn Khang,1998,13/05/2026,Huế\n",
		"deaths 15/02/2026 | Lê Văn An 1944\ndepartures 13/05/2026 | Ngô Văn Khang 1998 Huế"},
	{"month first in another table", "Họ tên,Năm sinh,Ngày chết\nLê Văn An,1944,2/3/2026\nChuyển đi\nHọ tên,Năm sinh,Ngày đi\nNgô Văn Khang,1998,5/13/2026\n",
		"deaths 03/02/2026 | Lê Văn An 1944\ndepartures 13/05/2026 | Ngô Văn Khang 1998"},
	{"month first in one column", "Họ tên,Ngày sinh,Ngày chết\nLê Văn An,22/05/1944,2/3/2026\nVũ Thị Hiền,04/10/1939,3/20/2026\n",
		"deaths 03/02/2026 | Lê Văn An 22/05/1944\ndeaths 20/03/2026 | Vũ Thị Hiền 04/10/1939"},
	{"serial numbers in one column", "Họ tên,Ngày sinh,Ngày chết\nLê Văn An,22/05/1944,46068\n", "deaths 15/02/2026 | Lê Văn An 22/05/1944"},
	{"the applicant first", "DANH SÁCH KHAI TỬ\nHọ tên người đề nghị,Số CCCD,Họ tên người chết,Năm sinh,Ngày chết\nLê Văn Minh,064095000103,Vũ Thị Hiền,1939,20/03/2026\n",
		"deaths 20/03/2026 | Vũ Thị Hiền 1939"},
	{"a second date", "Họ tên,Ngày báo tử vong,Ngày chết,Ngày tử vong theo tư pháp\nVũ Thị Hiền,14/04/2026,20/03/2026,21/03/2026\n", "deaths 20/03/2026 | Vũ Thị Hiền"},
	{"an electronic book", "SỔ THEO DÕI NGUYÊN NHÂN TỬ VONG\nNgày tháng năm ghi sổ,Số giấy tờ tuỳ thân,Họ và tên,Ngày tháng tử vong,Đã khám trong vòng 30 ngày trước khi tử vong," +
		"Mối quan hệ của người cung cấp thông tin với người đã chết\n14/04/2026,064139000104,Vũ Thị Hiền,20/03/2026,Có,Con\n", "deaths 20/03/2026 | Vũ Thị Hiền 064139000104"},
	{"field names", "ngayDangKy,nycHoTen,nktHoTen,nktNgaySinh,nktNgayChet,nktGioPhutChet\n14.04.2026,Lê Văn An,Vũ Thị Hiền,30.10.1939,20.03.2026,05:30\n",
		"deaths 20/03/2026 | Vũ Thị Hiền 30/10/1939"},
	{"the registry's form", "Ngày đăng ký;Họ, chữ đệm, tên;Giấy tờ tùy thân;Đã chết vào lúc\n14/04/2026;Vũ Thị Hiền;Căn cước số 064139000104;05 giờ 30 phút, ngày 20/03/2026\n",
		"deaths 20/03/2026 | Vũ Thị Hiền 064139000104"},
	{"times", "Họ tên,Ngày chết\nLê An,05:30 20/03/2026\nLê Ba,5 giờ 21/03/2026\nLê Ca,5h30 - 22/03/2026\nLê Du,23/03/2026 05:30:00\n",
		"deaths 20/03/2026 | Lê An\ndeaths 21/03/2026 | Lê Ba\ndeaths 22/03/2026 | Lê Ca\ndeaths 23/03/2026 | Lê Du"},
	{"the year in the title", "Khai tử từ tháng 12/2025 đến tháng 3/2026\nHọ tên,Ngày chết\nLê An,15/3\nLê Ba,20/12\nLê Ca,20/7\n",
		"deaths 15/03/2026 | Lê An\ndeaths 20/12/2025 | Lê Ba\ndeaths | Lê Ca"},
	{"births without years", "Trẻ sinh năm 2026\nHọ tên,Ngày sinh,Họ tên mẹ\nPhạm Na,15/3,Đỗ Thị Dung\nChưa đặt tên,16/3,Lý Thị Mơ\n",
		"births 15/03/2026 | Phạm Na 15/03/2026 | Đỗ Thị Dung f\nbirths 16/03/2026 | Lý Thị Mơ f"},
	{"unknown headings", "Khai tử\nAi,SN,Hôm\nLê Văn An,22/05/1944,15/02/2026\n", "deaths 15/02/2026 | Lê Văn An 22/05/1944"},
	{"a name in two columns", "Ho,Ten,Nam sinh,Ngay chet\nLê Văn,An,1944,15/02/2026\n", "deaths 15/02/2026 | Lê Văn An 1944"},
	{"a mother's name in two columns", "Trẻ sinh năm 2026\nHọ,Tên đệm,Tên,Ngày sinh,Họ mẹ,Tên mẹ\nPhạm,Thị,Mơ,15/3,Đỗ Thị,Dung\n",
		"births 15/03/2026 | Phạm Thị Mơ 15/03/2026 | Đỗ Thị Dung f"},
	{"a bad date", "Ho ten,Nam sinh,Ngay chet\nLe Van An,1944,31/02/2026\n", "deaths | Le Van An 1944"},
}

func TestRead(t *testing.T) {
	for _, c := range lists {
		if got := Recognize(parse(t, c.file), today); got != Events {
			t.Errorf("%s: got content %d, want %d", c.name, got, Events)
		}
		if l, err := readAs(parse(t, c.file), ""); err != nil {
			t.Errorf("%s: %v", c.name, err)
		} else if got := describe(l); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", c.name, got, c.want)
		}
	}
}

func TestReadTakesTheKindFromTheSheet(t *testing.T) {
	var b strings.Builder
	w, err := tablewriter.New("xlsx", &b, "Chuyển đến")
	if err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{w.Row("Họ tên", "Năm sinh", "Ngày đăng ký"), w.Row("Lý Thị Mơ", "2000", "14/05/2026"), w.Close()} {
		if err != nil {
			t.Fatal(err)
		}
	}
	l, err := readAs(parse(t, b.String()), "")
	if want := "arrivals 14/05/2026 | Lý Thị Mơ 2000"; err != nil || describe(l) != want {
		t.Errorf("got %v, %v, want %s", l, err, want)
	}
}

func TestOtherListsAreNotRecognized(t *testing.T) {
	const register = "Hộ số,Họ và tên,Quan hệ với chủ hộ,Ngày sinh,"
	for _, c := range []struct {
		name, file string
		want       Content
	}{
		{"a register with a death", register + "Ngày chết\n1,Lê Văn An,Chủ hộ,1944,\n1,Hồ Thị Bình,Vợ,1948,15/02/2026\n", Persons},
		{"a register with arrivals", register + "Ngày chuyển đến\n1,Lê Văn An,Chủ hộ,1944,15/02/2026\n1,Hồ Thị Bình,Vợ,1948,15/02/2026\n", Persons},
		{"a register without the dead", "Sổ hộ (đã trừ người chết)\n" + register + "Dân tộc\n1,Lê Văn An,Chủ hộ,1944,Kinh\n", Persons},
		{"contraception", "Họ tên vợ,Năm sinh,Họ tên chồng,Biện pháp tránh thai,Ngày kết hôn\nĐỗ Thị Dung,1993,Phạm Văn Cường,Vòng,14/02/2020\n", Persons},
		{"newborn screening", "DANH SÁCH TRẺ SƠ SINH ĐƯỢC SÀNG LỌC\nHọ tên mẹ,Họ tên con,Ngày sinh con,Kết quả\nĐỗ Thị Dung,Phạm Thị Na,14/11/2026,Bình thường\n", Persons},
		{"pupils", "DANH SÁCH HỌC SINH\nHọ tên,Ngày sinh,Nơi sinh,Họ tên mẹ\nPhạm Thị Na,14/11/2018,Gia Lai,Đỗ Thị Dung\n", Persons},
		{"insurance", "HoTen,NgaySinh,NgayBienLai,NgayChet,TuNgay\nPhạm Thị Na,14/11/2022,14/11/2026,,14/11/2026\n", Persons},
		{"an unknown date", "Họ tên,Ngày sinh,Ngày TV\nLê Văn An,22/05/1944,15/02/2026\n", Undecided},
		{"couples", "Họ tên vợ,Họ tên chồng,Ngày quyết định\nĐỗ Thị Dung,Phạm Văn Cường,14/02/2026\n", Undecided},
	} {
		if got := Recognize(parse(t, c.file), today); got != c.want {
			t.Errorf("%s: got content %d, want %d", c.name, got, c.want)
		}
	}
}

func TestImportSkipsTablesOfEvents(t *testing.T) {
	const (
		head    = "Hộ số,Họ và tên,Quan hệ với chủ hộ,Giới tính,Ngày sinh\n"
		row     = "1,Hồ Thị Bình,Chủ hộ,Nữ,13/08/1948\n"
		deaths  = "DANH SÁCH NGƯỜI CHẾT\nHọ và tên,Giới tính,Ngày sinh,Ngày chết\nLê Văn An,Nam,22/05/1944,15/02/2026\n"
		aligned = "DANH SÁCH NGƯỜI CHẾT\nHộ số,Họ và tên,Quan hệ với chủ hộ,Giới tính,Ngày sinh,Ngày chết\n1,Lê Văn An,Chồng,Nam,22/05/1944,15/02/2026\n"
		health  = "Họ và tên,Năm sinh,Biện pháp tránh thai\nĐỗ Thị Dung,1993,Vòng\n"
	)
	sheets := func(files ...string) *tablereader.Table {
		all := new(tablereader.Table)
		for _, file := range files {
			all.Sheets = append(all.Sheets, parse(t, file).Sheets...)
		}
		return all
	}
	for _, c := range []struct {
		name             string
		table            *tablereader.Table
		question, answer string
		want             string
	}{
		{"another sheet", sheets(deaths, head+row), "", "", "1 read, 1 set aside"},
		{"another sheet of a book", sheets(head+row, deaths), columnmap.AskKind, "book", "1 read, 1 set aside"},
		{"with a health list", sheets(health, deaths), "", "", "1 read, 1 set aside"},
		{"below", sheets(head + row + deaths), "", "", "1 read, 1 set aside"},
		{"above", sheets(deaths + head + row), "", "", "1 read, 1 set aside"},
		{"far below", sheets(head + strings.Repeat(row, 600) + aligned), "", "", "600 read, 1 set aside"},
		{"taken", sheets(head+row, deaths), columnmap.AskEvents, "take", "2 read, 0 set aside"},
		{"alone", sheets(deaths), "", "", columnmap.ErrOnlyEvents.Error()},
		{"alone as a book", sheets(deaths), columnmap.AskKind, "book", "1 read, 0 set aside"},
	} {
		p, err := columnmap.Analyze(c.table, columnmap.Mapping{Answers: map[string]string{c.question: c.answer}},
			columnmap.Options{Today: today, House: true, Book: true, Events: Tables(c.table, today)})
		got := fmt.Sprint(err)
		if err == nil {
			aside := slices.DeleteFunc(p.Aside, func(a columnmap.SkippedRow) bool { return a.Reason != columnmap.ListsEvents })
			got = fmt.Sprintf("%d read, %d set aside", p.Lines, len(aside))
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
	if l, err := readAs(sheets(head+row, "Họ tên,Năm sinh,Ngày đăng ký\nLê Văn An,1944,15/02/2026\n"), Death); err != nil || len(l.Rows) != 1 {
		t.Errorf("a register next to the deaths: got %v, %v, want one death", l, err)
	}
}

func TestSpanIn(t *testing.T) {
	for title, want := range map[string]string{
		"QUÝ I NĂM 2026": "2026-01-01 2026-03-31", "quý 4/2026": "2026-10-01 2026-12-31", "Tháng 02/2026": "2026-02-01 2026-02-28",
		"6 tháng đầu năm 2026": "2026-01-01 2026-06-30", "6 tháng cuối năm 2026": "2026-07-01 2026-12-31",
		"từ tháng 3 đến tháng 5 năm 2026": "2026-03-01 2026-05-31", "Từ ngày 15/12/2025 đến ngày 14/6/2026": "2025-12-15 2026-06-14",
		"Ia Grai, ngày 05 tháng 01 năm 2027. Khai tử năm 2026": "2026-01-01 2026-12-31", "Ia Grai, ngày 5 tháng 1 năm 2027": " ", "tháng 13/2026": " ",
	} {
		if s := spanIn(columnmap.WordsOf(title)); s.From.String()+" "+s.To.String() != want {
			t.Errorf("%s: got %v, want %s", title, s, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range lists {
		f.Add(c.file)
	}
	f.Fuzz(func(t *testing.T, file string) {
		table, err := tablereader.Read(strings.NewReader(file))
		if err != nil {
			return
		}
		l, err := readAs(table, Death)
		if err != nil {
			return
		}
		for _, r := range l.Rows {
			if !r.Date.Valid() || !r.Person.Born.Valid() {
				t.Errorf("line %d: got the dates %v and %v, want valid ones", r.Line, r.Date, r.Person.Born)
			}
		}
		if s := l.Months(); !s.IsZero() && !s.Valid() {
			t.Errorf("got the span %v, want a valid one", s)
		}
	})
}
