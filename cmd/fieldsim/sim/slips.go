package sim

import (
	"cmp"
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

// A slipRow is an event as a collaborator writes it on a slip.
type slipRow struct {
	model.Entry
	slip   string // the address
	table  int
	values url.Values
}

// slipRow chooses an event for an area whose slip of this month is empty, or nil.
func (t *turn) slipRow() *slipRow {
	if t.replaced != nil || t.faulty {
		return nil
	}
	r := &slipRow{table: []int{1, 3, 4, 5, 7}[t.roll("table", 5)]}
	var typed []string
	var about *model.Person // is in the household
	switch r.table {
	case 1:
		if about = t.wife(t.mayDeliver); about != nil {
			child := t.newborn()
			r.Entry = model.Entry{Kind: model.Birth, Person: child, Other: about, Home: t.Record(about).Home}
			typed = []string{"child.name", child.Name, "child.sex", sexOf(child), "child.born", t.day(), "child.relation", otherRelation, "nguoi", about.Name}
		}
	case 3:
		if about = t.person(func(p *model.Person, r model.Record) bool { return member(p, r) && !r.Doubled }); about != nil {
			r.Entry, typed = model.Entry{Kind: model.Death, Person: about}, []string{"nguoi", about.Name}
		}
	case 4:
		about = t.household()
		r.Entry = model.Entry{Kind: model.Arrival, Person: t.w.model.Stranger(t.pick), Home: about}
		typed = t.memberFields(r.Person, r.Person.Number, "from", outside)
	case 5:
		if about = t.person(func(p *model.Person, r model.Record) bool { return member(p, r) && t.matchable(p) }); about != nil {
			r.Entry, typed = model.Entry{Kind: model.Departure, Person: about}, []string{"persons", about.Name, "to", outside}
		}
	case 7:
		if about = t.wife(func(r model.Record) bool { return !r.Pregnant }); about != nil {
			r.Entry, typed = model.Entry{Kind: model.Method, Person: about, Value: model.Coil}, []string{"nguoi", about.Name, "method", model.Coil}
		}
	}
	if about == nil {
		return nil
	}
	home, s := t.row(about), t.as(head).visit("/")
	if s.fetch("/phieu-thu-tin?ky=" + t.w.today.Format("2006-01")); s.Status == http.StatusNotFound && t.skew != 0 {
		return nil // a station that distrusts its clock does not know that the month has begun
	}
	r.slip = slipLink(s, home.area)
	if t.slips[r.slip] {
		return nil
	}
	t.slips[r.slip] = true
	r.values = url.Values{"ho": {home.household}, "date": {t.day()}}
	for pair := range slices.Chunk(typed, 2) {
		r.values.Set(pair[0], pair[1])
	}
	return r
}

// slipLink returns the address of an area's slip from the list of a month's slips.
func slipLink(s *session, area string) string {
	return browser.Get(s.Find(browser.Tag("a"), browser.Says("Địa bàn "+area), browser.Attr("href", "/phieu-thu-tin/")), "href")
}

// approve approves the slip that has r.
func (t *turn) approve(r *slipRow) string {
	s := t.as(head).visit(r.slip)
	if !strings.Contains(s.Text(), r.Person.Name) {
		violate(ruleSaved, "%s: got a slip without %s, want that row of table %d", t.commune, r.Person.Name, r.table)
	}
	s.Find(browser.Tag("button"), browser.Attr("value", "xong"))
	if !s.press("xong") || s.URL.Path == r.slip {
		return complaint(s)
	}
	return describe(t.add(r.Entry))
}

func (t *turn) slip() string {
	r := t.slipRow()
	if r == nil {
		return ""
	}
	for name, value := range map[string]string{"viec": "dong", "bang": fmt.Sprint(r.table), "ten": "r1", "thay": "0", "du": "1"} {
		r.values.Set(name, value)
	}
	s := t.as(head)
	if s.Load(s.Client.PostForm(s.Site+r.slip, r.values)); s.Status != http.StatusOK {
		return complaint(s)
	}
	return t.approve(r)
}

// phone pairs a new phone, and sends a slip from it through the hub's mailbox.
func (t *turn) phone() string {
	if !t.reachable() {
		return ""
	}
	r := t.slipRow()
	if r == nil {
		return ""
	}
	w, area := t.w, t.AreaOf(cmp.Or(r.Home, t.Record(r.Person).Home))
	t.deliver()
	invitation := decode[station.PhoneInvitation](t.command("POST /v1/phones?as=lan&user="+t.Collaborator(area), nil))
	handler := must(phonesite.New(phonesite.Options{Mailboxes: w.leader().node.Mail}))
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
	phone.Put(filled, "r1", r.table, r.values)
	exchange(must(phone.Send(filled)), func() string {
		return map[bool]string{true: "the phone's slip has got no response"}[phone.Status(phone.Book.Areas[i].ID, month) == nil]
	})
	t.command(fmt.Sprint("POST /v1/phones/close?as=lan&id=", invitation.ID), nil)
	return t.approve(r)
}
