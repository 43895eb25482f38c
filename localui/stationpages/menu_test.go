package stationpages_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

var menuBlock = regexp.MustCompile(`(?s)<nav class="menu".*?</nav>`)

func menuLinks(a pagetest.Response) (hrefs []string) {
	for _, m := range pagetest.LinkRE.FindAllStringSubmatch(menuBlock.FindString(a.Body), -1) {
		hrefs = append(hrefs, m[1])
	}
	return hrefs
}

// TestMenu follows the menu's links as each role. All of them open, and mark themselves as current.
func TestMenu(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips, pagetest.WithPhones).WithUsers().Finalize()
	ids := w.AddFamily()
	for _, login := range []string{"huong", "nam", "kiem", "tho"} {
		b := w.Login(login)
		queue, seen := menuLinks(b.Get("/")), map[string]bool{"/them": true}
		if groups := len(queue) - 1; groups > 6 { // the phone's link to /them is not a group
			t.Errorf("%s has %d groups: %v", login, groups, queue)
		}
		all := b.Get("/them").Is(http.StatusOK)
		_, all.Body, _ = strings.Cut(all.Body, "<main")
		for ; len(queue) > 0; queue = queue[1:] {
			if href := queue[0]; !seen[href] {
				seen[href] = true
				page := b.Get(href).Is(http.StatusOK)
				if !regexp.MustCompile(`href="` + href + `"[^>]* aria-current="page"`).MatchString(menuBlock.FindString(page.Body)) {
					t.Errorf("%s: %s is not marked in the menu", login, href)
				}
				all.MustContain(`href="` + href + `"`)
				queue = append(queue, menuLinks(page)...)
			}
		}
		if login != "huong" {
			continue
		}
		for _, href := range strings.Fields(`/ghi /phieu-thu-tin /dien-thoai /bien-dong /dia-ban /thon /cong-tac-vien /nhap /nguoi-trung /quan-he /tam-tru
			/so-danh-sach /thang /thong-ke /mo-so /nguoi-ky /trang-thai /nguoi-dung /ho-so-du-lieu /ky-thuat /hoan-tat`) {
			if !seen[href] {
				t.Errorf("the menu does not lead to %s", href)
			}
		}
		b.Get("/ho/" + ids[0].String()).MustContain(`href="/dia-ban" aria-current="page"`)
	}
}
