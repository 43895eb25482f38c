package sim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/cmd/fieldsim/sim/model"
	"tramxa/cmd/internal/browser"
)

// The work on lists, areas and months. A restored station does none of it before it is admitted.

// list imports the opening list again, however stale it is, with one more household. The officer rejects
// every difference that the page asks about, except that household.
func (t *turn) list() string {
	if t.replaced != nil || t.faulty {
		return ""
	}
	p := t.w.model.Stranger(t.pick)
	p.Head = true
	added := slices.Clone(t.List[3])
	added[3], added[4], added[6], added[7], added[8], added[10], added[11] = fmt.Sprint(100+len(t.w.model.Persons)), p.Name, "", "", p.Born.Format(dayLayout), "", p.Number
	added[map[bool]int{true: 6, false: 7}[p.Male]] = "x"
	s := t.as(head).visit("/nhap")
	s.Upload("/nhap/tep", fmt.Sprint("so-", t.pick, ".csv"), csvOf(slices.Insert(slices.Clone(t.List), 3, added)))
	preview := func() { t.awaitForm(s, "/nhap/cot") }
	preview()
	for _, form := range browser.FindAll(s.Page, browser.Attr("class", "card ask former")) {
		s.Submit(form, "hoi.former", "same")
		preview()
	}
	for _, choice := range browser.FindAll(s.Page, browser.Tag("select"), browser.Attr("name", "hoi.line-")) {
		answer := "new"
		if !browser.Says(p.Name)(choice.Parent.Parent) {
			answer = browser.Get(s.FindIn(choice, browser.Tag("option"), func(n *node) bool { return strings.Contains(n.FirstChild.Data, " · ") }), "value")
		}
		s.Submit(formOf(s.Find(browser.Attr("name", browser.Get(choice, "name")))), browser.Get(choice, "name"), answer)
		preview()
	}
	for open, round := browser.Attr("class", "card group open"), 0; len(browser.FindAll(s.Page, open)) > 0; round++ {
		if round == 20 {
			s.Fail("the questions do not end")
		}
		kind := strings.TrimPrefix(browser.Get(s.Find(open), "id"), "nhom-")
		var typed []string
		for _, item := range browser.FindAll(s.Open("/nhap?nhom="+kind).Page, browser.Attr("data-item", kind+":")) {
			typed = append(typed, "qd."+browser.Get(item, "data-item"), map[bool]string{true: "accept", false: "reject"}[browser.Says(p.Name)(item)])
		}
		s.Submit(formOf(s.Find(browser.Attr("data-item", kind+":"))), typed...).Open("/nhap")
		preview()
	}
	s.Submit(s.Form("/nhap/vao"))
	t.awaitForm(s, "/nhap/lay-lai")
	s.Submit(s.Form("/nhap/bo"))
	// The page proposes the first open month, and the area in which most of the row's neighbors live today.
	t.add(model.Entry{Kind: model.Listed, Person: p, Home: p, Area: must(strconv.Atoi(t.row(p).area)), Day: t.FirstOpen()})
	return p.Name + " is new"
}

// awaitForm reloads the page until it has a form.
func (c *commune) awaitForm(s *session, action string) {
	c.w.await(rulePage, func() string {
		if len(browser.FindAll(s.Page, browser.Attr("action", action))) > 0 {
			return ""
		}
		return fmt.Sprintf("%s: got %.400q, want the form %s", c, s.Open(s.URL.RequestURI()).Text(), action)
	})
}

func formOf(n *node) *node {
	for n.Data != "form" {
		n = n.Parent
	}
	return n
}

// areaID returns the id of an area, which the pages list in order.
func (c *commune) areaID(s *session, area int) string {
	links := browser.FindAll(s.visit("/dia-ban").Page, browser.Attr("href", "/ghi/dia-ban?diaban="))
	return strings.TrimPrefix(browser.Get(links[area-1], "href"), "/ghi/dia-ban?diaban=")
}

// assign gives an area to users[user], and reports whether that was saved.
func (c *commune) assign(area, user int, day time.Time) bool {
	s := c.as(head)
	s.visit("/ghi/dia-ban?diaban=" + c.areaID(s, area))
	if !s.Try("/ghi/dia-ban", "collaborator", strconv.Itoa(user+1), "date", day.Format(dayLayout)) {
		return false
	}
	c.add(model.Entry{Kind: model.Assign, Area: area, Value: users[user].login})
	return true
}

// reassign gives an area to the other collaborator.
func (t *turn) reassign() string {
	if t.replaced != nil {
		return ""
	}
	area, user := 1+t.roll("area", model.Areas), 1
	if t.Collaborator(area) == users[user].login {
		user++
	}
	if !t.assign(area, user, t.w.today) {
		return complaint(t.as(head))
	}
	return fmt.Sprint("area ", area, " to ", users[user].login)
}

// transfer moves a household to the other area, unless it is the last one.
func (t *turn) transfer() string {
	home := t.household()
	from := t.AreaOf(home)
	stays := func(p *model.Person) bool { return p.Head && p != home && t.AreaOf(p) == from }
	if t.replaced != nil || !slices.ContainsFunc(t.w.model.Persons, stays) {
		return ""
	}
	s, to := t.as(head), from%model.Areas+1
	path, target := "/dia-ban/"+t.areaID(s, from)+"/chuyen", t.areaID(s, to)
	if !s.visit(path).Try(path, "to", target, "numbers", t.row(home).household, "date", t.day()) {
		return complaint(s)
	}
	t.add(model.Entry{Kind: model.Transfer, Home: home, Area: to})
	return fmt.Sprint("the household of ", home.Name, " to area ", to)
}

// hamlet renames a hamlet.
func (t *turn) hamlet() string {
	if t.replaced != nil {
		return ""
	}
	s := t.as(head).visit("/thon")
	links := browser.FindAll(s.Page, browser.Attr("href", "/thon/"), func(n *node) bool { return strings.HasSuffix(browser.Get(n, "href"), "doi-ten") })
	name := fmt.Sprint("Thôn Mới ", t.pick)
	if !s.Open(browser.Get(links[t.roll("hamlet", len(links))], "href")).Try("/thon/", "name", name, "date", t.day()) {
		return complaint(s)
	}
	return name
}

// border makes the commune a ward, or the ward a commune.
func (t *turn) border() string {
	if t.w.hubRuns() < 2 {
		return ""
	}
	to := t.Code + map[bool]string{false: " Phường ", true: " Xã "}[t.ward] + t.Name
	_, err := command(t.w.ctx, t.w.leader().dir, "POST /v1/borders", map[string]any{"kind": "rename", "from": []string{t.Code}, "to": to, "day": t.day()})
	if err != nil {
		return refusal + err.Error()
	}
	t.ward = !t.ward
	return to
}

// sign signs the first open month, if it is over.
func (t *turn) sign() string {
	month := t.FirstOpen()
	if t.replaced != nil || !month.Before(model.MonthOf(t.w.today)) {
		return ""
	}
	t.checkTally(month)
	s := t.as(head).visit("/thang/khoa?ky=" + month.Format("2006-01"))
	if len(browser.FindAll(s.Page, browser.Attr("action", "/thang/khoa"))) == 0 || !s.Try("/thang/khoa", "truong-tram", users[0].name) {
		return complaint(s)
	}
	t.add(model.Entry{Kind: model.Sign, Day: month, Value: t.report(month).String()})
	return month.Format("2006-01")
}

// wait lets up to 20 days pass.
func (t *turn) wait() string {
	t.w.travel(t.w.today.AddDate(0, 0, 5+t.roll("days", 16)))
	return t.w.today.Format(time.DateOnly)
}
