package localui_test

import (
	"html"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages"
)

// sign closes some months on the page, as b.
func (b *browser) sign(ky string) answer {
	b.w.t.Helper()
	f := b.get("/thang/khoa?ky=" + ky).is(http.StatusOK).hidden()
	f.Set("nguoi-lap", "Trần Văn Nam")
	f.Set("truong-tram", "Nguyễn Thị Hương")
	return b.post("/thang/khoa", f)
}

// numbers are what a page says in the lines of the form and of the balance.
func (a answer) numbers() string {
	_, tables, _ := strings.Cut(a.text(), "Mục Chỉ tiêu")
	tables, _, _ = strings.Cut(tables, "Theo tuổi và giới")
	return tables
}

// TestASignedMonthStaysOnThePage: March is signed; a late birth and a death that is taken
// back leave it alone and are listed beside it, and April starts where March ended.
func TestASignedMonthStaysOnThePage(t *testing.T) {
	w := newWorld(t).withUsers()
	ids := w.family()
	b := w.as("nam")
	b.sign("2027-01").is(http.StatusOK)
	b.sign("2027-02").is(http.StatusOK).has("đã ký, lần 1", "Trần Văn Nam, Nguyễn Thị Hương")
	death := w.must(2, population.Death{Person: ids[3], Date: day(2027, 3, 2)}).Seqs[0]

	b.get("/thang/khoa?ky=2027-03").is(http.StatusOK).has("Tháng 03/2027 chưa hết")
	b.get("/thang/khoa?ky=2027-Q1").is(http.StatusOK).has("Quý 1/2027 chưa hết")
	w.late.Store(int64(20 * 24 * time.Hour)) // 9 April
	b = w.as("nam")
	b.get("/thang/khoa?ky=2027-Q1").is(http.StatusOK).has("Tháng 03/2027 chưa chốt", `href="/thang/khoa?ky=2027-03"`)
	early := b.get("/thang/khoa?ky=2027-03").is(http.StatusOK).hidden()
	early.Set("ky", "2027-Q1")
	b.post("/thang/khoa", early).is(http.StatusUnprocessableEntity).has("Tháng 03/2027 chưa chốt")

	// who signs has seen the numbers
	old := b.get("/thang/khoa?ky=2027-03").is(http.StatusOK).hidden()
	mai := w.must(2, population.Arrival{Household: ids[0], Date: day(2027, 3, 30), From: "Huế", Member: population.Member{Relation: population.RelOther,
		Facts: population.Facts{Name: "Lê Thị Mai", Sex: population.Female, Born: day(1990, 1, 2), Ethnicity: 1, Marital: population.NeverMarried, Residence: 1}}}).Seqs[0]
	b.post("/thang/khoa", old).is(http.StatusUnprocessableEntity).has("Số liệu đã đổi")
	march := b.sign("2027-03").is(http.StatusOK).has("đã ký, lần 1").numbers()
	if march == "" {
		t.Fatal("the page has no numbers")
	}

	w.must(2, population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: population.RelChild,
		Facts: population.Facts{Name: "Nguyễn Văn Dũng", Sex: population.Male, Born: day(2027, 3, 20), Mother: ids[2]}}})
	w.fill(b, "/huy/"+num(death), url.Values{"reason": {"ghi nhầm người"}}).is(http.StatusOK).has("đã hủy")

	page := b.get("/thang?ky=2027-03").is(http.StatusOK).has("Sau khi ký đã đổi", "Nguyễn Văn Dũng", "Nguyễn Thị Chi", "ghi muộn", "Phát hành lại")
	if page.numbers() != march {
		t.Errorf("March was signed with\n%s\nand now says\n%s", march, page.numbers())
	}
	b.get("/thang?ky=2027-04").is(http.StatusOK).has("Đính chính kỳ trước sau khi ký: thêm")
	w.view(func(v *register.View) {
		was, err := report.Read(v, report.Options{From: population.MonthPeriod(2027, 3)})
		if err != nil {
			t.Fatal(err)
		}
		is, err := report.Read(v, report.Options{From: population.MonthPeriod(2027, 4)})
		if err != nil {
			t.Fatal(err)
		}
		if was.Line("end").Total != 3 || is.Line("start") != was.Line("end") || is.Line("corrected_in").Total != 1 || is.Line("births").Total != 1 || is.Line("end").Total != 5 {
			t.Errorf("March %+v\nApril %+v", was.Balance, is.Balance)
		}
	})
	b.get("/thang?ky=2027-04&so=balance.corrected_in").is(http.StatusOK).has("Nguyễn Thị Chi")
	w.fill(b, "/huy/"+num(mai), url.Values{"reason": {"chưa đến"}}).is(http.StatusOK)
	b.get("/thang?ky=2027-04&so=balance.corrected_out").is(http.StatusOK).has("bớt: 1 người", "Lê Thị Mai") // in the book no more, and counted

	b.sign("2027-Q1").is(http.StatusOK).has("đã ký, lần 1")
	b.sign("2027-03").is(http.StatusOK).has("đã ký, lần 2")
	if page := b.get("/thang?ky=2027-03").is(http.StatusOK); strings.Contains(page.body, "Sau khi ký đã đổi") {
		t.Error("issue 2 says what issue 1 did not know")
	}
	b.get("/thang.pdf?ky=2027-03").is(http.StatusOK).isPDF()
	w.as("kiem").get("/thang/khoa?ky=2027-03").is(http.StatusForbidden)
}

// withPapers has a place for signed papers.
func withPapers(w *world, o *stationpages.Options) {
	d, err := cryptfile.Open(filepath.Join(w.t.TempDir(), "papers"), []byte("secret"), nil)
	if err != nil {
		w.t.Fatal(err)
	}
	o.Papers = d
}

// TestTheSignedPaperComesBack: the PDF is kept once the office has signed it, large ones
// too; not without a signature, nor with the numbers of another month.
func TestTheSignedPaperComesBack(t *testing.T) {
	w := newWorld(t, withPapers).withUsers()
	w.family()
	b := w.as("nam")
	b.sign("2027-01").is(http.StatusOK)
	b.sign("2027-02").is(http.StatusOK)
	sign := func(pdf string, more int) string {
		return pdf + "\n99 0 obj\n<</Type/Sig/ByteRange[0 1 2 3]/Contents<" + strings.Repeat("0", more) + ">>>\nendobj\n"
	}
	paper, other := b.get("/thang.pdf?ky=2027-02").is(http.StatusOK).body, b.get("/thang.pdf?ky=2027-01").is(http.StatusOK).body
	back := regexp.MustCompile(`action="(/thang/ban-ky[^"]+)"`)
	hand := func(name, file string) answer {
		at := back.FindStringSubmatch(b.get("/thang?ky=2027-02").is(http.StatusOK).body)
		if at == nil {
			t.Fatal("the page takes no paper")
		}
		return b.hand(html.UnescapeString(at[1]), name, file).is(http.StatusOK)
	}
	hand("a.pdf", paper).has("chưa có chữ ký số")
	hand("a.pdf", sign(other, 10)).has("có số khác")
	hand("a.pdf", "PK").has("Chưa có tệp PDF nào")
	hand("a.pdf", sign(paper, 10)).has("a.pdf</a>", "Chữ ký số không hợp lệ", "Tệp vẫn được giữ")
	head := w.head()
	if hand("a.pdf", sign(paper, 10)); w.head() != head {
		t.Error("the same file is kept twice")
	}
	large := sign(paper, 200_000)
	page := hand("lớn.pdf", large).has("lớn.pdf")
	found := regexp.MustCompile(`<a href="(/thang/ban-ky/[0-9]+)">lớn.pdf`).FindStringSubmatch(page.body)
	if found == nil || b.get(found[1]).is(http.StatusOK).body != large {
		t.Error("the large file does not come back as it was")
	}
	w.as("kiem").get("/thang/ban-ky/1").is(http.StatusNotFound)
}
