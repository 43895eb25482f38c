package sim

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/cmd/fieldsim/sim/model"
	"tramxa/cmd/internal/browser"
	"tramxa/localui/phonesite"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

// slipRow chooses a death for an area whose slip of this month is empty. It returns the slip's address and the row.
func (t *turn) slipRow() (p *model.Person, slip string, values url.Values) {
	p = t.person(func(p *model.Person, r model.Record) bool { return member(p, r) && !r.Doubled })
	if p == nil || t.replaced != nil || t.faulty {
		return nil, "", nil
	}
	home, s := t.row(p), t.as(head).visit("/phieu-thu-tin?ky="+t.w.today.Format("2006-01"))
	slip = browser.Get(s.Find(browser.Tag("a"), browser.Says("Địa bàn "+home.area), browser.Attr("href", "/phieu-thu-tin/")), "href")
	if t.slips[slip] {
		return nil, "", nil
	}
	t.slips[slip] = true
	return p, slip, url.Values{"ho": {home.household}, "nguoi": {p.Name}, "date": {t.day()}}
}

// approve approves a slip with the death of p.
func (t *turn) approve(slip string, p *model.Person) string {
	s := t.as(head).visit(slip)
	if !strings.Contains(s.Text(), p.Name) {
		violate(ruleSaved, "%s: got a slip without the death of %s, want that row", t.commune, p.Name)
	}
	for _, value := range []string{"xong", "duyet"} {
		if buttons := browser.FindAll(s.Page, browser.Tag("button"), browser.Attr("value", value)); len(buttons) > 0 {
			if s.Submit(formOf(buttons[0]), "viec", value); s.Status != http.StatusOK || s.URL.Path == slip {
				return complaint(s)
			}
			t.add(model.Entry{Kind: model.Death, Person: p})
			return p.Name + " dies"
		}
	}
	s.Fail("no button approves the slip")
	return ""
}

func (t *turn) slip() string {
	p, slip, values := t.slipRow()
	if p == nil {
		return ""
	}
	for name, value := range map[string]string{"viec": "dong", "bang": "3", "ten": "r1", "thay": "0", "du": "1"} {
		values.Set(name, value)
	}
	s := t.as(head)
	if s.Load(s.Client.PostForm(s.Site+slip, values)); s.Status != http.StatusOK {
		return complaint(s)
	}
	return t.approve(slip, p)
}

// phone pairs a new phone, and sends a slip with a death from it through the hub's mailbox.
func (t *turn) phone() string {
	if !t.reachable() {
		return ""
	}
	p, slip, values := t.slipRow()
	if p == nil {
		return ""
	}
	w, area := t.w, t.AreaOf(t.Record(p).Home)
	t.deliver()
	invitation := decode[station.PhoneInvitation](t.command("POST /v1/phones?as=lan&user="+t.Collaborator(area), nil))
	handler := must(phonesite.New(phonesite.Options{Mailboxes: w.leader().node.Hub}))
	site := phonetest.Site{Client: &http.Client{Transport: control.HandlerTransport{H: handler}}, URL: "https://phones.invalid"}
	var phone *phonetest.Phone
	w.await(ruleStuck, func() string {
		t.sync()
		i, err := site.FetchInvitation(w.ctx, invitation.Code)
		if err == nil {
			phone = must(phonetest.New(i))
			err = site.Join(w.ctx, phone)
		}
		return errText(err)
	})
	exchange := func(message []byte, missing func() string) {
		w.await(ruleStuck, func() string { return errText(site.Post(w.ctx, phone, message)) })
		w.await(ruleStuck, func() string {
			t.sync()
			if _, err := site.Fetch(w.ctx, phone); err != nil {
				return err.Error()
			}
			return missing()
		})
	}
	exchange(must(phone.Hello("Nokia")), func() string { return map[bool]string{true: "the phone has got no book"}[phone.Book == nil] })
	for _, a := range phone.Book.Areas {
		for _, h := range a.Households {
			for _, m := range h.Members {
				if q := w.model.Named(m.Name); q != nil && !t.MaySee(t.Collaborator(area), q) {
					violate(ruleScope, "%s: got %s on the phone of %s, want only her areas", t.commune, m.Name, t.Collaborator(area))
				}
			}
		}
	}
	i := slices.IndexFunc(phone.Book.Areas, func(a phonemsg.Area) bool { return int(a.Number) == area })
	if i < 0 {
		violate(ruleSaved, "%s: got a phone without area %d, want its collaborator's areas", t.commune, area)
	}
	month := phone.Book.Month
	check(month.UnmarshalText([]byte(w.today.Format("2006-01"))))
	filled := phone.Slip(phone.Book.Areas[i].ID, month)
	phone.Put(filled, "r1", 3, values)
	exchange(must(phone.Send(filled)), func() string {
		return map[bool]string{true: "the phone's slip has got no response"}[phone.Status(phone.Book.Areas[i].ID, month) == nil]
	})
	t.command(fmt.Sprint("POST /v1/phones/close?as=lan&id=", invitation.ID), nil)
	return t.approve(slip, p)
}
