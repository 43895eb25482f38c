//go:build e2e

package dashboard_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/csv"
	"html"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"tramxa/appliance/auth"
	"tramxa/appliance/journal"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/appliance/synthetic"
	"tramxa/localui/hubpages"
	"tramxa/replication/docstore"
	"tramxa/replication/nation"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// summaries is a submissions.Store in memory, by province.
type summaries map[string][]summary.Signed

func (s summaries) Index(_ context.Context, province string, totals bool) (list []summary.Entry, _ error) {
	for _, signed := range s[province] {
		if (signed.Station == 0) == totals {
			list = append(list, signed.Entry)
		}
	}
	return list, nil
}

func (s summaries) Load(_ context.Context, province string, keys []summary.Key) (list [][]byte, _ error) {
	data := make(map[summary.Key][]byte)
	for _, signed := range s[province] {
		data[signed.Key] = signed.Data
	}
	for _, k := range keys {
		list = append(list, data[k])
	}
	return list, nil
}

func summariesOf(t testing.TB, w *provincetest.Fixture, code string) []summary.Signed {
	return must(submissions.NewPublisher(w.Hub).Changed(t.Context(), code, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), nil))
}

// newTier serves the pages of a district or the nation, and creates and logs in the first user.
func newTier(t *testing.T, w *provincetest.Fixture, level coverage.Level, place string, scopes func() []submissions.Scope) fixture {
	store := must(docstore.OpenFile(filepath.Join(t.TempDir(), "documents")))
	t.Cleanup(func() { must(0, store.Close()) })
	a := must(auth.Open(auth.Options{File: filepath.Join(t.TempDir(), "accounts")}))
	tier := must(hubpages.NewTier(hubpages.TierOptions{Level: level, Store: store, Auth: a, Staff: staff.NewStandalone(store, a, w.Now), Place: place, Now: w.Now, Practice: true,
		Scopes: func(context.Context) ([]submissions.Scope, error) { return scopes(), nil }}))
	server := httptest.NewServer(tier.Handler())
	t.Cleanup(server.Close)
	o := fixture{Fixture: w, client: &http.Client{Jar: must(cookiejar.New(nil))}, url: server.URL}
	answered(t, must(o.client.PostForm(o.url+"/bat-dau", url.Values{"name": {"Lan"}, "login": {"lan"}, "password": {password}, "again": {password}})), http.StatusOK)
	o.logIn(t, "lan")
	return o
}

// persons returns the population that the generator has counted.
func persons(provinces ...*provincetest.Fixture) string {
	n := 0
	for _, w := range provinces {
		for _, p := range w.Places {
			n += p.Persons
		}
	}
	return report.FormatNumber(n)
}

var (
	links   = regexp.MustCompile(`<(?:a[^>]* href|form[^>]* action)="(/[^"#]*)`)
	markup  = regexp.MustCompile(`<[^>]*>`)
	scopes  = regexp.MustCompile(`(?s)<details [^>]*id="chon-don-vi".*?</details>`)
	figured = []string{"/", "/tong-hop", "/pham-vi", "/thong-ke", "/thong-ke/bieu-do", "/thong-ke/bang", "/thong-ke/xep-hang", "/ban-do", "/du-bao", "/nien-giam"}
)

// crawl opens the pages of a scope in both languages, and one link of each kind on them. No link may be dead
// or leave the scope unasked, and no page may match wrong.
func (o fixture) crawl(t *testing.T, scope string, wrong *regexp.Regexp) {
	seen := map[string]bool{"/dang-xuat": true, "/nguoi-dung/sua": true, "/nguoi-dung/dat-lai": true}
	for _, lang := range []string{"en", "vi"} {
		for _, page := range figured {
			body := scopes.ReplaceAllString(o.get(t, page+"?lang="+lang+"&don-vi="+scope), "")
			if word := wrong.FindString(html.UnescapeString(markup.ReplaceAllString(body, " "))); word != "" {
				t.Errorf("%s of %q in %s says %q", page, scope, lang, word)
			}
			_, main, _ := strings.Cut(body, "<main")
			for _, m := range links.FindAllStringSubmatch(main, -1) {
				href := html.UnescapeString(m[1])
				path, query, _ := strings.Cut(href, "?")
				if scope != "" && query != "" && !strings.Contains(query, "don-vi=") {
					t.Errorf("%s of %q links to %s", page, scope, href)
				}
				if kind := path + must(url.ParseQuery(query)).Get("tep"); !seen[kind] {
					seen[kind] = true
					o.get(t, href)
				}
			}
		}
	}
}

// pdfText returns the text of a PDF on one line, or skips the test.
func pdfText(t *testing.T, file string) string {
	reader := exec.Command("pdftotext", "-", "-")
	if reader.Err != nil {
		t.Skip("skipped: pdftotext (poppler-utils) reads the PDF")
	}
	reader.Stdin = strings.NewReader(file)
	return strings.Join(strings.Fields(string(must(reader.Output()))), " ")
}

func TestTiers(t *testing.T) {
	first := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 3, Persons: 300, Months: 19, Signed: 2, Punctual: true})
	second := provincetest.New(t, synthetic.ProvinceOptions{Seed: 2, Communes: 2, Persons: 200, Months: 19, Signed: -1, Punctual: true})
	archive := submissions.NewArchive(summaries{"": summariesOf(t, first, ""), "52": summariesOf(t, first, "52"), "66": summariesOf(t, second, "66")}, first.Now)
	month := "ky=" + first.Last.String()

	t.Run("district", func(t *testing.T) {
		d := submissions.District{Name: "Ia Grai"}
		for i, p := range first.Places {
			head, _ := first.Stations[i].Head(journal.LaneRegister)
			if i == 1 {
				head = 1
			}
			d.Stations = append(d.Stations, submissions.DistrictStation{Station: journal.Station(p.Station), Name: p.Name,
				Commune: borders.Unit{Code: p.Code(), Kind: p.Kind, Name: p.Name}, Contact: first.Now(), Confirmed: head})
		}
		o := newTier(t, first, coverage.District, "Khu vực Ia Grai", func() []submissions.Scope {
			return []submissions.Scope{{Name: d.Name, Level: coverage.District, Source: archive.District(d)}}
		})
		answered(t, o.upload(geo.SyntheticMap([]string{"99001", "99002", "99003"})), http.StatusOK, "của 3 xã")
		o.crawl(t, "", regexp.MustCompile(`(?i)toàn tỉnh|dân số của xã|của tỉnh|cả tỉnh|whole province|All of [^d]|cụm|cluster|\bhub\b`))
		unconfirmed := "Tỉnh chưa xác nhận số liệu của: " + first.Places[1].Title() + "."
		said := []string{"Toàn khu vực Ia Grai", unconfirmed, "giữa các xã trong khu vực"}
		o.get(t, "/tong-hop?"+month, append(said, ">"+persons(first)+"<")...)
		o.get(t, "/thong-ke?"+month, append(said, "<b>"+persons(first)+"</b>")...)
		if n := strings.Count(o.get(t, "/?"+month, "3/3 xã, phường đủ số liệu"), ">tỉnh chưa xác nhận<"); n != 1 {
			t.Errorf("the board marks %d communes as unconfirmed, want 1", n)
		}
		holds(t, workbook(t, o.get(t, "/tong-hop.xlsx?"+month)), append(said, first.Places[1].Title()+" (tỉnh chưa xác nhận)")...)
		o.get(t, "/nhat-ky", "Nhập ranh giới", "lan")
		for _, page := range []string{"/nhac", "/lien-he", "/hoi", "/trang-thai", "/thong-ke/chuyen-sau", "/da-ky/1", "/co-quan/du-lieu-mo"} {
			answered(t, must(o.client.Get(o.url+page)), http.StatusNotFound)
		}
		answered(t, must(o.client.Get(o.url+"/tong-hop?tu=2/2026&den=3/2026")), http.StatusNotFound, "hãy hỏi tỉnh")
		holds(t, pdfText(t, o.get(t, "/tong-hop.pdf?"+month)), append(said, "KHU VỰC IA GRAI")...)
		if got := o.get(t, "/nien-giam?ky=2025", "làm tròn đến 5"); strings.Contains(got, "Lưu hành nội bộ") {
			t.Error("got an internal yearbook by default, want a public one")
		}
		for _, page := range []string{"/nien-giam?noi=99002&so-nho=1", "/nien-giam?so-nho=1"} {
			o.get(t, page, "Lưu hành nội bộ")
			holds(t, workbook(t, o.get(t, page+"&tep=xlsx")), "Lưu hành nội bộ")
			file := must(o.client.Get(o.url + page + "&tep=pdf"))
			holds(t, pdfText(t, answered(t, file, http.StatusOK)), "LƯU HÀNH NỘI BỘ")
			holds(t, file.Header.Get("Content-Disposition"), "_noi-bo.pdf")
		}

		answered(t, must(o.client.PostForm(o.url+"/nguoi-dung", url.Values{"login": {"hoa"}, "name": {"Võ Thị Hoa"}, "role": {"agency"}, "password": {password}})), http.StatusOK)
		o.logIn(t, "hoa")
		for _, page := range []string{"/", "/thong-ke", "/thong-ke/bang", "/thong-ke/bieu-do", "/thong-ke/xep-hang", "/ban-do", "/du-bao", "/nien-giam"} {
			o.get(t, page, "làm tròn đến 5")
		}
		holds(t, workbook(t, o.get(t, "/nien-giam?so-nho=1&tep=xlsx")), "làm tròn đến 5")
	})

	provinces := []submissions.Province{{Code: "01", Name: "Hà Nội", Communes: 126}, {Code: "52", Name: "Gia Lai", Contact: first.Now()}, {Code: "66", Name: "Đắk Lắk", Contact: first.Now()}}
	regions := []submissions.Region{{Code: "bac", Name: "Đồng bằng sông Hồng", Provinces: provinces[:1]}, {Code: "tn", Name: "Tây Nguyên", Provinces: provinces[1:]}}
	o := newTier(t, first, coverage.Nation, "Cục Dân số", func() []submissions.Scope { return archive.Scopes(provinces, regions) })
	answered(t, o.upload(geo.SyntheticMap([]string{"01", "52", "66"})), http.StatusOK, "của 3 tỉnh")
	answered(t, o.upload(geo.SyntheticMap([]string{"99001"})), http.StatusOK, "hiện có 3 tỉnh")

	t.Run("words and links", func(t *testing.T) {
		const never = `(?i)khu vực|district|cụm|cluster|\bhub\b`
		const ofCommunes = `|dân số của xã|report of the commune|toàn tỉnh|whole province|theo xã|by commune|các xã \(|all communes|danh sách xã|list of communes`
		o.crawl(t, "", regexp.MustCompile(never+ofCommunes+`|toàn vùng`))
		o.crawl(t, "vung", regexp.MustCompile(never+ofCommunes+`|theo tỉnh|by province`))
		o.crawl(t, "vung-tn", regexp.MustCompile(never+ofCommunes+`|(của|trong|xem) cả nước \d|whole country`))
		o.crawl(t, "52", regexp.MustCompile(never+`|tỉnh, thành phố|provinces|toàn vùng|whole country`))
		answered(t, must(o.client.Get(o.url+"/thong-ke?don-vi=77")), http.StatusNotFound)
	})
	t.Run("figures", func(t *testing.T) {
		for scope, want := range map[string][2]string{
			"":        {"2/3 tỉnh, thành phố của cả nước", persons(first, second)},
			"vung":    {"1/2 vùng của cả nước", persons(first, second)},
			"vung-tn": {"Toàn vùng Tây Nguyên", persons(first, second)},
			"66":      {"Đắk Lắk", persons(second)},
		} {
			o.get(t, "/tong-hop?"+month+"&don-vi="+scope, want[0], ">"+want[1]+"<", "kể cả người chuyển giữa các xã")
			o.get(t, "/thong-ke?"+month+"&don-vi="+scope, want[0], "<b>"+want[1]+"</b>")
		}
		o.get(t, "/?"+month, "2/3 tỉnh, thành phố đủ số liệu", "Trong 3 xã, phường: 3 đủ số liệu, 3 đã ký", `href="/?don-vi=52&`)
		o.get(t, "/thong-ke?don-vi-cu=&don-vi=66&noi=52", "<b>"+persons(second)+"</b>") // a bookmark of a released program
		o.get(t, "/thong-ke?don-vi-cu=&don-vi=&noi=52", "<b>"+persons(first)+"</b>")
		o.get(t, "/thong-ke?noi=52", "Hạng trong cả nước", "don-vi=52")
		ranking := markup.ReplaceAllString(o.get(t, "/thong-ke/xep-hang?chi-so=population&"+month), " ")
		holds(t, strings.Join(strings.Fields(ranking), " "), "Gia Lai 1 "+persons(first), "Đắk Lắk 2 "+persons(second), "Hà Nội chưa có số liệu – –")
	})
	t.Run("a silent province is missing", func(t *testing.T) {
		const absent = "Chưa có số liệu, nên không nằm trong tổng: Hà Nội."
		for _, page := range figured[3:] {
			o.get(t, page, absent)
			holds(t, workbook(t, o.get(t, page+"?tep=xlsx")), absent)
			if body := o.get(t, page+"?don-vi=01"); !strings.Contains(body, "chưa nhận được số liệu") {
				t.Errorf("%s has figures of the silent province", page)
			}
		}
		for _, page := range []string{"/tong-hop", "/thong-ke/bang?chi-so=births", "/nien-giam?so-nho=1"} {
			for _, row := range tableRow.FindAllString(o.get(t, page), -1) {
				if text := markup.ReplaceAllString(row, ""); strings.Contains(text, "Hà Nội") && strings.Contains(text, "0") && !strings.Contains(text, "0/126") {
					t.Errorf("%s: %s", page, text)
				}
			}
		}
		for _, query := range []string{"don-vi=01", "don-vi=vung-bac", "xa=01"} {
			if strings.Contains(o.get(t, "/tong-hop?"+query), `">0<`) {
				t.Errorf("the form of %s has a zero", query)
			}
		}
		o.get(t, "/ban-do", "Hà Nội: – (chưa có số liệu)")
		o.get(t, "/tong-hop.csv", absent)
		holds(t, workbook(t, o.get(t, "/tong-hop.xlsx")), absent, "Hà Nội (chưa có số liệu)")
		holds(t, pdfText(t, o.get(t, "/tong-hop.pdf")), absent, "CỤC DÂN SỐ", "TỔNG HỢP BÁO CÁO DÂN SỐ Tháng", "2/3 tỉnh, thành phố")
		holds(t, pdfText(t, o.get(t, "/nien-giam?tep=pdf")), absent)
	})
	t.Run("open data", func(t *testing.T) {
		o.nationalOpenData(t, map[string]*provincetest.Fixture{"52": first, "66": second})
	})
	t.Run("browser", func(t *testing.T) { o.fits(t) })
	t.Run("another office", func(t *testing.T) {
		answered(t, must(o.client.PostForm(o.url+"/nguoi-dung", url.Values{"login": {"hoa"}, "name": {"Võ Thị Hoa"}, "role": {"agency"}, "password": {password}})), http.StatusOK)
		o.logIn(t, "hoa")
		if page := o.get(t, "/thong-ke?noi=52", "làm tròn đến 5") + o.get(t, "/pham-vi"); strings.Contains(page, "don-vi") {
			t.Error("another office is offered other scopes")
		}
		for _, page := range []string{"/thong-ke?don-vi=52", "/thong-ke?don-vi=vung-tn", "/tong-hop", "/co-quan/du-lieu-mo"} {
			answered(t, must(o.client.Get(o.url+page)), http.StatusForbidden)
		}
	})
}

// stoppedWorker is a submissions.Store that withdraws province 66 when it is first read, as the nation's does.
type stoppedWorker struct {
	summaries
	noticed *atomic.Bool
}

func (s stoppedWorker) Index(ctx context.Context, province string, totals bool) ([]summary.Entry, error) {
	if province != "66" {
		return s.summaries.Index(ctx, province, totals)
	} else if !s.noticed.Swap(true) {
		return nil, nation.ErrWithdrawn
	}
	return nil, nil
}

func TestPageSurvivesAStoppedWorker(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 1, Persons: 60, Months: 2, Signed: -1, Punctual: true})
	store := stoppedWorker{summaries{"52": summariesOf(t, w, "52")}, new(atomic.Bool)}
	provinces := []submissions.Province{{Code: "52", Name: "Gia Lai", Contact: w.Now()}, {Code: "66", Name: "Đắk Lắk", Contact: w.Now()}}
	o := newTier(t, w, coverage.Nation, "Cục Dân số", func() []submissions.Scope {
		list := slices.Clone(provinces)
		if store.noticed.Load() {
			list[1].Reason = submissions.Unavailable
		}
		return submissions.NewArchive(store, w.Now).Scopes(list, nil)
	})
	for _, page := range figured {
		store.noticed.Store(false)
		o.get(t, page+"?ky="+w.Last.String(), "Đắk Lắk")
		if !store.noticed.Load() {
			t.Errorf("%s: got no read of the stopped worker, want one", page)
		}
	}
}

// nationalOpenData compares the nation's file with those of the hubs.
func (o fixture) nationalOpenData(t *testing.T, hubs map[string]*provincetest.Fixture) {
	const page, public = "/co-quan/du-lieu-mo", "/chia-se/du-lieu-mo"
	answered(t, must(http.Get(o.url+public)), http.StatusNotFound)
	form := url.Values{"year": {"2025"}, "do": {"publish"}}
	answered(t, must(o.client.PostForm(o.url+page, form)), http.StatusUnprocessableEntity, "2 trong 3 tỉnh")
	form.Set("incomplete", "1")
	answered(t, must(o.client.PostForm(o.url+page, form)), http.StatusOK, "2/3 tỉnh")
	answered(t, must(http.Get(o.url+public)), http.StatusOK, "từng vùng", "missing")
	answered(t, must(http.Get(o.url+public+"/datapackage.json")), http.StatusOK, `"path":"2025.csv"`, "nation, region or province")
	if log := answered(t, must(o.client.Get(o.url+"/nhat-ky.csv")), http.StatusOK); strings.Count(log, "Công bố dữ liệu mở") != 1 {
		t.Errorf("got the audit log %q, want one entry for the publication", log)
	}

	type cell struct{ unit, what string }
	read := func(file []byte, level string) map[cell][2]string {
		cells := make(map[cell][2]string)
		for _, row := range must(csv.NewReader(bytes.NewReader(file)).ReadAll())[1:] {
			if level == "" || row[1] == level {
				cells[cell{row[2], strings.Join(row[5:8], " ")}] = [2]string{row[8], row[9]}
			}
		}
		return cells
	}
	got := read([]byte(answered(t, must(http.Get(o.url+public+"/2025.csv")), http.StatusOK)), "")
	sums := make(map[string][2]int) // the least and the most that the hubs' files allow
	for code, w := range hubs {
		_, file, err := opendata.Preview(t.Context(), agency.Service{Hub: w.Hub, Now: w.Now}, opendata.Year(2025))
		must(0, err)
		for c, want := range read(file, "province") {
			if have := got[cell{code, c.what}]; have != want {
				t.Errorf("province %s, %s: %v, but its hub has %v", code, c.what, have, want)
			}
			n, _ := strconv.Atoi(want[0])
			slack := map[string][2]int{"rounded": {-2, 2}, "hidden": {1, 7}}[want[1]]
			sums[c.what] = [2]int{sums[c.what][0] + n + slack[0], sums[c.what][1] + n + slack[1]}
		}
	}
	statuses := make(map[string]int)
	for c, have := range got {
		n, _ := strconv.Atoi(have[0])
		least, most := sums[c.what][0], sums[c.what][1]
		var ok bool
		switch statuses[have[1]]++; {
		case hubs[c.unit] != nil:
			continue
		case c.unit == "01" || c.unit == "bac":
			ok = have == [2]string{"", "missing"}
		case have[1] == "hidden":
			ok = have[0] == "" && least < 8 && most > 0
		case have[1] == "rounded":
			ok = n%5 == 0 && n >= 10 && least-2 <= n && n <= most+2
		default:
			ok = have[1] == "exact" && least <= n && n <= most
		}
		if !ok {
			t.Errorf("%v: got %v, want the hubs' sum of %d to %d", c, have, least, most)
		}
	}
	if len(statuses) != 4 {
		t.Errorf("cells by status: %v; want some of each", statuses)
	}
}

// fits checks that the pages that differ from the hub's fit a phone.
func (o fixture) fits(t *testing.T) {
	h := o.openTab(t)
	h.SetViewport(360, 740)
	for _, page := range []string{"/", "/tong-hop", "/pham-vi", "/thong-ke/xep-hang"} {
		h.Go(o.url + page)
		h.Until("String(document.documentElement.scrollWidth <= 360)", "true")
		if os.Getenv("TRAMXA_AXE") != "" {
			h.CheckAccessibility(page)
		}
	}
}
