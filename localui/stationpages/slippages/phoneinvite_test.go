package slippages_test

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"strings"
	"sync"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/population"
	"tramxa/localui/formguard"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

func TestReloadWhileInvitingAll(t *testing.T) {
	hub := make(chan struct{}) // closed when the slow hub answers
	w := pagetest.New(t, pagetest.WithPhones, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Phones.Fetch = func(context.Context) error {
			<-hub
			return nil
		}
	}).WithUsers().Finalize()
	for n := range uint32(5) {
		w.MustRecord(1, population.UserCreated{Login: fmt.Sprint("ctv", n), Name: "Siu Blin", Role: population.RoleCollaborator, Areas: []population.ID{addArea(w, n+2)}})
	}
	b := w.Login("nam")
	page := b.Get(phonesPath).MustContain("Mời tất cả (5)", "Bấm rồi chờ")
	stamp := page.StampedFields().Get(formguard.StampField)

	answer := sync.OnceFunc(func() { close(hub) })
	defer answer()
	pressed := make(chan error, 1)
	go func() {
		res, err := b.Client.PostForm(w.Server.URL+phonesPath, url.Values{"viec": {"moi-tat-ca"}, formguard.StampField: {stamp}})
		if err == nil {
			_, err = io.Copy(io.Discard, res.Body)
			res.Body.Close()
		}
		pressed <- err
	}()
	const pdf = phonesPath + "/giay-moi"
	for !strings.Contains(page.Body, pdf) && len(pressed) == 0 {
		page = b.Get(phonesPath).Is(200)
	}
	page.MustContain("In 5 giấy mời")
	b.Get(formguard.ProgressPath + "?form=" + strings.Split(stamp, ".")[1]).MustContain(`"running":true`) // the page says "Xin chờ…"
	want := pagetest.PDFText(t, []byte(b.Get(pdf).Body))
	answer()
	if err := <-pressed; err != nil {
		t.Fatal(err)
	}

	b.Post(phonesPath, url.Values{"viec": {"moi-tat-ca"}}).Is(200)
	if got := pagetest.PDFText(t, []byte(b.Get(pdf).Body)); got != want {
		t.Errorf("got invitations %q after a second click, want %q", got, want)
	}
}

func TestEmptyPhonesPageLinksToCollaborators(t *testing.T) {
	w := pagetest.New(t, pagetest.WithPhones).WithUsers().Finalize()
	w.Login("huong").Get(phonesPath).Is(200).MustContain(`<a href="/cong-tac-vien">Chưa có cộng tác viên`)
}

func TestInvitingASecondPhone(t *testing.T) {
	for old, want := range map[string]string{"retire": "đã thay, chờ gửi nốt", "lost": "1 điện thoại đã đóng", "keep": "Samsung A05 <span class=\"tag good\">"} {
		t.Run(old, func(t *testing.T) {
			w := withCollaborator(pagetest.New(t, pagetest.WithPhones).WithUsers())
			w.AddFamily()
			b := w.Login("nam")
			paired(b)
			m := b.Mouse()
			m.Page = b.Get(phonesPath)
			m.Follow("Blin").MustContain(`<option value="retire" selected>`)
			page := m.Press("Mời máy khác", "may-cu", old).Is(200)
			if got, want := strings.Contains(page.Body, "Máy cũ đã đóng"), old == "lost"; got != want {
				t.Errorf("got a confirmation of the closing %v, want %v", got, want)
			}
			i, err := phonemsg.ParseLink(linkIn.FindString(page.Body))
			if err != nil {
				t.Fatal(err)
			}
			p, err := phonetest.New(i)
			if err != nil {
				t.Fatal(err)
			}
			b.PostPhoneMessage(p.Hello("Oppo")).MustContain(want, "Đang dùng: 1")

			// The old phone's page stays within reach.
			m.Page = b.Get(phonesPath)
			if old == "lost" {
				m.Follow("điện thoại đã đóng")
			} else if !strings.Contains(m.Follow("Blin").MustContain("Oppo").Body, "· Oppo") {
				m.Follow("Oppo") // both were invited in the same second, so either may come first
			}
			m.Follow("Samsung A05").MustContain("· Samsung A05")
		})
	}
}
