package localui_test

import (
	"archive/zip"
	"context"
	"encoding/csv"
	"html"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/store"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages"
)

// bookOpenedOn returns a station at the newest level with one household registered on a day.
// The ids are those of the household, a husband, his wife and his mother.
func bookOpenedOn(t *testing.T, date population.Date) (*world, []population.ID) {
	t.Helper()
	w := newWorld(t).withUsers()
	if err := w.station.Store().Raise(register.Newest()); err != nil {
		t.Fatal(err)
	}
	var area population.ID
	w.view(func(v *register.View) { area = v.AreaByNumber(1) })
	person := func(name string, rel population.Code, sex population.Sex, year int, marital population.Code) population.Member {
		return population.Member{Relation: rel, Facts: population.Facts{Name: name, Sex: sex, Born: day(year, 5, 2), Ethnicity: 1, Marital: marital, Residence: 1}}
	}
	return w, w.must(2, population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 1}, Date: date,
		Members: []population.Member{
			person("Nguyễn Văn An", population.RelHead, population.Male, 1990, population.Married),
			person("Trần Thị Bình", population.RelSpouse, population.Female, 1994, population.Married),
			person("Lê Thị Cúc", population.RelParent, population.Female, 1950, population.Widowed),
		}}).IDs
}

// reportHas checks the CSV file of a report. want alternates "block code" and its total; "-"
// means that the file has no such line.
func (b *browser) reportHas(ky string, want ...string) {
	b.w.t.Helper()
	lines, err := csv.NewReader(strings.NewReader(b.get("/thang.csv?ky=" + ky).is(http.StatusOK).body)).ReadAll()
	if err != nil {
		b.w.t.Fatal(err)
	}
	for i := 0; i < len(want); i += 2 {
		got := "-"
		for _, l := range lines {
			if l[0]+" "+l[1] == want[i] {
				got = l[5]
			}
		}
		if got != want[i+1] {
			b.w.t.Errorf("%s, %s = %q, want %q", ky, want[i], got, want[i+1])
		}
	}
}

func TestOpeningDateCanBeCorrectedUntilAMonthIsSigned(t *testing.T) {
	w, ids := bookOpenedOn(t, day(2027, 3, 15))
	b := w.as("nam")
	a, err := w.station.Registrar().Record(context.Background(), 2, registrar.Command{ConfirmAll: "đã hỏi lại", Entries: []population.Entry{population.Birth{Household: ids[0], Order: 1, Child: population.Member{Relation: population.RelChild,
		Facts: population.Facts{Name: "Nguyễn Văn Dũng", Sex: population.Male, Born: day(2027, 1, 10), Mother: ids[2]}}}}})
	if err != nil || a.Status != registrar.StatusRecorded {
		t.Fatal(a, err)
	}
	birth := a.Seqs[0]
	coil := w.must(2, population.ContraceptionStarted{Person: ids[2], Date: day(2027, 2, 25), Method: 1, How: 1}).Seqs[0]
	b.get("/da-luu/"+num(birth)).has("Tính vào báo cáo tháng 03/2027", `href="/mo-so"`)
	b.get("/da-luu/" + num(coil)).has("không tính là trường hợp mới")
	b.reportHas("2027-02", "row 1", "", "balance end", "")
	b.reportHas("2027-03", "row 1", "1", "row 3", "0", "incomplete 1", "", "balance end", "4")
	b.get("/thang?ky=2027-02").has("Sổ mở ngày 15/03/2027. Kỳ này chưa có số liệu")
	form := b.get("/thang/khoa?ky=2027-03").hidden()
	form.Set("ky", "2027-02")
	form.Set("key", "1:99")
	b.post("/thang/khoa", form).is(http.StatusUnprocessableEntity).has("không có số liệu vì sổ mở ngày 15/03/2027")

	correct := func(date string) answer { return b.post("/mo-so", url.Values{"ngay": {date}}) }
	for _, bad := range []string{"", "02/2027", "31/02/2027", "01/04/2027", "01/01/1927"} {
		correct(bad).is(http.StatusUnprocessableEntity).has("Ghi đủ ngày, tháng, năm")
	}
	correct("01/01/2027").is(http.StatusOK).has("3 bản ghi")
	w.must(2, population.Death{Person: ids[3], Date: day(2027, 1, 20)}) // before the first date, so only possible now
	check := func() {
		t.Helper()
		b.reportHas("2027-01", "row 1", "1", "incomplete 1", "-", "balance registered", "3", "balance deaths", "1", "balance end", "3")
		b.reportHas("2027-02", "row 1", "0", "row 3", "1", "balance start", "3")
		b.reportHas("2027-03", "row 1", "0", "row 3", "0", "balance registered", "0")
	}
	check()
	correct("01/02/2027").is(http.StatusOK)
	b.reportHas("2027-01", "row 1", "")
	b.reportHas("2027-02", "row 1", "1", "row 3", "1", "balance deaths", "1", "balance end", "3")
	correct("01/01/2027").is(http.StatusOK)
	check()

	b.sign("2027-01").is(http.StatusOK).has("đã ký, lần 1")
	correct("01/02/2027").is(http.StatusUnprocessableEntity).has("không sửa được ngày mở sổ nữa")
	check()
	w.as("kiem").get("/mo-so").is(http.StatusForbidden)
}

func TestEarlierTotalsCompleteTheQuarterAndTheYear(t *testing.T) {
	w, ids := bookOpenedOn(t, day(2026, 8, 1))
	w.must(2, population.Death{Person: ids[3], Date: day(2026, 9, 9)})
	b := w.as("nam")
	b.reportHas("2026", "row 6", "1", "incomplete 6", "")
	b.get("/thang/khoa?ky=2026-08").has("Sau khi chốt tháng đầu tiên")
	save := func(f url.Values) answer { return b.post("/so-lieu-truoc", f) }
	save(url.Values{"so.2026-Q1.5": {"ba"}}).is(http.StatusUnprocessableEntity)
	save(url.Values{"so.2026-Q1.5": {"3"}, "so.2026-01.5": {"4"}}).is(http.StatusUnprocessableEntity).has("cộng lại là 4")
	stale := b.get("/so-lieu-truoc").hidden()
	save(url.Values{"so.2026-Q1.5": {"3"}, "so.2026-07.5": {"2"}, "so.2026-Q1.2": {"1.042"}}).is(http.StatusOK).has("Đã lưu")
	stale.Set("so.2026-Q1.5", "9")
	save(stale).is(http.StatusConflict)
	b.reportHas("2026-Q1", "row 5", "3", "row 2", "1042", "row 4", "")
	b.reportHas("2026-Q3", "row 5", "3", "carried 5", "2", "incomplete 5", "-", "incomplete 4", "", "balance deaths", "1")
	b.reportHas("2026", "row 6", "6", "incomplete 6", "") // the second quarter is missing

	page := b.hand("/so-lieu-truoc/tep", "bao-cao.csv", "Báo cáo dân số của xã\nQuý II năm 2026\n"+
		"STT;Tên chỉ tiêu;Đơn vị tính;Số lượng (toàn xã);Tháng 7;Quý IV\n"+
		"4;Tổng số trẻ sinh ra trong quý;người;12;5;99\n5;Chết;người;4;;\n27;Tuyên truyền;lần;6;;\n77;Chỉ tiêu của tỉnh;người;8;;\n").
		is(http.StatusOK).has("Đã điền 4 số", "cột “Quý IV”", "dòng 7: “77 Chỉ tiêu của tỉnh”")
	b.reportHas("2026-Q2", "row 5", "") // nothing is saved before the user has seen it
	form := page.hidden()
	for _, m := range regexp.MustCompile(`name="(so\.[^"]+)" value="([^"]*)"`).FindAllStringSubmatch(page.body, -1) {
		form.Set(m[1], m[2])
	}
	save(form).is(http.StatusOK)
	b.reportHas("2026-Q2", "row 4", "12", "row 27", "6", "row 28", "")
	b.reportHas("2026-07", "row 1", "5")
	b.reportHas("2026", "row 6", "10", "carried 6", "9", "incomplete 6", "-", "row 5", "17", "incomplete 5", "", "row 2", "2", "row 30", "6", "incomplete 30", "")
	b.get("/thang?ky=2027-Q1").has("Cùng kỳ năm trước", `<td class="num soft">1.042</td>`)

	for _, ky := range []string{"2026-08", "2026-09", "2026-Q3"} {
		b.sign(ky).is(http.StatusOK)
	}
	save(url.Values{"so.2026-07.5": {""}}).is(http.StatusOK)
	b.reportHas("2026-Q3", "row 5", "3", "carried 5", "2", "incomplete 4.1", "", "row 26", "") // as signed
	b.get("/thang?ky=2026-Q3").has("nay 1", "Phát hành lại")
	b.get("/thang.pdf?ky=2026-Q3").is(http.StatusOK).isPDF()
}

// TestABookOf97433b6 opens a station that release 97433b6 wrote. Its household has four persons,
// two of them "Tạm trú". January to March and the first quarter are signed with a death on
// 20 March, which was then amended to 20 April. The PDFs are that program's output.
func TestABookOf97433b6(t *testing.T) {
	root := t.TempDir()
	archive, err := zip.OpenReader("testdata/signed-97433b6.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	if err := os.CopyFS(root, archive); err != nil {
		t.Fatal(err)
	}
	key := filepath.Join(root, "xa1.key")
	if err := os.Chmod(key, 0o600); err != nil {
		t.Fatal(err)
	}
	w := newWorld(t, withPapers, func(w *world, o *stationpages.Options) {
		s, err := appliance.Open(context.Background(), appliance.Options{Dir: filepath.Join(root, "xa1"), KeyFile: key, Reserve: 1, Ballast: -1, Level: 2,
			Now: func() time.Time { return start }, Built: start.Add(-time.Hour)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		})
		w.station, o.Book, o.Registrar, o.Changed, o.Place = s, s, s.Registrar(), s.Changed, "Trạm y tế 23764"
		o.HeadCode = func(seq uint64) (string, error) {
			return s.Store().Journal(journal.LaneRegister).HeadCodeAt(journal.Seq(seq))
		}
	})
	b := w.as("lan")
	for _, ky := range []string{"2026-03", "2026-Q1"} {
		paper, err := os.ReadFile(filepath.Join(root, ky+".pdf"))
		if err != nil {
			t.Fatal(err)
		}
		at := regexp.MustCompile(`action="(/thang/ban-ky[^"]+)"`).FindStringSubmatch(b.get("/thang?ky=" + ky).body)
		if at == nil {
			t.Fatalf("the page of %s takes no paper", ky)
		}
		signed := string(paper) + "\n99 0 obj\n<</Type/Sig/ByteRange[0 1 2 3]/Contents<00>>>\nendobj\n"
		b.hand(html.UnescapeString(at[1]), "da-ky.pdf", signed).is(http.StatusOK).has(".pdf</a>", "da-ky.pdf")
	}

	b.reportHas("2026-Q1", "row 2", "3", "row 5", "1", "row 26", "0")
	for _, ky := range []string{"2026-04", "2026-Q2"} {
		b.reportHas(ky, "balance start", "3", "balance corrected_in", "1", "balance corrected_out", "2", "balance deaths", "1", "balance end", "1")
	}
	b.reportHas("2026-Q2", "row 2", "1", "unclassified 2", "2")
	b.get("/thang?ky=2026-Q2&so=unclassified.2").has("Hồ Văn Khách", "Lê Thị Lâu", "thời gian tạm trú")
	b.get("/thang/khoa?ky=2026-04").has("2 người ghi “Tạm trú”")
	b.get("/mo-so").has("01/01/2026")

	lau := regexp.MustCompile(`value="([^"]+)"> Lê Thị Lâu`).FindStringSubmatch(b.get("/tam-tru").has("Hồ Văn Khách", "Lê Thị Lâu").body)
	b.post("/tam-tru", url.Values{"la": {"khach"}}).is(http.StatusUnprocessableEntity).has("Chưa đánh dấu ai")
	b.post("/tam-tru", url.Values{"la": {"lau-dai"}, "nguoi": {lau[1]}}).is(http.StatusOK).has("Đã lưu cho 1 người")
	b.post("/tam-tru", url.Values{"la": {"khach"}, "tat-ca": {"1"}}).is(http.StatusOK).has("Không còn người tạm trú nào")
	b.reportHas("2026-Q2", "row 2", "2", "unclassified 2", "-", "balance corrected_out", "1", "balance missed", "0")

	b.sign("2026-03").is(http.StatusOK).has("đã ký, lần 2")
	b.reportHas("2026-03", "balance deaths", "0", "balance end", "3")
	b.reportHas("2026-04", "balance start", "3", "balance corrected_in", "-", "balance corrected_out", "-", "balance end", "2")
}

func TestAnInterruptedCorrectionBlocksSigning(t *testing.T) {
	w, _ := bookOpenedOn(t, day(2027, 2, 15))
	_, err := w.station.Store().Update(context.Background(), func(tx *store.Tx) error {
		kind, version, body, err := population.EncodeBody(tx.Mint(), population.BookOpened{Date: day(2027, 1, 1), Was: day(2027, 2, 15)})
		if err == nil {
			_, err = tx.Add(journal.Draft{Envelope: journal.Envelope{Kind: uint16(kind), Version: version, Actor: 2}, Body: body})
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	b := w.as("nam")
	b.get("/thang/khoa?ky=2027-01").has("Phải làm trước", "Việc sửa ngày mở sổ chưa xong")
	b.post("/mo-so", url.Values{"ngay": {"01/01/2027"}}).is(http.StatusOK).has("1 bản ghi")
	b.sign("2027-01").is(http.StatusOK).has("đã ký, lần 1")
	b.reportHas("2027-01", "balance end", "3")
}

// FuzzReadTotals checks that a file fills only cells that the page has.
func FuzzReadTotals(f *testing.F) {
	layouts, err := report.Layouts()
	if err != nil {
		f.Fatal(err)
	}
	march := population.MonthPeriod(2026, 3)
	monthly, err1 := report.InForce(layouts, report.Form01DSX, march)
	quarterly, err2 := report.InForce(layouts, report.Form02DSX, march)
	if err1 != nil || err2 != nil {
		f.Fatal(err1, err2)
	}
	file := reports.TotalsFile{Rows: reports.TotalRows(monthly, quarterly), Periods: []report.Months{{From: march, To: march}, report.QuarterOf(march)}}
	read := func(text string) map[reports.TotalCell]string {
		t, err := tablereader.Read(strings.NewReader(text))
		if err != nil {
			return nil
		}
		values, _ := file.ReadTotals(t)
		return values
	}
	for text, want := range map[string]reports.TotalCell{
		"STT;T3\n1;9\n":              {Months: file.Periods[0], Key: "4"}, // births by the monthly form's code
		"STT;03/2026\n1;\n5;9\n9;\n": {Months: file.Periods[0], Key: "5"}, // only the quarterly form has a row 9
		"Mã;Quý I (2026)\n4,1;9\n":   {Months: file.Periods[1], Key: "4.1"},
		"Chỉ tiêu;2026-Q1;Tháng 13\nSỐ NGƯỜI CHẾT;9;1\n": {Months: file.Periods[1], Key: "5"},
	} {
		if got := read(text); len(got) != 1 || got[want] != "9" {
			f.Errorf("%q gives %v, want 9 in %v", text, got, want)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for at := range read(text) {
			i := slices.IndexFunc(file.Rows, func(r reports.TotalRow) bool { return r.Key() == at.Key })
			if i < 0 || !slices.Contains(file.Periods, at.Months) || !file.Rows[i].Fits(at.Months) {
				t.Errorf("no such cell: %v", at)
			}
		}
	})
}
