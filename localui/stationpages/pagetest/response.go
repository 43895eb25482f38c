package pagetest

import (
	"bytes"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"tramxa/localui/formguard"

	"golang.org/x/text/unicode/norm"
)

// Response is an HTTP response after redirects. Its assertion methods fail the test on a mismatch.
type Response struct {
	T      testing.TB
	Status int
	Path   string // after redirects
	Header http.Header
	Body   string
}

// MustContain checks that the body contains every part.
func (a Response) MustContain(parts ...string) Response {
	a.T.Helper()
	for _, p := range parts {
		if !strings.Contains(a.Body, p) {
			a.T.Fatalf("%s (%d) has no %q:\n%s", a.Path, a.Status, p, a.Text())
		}
	}
	return a
}

// Is checks the status code.
func (a Response) Is(status int) Response {
	a.T.Helper()
	if a.Status != status {
		a.T.Fatalf("%s: status %d, want %d:\n%s", a.Path, a.Status, status, a.Text())
	}
	return a
}

var savedRE = regexp.MustCompile(`class="pill good"|class="(?:pill|note good)[^>]*>(?:<span[^>]*>.</span>)?[^<]*[Đđ]ã lưu`)

// checkRefusal checks that a page that refuses something has no green pill, and that neither its pill nor a green note says "saved".
func (a Response) checkRefusal() {
	a.T.Helper()
	const alert = `class="note bad" role="alert"` // a hidden one is a script's placeholder
	if a.Status >= http.StatusBadRequest || strings.Count(a.Body, alert) > strings.Count(a.Body, alert+" hidden") {
		if got := savedRE.FindString(a.Body); got != "" {
			a.T.Errorf("%s (%d): got %q beside a refusal, want no sign of success", a.Path, a.Status, got)
		}
	}
}

// MustBePDF checks that the response is a PDF.
func (a Response) MustBePDF() {
	a.T.Helper()
	a.Is(http.StatusOK)
	if a.Header.Get("Content-Type") != "application/pdf" || !strings.HasPrefix(a.Body, "%PDF-") || !strings.HasSuffix(a.Body, "%%EOF\n") {
		a.T.Fatalf("%s is not a PDF: %s, %d bytes", a.Path, a.Header.Get("Content-Type"), len(a.Body))
	}
}

var (
	Tags   = regexp.MustCompile(`<[^>]*>`)
	spaces = regexp.MustCompile(`\s+`)
	hidden = regexp.MustCompile(`<input type="hidden" name="([^"]*)" value="([^"]*)">`)
)

// Text returns the body without tags.
func (a Response) Text() string {
	return spaces.ReplaceAllString(Tags.ReplaceAllString(a.Body, " "), " ")
}

// HiddenFields returns the hidden fields of the page's forms, without their stamps. Each post of them reaches
// the page's handler, as a second press does after a restart.
func (a Response) HiddenFields() url.Values {
	f := a.StampedFields()
	f.Del(formguard.StampField)
	return f
}

// StampedFields returns all hidden fields of the page's forms.
func (a Response) StampedFields() url.Values {
	f := url.Values{}
	for _, m := range hidden.FindAllStringSubmatch(a.Body, -1) {
		f.Add(m[1], strings.NewReplacer("&#43;", "+", "&amp;", "&", "&#34;", `"`, "&#39;", "'").Replace(m[2]))
	}
	return f
}

// FocusedTag returns the tag of the element with autofocus, and checks that there is exactly one.
func (a Response) FocusedTag() string {
	a.T.Helper()
	found := FocusedRE.FindAllString(a.Body, -1)
	if len(found) != 1 {
		a.T.Fatalf("%s: %d elements have autofocus: %v", a.Path, len(found), found)
	}
	return found[0]
}

var (
	FocusedRE = regexp.MustCompile(`<(?:a|input|select|button)[^>]* autofocus[^>]*>`)
	LinkRE    = regexp.MustCompile(`href="([^"]*)"`)
)

// MaxPage is the size budget, in bytes, of a page together with its style sheet and script.
const MaxPage = 60 << 10

// CheckPage checks a page's security headers, language and size, and that it has no template
// errors, inline styles or inline click handlers.
func CheckPage(t *testing.T, page Response, lang string) {
	t.Helper()
	for name, want := range map[string]string{"Content-Security-Policy": "default-src 'self'", "X-Content-Type-Options": "nosniff", "Referrer-Policy": "no-referrer",
		"Cross-Origin-Opener-Policy": "same-origin", "Cross-Origin-Resource-Policy": "same-origin", "Cache-Control": "no-store"} {
		if !strings.Contains(page.Header.Get(name), want) {
			t.Errorf("%s: %s is %q", page.Path, name, page.Header.Get(name))
		}
	}
	if !strings.Contains(page.Body, `<html lang="`+lang+`">`) {
		t.Errorf("%s is not in %q", page.Path, lang)
	}
	if len(page.Body) > MaxPage/2 {
		t.Errorf("%s has %d bytes", page.Path, len(page.Body))
	}
	for _, bad := range []string{"<no value>", "ZgotmplZ", " style=", "onclick=", "%!"} {
		if strings.Contains(page.Body, bad) {
			t.Errorf("%s contains %q", page.Path, bad)
		}
	}
}

// PDFText returns the text of a PDF with white space collapsed. It skips the test without pdftotext.
func PDFText(t *testing.T, pdf []byte) string {
	t.Helper()
	cmd := exec.Command("pdftotext", "-raw", "-", "-")
	if cmd.Err != nil {
		t.Skip(cmd.Err)
	}
	cmd.Stdin = bytes.NewReader(pdf)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return norm.NFC.String(strings.Join(strings.Fields(string(out)), " "))
}
