package askpages_test

import (
	"bytes"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/savedquery"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

const chairman = "subject=persons&sex=female&age=15-49&daughters=2&hamlet=Th%C3%B4n+3"

// newStation returns a station with six couples, of which only Hoa and Lan answer the chairman's question.
// The collaborator "ctv" has the area of Thôn 2, and "moi" has none.
func newStation(t *testing.T) *pagetest.Station {
	w := pagetest.New(t, pagetest.WithDocuments, func(_ *pagetest.Station, o *stationpages.Options) {
		dir, err := cryptfile.Open(t.TempDir(), make([]byte, 32), nil)
		if err != nil {
			t.Fatal(err)
		}
		o.Questions = savedquery.NewStore(dir, func() savedquery.List {
			return savedquery.List{{Name: "Tỉnh hỏi nam giới", Query: "sex=male"}, {Name: "Câu của bản sau", Query: "version=99"}}
		})
	}).WithUsers()
	opened := pagetest.Day(2027, 1, 1)
	for _, n := range []uint32{2, 3} {
		w.MustRecord(1, population.AreaDefined{Number: n, Unit: 23764, Hamlet: fmt.Sprint("Thôn ", n), Date: opened})
		w.MustRecord(1, population.SettingChanged{Name: coverage.MethodsSetting(w.AreaID(n)), Value: "yes"}) // nobody used a method at the opening
	}
	w.MustRecord(1, population.UserCreated{Login: "ctv", Name: "Siu Blin", Role: population.RoleCollaborator, Areas: []population.ID{w.AreaID(2)}})
	w.MustRecord(1, population.UserCreated{Login: "moi", Name: "Siu Mới", Role: population.RoleCollaborator})
	for i, c := range []struct {
		wife            string
		area            uint32
		born            int
		sons, daughters uint8
		method          population.Code
	}{
		{"Trần Thị Hoa", 3, 1990, 0, 2, 1}, {"Lê Thị Lan", 3, 1985, 1, 2, 0}, {"Phạm Thị Cúc", 3, 1992, 1, 1, 1},
		{"Đỗ Thị Mận", 3, 1960, 0, 2, 0}, {"Vũ Thị Đào", 2, 1990, 0, 2, 1}, {"Hồ Thị Sen", 2, 1995, 2, 0, 0},
	} {
		wife := w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(c.area), Number: population.HouseholdNumber{Number: uint32(i + 1)},
			Date: opened, Address: "=Xóm <trên>", Members: []population.Member{
				appliancetest.Member("Chồng "+c.wife, population.RelHead, population.Male, pagetest.Day(c.born-2, 5, 2), population.Married),
				appliancetest.Member(c.wife, population.RelSpouse, population.Female, pagetest.Day(c.born, 6, 3), population.Married),
			}}).IDs[2]
		w.RecordConfirmed(population.ChildrenReported{Person: wife, Date: opened, Total: c.sons + c.daughters, Sons: c.sons, Daughters: c.daughters})
		if c.method != 0 {
			w.RecordConfirmed(population.ContraceptionStarted{Person: wife, Date: pagetest.Day(2027, 2, 1), Method: c.method, How: 1})
		}
	}
	return w
}

var (
	anchorRE = regexp.MustCompile(`<a [^>]*?href="(/hoi[^"]*)"[^>]*>(.*?)</a>`)
	tagRE    = regexp.MustCompile(`<[^>]*>`)
	totalRE  = regexp.MustCompile(`class="huge"[^>]*>([^<]*)`)
	personRE = regexp.MustCompile(`<td class="lead"[^>]*><a href="/nguoi/[^>]*>([^<]*)`)
	gridRE   = regexp.MustCompile(`(?s)<table class="query-grid">.*</table>`)
	keyRE    = regexp.MustCompile(`[> ]ask(list)?\.\w+|\{[a-z]+\}|NaN`)
)

// click follows the first link with the given text. If a panel is open, the link must be in it.
func click(t *testing.T, b *pagetest.Browser, page pagetest.Response, texts ...string) pagetest.Response {
	t.Helper()
	for _, text := range texts {
		links := anchorRE.FindAllStringSubmatch(page.Body[max(0, strings.Index(page.Body, `class="panel"`)):], -1)
		i := slices.IndexFunc(links, func(m []string) bool { return html.UnescapeString(tagRE.ReplaceAllString(m[2], "")) == text })
		if i < 0 {
			t.Fatalf("%s has no link %q", page.Path, text)
		}
		page = b.Get(html.UnescapeString(links[i][1])).Is(http.StatusOK)
	}
	return page
}

func wantTotal(t *testing.T, page pagetest.Response, want string) {
	t.Helper()
	if m := totalRE.FindStringSubmatch(page.Is(http.StatusOK).Body); m == nil || m[1] != want {
		t.Errorf("%s: the total is %q, want %s", page.Path, m, want)
	}
}

func names(page pagetest.Response) (list []string) {
	for _, m := range personRE.FindAllStringSubmatch(page.Body, -1) {
		list = append(list, m[1])
	}
	return list
}

func wantNames(t *testing.T, page pagetest.Response, want ...string) {
	t.Helper()
	if got := names(page.Is(http.StatusOK)); !slices.Equal(got, want) {
		t.Errorf("%s lists %q, want %q", page.Path, got, want)
	}
}

func TestAsk(t *testing.T) {
	w := newStation(t)
	b := w.Login("nam")
	wantLog := func(t *testing.T, want ...string) {
		t.Helper()
		var got []string
		for _, line := range w.AccessLog {
			if !strings.HasPrefix(line, "question") { // checked on the head's page
				got = append(got, strings.Fields(line)[0])
			}
		}
		w.AccessLog = nil
		if !slices.Equal(got, want) {
			t.Errorf("access log: %q, want %q", got, want)
		}
	}

	t.Run("links lead to the chairman's list", func(t *testing.T) {
		page := click(t, b, b.Get("/"), "Số liệu", "Giới tính", "Nữ", "Tuổi", "15–49", "Số con gái", "2", "Thôn, tổ dân phố", "Thôn 3")
		wantTotal(t, page.MustContain("phụ nữ từ 15 đến 49 tuổi", "2 con gái", "Thôn 3"), "2")
		w.AccessLog = nil
		list := click(t, b, page, "Xem danh sách")
		wantNames(t, list, "Trần Thị Hoa", "Lê Thị Lan")
		wantLog(t, "query:age,daughters,hamlet,sex", "list")
		wantNames(t, b.Get("/hoi/danh-sach?"+chairman+"&xep=-name"), "Lê Thị Lan", "Trần Thị Hoa")
	})

	t.Run("a book without pregnancies and checks has work lists", func(t *testing.T) {
		wantTotal(t, click(t, b, b.Get("/hoi"), "Phụ nữ có chồng, từ hai con, chưa dùng biện pháp tránh thai"), "2") // Lan and Sen
		wantTotal(t, click(t, b, b.Get("/hoi"), "Người cao tuổi chưa ghi khám sức khỏe trong năm"), "2")
		page := b.Get("/hoi?age=60-&elderly-check=no").MustContain(`<b class="verdict">Chưa xác định được</b>: 2 người`)
		wantNames(t, click(t, b, page, "Xem 2 người chưa rõ"), "Chồng Đ. T. M.", "Đỗ T. M.")
		b.Get("/hoi/danh-sach?age=60-&elderly-check=no").MustContain("Chưa xác định được: 2 người", "Xem 2 người chưa rõ")
	})

	t.Run("forms", func(t *testing.T) {
		wantTotal(t, b.Get("/hoi?sex=female&sua=age&dat=1&tu=36&den="), "4")
		wantTotal(t, b.Get("/hoi?sex=female&sua=age&dat=1&tu=&den=35"), "2")
		wantTotal(t, b.Get("/hoi?age=15-49&sua=age&dat=1&tu=&den="), "12")
		wantTotal(t, b.Get("/hoi?sex=female&sua=birth-year&dat=1&chon=1960,+1990"), "3")
		wantTotal(t, b.Get("/hoi?birth-year=1960,1990&sua=birth-year&dat=1&chon="), "12")
		b.Get("/hoi?birth-year=1960,1990&sua=birth-year").MustContain(`name="chon" value="1960, 1990"`)
		wantTotal(t, b.Get("/hoi?sua=hamlet&dat=1&chon=Thôn+2&chon=Thôn+3"), "12")
		wantTotal(t, b.Get("/hoi?sua=thoi-gian&dat=1&den=02/2027"), "12")
		if page := b.Get("/hoi?sua=thoi-gian&dat=1&den=2020").Is(http.StatusOK); totalRE.MatchString(page.Body) {
			t.Error("a year before the book opened has a count")
		}
		for _, bad := range []string{"sua=age&dat=1&tu=50&den=15", "age=abc", "when=2099", "hamlet=Không+có", "khong-co=1", "rows=sex&columns=sex", "sua=khong-co&dat=1&chon=1"} {
			b.Get("/hoi?"+bad).Is(http.StatusUnprocessableEntity).MustContain(`role="alert"`, "Chỉ tính")
		}
	})

	t.Run("every cell opens its persons", func(t *testing.T) {
		for _, q := range []string{"rows=hamlet&columns=sex", "rows=daughters&rows=hamlet&sex=female", "subject=households&rows=hamlet", "subject=events&rows=month&columns=event"} {
			cells := anchorRE.FindAllStringSubmatch(gridRE.FindString(b.Get("/hoi?"+q).Is(http.StatusOK).Body), -1)
			if len(cells) < 3 {
				t.Errorf("%s has %d links", q, len(cells))
			}
			for _, m := range cells {
				if got := names(b.Get(html.UnescapeString(m[1])).Is(http.StatusOK)); fmt.Sprint(len(got)) != m[2] {
					t.Errorf("%s lists %d, but its cell says %s", m[1], len(got), m[2])
				}
			}
		}
		b.Get("/hoi?rows=hamlet&columns=sex&ty-le=column").MustContain("66,7%", "33,3%", "tổng số của từng cột")
	})

	t.Run("every panel and view renders", func(t *testing.T) {
		var paths []string
		for _, s := range query.Subjects {
			for _, open := range []string{"thoi-gian", "dieu-kien", "nhom-0", "nhom-9", "age", "ethnicity", "area", "event", "month"} {
				paths = append(paths, "/hoi?subject="+string(s)+"&sua="+open)
			}
		}
		for _, c := range query.Common(false) {
			for _, view := range []string{"", "&xem=bieu-do&ty-le=row", "&xem=ban-do&ty-le=total"} {
				paths = append(paths, "/hoi?"+c.Question.Encode()+view)
			}
		}
		for i, path := range append(paths, "/hoi?columns=sex&xem=bieu-do", "/hoi/da-luu?", "/hoi/danh-sach?subject=households") {
			page := b.Get(path + "&lang=" + []string{"en", "vi"}[i%2]).Is(http.StatusOK)
			if bad := keyRE.FindString(page.Body); bad != "" {
				t.Errorf("%s shows %q", path, bad)
			}
		}
		pagetest.CheckPage(t, b.Get("/hoi?lang=vi"), "vi")
	})

	t.Run("roles", func(t *testing.T) {
		son := appliancetest.Member("Bé Tí", population.RelChild, population.Male, pagetest.Day(2027, 3, 1), population.NeverMarried)
		home := w.OpenHousehold(9, appliancetest.Member("Ông Tí", population.RelHead, population.Male, pagetest.Day(1990, 3, 1), population.Married))[0]
		w.RecordConfirmed(population.Birth{Household: home, Order: 1, Place: 1, Child: son})
		auditor, collaborator := w.Login("kiem"), w.Login("ctv")
		w.AccessLog = nil
		for _, q := range []string{"method=1", "Biện+pháp+tránh+thai=any", "rows=method", "columns=pregnant", "newborn-screening=yes", "subject=events&event=pregnancy"} {
			for _, path := range []string{"/hoi?", "/hoi?tep=xlsx&", "/hoi/danh-sach?"} {
				auditor.Get(path + q).Is(http.StatusForbidden)
			}
		}
		auditor.Get("/hoi/danh-sach?cot=method").Is(http.StatusForbidden)
		auditor.Get("/hoi/danh-sach?subject=events").Is(http.StatusForbidden)
		auditor.Post("/hoi/danh-sach?cot=method", url.Values{"kieu": {"xlsx"}, "muc-dich": {"work"}}).Is(http.StatusForbidden)
		wantLog(t)
		wantTotal(t, auditor.Get("/hoi?subject=events"), "1") // without the three methods
		wantTotal(t, b.Get("/hoi?subject=events"), "4")
		for _, path := range []string{"/hoi", "/hoi?sua=dieu-kien", "/hoi?sua=nhom-0", "/hoi?sua=method", "/hoi?subject=events&sua=event", "/hoi/danh-sach"} {
			if strings.Contains(auditor.Get(path).Is(http.StatusOK).Body, "tránh thai") {
				t.Errorf("%s offers methods to an auditor", path)
			}
		}

		wantTotal(t, collaborator.Get("/hoi"), "4")
		wantNames(t, collaborator.Get("/hoi/danh-sach?sex=female"), "Vũ Thị Đào", "Hồ Thị Sen")
		wantNames(t, collaborator.Get("/hoi/danh-sach?method=any"), "Vũ T. Đ.")
		if page := collaborator.Get("/hoi/danh-sach?" + chairman); names(page) != nil {
			t.Errorf("a collaborator sees another hamlet: %q", names(page))
		}
		collaborator.Post("/hoi/danh-sach?method=any", url.Values{"kieu": {"xlsx"}, "muc-dich": {"work"}}).Is(http.StatusForbidden)
		if page := w.Login("moi").Get("/hoi/danh-sach"); names(page) != nil {
			t.Errorf("a collaborator without areas sees %q", names(page))
		}
		w.Login("tho").Get("/hoi").Is(http.StatusForbidden)
	})

	t.Run("the access log names filters, groups and columns", func(t *testing.T) {
		w.AccessLog = nil
		wantTotal(t, b.Get("/hoi?method=any&rows=ethnicity"), "3")
		wantLog(t, "query:ethnicity,method", "health")
		wantNames(t, b.Get("/hoi/danh-sach?"+chairman+"&cot=method"), "Trần T. H.", "Lê T. L.")
		wantLog(t, "query:age,daughters,hamlet", "query:method,sex", "health", "list", "health:list", "health:list")
		b.Post("/hoi/danh-sach?cot=method", url.Values{"kieu": {"xlsx"}, "muc-dich": {"office"}}).Is(http.StatusForbidden)
		file := b.Post("/hoi/danh-sach?cot=method", url.Values{"kieu": {"xlsx"}, "muc-dich": {"work"}}).Is(http.StatusOK)
		wantLog(t, append([]string{"query:method", "health", "export:query:work"}, slices.Repeat([]string{"health:export"}, 14)...)...)
		if !bytes.HasPrefix([]byte(file.Body), []byte("PK")) {
			t.Errorf("not a workbook: %.20q", file.Body)
		}
		b.Get("/hoi?rows=age:1&columns=birth-year&xem=bieu-do&tep=pdf").MustBePDF()
		wantLog(t, "query:age,birth-year", "export:query")
	})

	t.Run("the head reads who asked what", func(t *testing.T) {
		b.Get("/hoi/nhat-ky").Is(http.StatusForbidden)
		w.Login("huong").Get("/hoi/nhat-ky").Is(http.StatusOK).MustContain("Siu Blin", "Tải danh sách: Công việc dân số của trạm",
			"phụ nữ từ 15 đến 49 tuổi, có 2 con gái, ở Thôn 3", "Giới tính; Tuổi; Số con gái; Thôn, tổ dân phố; Biện pháp tránh thai; Họ và tên")
	})

	t.Run("saved questions", func(t *testing.T) {
		post := func(b *pagetest.Browser, action, name string, more ...string) pagetest.Response {
			form := url.Values{"viec": {action}, "ten": {name}}
			for pair := range slices.Chunk(more, 2) {
				form.Set(pair[0], pair[1])
			}
			return b.Post("/hoi/da-luu", form)
		}
		const name = "Mới dùng <BPTT>"
		page := post(b, "luu", name, "cau-hoi", "subject=events&event=method-start&when=last-month")
		wantTotal(t, page.MustContain("Đã lưu câu hỏi", html.EscapeString(name)), "3")
		post(b, "luu", name, "cau-hoi", "sex=male").Is(http.StatusUnprocessableEntity).MustContain("Hãy chọn tên khác")
		post(b, "luu", " ", "cau-hoi", "sex=male").Is(http.StatusUnprocessableEntity)
		post(b, "luu", "Thôn bên", "cau-hoi", "hamlet=3")
		post(b, "luu", "Thôn nhà", "cau-hoi", "hamlet=2")
		b.Get("/hoi/da-luu").MustContain("Thôn bên", "ở Thôn 3")
		collaborator := w.Login("ctv")
		for _, path := range []string{"/hoi", "/hoi/da-luu"} {
			if strings.Contains(collaborator.Get(path).MustContain("Thôn nhà").Body, "Thôn bên") {
				t.Errorf("%s offers a collaborator another hamlet", path)
			}
		}
		collaborator.Get("/hoi?hamlet=3").MustContain("địa bàn được giao cho bạn")
		auditor := w.Login("kiem")
		post(auditor, "luu", "a", "cau-hoi", "sex=male").Is(http.StatusForbidden)
		if strings.Contains(auditor.Get("/hoi/da-luu").Body, "BPTT&gt;") {
			t.Error("an auditor is offered a saved health question")
		}
		post(b, "xoa", "Tỉnh hỏi nam giới").Is(http.StatusForbidden)
		library := post(b, "doi-ten", name, "ten-moi", "Tháng trước").MustContain("Cần cập nhật phần mềm")
		wantTotal(t, click(t, b, library, "Tỉnh hỏi nam giới").MustContain("Tỉnh gửi"), "8")

		w.ClockOffset.Store(int64(pagetest.Start.AddDate(0, 1, 0).Sub(pagetest.Start)))
		click(t, b, library, "Tháng trước").MustContain("trong tháng 03/2027")
		if strings.Contains(post(b, "xoa", "Tháng trước").Is(http.StatusOK).Body, ">Tháng trước<") {
			t.Error("the deleted question is still listed")
		}
	})
}

func TestDashboardConcerns(t *testing.T) {
	w := newStation(t)
	home := w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(2), Number: population.HouseholdNumber{Number: 9},
		Date: pagetest.Day(2027, 1, 1), Members: []population.Member{
			appliancetest.Member("Ksor Nay", population.RelHead, population.Male, population.Date{}, population.Married),
		}}).IDs[0]
	for i, sex := range []population.Sex{population.Male, population.Male, population.Female} {
		child := appliancetest.Member("Bé "+[]string{"An", "Bình", "Chi"}[i], population.RelChild, sex, pagetest.Day(2027, 2, 1), population.NeverMarried)
		w.RecordConfirmed(population.Birth{Household: home, Order: 1, Place: 1, Child: child})
	}
	b := w.Login("nam")
	page := b.Get("/thong-ke?ky=2027-Q1").Is(http.StatusOK)
	if strings.Contains(page.Body, "cao hơn mục tiêu") {
		t.Error("a concern shows the sex ratio of three births")
	}
	link := regexp.MustCompile(`href="(/hoi/danh-sach\?age=unknown[^"]*)"`).FindStringSubmatch(page.Body)
	if link == nil {
		t.Fatalf("no concern links to the persons without a birth date: %s", regexp.MustCompile(`<section class="concerns.*`).FindString(page.Body))
	}
	wantNames(t, b.Get(html.UnescapeString(link[1])), "Ksor Nay")
}

func TestListShowsMother(t *testing.T) {
	w := newStation(t)
	child := func(name string, mother population.ID) population.Member {
		m := appliancetest.Member(name, population.RelChild, population.Male, pagetest.Day(2027, 3, 1), population.NeverMarried)
		m.Mother = mother
		return m
	}
	elsewhere := w.AddFamily()[2]
	home := w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(2), Number: population.HouseholdNumber{Number: 20}, Date: pagetest.Day(2027, 1, 1),
		Members: []population.Member{
			appliancetest.Member("Ksor Bơn", population.RelHead, population.Male, pagetest.Day(1995, 3, 1), population.Married),
			appliancetest.Member("Siu Hiên", population.RelSpouse, population.Female, pagetest.Day(1997, 3, 1), population.Married),
			appliancetest.Member("Siu Một", population.RelChild, population.Male, pagetest.Day(2025, 3, 1), population.NeverMarried),
		}}).IDs[0]
	w.RecordConfirmed(population.Birth{Household: home, Order: 1, Child: child("Bé Hai", 0), MotherName: "Rơ Châm Nga"})
	w.RecordConfirmed(population.Birth{Household: home, Order: 2, Child: child("Bé Ba", elsewhere)})

	const list = "/hoi/danh-sach?age=0-4&cot=mother"
	w.Login("nam").Get(list).Is(http.StatusOK).MustContain("Họ tên mẹ", "Siu Hiên", "Rơ Châm Nga", "Trần Thị Bình")
	if page := w.Login("ctv").Get(list).Is(http.StatusOK).MustContain("Bé Ba", "Siu Hiên"); strings.Contains(page.Body, "Bình") {
		t.Error("got a mother from outside the collaborator's areas, want none")
	}
	page := w.Login("nam").Get(list + "&newborn-screening=no,unknown").Is(http.StatusOK)
	if name := regexp.MustCompile(`Siu Hiên|Rơ Châm Nga|Trần Thị Bình`).FindString(page.Body); name != "" || len(names(page)) != 3 {
		t.Errorf("health list: got %d rows and the full name %q, want 3 and none", len(names(page)), name)
	}
}

func TestFilterByWords(t *testing.T) {
	w := newStation(t)
	b := w.Login("nam")
	click(t, b, b.Get("/hoi"), "Khác…", "Địa chỉ").MustContain("Có các chữ này", `name="chon"`)
	wantTotal(t, b.Get("/hoi?sua=name-has&dat=1&chon=thi+hoa"), "2")
	b.Get("/hoi?sua=address-has&dat=1&chon=xóm+<trên>").MustContain("xóm &lt;trên&gt;")
	list := b.Get("/hoi/danh-sach?address-has=xom+tren&sex=female&name-has=dao")
	wantNames(t, list, "Vũ Thị Đào")
	list.MustContain("=Xóm &lt;trên&gt;")
	wantTotal(t, w.Login("ctv").Get("/hoi?name-has=thi+hoa"), "0")
}
