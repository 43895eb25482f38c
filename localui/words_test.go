package localui_test

import (
	"testing"

	"tramxa/localui"
)

func TestNumberFormatting(t *testing.T) {
	all, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	vi, en := localui.Localizer{Locale: all["vi"], Lang: "vi"}, localui.Localizer{Locale: all["en"], Lang: "en"}
	for n, want := range map[int]string{0: "0", 12: "12", 999: "999", 1042: "1.042", 1234567: "1.234.567", -5: "−5", -12345: "−12.345"} {
		if got := vi.Num(n); got != want {
			t.Errorf("%d: %s, want %s", n, got, want)
		}
	}
	if got := en.Num(uint64(1042)); got != "1,042" {
		t.Error(got)
	}
	for name, want := range map[string]string{"Trần Thị Bình": "Trần T. B.", "Ksor H'Phương": "Ksor H'P.", "Đào": "Đ.", "": ""} {
		if got := localui.MaskName(name); got != want {
			t.Errorf("%s is masked as %s", name, got)
		}
	}
	if got := localui.Mask("001080012345"); got != "•••345" {
		t.Error(got)
	}
}

func TestLocalPath(t *testing.T) {
	for next, want := range map[string]string{"/ho/12-1-A": "/ho/12-1-A", "/tim?q=a": "/tim?q=a", "": "/", "https://evil.example/": "/", "//evil.example": "/",
		`/\evil.example`: "/", "/dang-xuat": "/", "javascript:alert(1)": "/", "ho": "/"} {
		if got := localui.SafeRedirectPath(next); got != want {
			t.Errorf("%q: %q, want %q", next, got, want)
		}
	}
}
