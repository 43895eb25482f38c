package localui_test

import (
	"regexp"
	"strings"
	"testing"
)

// TestEveryFormSaysItsBook: a form of the station's pages that is not marked in
// the practice commune could be sent into the other book by another tab.
func TestEveryFormSaysItsBook(t *testing.T) {
	form := regexp.MustCompile(`(?s)<form method="post" action="([^"]+)"[^>]*>(.{0,60})`)
	free := map[string]bool{"/tap-lam": true, "/tap-lam/ra": true, "/dang-xuat": true, "/bat-dau": true, // write into no book
		"{{.At}}/tep": true, "{{.At}}/cot": true, "{{.At}}/bo": true, "{{$b.At}}/cot": true, "{{$b.At}}/xong": true, "{{$b.At}}/vao": true, "{{$b.At}}/lay-lai": true, // lists: there are none in the practice commune
		"/mau-moi": true, "/mau-moi/ap-dung": true, "/mang-di/tra-loi": true, "/trang-thai/giay-moi": true, // nor is there a province
		"/so-lieu-truoc/tep": true,                       // not offered there
		"/giay-to":           true, "/giay-to/tep": true, // nor certificates
		"/thang/ban-ky?ky={{$.Body.Ky}}&amp;key={{.}}": true} // nor are papers taken back
	seen := 0
	for name, text := range readFiles(t, ".html", ".") {
		if dir, _, _ := strings.Cut(name, "/"); dir == "hubpages" || dir == "setuppages" || name == "templates/login.html" {
			continue
		}
		for _, m := range form.FindAllStringSubmatch(text, -1) {
			seen++
			if !free[m[1]] && !strings.Contains(m[2], `{{template "tap"}}`) {
				t.Errorf("%s: the form to %s is not marked", name, m[1])
			}
		}
	}
	if seen < 12 {
		t.Errorf("%d forms seen", seen)
	}
}
