//go:build e2e

package hubpages_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/localui/browsertest"
	"tramxa/localui/hubpages"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// monthOfficer is a logged-in user of the pages of a synthetic province.
type monthOfficer struct {
	*provincetest.Fixture
	t      *testing.T
	site   string
	client *http.Client
}

// leadingNode provides the node status that the page frame needs.
type leadingNode struct{ hubpages.Board }

func (leadingNode) Status() hubpages.Status { return hubpages.Status{Leader: "n1"} }

const monthPassword = "mot hai ba bon nam sau"

func newMonthOfficer(t *testing.T) *monthOfficer {
	return officerOf(t, synthetic.ProvinceOptions{Communes: 8, Persons: 250, Months: 20, Signed: 1})
}

func officerOf(t *testing.T, province synthetic.ProvinceOptions, configure ...func(*hubpages.Options)) *monthOfficer {
	return officerAt(t, provincetest.New(t, province), configure...)
}

func officerAt(t *testing.T, w *provincetest.Fixture, configure ...func(*hubpages.Options)) *monthOfficer {
	o := &monthOfficer{Fixture: w, t: t}
	a, err := auth.Open(auth.Options{File: filepath.Join(t.TempDir(), "accounts.json"), Now: o.Now})
	o.must(err)
	o.must(a.AddAccount(t.Context(), 1, "lan", monthPassword))
	options := hubpages.Options{Board: leadingNode{}, Hub: o.Hub, Auth: a, Now: o.Now, Place: "Máy chủ tỉnh",
		Sharing: hubpages.SharingOptions{Office: agency.Service{Hub: o.Hub, Now: o.Now}, Public: func() string { return "" }}}
	for _, f := range configure {
		f(&options)
	}
	pages, err := hubpages.New(options)
	o.must(err)
	server := httptest.NewServer(pages)
	t.Cleanup(server.Close)
	jar, _ := cookiejar.New(nil)
	o.site, o.client = server.URL, &http.Client{Jar: jar}
	o.open("/dang-nhap", url.Values{"_login": {"lan"}, "_password": {monthPassword}}, 200, "Báo cáo tháng "+o.Now().AddDate(0, 0, -o.Now().Day()).Format("01/2006"))
	return o
}

func (o *monthOfficer) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

// open gets a page or posts a form. The response must contain each text, except that a text
// prefixed with "!" must be absent.
func (o *monthOfficer) open(path string, form url.Values, status int, texts ...string) string {
	o.t.Helper()
	ask := o.client.Get
	if form != nil {
		ask = func(at string) (*http.Response, error) { return o.client.PostForm(at, form) }
	}
	r, err := ask(o.site + path)
	o.must(err)
	return o.check(path, r, status, texts...)
}

// check reads a response and compares it as open describes.
func (o *monthOfficer) check(path string, r *http.Response, status int, texts ...string) string {
	o.t.Helper()
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	o.must(err)
	if r.StatusCode != status {
		o.t.Errorf("%s: status %d", path, r.StatusCode)
	}
	for _, text := range texts {
		if plain, absent := strings.CutPrefix(text, "!"); strings.Contains(string(body), plain) == absent {
			o.t.Errorf("%s: wanted %q", path, text)
		}
	}
	return string(body)
}

func TestMonthlyReportPages(t *testing.T) {
	o := newMonthOfficer(t)
	o.chasesTheLate()
	o.entersContacts()
	o.looksAtDifferences()
	o.previewsASplit()
	o.entersAMerger()
	o.takesFiles()
	o.importsRoots()
	if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
		o.takesPictures(dir)
	}
	var units []fsm.UnitRow
	for i := range 160 {
		units = append(units, fsm.UnitRow{Code: fmt.Sprint(99100 + i), Kind: "phuong", Name: fmt.Sprint("Tân Thành ", i), Province: synthetic.ProvinceCode})
	}
	o.must(o.Hub.AddUnits(t.Context(), units))
	if page := o.open("/", nil, 200, "5/167 xã", "<summary>Chưa tham gia: 160</summary>", "<li>Phường Tân Thành 7</li>", "!xa=99107",
		`<progress value="7" max="167">`, `<progress value="5" max="167">`); len(page) > 30_000 {
		t.Errorf("got a board of %d bytes, want at most 30,000", len(page))
	}
	o.readsColumns()
	o.open("/?loc=not_joined", nil, 200, "xa=99107")
	o.open("/?q=tan+thanh+7", nil, 200, "xa=99107")
	if paper, dir := o.open("/tong-hop.pdf?ky=2026-Q2", nil, 200, "%PDF"), os.Getenv("TRAMXA_SHOTS"); dir != "" {
		o.must(os.WriteFile(filepath.Join(dir, "sum.pdf"), []byte(paper), 0o644))
	}
}

func TestSignedMonthIsNotOverdue(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 2, Persons: 50, Months: 3, Signed: 3})
	o.open("/?ky=2026-05", nil, 200, "Hạn nộp", "loc=signed", "!loc=late", "!đã hết hạn")
}

func TestBoardLeadsToQuartersAndEditions(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 2, Persons: 50, Months: 6})
	q1, q2 := report.QuarterOf(o.First), report.QuarterOf(o.Last)
	o.Sign(1, q1, q2)
	o.open("/", nil, 200, `href="/?ky=2026-Q1&amp;loc=late">quý 1/2026 (1 xã)`, `href="/?ky=2026-Q2">quý 2/2026 (1 xã)`)
	o.open("/thong-ke", nil, 200, "<b>1</b> xã quá hạn: quý 1/2026")
	o.open("/?ky=2026-Q1&loc=late", nil, 200, "Báo cáo quý 1/2026", "Hạn nộp 21/04/2026", "xa=99002", "!xa=99001", "!2025-Q4")
	o.open("/nhac", url.Values{"ky": {"2026-Q1"}}, 200, "Báo cáo quý 1/2026", "cho 1 trạm", "Đã nhắc ngày", "(ký muộn)")
	o.open("/?ky=2026", nil, 200, "Báo cáo năm 2026", "Hạn nộp 21/01/2027", "!Nhắc")
	o.open("/han-nop", nil, 200, "Quý 2/2026")
	o.open("/?ky=2025", nil, 200, "Báo cáo tháng 12/2025")
	o.open("/?ky=2026-01..2026-02", nil, 404)
	o.Sign(2, q1, q2)

	var person population.ID
	o.must(o.Hub.Register(1, func(book *register.View) error {
		return book.Persons(func(p *population.Person) bool { person = p.ID; return !p.Active() })
	}))
	o.Write(1, population.Death{Person: person, Date: o.Last.Last(), Period: o.Last})
	pages := []string{"/", "/?ky=2026-01", "/?ky=2026-Q2", "/tong-hop?ky=2026-06", "/tong-hop.csv?ky=2026-Q2"}
	for _, page := range pages {
		o.open(page, nil, 200, "Cần phát hành lại")
	}
	o.Sign(1, report.Months{From: o.Last, To: o.Last}, q2)
	for _, page := range pages {
		o.open(page, nil, 200, "!phát hành lại", "!kỳ khác")
	}
	o.open("/?ky=2026-Q2", nil, 200, "Lần 2: 10/07/2026")
}

func TestOpenDataOffersUnpublishedPeriods(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 2, Persons: 50, Months: 12, Signed: -1})
	const page = "/co-quan/du-lieu-mo"
	o.open(page, nil, 200, `<option value="2025-09"`, `<option value="2025-Q3"`)
	// An earlier release published the year.
	o.must(docstore.Write(t.Context(), o.Hub, docstore.Collection[opendata.Edition]("open-data").Set("2025", opendata.Edition{Year: 2025})))
	o.open(page, url.Values{"year": {"2025-09"}, "do": {"publish"}, "incomplete": {"1"}}, 200, "làm tròn đến 5", "Tệp này không làm tròn")
	o.open(page, nil, 200, `!<option value="2025"`, `!<option value="2025-09"`, `<option value="2025-Q3"`)
}

func (o *monthOfficer) chasesTheLate() {
	o.open("/", nil, 200, "6/8 xã", "Hạn nộp 21/07/2026", "Mất liên lạc", "!2026-06&amp;loc=late", `href="/tram/5"`)
	o.open("/han-nop", url.Values{"ngay": {"5"}, "tu": {"6/2026"}, "nghi": {"<b>Tết"}}, 422, "&lt;b&gt;Tết</textarea>", "Không đọc được ngày")
	o.open("/han-nop", nil, 200, `name="le" value="01/09/2026, 02/09/2026" checked`)
	o.open("/han-nop", url.Values{"ngay": {"5"}, "tu": {"6/2026"}, "le": {"01/09/2026, 02/09/2026"}}, 200, "Đã lưu", "09/09/2026")
	o.open("/han-nop", url.Values{"ngay": {"năm"}, "tu": {"6/2026"}}, 422, `value="năm"`)
	o.open("/han-nop", url.Values{"ngay": {"5"}, "tu": {"6/2026"}, "nghi": {"1/7/2026-2/7/2026"}}, 200, "Đã lưu", "09/07/2026")
	o.open("/?loc=late", nil, 200, "đã hết hạn", "xa=99004", "xa=99005", "xa=99006", "!xa=99001")
	o.open("/?q="+url.QueryEscape(population.PlainNameKey(o.Places[1].Name)), nil, 200, "xa=99002", "!xa=99004")
	o.open("/nhac", url.Values{"xa": {"99004"}}, 200, "cho 1 trạm", "Đã nhắc ngày 10/07/2026", "Nhắc 2 trạm")
	for path, status := range map[string]int{"/?ky=x": 404, "/?ky=1800-01": 200, "/?ky=2199-12": 200, "/da-ky/4": 404, "/da-ky/77": 404,
		"/tong-hop?ky=1800": 404, "/tong-hop?ky=2199": 200, "/tong-hop?tu=5/2026&den=1/2026": 404, "/tong-hop.pdf?xa=1": 404, "/tong-hop?diagioi=x": 404, "/tong-hop?mau=x": 404} {
		o.open(path, nil, status)
	}
}

func (o *monthOfficer) entersContacts() {
	o.open("/thong-ke", nil, 200, "<b>3</b> xã trễ hạn", `href="/?loc=call"`)
	o.open("/?loc=call", nil, 200, "/lien-he?xa=99005", "!tel:", "!xa=99001")
	o.open("/lien-he", url.Values{"ten.99004": {"Lê <b>Mai"}, "so.99004": {"0912 345 678"}, "so.99005": {"0912"}}, 422, "10 hoặc 11 chữ số", `value="0912 345 678"`)
	o.open("/lien-he", url.Values{"danh-sach": {"99004;Mai;0912345678\nXã Không Có;Lan;0912345679"}}, 422, "Xã Không Có")
	o.open("/", nil, 200, "!tel:")
	o.open("/lien-he", url.Values{"ten.99004": {"Lê <b>Mai"}, "so.99004": {"0912 345 678"}, "danh-sach": {o.Places[4].Name + "\tHồ Lan\t+84 987654321\r\n"}}, 200,
		"Đã lưu danh bạ", "Lê &lt;b&gt;Mai", `href="tel:0912345678"`, "Hồ Lan", `href="tel:&#43;84987654321"`)
	o.open("/lien-he", url.Values{"xa": {"99004"}, "ten.99004": {""}, "so.99004": {""}}, 200, "!tel:0912345678", "Hồ Lan")
	o.open("/lien-he?xa=1", nil, 404)
	o.open("/pham-vi?ky=x", nil, 404)
	o.open("/pham-vi", nil, 200, "không tính báo cáo giấy")
}

func (o *monthOfficer) looksAtDifferences() {
	o.open("/da-ky/1", nil, 200, "Mọi dòng đã ký khớp")
	var who []*population.Person
	o.must(o.Hub.Register(1, func(book *register.View) error {
		return book.Persons(func(p *population.Person) bool {
			if p.Active() {
				who = append(who, book.Person(p.ID))
			}
			return len(who) < 15
		})
	}))
	for _, p := range who {
		o.Write(1, population.Death{Person: p.ID, Date: o.Last.Last(), Period: o.Last})
	}
	o.open("/?loc=odd", nil, 200, "người chết", "dòng đã ký khác")
	o.open("/da-ky/1", nil, 200, "≠", "!"+who[0].ID.String())
	o.open("/da-ky/1/nguoi", nil, 200, who[0].ID.String(), "Dân số đầu kỳ, Chết")
	looks := 0
	o.must(staff.WalkAuditLog(o.t.Context(), o.Hub, staff.Query{Who: "lan", Persons: true, Text: who[0].ID.String()}, func(string, staff.Entry) bool { looks++; return true }))
	if looks != 1 {
		o.t.Errorf("%d looks are recorded", looks)
	}
}

func (o *monthOfficer) importsRoots() {
	upload := func(name string, status int, texts ...string) string {
		o.t.Helper()
		data, err := os.ReadFile("../../appliance/exchange/signers/testdata/" + name)
		o.must(err)
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		file, err := form.CreateFormFile("tep", name)
		o.must(err)
		_, err = file.Write(data)
		o.must(errors.Join(err, form.Close()))
		r, err := o.client.Post(o.site+"/goc-ky-so", form.FormDataContentType(), &body)
		o.must(err)
		return o.check("/goc-ky-so", r, status, texts...)
	}
	upload("pss.pdf", 422, "Không đọc được chứng thư", "Chưa nhập chứng thư gốc nào")
	upload("signer.pem", 422, "chứng thư của một người ký")
	_, rest, _ := strings.Cut(upload("chain.p7b", 200, "Đã lưu", "Gốc thử nghiệm", "Nhà cung cấp thử nghiệm"), `name="dau" value="`)
	o.open("/goc-ky-so/bo", url.Values{"dau": {rest[:64]}}, 200, "!Gốc thử nghiệm", "Nhà cung cấp thử nghiệm")
}

func (o *monthOfficer) previewsASplit() {
	upload := func(list string, status int, texts ...string) {
		o.t.Helper()
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for name, value := range map[string]string{"viec": "split", "tu": "99001", "den": "99002", "ngay": "01/06/2026"} {
			o.must(form.WriteField(name, value))
		}
		file, err := form.CreateFormFile("tep", "ho.csv")
		o.must(err)
		_, err = io.WriteString(file, list)
		o.must(errors.Join(err, form.Close()))
		r, err := o.client.Post(o.site+"/dia-gioi", form.FormDataContentType(), &body)
		o.must(err)
		o.check("/dia-gioi", r, status, texts...)
	}
	upload("Địa bàn,Hộ số,Chủ hộ\n1,1,An\n1,2,Bình\n", 200, "3 dòng, trong đó 2 dòng", "cột không dùng: C “Chủ hộ”", "0 địa bàn chuyển toàn bộ và 2 hộ", ">1-1\n1-2</textarea>", "Chưa ghi thay đổi nào")
	upload("1,2\n1,3\n", 422, "Không rõ các số ở dòng 1; 2", `!name="ghi"`)
	upload("%PDF-1.4", 422, "không phải là bảng tính")
}

func (o *monthOfficer) entersAMerger() {
	f := url.Values{"viec": {"merge"}, "tu": {"99002", "", "99004 " + o.Places[3].Title()}, "den": {"99050 Phường <Mới>"}, "ngay": {"31/02/2026"}}
	o.open("/dia-gioi", f, 422, "Phường &lt;Mới&gt;", "Không đọc được ngày")
	f.Set("ngay", "01/06/2026")
	f.Set("ghi", regexp.MustCompile(`name="ghi" value="(\w+)"`).FindStringSubmatch(o.open("/dia-gioi", f, 200, "Chưa ghi thay đổi nào"))[1])
	o.open("/dia-gioi", f, 200, "Đã lưu", "7 xã, phường hôm nay")
	o.open("/dia-gioi", url.Values{"huy": f["ghi"]}, 200, "8 xã, phường hôm nay")
	o.open("/dia-gioi", f, 200, "Đã lưu")
	o.open("/tong-hop?ky=2026-Q2", nil, 200, "5/7 xã", "Trước 01/06/2026", "!<Mới>")
	o.open("/tong-hop?ky=2026-Q2&diagioi=2026-05-31", nil, 200, "6/8 xã")
	o.open("/tong-hop?ky=2026-05&xa=99002", nil, 200, `"prev" href="/tong-hop?ky=2026-04&amp;xa=99002"`, `"next" href="/tong-hop?ky=2026-06"`,
		`href="/tong-hop?ky=2026-Q1&amp;xa=99002"`, "!ky=2026-Q2&amp;xa=99002")
	o.open("/tong-hop?ky=2026-06&xa=99050", nil, 200, `"prev" href="/tong-hop?ky=2026-05"`, `"next" href="/tong-hop?ky=2026-07&amp;xa=99050"`)

	// A contact can be entered for a commune that has ended, and for one that is newer than the due month.
	o.open("/?ky=2026-05", nil, 200, "/lien-he?xa=99002&amp;ky=2026-05")
	o.open("/lien-he?xa=99002&ky=2026-05", nil, 200, `name="ky" value="2026-05"`)
	o.open("/lien-he", url.Values{"xa": {"99002"}, "ky": {"2026-05"}, "so.99002": {"0912000002"}}, 200, "Đã lưu danh bạ")
	f = url.Values{"viec": {"merge"}, "tu": {"99007", "99008"}, "den": {"99051 Xã Hợp"}, "ngay": {"05/07/2026"}}
	f.Set("ghi", regexp.MustCompile(`name="ghi" value="(\w+)"`).FindStringSubmatch(o.open("/dia-gioi", f, 200))[1])
	o.open("/dia-gioi", f, 200, "Đã lưu")
	o.open("/lien-he", nil, 200, "so.99051", "so.99007")
	o.open("/lien-he", url.Values{"xa": {"99051"}, "so.99051": {"0912000051"}}, 200, "Đã lưu danh bạ")
	o.open("/dia-gioi", url.Values{"huy": f["ghi"]}, 200, "7 xã, phường hôm nay")
}

func (o *monthOfficer) takesFiles() {
	const ask = "?tu=2/2026&den=6/2026&mau=03-DSX&xa=99001&xa=99050"
	o.open("/tong-hop.csv"+ask, nil, 200, "Biểu 03-DSX, từ 01/02/2026 đến 30/06/2026", "1/2 xã", "tạm tính: Phường <Mới>")
	book, err := tablereader.Read(strings.NewReader(o.open("/tong-hop.xlsx"+ask, nil, 200)))
	o.must(err)
	text := ""
	for row := range book.Sheets[0].Rows() {
		text += fmt.Sprintln(row.Cells)
	}
	if !strings.Contains(text, "99050 Phường <Mới> (chưa đủ)") || !strings.Contains(text, "1/2 xã") {
		o.t.Error(text)
	}
}

// readsColumns compares the sheets of the page with the columns of the workbook.
func (o *monthOfficer) readsColumns() {
	const ask, sheets = "?ky=2026-Q2", 17
	book, err := tablereader.Read(strings.NewReader(o.open("/tong-hop.xlsx"+ask, nil, 200)))
	o.must(err)
	var table [][]tablereader.Cell
	for row := range book.Sheets[0].Rows() {
		table = append(table, slices.Clone(row.Cells))
	}
	rows, cells, communes := regexp.MustCompile(`<th scope="row">.*`), regexp.MustCompile(`<td>([^<]*)`), 0
	for sheet := range sheets {
		width := 0
		for i, row := range rows.FindAllString(o.open(fmt.Sprint("/tong-hop", ask, "&cot=", sheet+1), nil, 200, "161–167"), -1) {
			for n, cell := range cells.FindAllStringSubmatch(row, -1) {
				column, want := 4+communes+n, ""
				width = n
				if n == 0 {
					column = 3
				}
				if column < len(table[1+i]) {
					want = table[1+i][column].Text
				}
				if got := strings.NewReplacer(".", "", "–", "").Replace(cell[1]); got != want {
					o.t.Errorf("sheet %d, row %d, %s: got %q, want %q", sheet+1, i, table[0][column].Text, got, want)
				}
			}
		}
		communes += width
	}
	if communes != 167 {
		o.t.Errorf("got %d columns, want 167", communes)
	}
	o.open("/tong-hop"+ask+"&cot=99", nil, 200, `aria-current="true">161–167`)
}

func (o *monthOfficer) takesPictures(dir string) {
	o.must(o.Hub.Fence(o.t.Context(), 6, 1))
	h := browsertest.Start(o.t, browsertest.Options{}).Open(o.site + "/dang-nhap")
	h.WaitPage("/dang-nhap", "#login")
	h.Eval(fmt.Sprintf(`login.value = "lan"; password.value = %q; login.form.submit(); ""`, monthPassword))
	h.WaitPage("/", "table.due")
	for name, path := range map[string]string{"due": "/", "quarter": "/?ky=2026-Q2", "sum": "/tong-hop?ky=2026-06", "columns": "/tong-hop?ky=2026-06&cot=1", "borders": "/dia-gioi", "deadline": "/han-nop", "contacts": "/lien-he", "coverage": "/pham-vi", "roots": "/goc-ky-so", "beside": "/da-ky/1/nguoi"} {
		h.Go(o.site + path)
		h.WaitLoaded()
		h.CheckAccessibility(name)
		for width, height := range map[int]int{1366: 768, 360: 740} {
			h.SetViewport(width, height)
			h.Screenshot(filepath.Join(dir, fmt.Sprintf("hub-%s-%d.png", name, width)))
		}
	}
}
