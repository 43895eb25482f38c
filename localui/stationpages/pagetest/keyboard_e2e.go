//go:build e2e

package pagetest

import (
	"net/http/httptest"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
)

// Keyboard drives a real browser without a mouse.
type Keyboard struct {
	*browsertest.Tab
	T *testing.T
}

// WaitForPage waits for a page whose path starts with path and that has an element matching selector.
func (k Keyboard) WaitForPage(path, selector string) {
	k.T.Helper()
	k.Until(`document.readyState + " " + (location.pathname.startsWith("`+path+`") && document.querySelector("`+selector+`") ? "there" : "")`, "complete there")
}

// Find searches for text with the global search field and waits for the page at path.
func (k Keyboard) Find(text, path string) {
	k.T.Helper()
	k.Press("/")
	k.Write(text)
	k.Press("Enter")
	k.WaitForPage(path, ".acts")
}

// OpenForm presses a form's shortcut digit and waits until the named field has the focus.
func (k Keyboard) OpenForm(digit, slug, field string) {
	k.T.Helper()
	k.Press(digit)
	k.WaitForPage("/ghi/"+slug, "#form")
	k.WaitForField(field)
}

// WaitForField waits until the named field has the focus.
func (k Keyboard) WaitForField(field string) { k.T.Helper(); k.WaitFocus("[name='" + field + "']") }

// Fill types a value into the focused field, presses Enter, and waits until next has the focus.
func (k Keyboard) Fill(value, next string) {
	k.T.Helper()
	k.Write(value)
	k.Press("Enter")
	k.WaitForField(next)
}

// SelectOption selects an option by its digit, presses Enter, and waits until next has the focus.
func (k Keyboard) SelectOption(digit, next string) {
	k.T.Helper()
	k.Press(digit, "Enter")
	k.WaitForField(next)
}

// PickSuggestion waits until the focused autocomplete field lists name, presses the given keys, and
// waits until name is selected.
func (k Keyboard) PickSuggestion(name string, more ...string) {
	k.T.Helper()
	k.Until(`document.activeElement.getAttribute("aria-expanded") + document.activeElement.nextElementSibling.textContent`, "true"+name)
	k.Press(more...)
	k.Until(`(document.querySelector("[aria-selected=true]") || {}).textContent || ""`, name)
}

// OpenAsOfficer starts a station with one family and opens the path that page returns in an officer's tab.
func OpenAsOfficer(t *testing.T, b *browsertest.Browser, page func(ids []population.ID) string) (*Station, []population.ID, *browsertest.Tab) {
	w := New(t).WithUsers()
	ids := w.AddFamily()
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(WithSession(w.Pages, token, nil))
	t.Cleanup(srv.Close)
	return w, ids, b.Open(srv.URL + page(ids))
}
