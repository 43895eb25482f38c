package importer_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// sixFamilies returns the cells of 24 persons by meaning, and each person as loadFamilies describes her.
func sixFamilies() (rows []map[string]string, want []string) {
	for h, surname := range []string{"Lê", "Hồ", "Tống", "Đỗ", "Mai", "Cao"} {
		for i, given := range []string{"Văn An", "Thị Bình", "Hữu Cường", "Ngọc Dung"} {
			year := []int{51, 55, 86, 91}[i] + h
			r := map[string]string{
				"order": fmt.Sprint(i + 1), "number": fmt.Sprint(h + 1), "code": fmt.Sprintf("HD%03d", h+1), "file": fmt.Sprint("23764-00010", h+1),
				"name": surname + " " + given, "head": surname + " Văn An", "sex": []string{"Nam", "Nữ"}[i%2],
				"born": fmt.Sprintf("%d/03/19%d", 13+i, year), "relation": []string{"Chủ hộ", "Vợ", "Con", "Con"}[i],
				"id_number": fmt.Sprintf("064%d%d%06d", i%2, year, len(rows)+1), "address": "Thôn Tân Lập, Xã Ia Grai",
			}
			rows = append(rows, r)
			want = append(want, fmt.Sprintln(r["name"], r["born"], i%2 == 1, r["id_number"], r["head"]))
		}
	}
	return rows, want
}

// htmlRow returns a table row. A cell that begins with an asterisk is merged across five columns.
func htmlRow(cells ...string) string {
	return strings.ReplaceAll("<tr><td>"+strings.Join(cells, "</td><td>")+"</td></tr>", "<td>*", `<td colspan="5">`)
}

// familyRows lays out sixFamilies. banner, if not "", has the cells above each household, divided by bars.
func familyRows(columns []string, banner string) (html string) {
	rows, _ := sixFamilies()
	for _, r := range rows {
		if r["order"] == "1" && banner != "" {
			html += htmlRow(strings.Split(strings.NewReplacer("#", r["number"], "@", r["head"]).Replace(banner), "|")...)
		}
		var cells []string
		for _, c := range columns {
			cells = append(cells, r[c])
		}
		html += htmlRow(cells...)
	}
	return html
}

func htmlTable(t *testing.T, rows string) *tablereader.Table {
	t.Helper()
	table, err := tablereader.Read(strings.NewReader("<html><body><table>" + rows + "</table></body></html>"))
	if err != nil {
		t.Fatal(err)
	}
	return table
}

// loadFamilies reads rows as an import does, and checks that they give sixFamilies without a question.
func loadFamilies(t *testing.T, store *importer.MappingStore, rows string, said columnmap.Mapping) *importer.Book {
	t.Helper()
	o := columnmap.Options{Today: today, House: true}
	said = said.With(columnmap.Mapping{Answers: map[string]string{"fill-hamlet": "Thôn Tân Lập"}})
	p, _, err := store.Analyze(htmlTable(t, rows), said, o)
	if err != nil {
		t.Fatal(err)
	}
	if err := store.Save(p.Shape, p.Mapping()); err != nil {
		t.Fatal(err)
	}
	book := importer.Assemble(p, o)
	var got []string
	for _, h := range book.Households {
		for _, m := range h.Members {
			got = append(got, fmt.Sprintln(m.Name, m.Born.Vi(), m.Sex == population.Female, m.Number, h.Members[0].Name))
		}
	}
	if _, want := sixFamilies(); !slices.Equal(got, want) || len(p.Questions)+len(book.Refused) > 0 {
		t.Fatalf("%.700s\ngot questions %v, refusals %v and %q, want only %q", rows, p.Questions, book.Refused, got, want)
	}
	return book
}

func TestOfficesHouseholdLayouts(t *testing.T) {
	for _, c := range []struct{ name, headings, columns, banner, yes string }{
		{"insurer", "STT Hộ|STT Thành viên|Họ và tên thành viên|Ngày tháng năm sinh|Giới tính|Mối quan hệ với chủ hộ|Số CMND / Căn cước",
			"- order name born sex relation id_number", "#||*Tên chủ hộ: @ ; Mã hộ gia đình: 649900000# ; Đơn vị: Tổ 1", ""},
		{"codes beside banners", "Mã hộ|Họ tên|Ngày sinh|Giới tính|Quan hệ|CCCD", "- name born sex relation id_number", "649900000#|*Chủ hộ: @", ""},
		{"insurer as text", "STT Hộ|Họ tên|Ngày sinh|Giới tính|Quan hệ|CCCD", "- name born sex relation id_number", "#|Tên chủ hộ: @", ""},
		{"numbers in banners", "TT|Họ tên|Ngày sinh|Giới tính|Quan hệ|CCCD", "order name born sex relation id_number", "*Hộ số # - Chủ hộ: @", ""},
		{"heads in banners", "TT|Họ tên|Ngày sinh|Giới tính|CCCD", "order name born sex id_number", "#|*Hộ ông @", "first-head number-in-order"},
		{"hamlet's program", "Ma ho|Ho va ten|Gioi tinh|Ngay sinh|CCCD|Ngay cap CCCD|Quan he voi chu ho", "code name sex born id_number - relation", "", ""},
		{"ward's summary", "STT|Họ và tên|Giới tính|Ngày sinh|Quan hệ chủ hộ|CCCD / Định danh", "order name sex born relation id_number", "", "number-in-order"},
		{"quarter's residents", "Họ và tên|Ngày sinh|Giới tính|Số ĐDCN/CCCD/CMND|Họ và tên chủ hộ|Nơi thường trú",
			"name born sex id_number head address", "", "relation-later number-in-order"},
		{"police export", "Họ và tên|Ngày sinh|Giới tính|Số ĐDCN|Họ và tên chủ hộ|Số HSCT|Nơi thường trú",
			"name born sex id_number head file address", "", "relation-later"},
		{"police book", "Số|Hộ khẩu củ|Hộ khẩu|Họ tên|Giới tính|CMND|Quan hệ|Ngày sinh|Chuyển đi", "number - number name sex id_number relation born", "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			var said columnmap.Mapping
			for id := range strings.FieldsSeq(c.yes) {
				said.SetAnswer(id, "yes")
			}
			rows := htmlRow(strings.Split(c.headings, "|")...) + familyRows(strings.Fields(c.columns), c.banner)
			loadFamilies(t, &importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}, rows, said)
			if c.banner == "" { // a spreadsheet cannot sort rows between banners
				readReordered(t, htmlRow(strings.Split(c.headings, "|")...), strings.Fields(c.columns), said)
			}
		})
	}
}

func TestHeadIsFoundInAnySpelling(t *testing.T) {
	for _, head := range []string{"K'Brèo", "K-Brèo", "K Brèo"} {
		members := func(last string) string {
			return htmlRow("1", "Ka Dốp", "14/03/1955", "Nữ", last) + htmlRow("1", "K’Brèo", "13/03/1951", "Nam", last)
		}
		for _, rows := range []string{members(head), htmlRow("*Hộ số 1 - Chủ hộ: "+head+" - Số khẩu: 2") + members("")} {
			o := columnmap.Options{Today: today, House: true}
			store := &importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
			said := columnmap.Mapping{Answers: map[string]string{"fill-hamlet": "Thôn 1", "relation-later": "yes", "first-head": "yes"}}
			p, _, err := store.Analyze(htmlTable(t, htmlRow("Hộ số", "Họ tên", "Ngày sinh", "Giới tính", "Họ và tên chủ hộ")+rows), said, o)
			if err != nil {
				t.Fatal(err)
			}
			book := importer.Assemble(p, o)
			isHead := func(m population.Member) bool { return m.Relation == population.RelHead && m.Sex == population.Male }
			if len(book.Households) != 1 || !slices.ContainsFunc(book.Households[0].Members, isHead) {
				t.Errorf("%s: got %+v, want one household with the head K’Brèo", rows, book.Households)
			}
		}
	}
}

func TestRandomLayoutsLoadByPointingOnce(t *testing.T) {
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 1))
		pick := func(list ...string) string { return list[rng.IntN(len(list))] }
		columns := strings.Fields("number name born sex relation id_number")
		rng.Shuffle(len(columns), func(i, j int) { columns[i], columns[j] = columns[j], columns[i] })
		said := columnmap.Mapping{Columns: make(map[string]columnmap.Column)}
		var headings, hints []string
		hint := pick("", "(%d)", "ma_cot%d", "Ghi theo mục %d của hướng dẫn")
		for i, c := range columns {
			said.Columns[tablereader.ColumnName(i)] = columnmap.Column(c)
			headings = append(headings, pick("", "xq", "---", "Ghi chú", fmt.Sprint("f", i), fmt.Sprint(7*i)))
			hints = append(hints, fmt.Sprintf(hint, i+1))
		}
		header := htmlRow(headings...)
		if hint != "" {
			header += htmlRow(hints...)
		}
		titles := rng.IntN(3)
		said.SetHeaderRow(titles + 1)
		if rng.IntN(5) == 0 {
			header = ""
			said.SetHeaderRow(0)
		}
		table := header + familyRows(columns, pick("", "*Chủ hộ: @", "|*Hộ số #")) + pick("", htmlRow("Tổng cộng", "24")) +
			pick("", htmlRow("(Ký tên)", "", "(Đóng dấu)")+htmlRow("Trần Thị Lan", "", "Vũ Văn Hải"))
		title := htmlRow("ỦY BAN NHÂN DÂN", "", "Mẫu 7")
		store := &importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
		loadFamilies(t, store, strings.Repeat(title, titles)+table, said)
		loadFamilies(t, store, strings.Repeat(title, titles+2)+table, columnmap.Mapping{})
	}
}

func TestRememberedLayoutCanBeCorrected(t *testing.T) {
	store := &importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
	rows := htmlRow("p", "q", "r") + htmlRow(strings.Fields("x1 x2 x3 x4 x5 x6 x7")...) +
		familyRows(strings.Fields("number head name born sex relation id_number"), "")
	for _, line := range []int{1, 2} {
		wrong := columnmap.Mapping{Columns: map[string]columnmap.Column{"A": "number", "B": "name"}}
		wrong.SetHeaderRow(line)
		p, _, err := store.Analyze(htmlTable(t, rows), wrong, columnmap.Options{House: true})
		if err != nil {
			t.Fatal(err)
		}
		if err := store.Save(p.Shape, p.Mapping()); err != nil {
			t.Fatal(err)
		}
	}
	right := columnmap.Mapping{Columns: map[string]columnmap.Column{"C": "name"}, Answers: map[string]string{"fill-ethnicity": "Kinh"}}
	for _, c := range []struct {
		said columnmap.Mapping
		want population.Code
	}{{right, 1}, {columnmap.Mapping{}, 0}} {
		if got := loadFamilies(t, store, rows, c.said).Households[0].Members[0].Ethnicity; got != c.want {
			t.Errorf("%v: got ethnicity %d, want %d", c.said, got, c.want)
		}
	}
}

func TestLettersReferToOneSheet(t *testing.T) {
	receipts := strings.Repeat(htmlRow("15/03/2026", "Tiền điện", "200"), 3) + "</table><table>"
	rows := receipts + familyRows(strings.Fields("number name head born sex relation id_number"), "")
	for _, line := range []string{"", "0"} {
		store := &importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
		loadFamilies(t, store, rows, columnmap.Mapping{Columns: map[string]columnmap.Column{"A": "number", "B": "name"},
			Answers: map[string]string{"header-sheet": "2", "header-row": line}})
		loadFamilies(t, store, rows, columnmap.Mapping{})
	}
}

func TestBadPointingIsRefused(t *testing.T) {
	for _, answer := range []string{"header-row=9", "header-row=x", "header-sheet=2", "fill-name=An", "fill-elderly=31/02/2026"} {
		var said columnmap.Mapping
		id, value, _ := strings.Cut(answer, "=")
		said.SetAnswer(id, value)
		if _, err := columnmap.Analyze(htmlTable(t, htmlRow("a", "b")), said, columnmap.Options{}); !errors.Is(err, columnmap.ErrMapping) {
			t.Errorf("%s: got %v, want ErrMapping", answer, err)
		}
	}
}

func TestColumnOfNamesBecomesAHealthList(t *testing.T) {
	said := columnmap.Mapping{Columns: map[string]columnmap.Column{"A": "name"}, Answers: map[string]string{"header-row": "0", "fill-elderly": "3/4/2026"}}
	p, err := columnmap.Analyze(htmlTable(t, htmlRow("Lê Văn An")+htmlRow("Lê Thị Bình")), said, columnmap.Options{Today: today, House: true, Book: true})
	if err != nil || p.Lines != 2 {
		t.Fatalf("got %+v, %v, want two persons", p, err)
	}
	for x := range p.People() {
		if got := fmt.Sprint(x.Health); !x.Listed || !strings.Contains(got, "2026-04-03") {
			t.Errorf("got listed %t and the check %q, want one on 03/04/2026", x.Listed, got)
		}
	}
}
