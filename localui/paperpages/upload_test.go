//go:build e2e

package paperpages_test

import (
	"bytes"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/localui"
	"tramxa/replication/fsm"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/provincetest"
)

// filledForm returns the lines of a commune's form, and its values by formula. typed replaces cells by row code.
// As on the printed form, every other commune leaves the parts without numbers.
func filledForm(form string, commune int, office, period string, typed map[string]string) (lines [][]string, values map[string]int) {
	lines = [][]string{
		{"SỞ Y TẾ SÔNG MÂY", "", "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM", ""},
		{office, "", "Độc lập - Tự do - Hạnh phúc", ""},
		{"Biểu " + form + " ban hành theo Thông tư số 01/2022/TT-BYT ngày 10/01/2022", "", "Ngày 03 tháng 7 năm 2026", ""},
		{"BÁO CÁO DÂN SỐ " + period, "", "", ""},
		{"STT", "Tên chỉ tiêu", "Đơn vị tính", "Số lượng (toàn xã)"},
		{"A", "B", "C", "1"},
	}
	large := map[string]int{"end": 12000, "stock(women)": 6000, "stock(age 60-)": 900, "stock(women, age 15-49)": 3000, "stock(women, age 15-49, married)": 2000}
	values = make(map[string]int)
	for i, row := range must(report.LayoutInForce(must(report.Layouts()), form, january)).Rows {
		code, n := row.Code, 40+(commune+i)%20
		if strings.Contains(code, ".") {
			n %= 5
			if commune%2 == 1 {
				code = ""
			}
		}
		n += large[row.Formula]
		if row.UnitVi == "xã" {
			n %= 2
		}
		if row.Formula == "births_female" {
			n = values["births"] - values["births_male"]
		}
		text, ok := typed[row.Code]
		if !ok && !row.Heading {
			text, values[row.Formula] = fmt.Sprint(n), n
			if commune%3 == 0 {
				text = report.FormatNumber(n)
			}
		}
		lines = append(lines, []string{code, row.Vi, row.UnitVi, text})
	}
	return append(lines, []string{"", "NGƯỜI LẬP BIỂU", "", "TRƯỞNG TRẠM"}), values
}

// saveAs saves lines in one of five ways.
func saveAs(way int, name string, lines [][]string) paperentry.File {
	join := func(start, between, end string) (text string) {
		for _, l := range lines {
			text += start + strings.Join(l, between) + end
		}
		return text
	}
	switch way % 5 {
	case 0:
		return paperentry.File{Name: name + ".csv", Data: []byte("\ufeff" + norm.NFD.String(join("", ";", "\r\n")))}
	case 1:
		return paperentry.File{Name: name + ".txt", Data: must(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(join("", "\t", "\r\n"))))}
	case 2:
		return paperentry.File{Name: name + ".xls", Data: []byte("<html><body><table>" + join("<tr><td>", "</td><td>", "</td></tr>") + "</table></body></html>")}
	}
	var b bytes.Buffer
	w := must(tablewriter.New("xlsx", &b, "Sheet1"))
	if way%5 == 3 {
		w.(tablewriter.NumberWriter).SetNumericColumns(0, 3)
	}
	for _, l := range lines {
		must(0, w.Row(l...))
	}
	must(0, w.Close())
	return paperentry.File{Name: name + ".xlsx", Data: b.Bytes()}
}

func (c *clerk) wantStored(period string, want map[string]map[string]int) {
	c.t.Helper()
	for _, l := range must(paperentry.List(c.t.Context(), paperentry.AtHub(c.Hub), must(report.ParseMonths(period)))) {
		var got map[string]int
		if l.Report != nil {
			got = l.Report.Totals
		}
		if !maps.Equal(got, want[l.Code]) {
			c.t.Fatalf("%s, %s: got %v, want %v", l.Title(), period, got, want[l.Code])
		}
	}
}

// Test132Forms takes seven clicks: the menu, the file input, Open, the preview, two to choose a commune, and Save.
func Test132Forms(t *testing.T) {
	w := provincetest.Empty(t, 0, january)
	var units []fsm.UnitRow
	for _, first := range strings.Fields("An Bình Độc Hạnh Ia Tân Phú Vĩnh Đak Hòa Chư") {
		for _, second := range []string{"Lập", "Phúc", "Nhơn", "Nhơn Nam", "Nhơn Tây", "Sơn", "Thắng", "Quý", "Hội", "Krông", "Mỹ", "H'Drai"} {
			units = append(units, fsm.UnitRow{Code: fmt.Sprint(99001 + len(units)), Kind: "xa", Name: first + " " + second, Province: synthetic.ProvinceCode})
		}
	}
	must(0, w.Hub.AddUnits(t.Context(), units))
	c := newClerk(t, w)
	c.confirm("xa=99031&ky=2026-Q1&so.5=45")

	faults := map[int]map[string]string{10: {"4.1": "99"}, 20: {"9": "4O"}, 30: {"5": "450"}}
	var files []paperentry.File
	want, births := make(map[string]map[string]int), 0
	for i, u := range units {
		bare := population.PlainNameKey(u.Name)
		style := [][3]string{
			{"TRẠM Y TẾ XÃ " + strings.ToUpper(u.Name), "QUÝ II NĂM 2026", fmt.Sprintf("Bao cao (%d)", i)},
			{"Đơn vị báo cáo: Xã " + u.Name + ", tỉnh Sông Mây", "Quý 2/2026", "02-DSX " + u.Name},
			{"Xã: ..........", "Quý ... năm ...", "BC_" + strings.ReplaceAll(bare, " ", "") + "_Q2_2026"},
			{"Mã xã: " + u.Code, "quý II", bare + " 2026"},
		}[i%4]
		if i == 40 {
			style[0] = "TRẠM Y TẾ"
		}
		lines, values := filledForm("02-DSX", i, style[0], style[1], faults[i])
		files = append(files, saveAs(i, style[2], lines))
		if faults[i] == nil {
			want[u.Code], births = values, births+values["births"]
		}
	}
	c.upload(files, "Có lỗi: 2", "Chưa rõ xã, kỳ: 1", "Cần xác nhận: 1", "Chờ lưu: 128",
		"Dòng 4.1 là 99, lớn hơn", "Dòng 9: “4O”", "là 450, còn quý 1/2026 là 45", "Của xã nào?")
	c.wantCount("(99041)", 1) // all lines share one list of communes
	c.wantStored("2026-Q2", nil)
	c.save("xa.40.0=99041", "Đã lưu: 129")
	c.wantStored("2026-Q2", want)
	c.wantTotal("2026-Q2", "births", births)

	before := c.audited()
	c.upload(files, "Đã có, không đổi: 129")
	c.save("xa.40.0=99041&ngay-nhan=04/07/2026", "Đã có, không đổi: 129")
	if got := c.audited(); !slices.Equal(got, before) {
		t.Errorf("after a second upload: got %d audit log entries, want %d", len(got), len(before))
	}
	c.save(c.field("xa.40.0")+"&"+c.field("dung.30.0"), "Đã lưu: 1 ")
}

func TestUploadQuestions(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 2, january))
	file := func(name, text string) paperentry.File { return paperentry.File{Name: name, Data: []byte(text)} }
	first, second := file("99001 T3 2026.csv", "STT,Số lượng\n1,7\n"), file("99001 T3 2026 sua.csv", "STT,Số lượng\n1,8\n")
	c.upload([]paperentry.File{first, second, file("anh.pdf", "%PDF-1.4\n")}, "Có lỗi: 3", "cùng xã, cùng kỳ nhưng khác số")
	c.post("/bao-cao-giay/luu", c.field("lan-tai")+"&bo.1.0=1&ngay-nhan=x", 422, "Hãy ghi ngày nhận", "Chờ lưu: 1")
	c.save("bo.1.0=1", "Đã lưu: 1")
	c.upload([]paperentry.File{second, second}, "7 → 8", "Đã bỏ: 1")
	c.save("", "Cần xác nhận: 1")
	c.save(c.field("dung.0.0"), "Đã lưu: 1")
	c.wantTotal("2026-03", "births", 8)
	c.post("/bao-cao-giay/rut", "xa=99001&ky=2026-03", 200)
	c.upload([]paperentry.File{second}, "đã được rút")
	c.post("/bao-cao-giay/luu", "lan-tai=gone", 410, "Hãy chọn lại tệp")

	c.upload([]paperentry.File{file("99001 nam 2026.csv", "Chỉ tiêu,Kế hoạch,Tháng 4,Tháng 5,Tháng 6,Tháng 7,Quý II\nSố trẻ sinh,50,1,2,3,,6\nSố trâu,,9\n")},
		"Chờ lưu: 3", "Cần xác nhận: 1", "còn trống", "Không dùng cột: Kế hoạch", "“Số trâu” không có trong biểu")
	c.save("")
	c.wantTotal("2026-05", "births", 2)

	c.upload([]paperentry.File{file("99002 T3 2026.csv", "STT,Chỉ tiêu,Số lượng\n1,Số trẻ sinh,7\n1.1,Trẻ nam,4\n2,Số người chết,3\n")}, "xã: có dùng đúng mẫu không?")

	monthly, _ := filledForm("01-DSX", 0, "Xã Thử 2", "", nil)
	c.upload([]paperentry.File{saveAs(3, "a", monthly)}, "Của kỳ nào?")
	c.save("ky-chung=2026-Q3", "Tệp giống biểu 01-DSX")

	yearly, values := filledForm("03-DSX", 1, "Xã Thử 2", "NĂM 2026", nil)
	c.upload([]paperentry.File{saveAs(3, "a", yearly)}, "Chờ lưu: 1")
	c.save("")
	c.wantStored("2026", map[string]map[string]int{"99002": values})
}

func TestUploadLimit(t *testing.T) {
	if got := localui.UploadLimit("/bao-cao-giay/tep"); got != paperentry.MaxBytes {
		t.Errorf("got the limit %d, want %d", got, paperentry.MaxBytes)
	}
}

func TestUploadRefusesOversizedAnswers(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 1, january))
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	must(0, form.WriteField("tra-loi", strings.Repeat("a", 1<<20+1)))
	must(must(form.CreateFormFile("tep", "99001 T3 2026.csv")).Write([]byte("STT,Số lượng\n1,7\n")))
	must(0, form.Close())

	c.check(must(c.client.Post(c.site+"/bao-cao-giay/tep", form.FormDataContentType(), &body)), http.StatusRequestEntityTooLarge, nil)
}

func TestUploadAFormerCommune(t *testing.T) {
	w := provincetest.Empty(t, 1, january)
	b := w.Join(99001, january.First(), 10)
	b.NameFormer("An")
	for month := january; month <= january+1; month++ {
		b.Record(month, 2, 0)
		b.Close(month)
	}
	c := newClerk(t, w)
	const first = "xa=99001/Ia Dêr&ky=2026-01&so.1=6&"
	c.post(formPath, first, 422)
	c.post(formPath, first+c.field("dung"), 200)

	files := []paperentry.File{saveAs(3, "Thử 1, phần Ia Dêr, T2 2026", [][]string{
		{"STT", "Tên chỉ tiêu", "Đơn vị tính", "Số lượng"},
		{"1", "Số trẻ sinh", "", "7"},
	})}
	const part = "xa.0.0=99001/Ia Dêr&"
	c.upload(files, "số của toàn Xã Thử 1 không?")
	c.save(part, "Sổ của trạm có: An.")
	c.save(part+c.field("dung.0.0"), "Đã lưu: 1")
	c.wantTotal("2026-02", "births", 9)
	c.upload(files, "Đã có, không đổi: 1")
	c.save(part, "Đã có, không đổi: 1")

	// A name that the user has not seen may be the same place.
	b.NameFormer("Ia Pếch")
	c.wantTotal("2026-01", "births", 2)
	c.get("/bao-cao-giay?ky=2026-01", "Chưa cộng")
	c.post(formPath, first+"ban=1", 422, "Sổ của trạm có: Ia Pếch.")
	c.post(formPath, first+"ban=1&"+c.field("dung"), 200, "Nhận ngày")
	c.wantTotal("2026-01", "births", 8)
}

func TestUploadExportedForm(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 2, january))
	form := func(name, births string) []paperentry.File {
		return []paperentry.File{saveAs(3, name, [][]string{
			{"STT", "Tên chỉ tiêu", "Đơn vị tính", "Số lượng"},
			{"1", "Số trẻ sinh", "", births},
			{"", "Biểu 01-DSX, từ 01/03/2026 đến 31/03/2026", "", ""},
			{"", "Phạm vi: Trạm y tế Xã Thử 1", "", ""},
		})}
	}
	c.upload(form("bao cao", "7"), "Chờ lưu: 1", "Xã Thử 1")
	c.upload(form("bao cao", "12.345"), "Chờ lưu: 1") // saveAs writes this as text
	const fraction = `<?xml version="1.0"?>
		<Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet" xmlns:ss="urn:schemas-microsoft-com:office:spreadsheet">
		<Worksheet ss:Name="Sheet1"><Table>
		<Row><Cell><Data ss:Type="String">STT</Data></Cell><Cell><Data ss:Type="String">Số lượng</Data></Cell></Row>
		<Row><Cell><Data ss:Type="Number">1</Data></Cell><Cell><Data ss:Type="Number">12.345</Data></Cell></Row>
		</Table></Worksheet></Workbook>`
	c.upload([]paperentry.File{{Name: "99001 T3 2026.xls", Data: []byte(fraction)}}, "Có lỗi: 1", "Dòng 1: “12.345 (số thập phân)” không phải số nguyên")

	misnamed := form("Thử 2 T4", "7")
	c.upload(misnamed, "Của xã nào?", "Của kỳ nào?")
	c.save("xa.0.0=99002&ky.0.0=2026-04", "Đã lưu: 1")
	c.upload(misnamed, "Đã có, không đổi: 1")
	c.upload(form("Thử 2 T4", "8"), "Của xã nào?")
	c.post("/bao-cao-giay/rut", "xa=99002&ky=2026-04", 200)
	c.upload(misnamed, "Của xã nào?")
}
