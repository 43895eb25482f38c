//go:build e2e

package pagetest

import (
	"net/http/httptest"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
)

// Keyboard are the hand of somebody without a mouse.
type Keyboard struct {
	*browsertest.Hand
	T *testing.T
}

// At waits for a page whose address begins like path and that has something in it.
func (k Keyboard) At(path, selector string) {
	k.T.Helper()
	k.Until(`document.readyState + " " + (location.pathname.startsWith("`+path+`") && document.querySelector("`+selector+`") ? "there" : "")`, "complete there")
}

// Find types into the search of every page.
func (k Keyboard) Find(text, path string) {
	k.T.Helper()
	k.Press("/")
	k.Write(text)
	k.Press("Enter")
	k.At(path, ".acts")
}

// Form opens a form by its digit and waits until a field has the caret.
func (k Keyboard) Form(digit, slug, field string) {
	k.T.Helper()
	k.Press(digit)
	k.At("/ghi/"+slug, "#form")
	k.On(field)
}

func (k Keyboard) On(field string) { k.T.Helper(); k.Focus("[name='" + field + "']") }

// Fill writes a value into the field that has the caret and goes on to the next.
func (k Keyboard) Fill(value, next string) {
	k.T.Helper()
	k.Write(value)
	k.Press("Enter")
	k.On(next)
}

// Code chooses by its digit and goes on.
func (k Keyboard) Code(digit, next string) {
	k.T.Helper()
	k.Press(digit, "Enter")
	k.On(next)
}

// Picked waits until the picker that has the caret shows somebody, then takes him.
func (k Keyboard) Picked(name string, more ...string) {
	k.T.Helper()
	k.Until(`document.activeElement.getAttribute("aria-expanded") + document.activeElement.nextElementSibling.textContent`, "true"+name)
	k.Press(more...)
	k.Until(`(document.querySelector("[aria-selected=true]") || {}).textContent || ""`, name)
}

// OfficerAt opens a page of a family as the officer.
func OfficerAt(t *testing.T, b *browsertest.Browser, page func(ids []population.ID) string) (*Station, []population.ID, *browsertest.Hand) {
	w := New(t).WithUsers()
	ids := w.AddFamily()
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(LoggedIn(w.Pages, token, nil))
	t.Cleanup(srv.Close)
	return w, ids, b.Open(srv.URL + page(ids))
}
