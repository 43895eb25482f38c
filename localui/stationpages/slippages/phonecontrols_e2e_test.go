//go:build e2e

package slippages_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

var controlTag = regexp.MustCompile(`<(a|button|input|select|textarea|summary)\b[^>]*>`)

// countControls returns the number of controls in the page's main part, folded ones included.
func countControls(page pagetest.Response) (n int) {
	_, main, _ := strings.Cut(page.Body, "<main")
	main, _, _ = strings.Cut(main, "</main>")
	for _, tag := range controlTag.FindAllString(main, -1) {
		if !strings.Contains(tag, `type="hidden"`) {
			n++
		}
	}
	return n
}

func TestPhonesPageHasFewControls(t *testing.T) {
	const collaborators, most = 60, 80
	w := pagetest.New(t, pagetest.WithPhones).WithUsers().Finalize()
	for n := range uint32(collaborators) {
		w.MustRecord(1, population.UserCreated{Login: fmt.Sprint("ctv", n), Name: "Siu Blin", Role: population.RoleCollaborator, Areas: []population.ID{addArea(w, n+2)}})
	}
	b := w.Login("nam")
	check := func(state string) pagetest.Response {
		t.Helper()
		page := b.Get(phonesPath).Is(200)
		got := countControls(page)
		t.Logf("%s: %d controls", state, got)
		if got > most {
			t.Errorf("%s: got %d controls, want at most %d", state, got, most)
		}
		if strings.Index(page.Body, `id="tep-thu"`) > strings.Index(page.Body, "Siu Blin") {
			t.Errorf("%s: got the collaborators first, want the forms that receive slips", state)
		}
		return page
	}

	// Each is invited by one button of the list.
	buttons := regexp.MustCompile(`<button [^>]*name="nguoi" value="(\d+)"`).FindAllStringSubmatch(check("not invited").Body, -1)
	if len(buttons) != collaborators {
		t.Fatalf("got %d buttons that invite, want %d", len(buttons), collaborators)
	}
	var invitations []pagetest.Response
	for _, button := range buttons {
		invitations = append(invitations, b.Post(phonesPath, url.Values{"nguoi": {button[1]}}).Is(200).MustContain("Giấy mời dùng điện thoại"))
	}
	check("invited")

	for _, page := range invitations {
		i, err := phonemsg.ParseLink(linkIn.FindString(page.Body))
		if err != nil {
			t.Fatal(err)
		}
		p, err := phonetest.New(i)
		if err != nil {
			t.Fatal(err)
		}
		b.PostPhoneMessage(p.Hello("Samsung A05"))
	}
	check("paired")

	for _, old := range []string{"retire", "lost"} {
		for _, button := range buttons {
			b.Post(phonesPath, url.Values{"nguoi": {button[1]}, "may-cu": {old}}).Is(200)
		}
		check("invited again, " + old)
	}
}
