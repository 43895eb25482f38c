package stationpages_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagetest"
)

var (
	menuBlock  = regexp.MustCompile(`(?s)<nav class="menu".*?</nav>`)
	phoneOnly  = regexp.MustCompile(`<a class="more".*?</a>`)
	wideOnly   = regexp.MustCompile(`(?s)<a href="[^"]*" class="desk".*?</a>|<div class="pages">.*?</div>`)
	foundBlock = regexp.MustCompile(`(?s)id="trang".*?</ul>`)
	foldedAway = regexp.MustCompile(`(?s)<details.*?</details>`)
)

func linksIn(text string) (hrefs []string) {
	for _, m := range pagetest.LinkRE.FindAllStringSubmatch(text, -1) {
		hrefs = append(hrefs, html.UnescapeString(m[1]))
	}
	return hrefs
}

// menuLinks returns the links of the menu on a wide screen.
func menuLinks(a pagetest.Response) []string {
	return linksIn(phoneOnly.ReplaceAllString(menuBlock.FindString(a.Body), ""))
}

// withinTwoClicks returns the links that are in plain view on the menu's pages, and on those of the home page for recording.
func withinTwoClicks(b *pagetest.Browser) (hrefs []string) {
	home := b.Get("/")
	_, main, _ := strings.Cut(home.Body, "<main")
	recording := slices.DeleteFunc(linksIn(main), func(href string) bool { return href != "/ghi" && href != "/them-nguoi" })
	for _, href := range append(menuLinks(home), recording...) {
		hrefs = append(hrefs, linksIn(foldedAway.ReplaceAllString(b.Get(href).Is(http.StatusOK).Body, ""))...)
	}
	return hrefs
}

func foundPages(b *pagetest.Browser, query string) []string {
	return linksIn(foundBlock.FindString(b.Get("/tim?q=" + url.QueryEscape(query)).Is(http.StatusOK).Body))
}

// newFullStation returns a station with a family and a user of each role.
func newFullStation(t *testing.T) (*pagetest.Station, []population.ID) {
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips, pagetest.WithPhones, pagetest.WithCommunes, pagetest.WithMovingSlips(new(string))).WithUsers().Finalize()
	w.MustRecord(1, population.UserCreated{Login: "blin", Name: "Siu Blin", Role: population.RoleCollaborator, Areas: []population.ID{w.AreaID(1)}})
	return w, w.AddFamily()
}

// TestMenu checks for each role that the menu is short, leads to the role's pages, and marks each of them.
func TestMenu(t *testing.T) {
	const (
		collaborator = "/dia-ban /hoi /trang-thai /tai-khoan"
		auditor      = collaborator + " /bien-dong /vua-ghi /thon /cong-tac-vien /nguoi-trung /chat-luong /thang /theo-thon /thong-ke"
		officer      = auditor + ` /ghi /phieu-thu-tin /dien-thoai /in-so /nhap /quan-he /tam-tru /thai-qua-han /so-danh-sach /ra-soat /khhgd /mo-so /nguoi-ky
			/hoan-tat /nhan-ho /danh-muc-xa /thu-lao /so-lieu /chi-tieu /nhap/co-quan /nhap/bo-sung`
	)
	w, ids := newFullStation(t)
	for login, pages := range map[string]string{"blin": collaborator, "kiem": auditor, "nam": officer,
		"huong": officer + " /nguoi-dung /ho-so-du-lieu /hoi/nhat-ky /ky-thuat", "tho": "/trang-thai /ky-thuat /tai-khoan"} {
		b := w.Login(login)
		menu, near := menuLinks(b.Get("/")), withinTwoClicks(b)
		if len(menu) > 7 {
			t.Errorf("%s: got %d pages in the menu, want at most 7", login, len(menu))
		}
		_, list, _ := strings.Cut(b.Get("/them").Is(http.StatusOK).Body, `<nav class="form-list"`)
		list, _, _ = strings.Cut(list, "</nav>")
		all := linksIn(list)
		for _, href := range append(strings.Fields(pages), menu...) {
			if !slices.Contains(near, href) || !slices.Contains(all, href) {
				t.Errorf("%s: got no link to %s, want one within two clicks and one among all pages", login, href)
			}
		}
		for _, href := range all {
			page, mark := b.Get(href).Is(http.StatusOK), ` aria-current="page"`
			if slices.Contains(menuLinks(page), href) {
				mark = `href="` + href + `"[^>]*` + mark
			}
			if got := phoneOnly.ReplaceAllString(menuBlock.FindString(page.Body), ""); !regexp.MustCompile(mark).MatchString(got) {
				t.Errorf("%s, %s: got menu %s, want %s", login, href, got, mark)
			}
		}
	}
	w.Login("nam").Get("/ho/" + ids[0].String()).MustContain(`href="/dia-ban" aria-current="page"`)
}

func TestMenuOfEachRole(t *testing.T) {
	const officeTabs = "/ /ghi /dia-ban /thang /them"
	w, _ := newFullStation(t)
	for _, c := range []struct{ login, entries, tabs string }{
		{"huong", "Hôm nay Phiếu thu tin Sổ A0 Kiểm tra sổ Báo cáo Số liệu Cài đặt", officeTabs},
		{"nam", "Hôm nay Phiếu thu tin Sổ A0 Kiểm tra sổ Báo cáo Số liệu Cài đặt", officeTabs},
		{"kiem", "Hôm nay Phiếu thu tin Sổ A0 Kiểm tra sổ Báo cáo Số liệu Cài đặt", "/ /dia-ban /thang /them"},
		{"blin", "Hôm nay Hộ dân Hỏi số liệu Đợt rà soát Cài đặt", "/ /dia-ban /them"},
		{"tho", "Đồng bộ Sao lưu, cập nhật Đổi mật khẩu", "/trang-thai /ky-thuat /tai-khoan"},
	} {
		page := w.Login(c.login).Get("/tai-khoan")
		menu := menuBlock.FindString(page.Body)
		if got := strings.Join(linksIn(wideOnly.ReplaceAllString(menu, "")), " "); got != c.tabs {
			t.Errorf("%s: got the tabs %s, want %s", c.login, got, c.tabs)
		}
		page.Body = phoneOnly.ReplaceAllString(menu, "")
		if got := strings.TrimSpace(page.Text()); got != c.entries {
			t.Errorf("%s: got the entries %q, want %q", c.login, got, c.entries)
		}
	}
}

// TestEveryRouteHasAPlace opens each route as each role. Error pages have the menu too, so no record need exist.
func TestEveryRouteHasAPlace(t *testing.T) {
	w, _ := newFullStation(t)
	// Files, events, and the pages of a lock and a PC that this station lacks.
	noPage := regexp.MustCompile(`\.|/bien-ban/|^/(live|khoa-may|phieu-khoi-phuc|may-nay)`)
	wildcard := regexp.MustCompile(`\{[^$]*?\}`)
	for _, login := range []string{"huong", "kiem", "blin", "tho"} {
		b := w.Login(login)
		for _, route := range localui.Routes(w.Pages) {
			path, ok := strings.CutPrefix(route, "GET ")
			if !ok || noPage.MatchString(path) {
				continue
			}
			page := b.Get(wildcard.ReplaceAllString(strings.TrimSuffix(path, "{$}"), "1"))
			menu := menuBlock.FindString(page.Body)
			if menu != "" && page.Status != http.StatusForbidden && !strings.Contains(menu, "aria-current") {
				t.Errorf("%s, %s: got no marked entry in the menu, want a place in sitemap.go", login, route)
			}
		}
	}
}

// TestEverydayTasks reaches each task in two clicks, and as the first result of a search with or without diacritics.
func TestEverydayTasks(t *testing.T) {
	w, _ := newFullStation(t)
	b := w.Login("huong")
	near := withinTwoClicks(b)
	for task, want := range map[string]string{
		"khai sinh cho cháu":          "/ghi/sinh",
		"có cụ vừa qua đời":           "/ghi/chet",
		"chị ấy mới đặt vòng":         "/ghi/tranh-thai",
		"ghi đám cưới":                "/ghi/ket-hon",
		"con ra ở riêng":              "/ghi/tach-ho",
		"làm giấy chuyển đi":          "/ghi/chuyen-di",
		"người đi làm xa quay về":     "/nguoi-tro-lai",
		"nhập phiếu của CTV":          "/phieu-thu-tin",
		"lỡ ghi nhầm":                 "/bien-dong",
		"chốt báo cáo tháng":          "/thang",
		"báo cáo quý":                 "/thang?ky=2027-Q1",
		"in báo cáo quý IV":           "/thang?ky=2026-Q4",
		"báo cáo tháng 2":             "/thang?ky=2027-02",
		"báo cáo năm":                 "/thang?ky=2026",
		"mừng thọ":                    "/nhap/co-quan#elderly",
		"thanh niên đi nghĩa vụ":      "/nhap/co-quan#military",
		"đối chiếu với bên công an":   "/so-danh-sach",
		"in sổ hộ":                    "/in-so",
		"xuất ra file excel":          "/nhap",
		"gửi số liệu lên tỉnh":        "/trang-thai",
		"muốn đổi mật khẩu":           "/tai-khoan",
		"tạo tài khoản cho nhân viên": "/nguoi-dung",
		"sao lưu":                     "/ky-thuat",
	} {
		page, _, _ := strings.Cut(want, "#")
		if path, _, _ := strings.Cut(page, "?"); !slices.Contains(near, path) {
			t.Errorf("%s: got no link to %s, want one within two clicks", task, path)
		}
		for _, query := range []string{task, population.PlainNameKey(task)} {
			if got := foundPages(b, query); len(got) == 0 || got[0] != want {
				t.Errorf("%s: got %q, want %s first", query, got, want)
			}
		}
		b.Get(want).Is(http.StatusOK)
	}
}

func TestSearchFindsRarePages(t *testing.T) {
	w, _ := newFullStation(t)
	b := w.Login("nam")
	for query, want := range map[string]string{"ký lại báo cáo": "/thang/phat-hanh-lai", "sinh con thứ 3": "/hoi?", "mất điện": "/tro-giup/vien-chuc/su-co#"} {
		if got := foundPages(b, query); len(got) == 0 || !strings.HasPrefix(got[0], want) {
			t.Errorf("%s: got %q, want %s first", query, got, want)
		}
	}
}

func TestSearchOffersOnlyPagesThatOpen(t *testing.T) {
	w, _ := newFullStation(t)
	for _, login := range []string{"nam", "kiem", "blin"} {
		b, found := w.Login(login), 0
		for _, query := range []string{"mừng thọ", "báo cáo quý", "tài khoản", "sao lưu", "chết", "mang thai", "tránh thai", "tắt máy", "thông tư", "mất mạng"} {
			for _, href := range foundPages(b, query) {
				found++
				if got := b.Get(href).Status; got != http.StatusOK {
					t.Errorf("%s, %q: got status %d for %s, want 200", login, query, got, href)
				}
			}
		}
		if found == 0 {
			t.Errorf("%s: got no page, want some", login)
		}
	}
}

func TestSearchTellsNamesFromPages(t *testing.T) {
	w, _ := newFullStation(t)
	ids := w.OpenHousehold(3, pagetest.Resident("Cao Quý Bảo", population.RelHead, population.Male, 1970), pagetest.Resident("Lê Văn Sinh", population.RelOther, population.Male, 1990))
	b := w.Login("nam")
	for query, want := range map[string]string{"Cao Quý Bảo": "/nguoi/" + ids[1].String(), "cao quy bao": "/nguoi/" + ids[1].String(),
		"van sinh": "/nguoi/" + ids[2].String(), "3": "/ho/" + ids[0].String(), "hộ 3": "/ho/" + ids[0].String(), "1-3": "/ho/" + ids[0].String()} {
		if got := b.Get("/tim?q=" + url.QueryEscape(query)).Path; got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
	b.Get("/tim?q=bao+cao+quy").MustContain("Cao Quý Bảo", "Báo cáo quý 1/2027").FocusedTag()
}
