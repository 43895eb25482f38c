package sitetest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestEveryFormHasPracticeField checks that every station form carries the marker that keeps
// practice input out of the real register.
func TestEveryFormHasPracticeField(t *testing.T) {
	form := regexp.MustCompile(`(?s)<form method="post" action="([^"]+)"[^>]*>(.{0,60})`)
	free := map[string]bool{"/tap-lam": true, "/tap-lam/ra": true, "/dang-xuat": true, "/bat-dau": true, "/dang-nhap/quen": true, // these write to no register
		"{{.At}}/tep": true, "{{.At}}/cot": true, "{{.At}}/bo": true, "{{$b.At}}/cot": true, "{{$b.At}}/xong": true, "{{$b.At}}/vao": true, "{{$b.At}}/lay-lai": true, // the practice commune has no list import
		"{{$b.At}}/quyet-dinh": true, "{{$b.At}}/ngay": true, "{{$b.At}}/tiep": true,
		"{{.At}}/loai": true, "{{.At}}/nguon": true, "{{.At}}/ghi": true, "{{.At}}/luu": true, "{{$at}}/luu": true, "{{.At}}/lay-lai": true, "{{$at}}/lay-lai": true, "{{.At}}/so-sanh": true,
		"/mau-moi": true, "/mau-moi/ap-dung": true, "/mang-di/tra-loi": true, "/trang-thai/giay-moi": true, "{{.RekeyPath}}": true, // nor a hub
		"/so-lieu-truoc/tep":    true,                                                                  // not offered there
		"/dot/nhap?dot={{.ID}}": true, "/dot/nhap/tep?dot={{.ID}}": true, "/dot/mau?ai={{.Who}}": true, // nor are a round's files
		"/giay-to": true, "/giay-to/tep": true, // nor certificates
		"/thang/ban-ky?ky={{$.Ky}}&amp;key={{.}}": true} // nor signed reports
	seen := 0
	for name, text := range readFiles(t, ".html", "..") {
		name = strings.TrimPrefix(name, "../")
		if dir, _, _ := strings.Cut(name, "/"); slices.Contains([]string{"hubpages", "hubsetup", "paperpages", "districtpages", "nationpages", "repairpages", "setuppages"}, dir) {
			continue
		}
		if name == "templates/login.html" || name == "templates/unsaved.html" { // they repeat the fields of another form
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
