package pagetest

import (
	"html"
	"net/http"
	"regexp"
	"strings"
)

// A Mouse uses only the links and buttons of the current page, and counts its clicks.
type Mouse struct {
	Page   Response
	Clicks int

	browser *Browser
}

// Mouse returns a Mouse on the home page.
func (b *Browser) Mouse() *Mouse { return &Mouse{Page: b.Get("/"), browser: b} }

var (
	anchorRE = regexp.MustCompile(`(?s)<a [^>]*href="([^"#]+)[^>]*>(.*?)</a>`)
	formRE   = regexp.MustCompile(`(?s)<form[^>]* action="([^"]+)".*?</form>`)
)

// Follow clicks the first link whose text contains label.
func (m *Mouse) Follow(label string) Response {
	m.Page.T.Helper()
	for _, a := range anchorRE.FindAllStringSubmatch(m.Page.Body, -1) {
		if strings.Contains(a[2], label) {
			return m.arrive(m.browser.Get(html.UnescapeString(a[1])).Is(http.StatusOK))
		}
	}
	m.Page.T.Fatalf("%s: got %s, want a link %q", m.Page.Path, m.Page.Text(), label)
	return m.Page
}

// Press submits the first form with a button that begins with label. typed holds names and values in turn.
func (m *Mouse) Press(label string, typed ...string) Response {
	m.Page.T.Helper()
	button := regexp.MustCompile(`<button[^>]*>` + regexp.QuoteMeta(label))
	for _, form := range formRE.FindAllStringSubmatch(m.Page.Body, -1) {
		if !button.MatchString(form[0]) {
			continue
		}
		part, action := Response{Body: form[0]}, html.UnescapeString(form[1])
		values := part.HiddenFields()
		CopyFieldValues(part, values)
		for i := 0; i < len(typed); i += 2 {
			values.Set(typed[i], typed[i+1])
		}
		if strings.Contains(form[0], `method="post"`) {
			return m.arrive(m.browser.Post(action, values))
		}
		return m.arrive(m.browser.Get(action + "?" + values.Encode()))
	}
	m.Page.T.Fatalf("%s: got %s, want a button %q", m.Page.Path, m.Page.Text(), label)
	return m.Page
}

func (m *Mouse) arrive(page Response) Response {
	m.Page = page
	m.Clicks++
	return page
}
