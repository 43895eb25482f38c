package importer_test

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/export"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
)

var opening = population.Date{Year: 2026, Month: 7, Day: 1}

// families has two women named Lê Thị Hoa who were born in 1990, and a second couple in household 3.
var families = []string{
	"Thôn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Hôn nhân",
	"Làng Kép;1;Trần Văn An;Chủ hộ;Nam;22/05/1984;Có vợ",
	"Làng Kép;1;Lê Thị Hoa;Vợ;Nữ;13/07/1990;Có chồng",
	"Làng Kép;2;Vũ Văn Bảo;Chủ hộ;Nam;14/02/1988;Có vợ",
	"Làng Kép;2;Lê Thị Hoa;Vợ;Nữ;25/11/1990;Có chồng",
	"Làng Ốp;3;Đỗ Văn Cẩn;Chủ hộ;Nam;19/01/1955;Góa",
	"Làng Ốp;3;Đỗ Văn Dũng;Con;Nam;20/03/1995;Có vợ",
	"Làng Ốp;3;Phạm Thị Thuỳ Linh;Con dâu;Nữ;17/09/1998;Có chồng",
	"Làng Ốp;4;Siu Khăm;Chủ hộ;Nam;15/03/1980;Có vợ",
	"Làng Ốp;4;Kpă H'Bia;Vợ;Nữ;21/12/1983;Có chồng",
}

// bookWith returns families with further columns; more[i] belongs to families[i].
func bookWith(more ...string) string {
	var b strings.Builder
	for i, row := range families {
		b.WriteString(row)
		if i < len(more) {
			b.WriteString(";" + more[i])
		}
		b.WriteString("\n")
	}
	return b.String()
}

var withHealth = bookWith("BPTT;Ngày bắt đầu;Số con;Ngày kết hôn;Dự kiến sinh;Khám NCT;SLTS;Kết quả",
	"Vòng", "Vòng;3/2020;2", "", "Que cấy;15/8/2026;3", ";;;;;20/3/2026 | 20/9/2026", "", ";;0;20/2/2024;25/01/2027;;15/7/2026;4 bệnh", "Triệt sản nam")

func newestStation(t *testing.T) *station {
	s := newStation(t)
	if err := s.App.Store().RaiseLevel(register.MaxLevel()); err != nil {
		t.Fatal(err)
	}
	return s
}

// assemble reads a file as the pages and the command line do. answers are pairs of question and answer.
func (s *station) assemble(file string, answers ...string) *importer.Book {
	s.T.Helper()
	var m columnmap.Mapping
	for i := 0; i < len(answers); i += 2 {
		m.SetAnswer(answers[i], answers[i+1])
	}
	o := columnmap.Options{Today: today, Date: opening, House: true, Book: s.members() > 0}
	x, err := tablereader.Read(strings.NewReader(file))
	if err != nil {
		s.T.Fatal(err)
	}
	p, err := columnmap.Analyze(x, m, o)
	if err != nil || len(p.Questions) > 0 {
		s.T.Fatalf("%v; questions: %+v", err, p.Questions)
	}
	return importer.Assemble(p, o)
}

// take previews and imports a file, and verifies that the preview was right.
func (s *station) take(file string, answers ...string) *importer.Result {
	s.T.Helper()
	b := s.assemble(file, answers...)
	want, err := importer.Preview(s.T.Context(), b, s.options())
	if err != nil {
		s.T.Fatal(err)
	}
	got := s.run(b, s.options())
	if got.Health != want.Health || got.Taken != want.Taken || got.Known != want.Known || got.Changed != want.Changed || len(got.Lost) != len(want.Lost) {
		s.T.Errorf("previewed\n%+v\nimported\n%+v", want, got)
	}
	return got
}

// rows returns rows of a report for the months from July 2026 on.
func (s *station) rows(form string, months int, codes ...string) string {
	s.T.Helper()
	var out []string
	s.View(func(v *register.View) {
		from := population.PeriodOf(opening)
		r, err := report.Compute(v, report.Options{Layout: form, From: from, To: from + population.Period(months-1)})
		if err != nil {
			s.T.Fatal(err)
		}
		for _, code := range codes {
			for _, row := range r.Rows {
				if row.Code == code {
					out = append(out, code+"="+strconv.Itoa(row.Value))
				}
			}
		}
	})
	return strings.Join(out, " ")
}

func (s *station) wantHealth() {
	s.T.Helper()
	if got, want := s.rows("02-DSX", 3, "6", "11", "12", "14", "16", "18", "18.1", "18.2", "18.4", "19", "21", "25"),
		"6=0 11=0 12=0 14=0 16=1 18=3 18.1=1 18.2=1 18.4=1 19=1 21=1 25=1"; got != want {
		s.T.Errorf("02-DSX: %s, want %s", got, want)
	}
	if got, want := s.rows("01-DSX", 1, "2")+" "+s.rows("03-DSX", 6, "3.3", "20.3"), "2=1 3.3=1 20.3=1"; got != want {
		s.T.Errorf("01- and 03-DSX: %s, want %s", got, want)
	}
}

func (s *station) export() string {
	s.T.Helper()
	var b bytes.Buffer
	s.View(func(v *register.View) {
		out, err := tablewriter.New("csv", &b, "")
		if err == nil {
			_, _, err = export.WriteRegisterWithHealth(v, out, today)
		}
		if err := errors.Join(err, out.Close()); err != nil {
			s.T.Fatal(err)
		}
	})
	return b.String()
}

func (s *station) undo(r *importer.Result) {
	s.T.Helper()
	if u, err := s.App.Registrar().UndoOperation(s.T.Context(), 2, r.Op, nil); err != nil || len(u.Findings) > 0 {
		s.T.Fatalf("undo: %v %+v", err, u.Findings)
	}
}

//ci:race
func TestHealthColumnsRoundTrip(t *testing.T) {
	s := newestStation(t)
	r := s.take(withHealth)
	if want := (importer.HealthCounts{Methods: 3, NewMethods: 1, Pregnancies: 1, Children: 3, Checks: 3, Known: 1}); r.Health != want || len(r.Lost) > 0 {
		t.Errorf("%+v, want %+v; lost: %+v", r.Health, want, r.Lost)
	}
	s.wantHealth()
	file := s.export()
	other := newestStation(t)
	other.take(file)
	if other.export() != file {
		t.Errorf("exported\n%s\nand after importing that\n%s", file, other.export())
	}
	other.wantHealth()
	if again, err := importer.Preview(t.Context(), s.assemble(file), s.options()); err != nil || again.Taken+again.Changed > 0 {
		t.Errorf("the export adds to its own book: %+v %v", again, err)
	}
	if _, err := importer.Run(t.Context(), s.assemble(withHealth), s.options()); !errors.Is(err, importer.ErrAlreadyImported) {
		t.Errorf("the same file again: %v", err)
	}
	s.undo(r)
	if s.members() != 0 {
		t.Errorf("%d persons are left", s.members())
	}
}

// TestReimportAddsSkippedColumns imports a file without its columns of mục II, as the first
// releases did, and then again with them.
func TestReimportAddsSkippedColumns(t *testing.T) {
	s := newestStation(t)
	old := s.assemble(strings.Replace(bookWith(), "Đỗ Văn Dũng;Con;Nam;20/03/1995", "Đỗ Văn;Con;Nam;1995", 1))
	old.Digest = s.assemble(withHealth).Digest
	s.run(old, s.options())
	if r := s.take(withHealth); r.Taken != 0 || r.Known != 9 || !strings.Contains(s.export(), "Đỗ Văn Dũng,Con đẻ,Nam,20/03/1995") {
		t.Errorf("%+v\n%s", r, s.export())
	}
	s.wantHealth()
}

func TestHealthRequiresDataLevel(t *testing.T) {
	s := newStation(t)
	r := s.take(withHealth)
	if r.Taken != 9 || r.Health.Methods != 0 || len(r.Lost) == 0 || r.Lost[0].Reason != importer.NeedsUpdate {
		t.Fatalf("%+v", r)
	}
	if err := s.App.Store().RaiseLevel(register.MaxLevel()); err != nil {
		t.Fatal(err)
	}
	s.take(withHealth)
	s.wantHealth()
}

func TestDroppedHealthValuesAreNotInNotes(t *testing.T) {
	s := newestStation(t)
	r := s.take(bookWith("BPTT", "", "lá ngón"))
	s.View(func(v *register.View) {
		for seq := range uint64(v.Applied()) {
			if e := v.OriginalEntry(seq + 1); e != nil && strings.Contains(e.CommonFields().Note, "lá ngón") {
				t.Errorf("entry %d has the note %q", seq+1, e.CommonFields().Note)
			}
		}
	})
	if len(r.Lost) != 1 || r.Lost[0].Written != "lá ngón" {
		t.Errorf("lost: %+v", r.Lost)
	}
}

func doubts(r *importer.Result) string {
	var out []string
	for _, d := range r.Doubts {
		out = append(out, fmt.Sprint(d.Line&0xffff, " ", d.Reason))
	}
	return strings.Join(out, ", ")
}

func TestListsAreMatchedToPersons(t *testing.T) {
	s := newestStation(t)
	book := s.take(bookWith())
	const head = "Họ và tên;Năm sinh;Thôn;Hộ số;Họ tên chồng;BPTT\n"
	for row, want := range map[string]string{
		"LÊ THỊ HOA;1990;;;;Vòng":                    "2 ambiguous",
		"Lê Thị Hoa;1990;Kép;2;;Vòng":                "",
		"le thi hoa;;;;Trần Văn An;Vòng":             "",
		"Lê Thị Hoa;25/11/1990;;;;Vòng":              "",
		"Lê Thị Hoa;1990;Làng Kép;1;Vũ Văn Bảo;Vòng": "2 ambiguous",
		"Phạm Thị Thùy Linh;1998;;;;Vòng":            "",
		"Phạm Thùy Linh;1998;Làng Ốp;3;;Vòng":        "2 similar",
		"Phạm Thị Thùy Linh;1998;Làng Kép;9;;Vòng":   "2 ambiguous",
		"Phạm Thị Thùy Linh;1975;;;;Vòng":            "2 no_match",
		"Nguyễn Thị Xuân;1998;Làng Ốp;3;;Bao cao su": "2 no_match",
	} {
		r, err := importer.Preview(t.Context(), s.assemble(head+row), s.options())
		if err != nil || doubts(r) != want || r.Taken != 0 || r.Known+r.RefusedLines() != 1 || r.Health.Methods != r.Known {
			t.Errorf("%s: %q, want %q; %+v %v", row, doubts(r), want, r, err)
		}
	}

	list := head + "Lê Thị Hoa;1990;;;;Vòng\nKpă H'Bia;1983;;;;Thuốc uống\nChị Linh;;;;;BCS\nNgô Thị Lạ;1980;;;;Vòng\n"
	first := s.take(list)
	if got := s.rows("02-DSX", 3, "18", "12"); doubts(first) != "2 ambiguous, 4 no_match, 5 no_match" || got != "18=1 12=0" {
		t.Fatalf("%s; %s", doubts(first), got)
	}
	second := s.take(list, "line-2", first.Doubts[0].Candidates[1].Ref, "line-4", "Phạm Thị Thùy Linh", "line-5", "skip")
	if got := s.rows("02-DSX", 3, "18", "18.1", "18.7", "12"); got != "18=3 18.1=1 18.7=1 12=0" || second.Health.Known != 1 {
		t.Errorf("%s; %+v", got, second)
	}
	if u, err := s.App.Registrar().UndoOperation(t.Context(), 2, book.Op, nil); err != nil || len(u.Findings) == 0 || s.members() != 9 {
		t.Errorf("the book was undone under its lists: %+v %v", u, err)
	}
	s.undo(second)
	s.undo(first)
	if got := s.rows("02-DSX", 3, "18", "2"); got != "18=0 2=9" {
		t.Errorf("after undoing the lists: %s", got)
	}
}

func worksheet(name, rows string) string {
	rows = strings.ReplaceAll(strings.ReplaceAll(strings.TrimSpace(rows), ";", "</Data></Cell><Cell><Data>"), "\n", "</Data></Cell></Row><Row><Cell><Data>")
	return `<Worksheet ss:Name="` + name + `"><Table><Row><Cell><Data>` + rows + `</Data></Cell></Row></Table></Worksheet>`
}

func workbook(sheets ...string) string {
	return `<?xml version="1.0"?><Workbook xmlns:ss="urn:schemas-microsoft-com:office:spreadsheet">` + strings.Join(sheets, "") + "</Workbook>"
}

func TestListOnASecondSheet(t *testing.T) {
	s := newestStation(t)
	r := s.take(workbook(worksheet("Mục II", "Hộ số;Họ tên vợ;Năm sinh;BPTT\n2;Lê Thị Hoa;1990;Vòng\n;Lê Thị Hoa;1990;BCS"), worksheet("Mục I", bookWith())),
		"line-3", strconv.Itoa(1<<21|3))
	if got := s.rows("02-DSX", 3, "2", "18.1", "18.7"); got != "2=9 18.1=1 18.7=1" || r.Lines != 11 || r.RefusedLines() != 0 {
		t.Errorf("%s; %+v", got, r)
	}
}

func TestHouseholdOfADeadHeadIsKept(t *testing.T) {
	s := newStation(t)
	file := strings.NewReplacer("Làng Kép;1;Lê", ";;Lê", "Làng Ốp;3;Đỗ Văn Dũng", ";;Đỗ Văn Dũng").Replace(bookWith("Ghi chú", "đã chết", "", "", "", "Mất 2025"))
	r := s.take(file, "gone-rows", "skip")
	got := s.export()
	if r.Taken != 7 || r.RefusedLines() != 2 || !strings.Contains(got, "Làng Kép,1,,Hộ gia đình,1,Lê Thị Hoa,Chủ hộ") || !strings.Contains(got, "Làng Ốp,3,,Hộ gia đình,1,Đỗ Văn Dũng,Chủ hộ") {
		t.Errorf("%+v\n%s", r, got)
	}
}

func TestMarkedResidentIsReported(t *testing.T) {
	s, file := newStation(t), bookWith("Ghi chú", "", "", "", "", "đã chết")
	s.take(file, "gone-rows", "take")
	r, err := importer.Preview(t.Context(), s.assemble(file, "gone-rows", "skip"), s.options())
	if err != nil || len(r.Refused) != 1 || r.Refused[0].Reason != importer.StillInBook || r.Changed != 0 {
		t.Errorf("%+v %v", r, err)
	}
}

func TestNamedRelativesAreLinked(t *testing.T) {
	s := newestStation(t)
	file := bookWith("Họ tên mẹ;Họ tên vợ/chồng;Năm sinh mẹ", "", "", "", "", "", ";Phạm Thị Thuỳ Linh") + "Làng Ốp;3;Siu Thoan;Cháu;Nam;14/4/2010;;Kpă H'Bia;;1983\n"
	r := s.run(s.assemble(file), s.options())
	if got := s.export(); !strings.Contains(got, "Đang kết hôn,,,,Đỗ Văn Dũng") || !strings.Contains(got, "14/04/2010,,,,,,,Kpă H'Bia") {
		t.Errorf("got\n%s", got)
	}
	s.undo(r)
	if s.members() != 0 {
		t.Errorf("%d persons are left", s.members())
	}
}

// TestIDsFollowTheFile verifies that ids do not depend on the order in which households reach the writer.
func TestIDsFollowTheFile(t *testing.T) {
	c := synthetic.New(synthetic.Options{Seed: 3, Persons: 400, Start: opening, Mint: mint, Unit: 23764})
	var file bytes.Buffer
	if _, _, err := c.WriteCSV(&file, synthetic.CSVOptions{}); err != nil {
		t.Fatal(err)
	}
	s := newStation(t)
	s.run(s.assemble(file.String()), s.options())
	s.View(func(v *register.View) {
		for want := range c.Residents() { // the generator numbers areas, then each household and its members
			if p := v.Person(want.ID); p == nil || p.Name != want.Facts.Name || p.Household() != want.Household {
				t.Fatalf("%s is %+v, want %s", want.ID, p, want.Facts.Name)
			}
		}
	})
}

func TestGeneralCheckNeedsItsDataLevel(t *testing.T) {
	for level, want := range map[uint8]population.Code{6: 4, 7: columnmap.GeneralCheck} {
		s := newStation(t)
		if err := s.App.Store().RaiseLevel(level); err != nil {
			t.Fatal(err)
		}
		s.take(bookWith("Khám NCT", "20/9/2026")) // of a man born in 1984
		var got population.Code
		s.View(func(v *register.View) {
			for _, id := range v.IDsWithEntries(population.TypeHealth) {
				got = v.LiveEntries(population.Ref{Type: population.TypeHealth, ID: id})[0].Entry.(population.HealthChecked).What
			}
		})
		if got != want {
			t.Errorf("level %d: got code %d, want %d", level, got, want)
		}
	}
}

func TestOnlyScriptsRecordARepeatedCheck(t *testing.T) {
	for script, want := range map[bool]int{false: 0, true: 1} {
		s := newestStation(t)
		s.take(bookWith("Khám NCT", "", "", "", "", "20/9/2026"))
		o := s.options()
		o.RecordRepeats, o.Decisions = script, importer.Decisions{string(importer.KindHealth): importer.Accept}
		res := s.run(s.assemble(bookWith("Khám NCT", "", "", "", "", "22/9/2026")), o)
		if res.Health.Checks != want || res.Confirmed["V10"] != want {
			t.Errorf("RecordRepeats=%v: got %d checks and the findings %v, want %d with V10", script, res.Health.Checks, res.Confirmed, want)
		}
	}
}
