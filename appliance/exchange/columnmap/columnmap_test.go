package columnmap_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

var today = population.Date{Year: 2027, Month: 1, Day: 5}

func understand(t testing.TB, file string, m columnmap.Mapping) *columnmap.Plan {
	t.Helper()
	x, err := tablereader.Read(strings.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	p, err := columnmap.Analyze(x, m, columnmap.Options{Today: today, House: true})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// people formats the persons of a plan, one per line.
func people(p *columnmap.Plan) string {
	var b strings.Builder
	for x := range p.People() {
		m := x.Member
		fmt.Fprintf(&b, "%s|%s|%s|%d|%d|%s|%d|%s|%s", x.Hamlet, x.Number, m.Name, m.Relation, m.Sex, m.Born, m.Ethnicity, m.Number, m.Insurance)
		for _, l := range x.Lost {
			fmt.Fprintf(&b, " -%s:%s", l.Column, l.Reason)
		}
		b.WriteString("\n")
	}
	return b.String()
}

func asked(p *columnmap.Plan) string {
	var ids []string
	for _, q := range p.Questions {
		ids = append(ids, q.ID)
	}
	return strings.Join(ids, " ")
}

// list is a small file with the most common columns.
const list = `Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Dân tộc;Số CCCD
Làng Hố;21;Siu Khăm;Chủ hộ;Nam;05/03/1970;Gia Rai;064070001234
Làng Hố;21;Kpă H'Bia;Vợ;Nữ;11/12/1974;Gia Rai;064174005678
Làng Hố;21;Kpă Thoan;Con;Nam;02/06/2008;Gia Rai;
Làng Hố;22;Đỗ Thị Hường;Chủ hộ;Nữ;08/09/1961;Kinh;001161009012
Làng Hố;22;Phạm Văn Ước;Con;Nam;10/07/1989;Kinh;036089003456
`

const listed = `Làng Hố|21|Siu Khăm|1|1|1970-03-05|10|064070001234|
Làng Hố|21|Kpă H'Bia|2|2|1974-12-11|10|064174005678|
Làng Hố|21|Kpă Thoan|3|1|2008-06-02|10||
Làng Hố|22|Đỗ Thị Hường|1|2|1961-09-08|1|001161009012|
Làng Hố|22|Phạm Văn Ước|3|1|1989-07-10|1|036089003456|
`

// column returns list with one column rewritten.
func column(name string, change func(row int, old string) string) string {
	rows := strings.Split(strings.TrimSpace(list), "\n")
	at := -1
	for i, h := range strings.Split(rows[0], ";") {
		if h == name {
			at = i
		}
	}
	for i := range rows {
		cells := strings.Split(rows[i], ";")
		cells[at] = change(i, cells[at])
		rows[i] = strings.Join(cells, ";")
	}
	return strings.Join(rows, "\n") + "\n"
}

// values returns list with the values of one column replaced.
func values(name string, list ...string) string {
	return column(name, func(row int, old string) string {
		if row == 0 {
			return old
		}
		return list[row-1]
	})
}

func header(from, to string) string { return strings.Replace(list, from, to, 1) }

// TestEquivalentLayouts checks that different layouts of one list yield the same persons.
func TestEquivalentLayouts(t *testing.T) {
	for name, file := range map[string]string{
		"as it is":          list,
		"title above":       "UBND XÃ IA HỐ;;;;;;;\n;;DANH SÁCH NHÂN KHẨU;;;;;\nNgày 5 tháng 1 năm 2027;;;;;;;\n" + list,
		"numbered columns":  strings.Replace(list, "CCCD\n", "CCCD\n(1);(2);(3);(4);(5);(6);(7);(8)\n", 1),
		"header again":      strings.Replace(list, "Làng Hố;22;Đỗ", "Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Dân tộc;Số CCCD\nLàng Hố;22;Đỗ", 1),
		"sums and signed":   list + "Tổng cộng;2;5 người;;;;;\n;;Người lập biểu;;;;;\n",
		"words of capitals": strings.Replace(list, "Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ", "THÔN/LÀNG;SỐ HỘ;HỌ TÊN;QH VỚI CHỦ HỘ (*)", 1),
		"glued header":      strings.Replace(list, "Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Dân tộc", "HoTen;QuanHe;GioiTinh;NgaySinh;DanToc", 1),
		"format in header":  header("Ngày sinh", "Ngày tháng năm sinh (ghi dd/mm/yyyy)"),
		"two-row header": strings.Replace(values("Giới tính", "x;", ";x", "x;", ";x", "x;"), "Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Dân tộc;Số CCCD",
			"Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;;Ngày sinh;Dân tộc;Số CCCD\n;;;;Nam;Nữ;;;", 1),
		"born under the sex": strings.Replace(strings.NewReplacer("Nam;05/03/1970", "05/03/1970;", "Nữ;11/12/1974", ";11/12/1974", "Nam;02/06/2008", "02/06/2008;",
			"Nữ;08/09/1961", ";08/09/1961", "Nam;10/07/1989", "10/07/1989;").Replace(list), "Giới tính;Ngày sinh", "Nam;Nữ", 1),
		"day, month, year": strings.Replace(column("Ngày sinh", func(row int, old string) string {
			return strings.ReplaceAll(old, "/", ";")
		}), "Ngày sinh", "Ngày;Tháng;Năm", 1),
		"surname apart": strings.Replace(column("Họ và tên", func(row int, old string) string {
			i := strings.LastIndex(old, " ")
			return old[:i] + ";" + old[i+1:]
		}), "Họ và;tên", "Họ đệm;Tên", 1),
		"dates with a time":    values("Ngày sinh", "1970-03-05 00:00:00", "1974-12-11T00:00:00", "2008-06-02 07:00", "1961-09-08", "1989/07/10"),
		"days of a sheet":      values("Ngày sinh", "25632", "27374", "39601", "22532", "32699"),
		"years of two digits":  values("Ngày sinh", "5-3-70", "11-12-74", "2-6-08", "8-9-61", "10-7-89"),
		"names of months":      values("Ngày sinh", "5-Mar-1970", "11-Dec-1974", "02 Jun 2008", "8-Sep-61", "10 July 1989"),
		"dates in words":       values("Ngày sinh", "ngày 5 tháng 3 năm 1970", "11.12.1974", "02 06 2008", "08091961", "10-07-1989"),
		"first zeros lost":     values("Số CCCD", "64070001234", "64174005678", "", "1161009012", "36089003456"),
		"numbers with a point": values("Số CCCD", "64070001234.0", "64174005678.0", "", "1161009012.0", "36089003456.0"),
		"whole exponents":      values("Số CCCD", "6.4070001234E+10", "6,4174005678E+10", "", "1.161009012E+09", "3.6089003456E10"),
		"numbers in groups":    values("Số CCCD", "064 070 001 234", "064.174.005.678", "chưa có", "'001161009012", "036089003456"),
		"nothing is a dash":    values("Số CCCD", "064070001234", "064174005678", "-", "001161009012", "036089003456"),
		"sex 1 and 0":          values("Giới tính", "1", "0", "1", "0", "1"),
		"sex 0 and 1":          values("Giới tính", "0", "1", "0", "1", "0"),
		"household once":       values("Hộ số", "21", "", "", "22", ""),
		"household codes":      values("Hộ số", "HK-0021", "HK-0021", "HK-0021", "HK-0022", "HK-0022"),
		"households 21.0":      values("Hộ số", "21.0", "21.0", "21.0", "22.0", "22.0"),
		"words of the people":  strings.NewReplacer("Gia Rai", "Jarai", ";Con;", ";Con thứ 2;").Replace(list),
		"TCVN3 names":          values("Họ và tên", "Siu Kh¨m", "Kp¨ H'Bia", "Kp¨ Thoan", "§ç ThÞ H\u00adêng", "Ph¹m V¨n ¦íc"),
		"VNI names":            values("Họ và tên", "Siu Khaêm", "Kpaê H'Bia", "Kpaê Thoan", "Ñoã Thò Höôøng", "Phaïm Vaên Öôùc"),
		"hamlet as a heading":  "Làng Hố;;;;;;\n" + strings.ReplaceAll(strings.Replace(list, "Thôn;", "", 1), "Làng Hố;", ""),
		"hamlet in an address": strings.Replace(strings.ReplaceAll(list, "Làng Hố;", "Làng Hố, xã Ia Hố;"), "Thôn;", "Nơi thường trú;", 1),
		"hamlet in the title":  strings.ReplaceAll(strings.Replace("DANH SÁCH HỘ - Làng Hố\n"+list, "Thôn;", "", 1), "Làng Hố;", ""),
		"a sheet of columns":   strings.ReplaceAll(list, ";", "\t"),
	} {
		t.Run(name, func(t *testing.T) {
			p := understand(t, file, columnmap.Mapping{})
			if got := people(p); got != listed || asked(p) != "" {
				t.Errorf("asked %q\n%s", asked(p), got)
			}
		})
	}
}

// TestMixedFonts checks that names in a legacy font are converted and the other names in the
// column are unchanged.
func TestMixedFonts(t *testing.T) {
	right := []string{"Lê Minh Anh", "Trần Khánh", "Hoà Bình", "Nguyễn Thị Hường", "Đỗ Văn Ước", "Phạm Văn Dũng"}
	typed := []string{"Lê Minh Anh", "Trần Khánh", "Hoà Bình", "NguyÔn ThÞ H\u00adêng", "Ñoã Vaên Öôùc", "Ph¹m V¨n Dòng"}
	p := understand(t, "Thôn;Hộ số;Họ tên;Quan hệ\nA 1;1;"+strings.Join(typed, ";Chủ hộ\nA 1;1;")+";Chủ hộ\n", columnmap.Mapping{})
	i := 0
	for x := range p.People() {
		if x.Member.Name != right[i] {
			t.Errorf("%s, want %s", x.Member.Name, right[i])
		}
		i++
	}
}

func TestMapping(t *testing.T) {
	for _, text := range []string{
		`{"MaHo": "number", "TenGoi": "name", "Họ và tên": "skip", "values": {"Hàng xóm": "Khác"}}`,
		"\ufeffMaHo = \"number\"\r\nTenGoi = \"name\"\r\n\"Họ và tên\" = \"skip\"\r\n[values]\r\n\"Hàng xóm\" = \"Khác\"\r\n",
	} {
		m, err := columnmap.ParseMapping([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		b, err := json.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		if m, err = columnmap.ParseMapping(b); err != nil {
			t.Fatalf("what it writes it does not read: %s: %v", b, err)
		}
		got := people(understand(t, "Thôn\tMaHo\tTenGoi\tHọ và tên\tQuan hệ\nLàng A\t1\tLê Văn An\tAn\tHàng xóm\n", m))
		if got != "Làng A|1|Lê Văn An|8|0||0||\n" {
			t.Fatalf("got %s", got)
		}
	}
	for _, text := range []string{`{"MaHo": "colour"}`, `{"Mã hộ": "number", "MA-HO": "name"}`, `{"MaHo": 3}`, `MaHo`, `{`, `{"values": {"a": 1}}`, `{"other": {"a": "b"}}`} {
		if _, err := columnmap.ParseMapping([]byte(text)); !errors.Is(err, columnmap.ErrMapping) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// TestQuestions checks that each ambiguity is asked about once, and nothing else is.
func TestQuestions(t *testing.T) {
	months := values("Ngày sinh", "3/5/1970", "12/11/1974", "6/2/2008", "9/8/1961", "7/10/1989")
	proved := months + "Làng Hố;23;Siu Bluih;Chủ hộ;Nam;12/25/1990;Gia Rai;\n"
	for _, c := range []struct {
		name, file, asked string
		say               func(m *columnmap.Mapping)
		want              string
	}{
		{"either day or month first", months, "month-first", func(m *columnmap.Mapping) { m.SetAnswer("month-first", "yes") }, listed},
		{"proved by one", proved, "", nil, listed + "Làng Hố|23|Siu Bluih|1|1|1990-12-25|10||\n"},
		{"both proved", proved + "Làng Hố;24;Siu Lan;Chủ hộ;Nữ;25/12/1990;Gia Rai;\n", "month-first", nil, ""},
		{"no hamlet", strings.ReplaceAll(strings.Replace(list, "Thôn;", "", 1), "Làng Hố;", ""), "hamlet",
			func(m *columnmap.Mapping) { m.SetAnswer("hamlet", "Làng Hố") }, listed},
		{"no relation", column("Quan hệ với chủ hộ", func(row int, old string) string { return map[bool]string{true: "Ghi chú"}[row == 0] }), "first-head", nil, ""},
		{"codes without digits", values("Hộ số", "HK-A", "HK-A", "HK-A", "HK-B", "HK-B"), "number-in-order", nil, ""},
	} {
		p := understand(t, c.file, columnmap.Mapping{})
		if got := asked(p); got != c.asked {
			t.Errorf("%s: asked %q, want %q", c.name, got, c.asked)
		}
		for _, q := range p.Questions {
			if q.Text("vi") == "" || q.Text("en") == "" || len(q.Choices) > 0 && q.Choice(q.Choices[0], "vi") == "" {
				t.Errorf("%s has no words", q.ID)
			}
		}
		var m columnmap.Mapping
		if c.say != nil {
			c.say(&m)
			if p = understand(t, c.file, m); asked(p) != "" {
				t.Errorf("%s: asked again", c.name)
			}
		}
		if got := people(p); c.want != "" && got != c.want {
			t.Errorf("%s:\n%s", c.name, got)
		}
	}
}

// TestUnknownValues checks that unknown values are listed with their counts and that one
// mapping fixes all their rows.
func TestUnknownValues(t *testing.T) {
	file := strings.NewReplacer("Gia Rai", "Người núi", "Kinh", "Mán").Replace(list)
	p := understand(t, file, columnmap.Mapping{})
	for _, c := range p.Columns {
		if c.Means != columnmap.ColEthnicity {
			continue
		}
		if c.Unread != 5 || len(c.Values) != 2 || c.Values[0].Written != "Người núi" || c.Values[0].Count != 3 || len(c.Values[1].Choices) != 2 {
			t.Errorf("got %+v", c)
		}
	}
	var m columnmap.Mapping
	m.SetValue("", "người núi", "Gia Rai")
	m.SetValue(columnmap.ColEthnicity, "Mán", "Kinh")
	if got := people(understand(t, file, m)); got != listed {
		t.Errorf("got\n%s", got)
	}
}

// TestSheets reads a workbook with one sheet per hamlet and a sheet of notes.
func TestSheets(t *testing.T) {
	sheet := func(name, rows string) string {
		rows = strings.ReplaceAll(strings.ReplaceAll(rows, ";", "</Data></Cell><Cell><Data>"), "\n", "</Data></Cell></Row><Row><Cell><Data>")
		return `<Worksheet ss:Name="` + name + `"><Table><Row><Cell><Data>` + rows + `</Data></Cell></Row></Table></Worksheet>`
	}
	head := "Hộ số;Họ tên;Quan hệ\n"
	p := understand(t, `<?xml version="1.0"?><Workbook xmlns:ss="urn:schemas-microsoft-com:office:spreadsheet">`+
		sheet("Hướng dẫn", "Điền mỗi người một dòng")+sheet("Làng Hố", head+"1;Siu Khăm;Chủ hộ")+sheet("Thôn 5", head+"1;Lê Văn An;Chủ hộ\n1;Lê Thị Hoa;Con"), columnmap.Mapping{})
	if got, want := people(p), "Làng Hố|1|Siu Khăm|1|0||0||\nThôn 5|1|Lê Văn An|1|0||0||\nThôn 5|1|Lê Thị Hoa|3|0||0||\n"; got != want || asked(p) != "" {
		t.Errorf("asked %q\n%s", asked(p), got)
	}
	at := 0
	for x := range p.People() {
		at = x.At
	}
	if sheet, line := p.Locate(at); sheet != "Thôn 5" || line != 3 || !slices.Equal(p.Skipped, []string{"Hướng dẫn"}) {
		t.Errorf("the last stands in %q, line %d; skipped %q", sheet, line, p.Skipped)
	}
}

func TestDroppedValuesAreReported(t *testing.T) {
	file := `Thôn;Hộ số;Họ và tên;Quan hệ với chủ hộ;Giới tính;Ngày sinh;Dân tộc;Số CCCD
Làng Hố;1;Siu Khăm;Chủ hộ;Nam;########;Gia Rai;6,40700E+10
Làng Hố;1;Siu Blơn;Con;Namm;31/02/1990;Gia Rai;06409012345
Làng Hố;1;Siu H'Nen;Con;Nữ;01/01/2077;Thổ;064190012345
Làng Hố;1;12345;Con;Nữ;13/2/1990;Kinh;
`
	want := `Làng Hố|1|Siu Khăm|1|1||10|| -born:date_hidden -id_number:digits_lost
Làng Hố|1|Siu Blơn|3|0||10|| -sex:unknown_word -born:bad_date -id_number:bad_id_number
Làng Hố|1|Siu H'Nen|3|2||24|064190012345| -born:future
Làng Hố|1||3|2|1990-02-13|1|| -name:bad_name
`
	if got := people(understand(t, file, columnmap.Mapping{})); got != want {
		t.Errorf("got\n%s", got)
	}
}

func FuzzAnalyze(f *testing.F) {
	f.Add([]byte(list))
	f.Add([]byte("Họ;Tên;Nam;Nữ;Năm\nSiu;Lan;;1990;x\n\"\n"))
	f.Add([]byte("Thôn,Hộ,Họ tên,QH,Ngày,Tháng,Năm\nA,1.2,An,Chủ hộ,1,13,80\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		x, err := tablereader.Read(bytes.NewReader(b))
		if err != nil {
			return
		}
		p, err := columnmap.Analyze(x, columnmap.Mapping{}, columnmap.Options{Today: today, House: true})
		if err != nil {
			return
		}
		n := 0
		for x := range p.People() {
			n++
			if m := x.Member; !m.Born.Valid() && !m.Born.IsZero() {
				t.Fatalf("a date that cannot be: %v", m.Born)
			}
		}
		if n != p.Lines {
			t.Fatalf("%d persons, then %d", p.Lines, n)
		}
	})
}

func FuzzParseMapping(f *testing.F) {
	f.Add([]byte(`{"MaHo": "number", "values": {"a": "b"}}`))
	f.Add([]byte("MaHo = \"number\"\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := columnmap.ParseMapping(b)
		if err != nil {
			if !errors.Is(err, columnmap.ErrMapping) {
				t.Fatal(err)
			}
			return
		}
		if _, err := json.Marshal(m); err != nil {
			t.Fatal(err)
		}
	})
}

func TestFormerCommune(t *testing.T) {
	for _, heading := range []string{"Xã cũ", "Xã (cũ)", "Xã trước sáp nhập"} {
		answers := map[string]string{columnmap.AskFormer: "Ia Dêr", columnmap.AskFormerBook: "Ia Sao"}
		p := understand(t, heading+";Thôn;Hộ số;Họ và tên;Quan hệ\nIa  Yok;Thôn 1;1;Lê Văn An;Chủ hộ\n", columnmap.Mapping{Answers: answers})
		var got []string
		for x := range p.People() {
			got = append(got, x.Former)
		}
		if want := []string{"Ia Yok"}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", heading, got, want)
		}
		for id, want := range answers {
			if got := p.Mapping().Answers[id]; got != want || !columnmap.IsPerFileQuestion(id) {
				t.Errorf("answer %s: got %q, want %q for this file only", id, got, want)
			}
		}
	}
}
