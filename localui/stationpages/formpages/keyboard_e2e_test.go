//go:build e2e

package formpages_test

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// everydayAct is a frequent task done by keyboard alone, from the home page to the "Đã lưu"
// page or the search result.
//
// beyond and whole are the baseline, measured at commit 529ec1a with the same values and the
// shortest path. beyond counts the keys other than the letters and digits of names, dates and
// numbers (Tab, Enter, arrows, codes, Ctrl+Enter); whole counts all keys.
type everydayAct struct {
	name          string
	whole, beyond int
	do            func(k pagetest.Keyboard)
}

func everydayActs() []everydayAct {
	return []everydayAct{
		{"find a person", 35, 16, func(k pagetest.Keyboard) { k.Find("tran thi binh", "/nguoi/") }},
		{"open a household", 23, 17, func(k pagetest.Keyboard) { k.Find("1-12", "/ho/") }},
		{"birth", 82, 48, func(k pagetest.Keyboard) {
			k.Find("1-12", "/ho/")
			k.OpenForm("1", "sinh", "child.name")
			k.Fill("Nguyễn Văn Dũng", "child.sex")
			k.Press("Enter") // a boy, by his name
			k.WaitForField("child.born")
			k.Fill("05032027", "place")
			k.SelectOption("1", "order")
			k.Fill("2", "weight")
			k.Write("3200")
			k.Press("Ctrl+Enter")
		}},
		{"death", 59, 35, func(k pagetest.Keyboard) {
			k.Find("hoang thi ly", "/nguoi/")
			k.OpenForm("2", "chet", "date")
			k.Fill("04032027", "place")
			k.Press("1", "Ctrl+Enter")
		}},
		{"arrival of a wife", 93, 59, func(k pagetest.Keyboard) {
			k.Find("1-7", "/ho/")
			k.OpenForm("3", "chuyen-den", "date")
			k.Fill("06032027", "from")
			k.Fill("Huế", "reason")
			k.SelectOption("2", "member.name")
			k.Fill("Võ Thị Sen", "member.sex")
			k.Press("Enter")
			k.WaitForField("member.born")
			k.Fill("03021999", "member.relation")
			k.SelectOption("4", "member.marital")
			k.Press("2", "Enter")
			k.PickSuggestion("Lê Văn Hùng", "ArrowDown")
			k.Press("Ctrl+Enter")
		}},
		{"family of four", 190, 115, func(k pagetest.Keyboard) {
			k.Press("0")
			k.WaitForPage("/ghi/ho-den", "#form")
			k.WaitForField("date")
			k.Fill("06032027", "from")
			k.Fill("Huế", "reason")
			k.SelectOption("1", "members[0].name")
			for i, p := range [][3]string{{"Đỗ Văn Tư", "02031988"}, {"Bùi Thị Năm", "04051990", "2"}, {"Đỗ Thị Sáu", "06072015", "3"}, {"Đỗ Văn Út", "08092018", "3"}} {
				at := "members[" + string(rune('0'+i)) + "]."
				k.WaitForField(at + "name")
				k.Fill(p[0], at+"sex")
				k.Press("Enter")
				k.WaitForField(at + "born")
				k.Fill(p[1], at+"relation")
				if p[2] != "" {
					k.Press(p[2])
				} else { // the head's people have his
					k.Press("Enter", "Enter")
					k.WaitForField(at + "ethnicity")
					k.Press("1")
				}
				if i < 3 {
					k.Press("+")
					k.WaitForPage("/ghi/ho-den", "[name='members["+string(rune('1'+i))+"].name']") // the fourth line comes with a new page
				}
			}
			k.Press("Ctrl+Enter")
		}},
		{"departure", 82, 45, func(k pagetest.Keyboard) {
			k.Find("pham van son", "/nguoi/")
			k.OpenForm("4", "chuyen-di", "date")
			k.Fill("07032027", "to")
			k.Fill("Bình Dương", "reason")
			k.Press("1", "Ctrl+Enter")
		}},
		{"marriage", 75, 38, func(k pagetest.Keyboard) {
			k.Find("le van phuc", "/nguoi/")
			k.OpenForm("5", "ket-hon", "date")
			k.Write("08032027")
			k.Press("Enter")
			k.WaitFocus("[role=combobox]")
			k.Write("pham thi mai")
			k.PickSuggestion("Phạm Thị Mai", "ArrowDown") // she lives in another household, so her name does not choose her
			k.Press("Ctrl+Enter")
		}},
		{"divorce", 61, 38, func(k pagetest.Keyboard) {
			k.Find("tran thi binh", "/nguoi/")
			k.OpenForm("7", "ly-hon", "date")
			k.Write("09032027")
			k.Press("Ctrl+Enter")
		}},
		{"changed date", 75, 37, func(k pagetest.Keyboard) {
			k.Find("do thi hoa", "/nguoi/")
			k.OpenForm("6", "doi-thong-tin", "date")
			k.Fill("10032027", "to.name")
			k.Press("Enter", "Enter")
			k.WaitForField("to.born")
			k.Write("05031968")
			k.Press("Ctrl+Enter")
		}},
		{"split", 75, 47, func(k pagetest.Keyboard) {
			k.Find("le van phuc", "/nguoi/")
			k.OpenForm("8", "tach-ho", "date")
			k.Write("11032027")
			k.Press("Ctrl+Enter")
		}},
	}
}

// The eleven everyday tasks take at most a third of the baseline's keys.
func TestEverydayTasksByKeyboard(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.AddVillage()
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(context.Background(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	t.Logf("%-20s %20s %20s %8s %16s", "by keyboard alone", "all keys at 529ec1a", "beyond names, dates", "now", "letters, digits")
	for _, act := range everydayActs() {
		h.Go(srv.URL + "/")
		h.WaitPage("/", ".quick")
		before, head := h.TotalInput(), w.LastSeq()
		act.do(pagetest.Keyboard{Tab: h, T: t})
		if !strings.HasPrefix(act.name, "find") && !strings.HasPrefix(act.name, "open") {
			h.Until(`location.pathname + " " + (document.querySelector("#summary") || { innerText: "" }).innerText`, "/da-luu/")
			if w.LastSeq() == head {
				t.Errorf("%s: nothing was recorded", act.name)
			}
		}
		now := h.TotalInput()
		cost := now.Keys - before.Keys
		t.Logf("%-20s %20d %20d %8d %16d", act.name, act.whole, act.beyond, cost, now.Typed-before.Typed)
		if 3*cost > act.beyond {
			t.Errorf("%s costs %d keys, at most a third of %d are wanted", act.name, cost, act.beyond)
		}
	}
	for _, line := range h.ConsoleMessages() {
		t.Error(line)
	}
	checkEverydayEntries(w)
}

// checkEverydayEntries checks that the tasks recorded the intended values, including the proposed ones.
func checkEverydayEntries(w *pagetest.Station) {
	w.T.Helper()
	w.View(func(v *register.View) {
		one := func(name string) *population.Person {
			if ids := v.PersonsByName(population.PlainNameKey(name)); len(ids) == 1 {
				return v.Person(ids[0])
			}
			w.T.Fatalf("%s is not in the book once", name)
			return nil
		}
		check := func(what string, right bool) {
			if !right {
				w.T.Errorf("%s: the book says something else", what)
			}
		}
		an, binh, dung := one("Nguyễn Văn An"), one("Trần Thị Bình"), one("Nguyễn Văn Dũng")
		check("birth", dung.Mother == binh.ID && dung.Father == an.ID && dung.Sex == population.Male && dung.Relation == population.RelChild && dung.Ethnicity == 1)
		check("death", one("Hoàng Thị Lý").Dead)
		sen := one("Võ Thị Sen")
		check("arrival of a wife", sen.Spouse == one("Lê Văn Hùng").ID && sen.Sex == population.Female && sen.Marital == population.Married && sen.Relation == population.RelInLaw)
		head, wife, girl, boy := one("Đỗ Văn Tư"), one("Bùi Thị Năm"), one("Đỗ Thị Sáu"), one("Đỗ Văn Út")
		for _, p := range []*population.Person{head, wife, girl, boy} {
			check("family of four: "+p.Name, p.Household() == head.Household() && p.Ethnicity == 1 && p.Born.Exact())
		}
		check("family of four: marital status", head.Marital == population.Married && wife.Marital == population.Married && girl.Marital == population.NeverMarried && boy.Marital == population.NeverMarried)
		check("family of four: sex", head.Sex == population.Male && wife.Sex == population.Female && girl.Sex == population.Female && boy.Sex == population.Male)
		check("departure", !one("Phạm Văn Sơn").Active() && one("Phạm Văn Bảy").Active())
		check("marriage", one("Lê Văn Phúc").Spouse == one("Phạm Thị Mai").ID)
		check("divorce", an.Marital == population.Divorced && binh.Marital == population.Divorced)
		check("changed date", one("Đỗ Thị Hoa").Born == pagetest.Day(1968, 3, 5))
		check("split", v.Household(one("Lê Văn Phúc").Household()).Head == one("Lê Văn Phúc").ID)
	})
}
