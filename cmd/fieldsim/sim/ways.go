package sim

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/cmd/fieldsim/sim/model"
	"tramxa/cmd/internal/browser"
)

// A way is how reports of events reach a station.
type way struct {
	name  string
	kinds []model.Kind // nil for all

	// tell reports events of one kind, and answers as the pages propose. A slip or phone takes the events
	// of one area, and a household list those of one day. The result says how to take the report back.
	tell func(*turn, ...model.Entry) input
}

var (
	byForm        = &way{"form", nil, (*turn).tellByForm}
	bySlip        = &way{"slip", nil, (*turn).tellBySlip}
	byPhone       = &way{"phone", nil, (*turn).tellByPhone}
	byCommand     = &way{"command", nil, (*turn).tellByCommand}
	byCertificate = &way{"certificate", []model.Kind{model.Birth, model.Death}, (*turn).tellByCertificate}
	byEventList   = &way{"event list",
		[]model.Kind{model.Birth, model.Death, model.Arrival, model.Departure, model.Marriage, model.Divorce}, (*turn).tellByEventList}
	byHouseholdList = &way{"household list",
		[]model.Kind{model.Birth, model.Arrival, model.Marriage, model.Divorce, model.Method, model.NoMethod, model.Pregnancy, model.Checkup},
		(*turn).tellByHouseholdList}
)

// waysOf returns the ways that can carry a kind of event.
func waysOf(kind model.Kind) []*way {
	all := []*way{byForm, bySlip, byPhone, byEventList, byCertificate, byHouseholdList, byCommand}
	return slices.DeleteFunc(all, func(w *way) bool { return w.kinds != nil && !slices.Contains(w.kinds, kind) })
}

func (w *way) String() string { return w.name }

func (w *way) usesSlip() bool { return w == bySlip || w == byPhone }

// unnamed returns a birth as it is reported before the baby has a name. It returns other events unchanged.
func unnamed(e model.Entry) model.Entry {
	if e.Kind == model.Birth {
		baby := *e.Person
		baby.Name, e.Person = map[bool]string{true: "Bé trai", false: "Bé gái"}[baby.Male], &baby
	}
	return e
}

func (t *turn) tellByForm(events ...model.Entry) input {
	for _, e := range events {
		// A person who has left gets no form, but the date of her departure.
		if !t.tryForm(e) && (e.Kind != model.Departure || !strings.Contains(t.as(head).Text(), "đã ghi ngày")) {
			violate(ruleAccept, "%s: got %q, want a save of %s", t.commune, complaint(t.as(head)), describe(&e))
		}
	}
	return input{}
}

// slipFor returns the slip of e's month, or that of this month if the former is approved or its month signed.
func (t *turn) slipFor(e model.Entry) (slip string, month time.Time) {
	for _, month = range []time.Time{e.Day, t.w.today} {
		slip = slipLink(t.as(head).visit("/phieu-thu-tin?ky="+month.Format("2006-01")), t.place(e).area)
		if !t.slips[slip] && !month.Before(t.FirstOpen()) {
			break
		}
	}
	return slip, month
}

func (t *turn) tellBySlip(events ...model.Entry) (in input) {
	in.slip, _ = t.slipFor(events[0])
	s := t.as(head).visit(in.slip)
	for _, e := range events {
		in.ref = t.writeRow(s.rowForm(e), e)
	}
	t.dropDuplicateRows(in.slip)
	t.approveSlip(in.slip)
	return in
}

func (t *turn) tellByPhone(events ...model.Entry) input {
	slip, month := t.slipFor(events[0])
	t.closePhone()
	d := t.pair(false, must(strconv.Atoi(t.place(events[0]).area)), month)
	for i, e := range events[1:] {
		d.Put(d.slip, fmt.Sprint(d.ref, "x", i), kindOf(e).table, t.phoneRow(e))
	}
	t.lastPhone = d.send(kindOf(events[0]).table, t.phoneRow(events[0]))
	for _, day := range []time.Time{month, events[0].Day, t.FirstOpen()} { // the station moves a late row to its own month, or the first unsigned one
		at := strings.Replace(slip, month.Format("/2006-01/"), day.Format("/2006-01/"), 1)
		if t.as(head).visit(at).has("value", "tra-dong") {
			t.dropDuplicateRows(at)
			t.approveSlip(at)
			return input{phone: d}
		}
	}
	violate(ruleSaved, "%s: got no slip with a phone's row for %s, want one", t.commune, describe(&events[0]))
	return input{}
}

// closePhone closes the phone that sent the last report. Until then, it can correct its row.
func (c *commune) closePhone() {
	if c.lastPhone != nil {
		c.lastPhone.close()
		c.lastPhone = nil
	}
}

// phoneRow returns e as a phone sends it, with the IDs of its book.
func (t *turn) phoneRow(e model.Entry) url.Values {
	row := url.Values{}
	for pair := range slices.Chunk(t.cells(e, t.householdID(t.place(e)), t.place(e).id), 2) {
		row.Set(pair[0], pair[1])
	}
	return row
}

// householdID returns the ID of a person's household.
func (c *commune) householdID(r row) string {
	link := c.as(head).visit("/nguoi/" + r.id).Find(browser.Attr("href", "/ho/"))
	return strings.TrimPrefix(must(url.Parse(browser.Get(link, "href"))).Path, "/ho/")
}

// dropDuplicateRows removes the rows that a slip calls duplicates of another writer's.
func (c *commune) dropDuplicateRows(slip string) {
	s := c.as(head).visit(slip)
	for _, form := range browser.FindAll(s.Page, browser.Tag("form"), browser.Says("Trùng: bỏ dòng này")) {
		s.Submit(form, "viec", "xoa")
	}
}

// tellByCommand runs 'station record' as a script that confirms every question. The command may refuse a repeat, or
// record it with the finding V10; the officer then settles it on the page of double counts.
func (t *turn) tellByCommand(events ...model.Entry) input {
	type result struct {
		Status, Error string
		Findings      []struct{ Rule string }
	}
	repeats := false
	for _, e := range events {
		line := object{"entry": t.commandEntry(e)}
		r := decode[result](t.command("POST /v1/record?as=lan", line))
		var confirm []object
		for _, f := range r.Findings {
			if f.Rule == "V10" || f.Rule == "V11" { // to confirm it would declare another event
				repeats = true
			} else {
				confirm = append(confirm, object{"rule": f.Rule, "reason": "đã hỏi lại"})
			}
		}
		if r.Status == "ask" {
			line["confirm"] = confirm
			r = decode[result](t.command("POST /v1/record?as=lan", line))
		}
		if r.Status != "recorded" && r.Status != "refused" {
			violate(ruleCommand, "%s: got %+v, want %s recorded or refused", t.commune, r, describe(&e))
		}
	}
	if repeats {
		t.settleRepeats()
	}
	return input{}
}

type object = map[string]any

// commandEntry returns e as 'station record' reads it.
func (t *turn) commandEntry(e model.Entry) object {
	at := t.place(e)
	day := e.Day.Format(time.DateOnly)
	member := object{"name": e.Person.Name, "sex": sexOf(e.Person), "relation": json.Number(otherRelation)}
	entry := object{"person": at.id, "date": day}
	switch e.Kind {
	case model.Birth:
		member["born"], member["mother"] = day, at.id
		entry = object{"household": t.householdID(at), "child": member, "order": json.Number(cmp.Or(e.Value, "1"))}
	case model.Arrival:
		member["born"], member["number"] = e.Person.Born.Format(time.DateOnly), e.Person.Number
		member["residence"] = 1
		entry = object{"household": t.householdID(at), "member": member, "date": day, "from": outside}
	case model.Departure:
		entry = object{"household": t.householdID(at), "persons": []string{at.id}, "date": day, "to": outside}
	case model.Marriage:
		entry = object{"a": at.id, "other_name": e.Value, "date": day}
	case model.Divorce:
		entry = object{"a": at.id, "date": day}
		if e.Person.Husband != nil {
			entry["b"] = t.listed[e.Person.Husband.Name][0].id
		}
	case model.Method:
		entry["method"], entry["how"] = json.Number(e.Value), json.Number(newMethod)
	case model.NoMethod:
		entry["method"] = json.Number(e.Value)
	case model.Loss:
		entry["outcome"] = json.Number(miscarried)
	case model.Checkup:
		const ofOlderPerson = 4
		entry["what"] = ofOlderPerson
	}
	entry["kind"] = kindOf(e).class
	return entry
}

// settleRepeats merges or annuls each repeat as the page of double counts proposes.
func (c *commune) settleRepeats() {
	s := c.as(head).visit("/tinh-hai-lan")
	for _, button := range browser.FindAll(s.Page, browser.Tag("button"), browser.Attr("name", "khac")) {
		if len(browser.FindAll(button.Parent, browser.Tag("a"))) == 0 { // the page proposes to keep twins and replacements
			continue
		}
		link := browser.Get(s.FindIn(button.Parent, browser.Tag("a")), "href")
		if !s.fill(link, "reason", annulReason, "date", c.day()) { // each form ignores the other's field
			s.Fail("%s: got a refusal, want the repeat merged or annulled", c)
		}
	}
}

// mergePair answers that the two records on a card are one person.
func (s *session) mergePair(card *node) {
	s.Submit(s.FindIn(card, browser.Tag("form")), "la", "mot").AcceptChanges().Expect("✓")
}
