package formpages_test

import (
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/localui/stationpages/pagetest"
)

// A clerk works on a book that opened in November 2026. Household 1 has An, his wife Bình and his mother
// Cúc. Household 2 has the widow Mận and her sisters Đào and Lê, who are as old as Cúc.
type clerk struct {
	*pagetest.Browser
	t   *testing.T
	ids map[string]population.ID
}

func newClerk(t *testing.T) *clerk {
	opened := pagetest.Day(2026, 11, 1)
	w, ids := pagetest.NewOpenedOn(t, opened)
	widow := func(name string, relation population.Code, year int) population.Member {
		return appliancetest.Member(name, relation, population.Female, pagetest.Day(year, 1, 2), population.Widowed)
	}
	ids = append(ids, w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: 2}, Date: opened,
		Members: []population.Member{widow("Hà Thị Mận", population.RelHead, 1948), widow("Hà Thị Đào", population.RelSibling, 1949), widow("Hà Thị Lê", population.RelSibling, 1951)}}).IDs...)
	c := &clerk{w.Login("nam"), t, map[string]population.ID{}}
	for i, name := range strings.Fields("1 An Bình Cúc 2 Mận Đào Lê") {
		c.ids[name] = ids[i]
	}
	return c
}

// fill returns the values of a page's form with the given names and values, and a reason for each question.
func (c *clerk) fill(page pagetest.Response, pairs ...string) url.Values {
	f := page.HiddenFields()
	pagetest.CopyFieldValues(page, f)
	for _, part := range strings.Split(page.Body, `name="reason.`)[1:] {
		f.Set("reason."+part[:3], "đã hỏi lại")
	}
	for i := 0; i < len(pairs); i += 2 {
		f.Set(pairs[i], pairs[i+1])
	}
	return f
}

func (c *clerk) send(page pagetest.Response, pairs ...string) pagetest.Response {
	c.t.Helper()
	at, _, _ := strings.Cut(page.Path, "?")
	return c.Post(at, c.fill(page, pairs...))
}

// save sends a form, answers its questions as proposed, and returns the number of its main entry.
func (c *clerk) save(page pagetest.Response, pairs ...string) string {
	c.t.Helper()
	if page = c.send(page, pairs...); page.Status != http.StatusOK {
		page = c.send(page)
	}
	_, rest, _ := strings.Cut(page.Is(http.StatusOK).MustContain("Đã lưu tại trạm").Body, `href="/huy/`)
	seq, _, _ := strings.Cut(rest, `"`)
	return seq
}

func (c *clerk) form(slug, name string) pagetest.Response {
	return c.Get(path.Join("/ghi", slug) + "?nguoi=" + c.ids[name].String())
}

func (c *clerk) sign(periods ...string) {
	c.t.Helper()
	for _, p := range periods {
		c.SignReport(p).Is(http.StatusOK)
	}
}

// wantCounts checks a line of the balance in November, December and January, as today's book has it.
func (c *clerk) wantCounts(term, want string) {
	c.t.Helper()
	var got []int
	c.Station.View(func(v *register.View) {
		for p := population.MonthPeriod(2026, 11); len(got) < 3; p++ {
			r, err := report.Compute(v, report.Options{From: p, To: p})
			if err != nil {
				c.t.Fatal(err)
			}
			got = append(got, r.Line(term).Total)
		}
	})
	if fmt.Sprint(got) != want {
		c.t.Errorf("%s by month: got %v, want %s", term, got, want)
	}
}

// wantState checks who is dead, who is a head of household, and whether An or Bình is widowed.
func (c *clerk) wantState(want string) {
	c.t.Helper()
	var got []string
	c.Station.View(func(v *register.View) {
		for i, name := range strings.Fields("An Bình Cúc Mận Đào Lê") {
			p := v.Person(c.ids[name])
			if p.Dead {
				got = append(got, name+" dead")
			} else if v.Household(p.Household()).Head == p.ID {
				got = append(got, name+" head")
			}
			if i < 2 && p.Marital == population.Widowed {
				got = append(got, name+" widowed")
			}
		}
	})
	if got := strings.Join(got, ", "); got != want {
		c.t.Errorf("got %q, want %q", got, want)
	}
}

func TestCorrectedDeathTakesItsConsequencesAlong(t *testing.T) {
	c := newClerk(t)
	seq := c.save(c.form("chet", "Bình"), "date", "09/11/2026")
	c.sign("2026-11", "2026-12", "2026-Q4", "2026")
	for _, step := range []struct{ name, want string }{
		{"Nguyễn Văn An", "An dead, Bình head, Bình widowed, Mận head"},
		{"Trần Thị Bình", "An head, An widowed, Bình dead, Mận head"},
		{"Lê Thị Cúc", "An head, Cúc dead, Mận head"},
		{"Hà Thị Đào", "An head, Mận head, Đào dead"},
	} {
		seq = c.save(c.Get("/dinh-chinh/"+seq), "nguoi", "", "nguoi~", step.name)
		c.wantState(step.want)
		c.wantCounts("deaths", "[1 0 0]")
	}

	page := c.send(c.Get("/dinh-chinh/"+seq), "nguoi~", "Hà Thị Mận").Is(http.StatusUnprocessableEntity).MustContain(`name="hc.head"`, c.ids["Đào"].String())
	form := c.fill(page, "hc.head", c.ids["Đào"].String())
	saved := c.Post(page.Path, form).Is(http.StatusOK)
	if again := c.Post(page.Path, form); again.Path != saved.Path {
		t.Errorf("form sent twice: got %s, want %s", again.Path, saved.Path)
	}
	c.wantState("An head, Mận dead, Đào head")

	c.save(c.Get("/huy/"+path.Base(saved.Path)), "reason", "không ai chết")
	c.wantState("An head, Mận head")
}

func TestCorrectionAsksOnlyIfASignedFigureChanges(t *testing.T) {
	c := newClerk(t)
	seq := c.save(c.form("chet", "Đào"), "date", "09/11/2026")
	c.sign("2026-11", "2026-12", "2026-Q4")
	c.send(c.Get("/dinh-chinh/"+seq), "nguoi", c.ids["Lê"].String(), "date", "10/11/2026").Is(http.StatusOK).MustContain("Tính vào báo cáo tháng 11/2026")
	c.send(c.Get("/dinh-chinh/"+seq), "nguoi~", "Không Có Ai").Is(http.StatusUnprocessableEntity)
	c.Get("/huy/"+seq).MustContain(`id="so-doi"`, "1 → 0")

	page := c.send(c.Get("/dinh-chinh/"+seq), "date", "10/12/2026").Is(http.StatusUnprocessableEntity).MustContain("1 → 0", "0 → 1", "Chưa lưu", `name="reason.A09"`)
	if got := strings.Count(page.Text(), "phát hành lại"); got != 1 {
		t.Errorf("got %d warnings about a new edition, want 1:\n%s", got, page.Text())
	}
	page = c.send(page, "date", "10/01/2027").Is(http.StatusUnprocessableEntity).MustContain("Chưa lưu") // other figures than she saw
	c.wantCounts("deaths", "[1 0 0]")
	c.send(page).Is(http.StatusOK)
	c.wantCounts("deaths", "[0 0 1]")
}

func TestCorrectionMovesWithALaterRegistration(t *testing.T) {
	c := newClerk(t)
	seq := c.save(c.form("chet", "Đào"), "date", "09/11/2026")
	c.sign("2026-11")
	late := c.Station.RecordConfirmed(population.Arrival{Household: c.ids["2"], Date: pagetest.Day(2026, 11, 2),
		Member: pagetest.Resident("Hà Văn Tư", population.RelSibling, population.Male, 1945)})
	page := c.send(c.Get("/dinh-chinh/"+seq), "nguoi", late.IDs[0].String()).MustContain("1 → 0", "Tính vào báo cáo tháng 12/2026")
	c.save(page)
	c.wantCounts("deaths", "[0 1 0]")
}

func TestCorrectionNamesAnotherHousehold(t *testing.T) {
	c := newClerk(t)
	seq := c.save(c.form("chuyen-di", "Cúc"), "date", "09/11/2026")
	c.sign("2026-11")
	page := c.send(c.Get("/dinh-chinh/"+seq), "ho~", "1-2").Is(http.StatusUnprocessableEntity).MustContain("Hà Thị Đào")
	c.save(page, "persons", c.ids["Đào"].String())
	c.wantCounts("departures", "[1 0 0]")
	if one, two := len(c.Station.Members(c.ids["1"])), len(c.Station.Members(c.ids["2"])); one != 3 || two != 2 {
		t.Errorf("members: got %d and %d, want 3 and 2", one, two)
	}
}

func TestCorrectedChangeOfDetailsCarriesOnlyThatChange(t *testing.T) {
	c := newClerk(t)
	seq := c.save(c.form("doi-thong-tin", "Cúc"), "date", "09/11/2026", "to.ethnicity", "2")
	c.save(c.Get("/dinh-chinh/"+seq), "nguoi", c.ids["Đào"].String())
	c.Station.View(func(v *register.View) {
		wrong, right := v.Person(c.ids["Cúc"]), v.Person(c.ids["Đào"])
		if got, want := fmt.Sprint(wrong.Ethnicity, right.Ethnicity, " ", right.Name), "1 2 Hà Thị Đào"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestRetypedEventReturnsToItsMonth(t *testing.T) {
	for _, mistake := range []struct{ slug, name, date string }{
		{"chet", "An", "09/11/2026"}, {"chet", "Đào", "09/11/2026"}, {"chet", "An", "19/11/2026"}, {"chuyen-di", "An", "09/11/2026"},
	} {
		c := newClerk(t)
		head := map[string]string{"An": c.ids["Bình"].String()}[mistake.name]
		seq := c.save(c.form(mistake.slug, mistake.name), "date", mistake.date, "hc.head", head)
		c.sign("2026-11", "2026-12", "2026-Q4", "2026")
		c.save(c.Get("/huy/"+seq), "reason", "nhầm")
		c.save(c.form("chet", "An"), "date", "09/11/2026")
		c.wantCounts("deaths", "[1 0 0]")
		c.save(c.form("chet", "Lê"), "date", "09/11/2026") // another death on that day is simply late
		c.wantCounts("deaths", "[1 0 1]")
	}
}

func TestLateEventIsProposedForItsUnsignedYear(t *testing.T) {
	c := newClerk(t)
	c.sign("2026-11", "2026-12", "2026-Q4")
	page := c.send(c.form("chet", "Cúc"), "date", "09/11/2026").MustContain(`value="cu" checked`, "0 → 1")
	c.wantCounts("deaths", "[0 0 0]")
	c.send(page).Is(http.StatusOK).MustContain("tháng 12/2026")
	c.wantCounts("deaths", "[0 1 0]")

	c.send(c.send(c.form("chet", "Đào"), "date", "10/11/2026"), "nam", "moi").Is(http.StatusOK)
	c.wantCounts("deaths", "[0 1 1]")

	c.sign("2026")
	c.save(c.form("chet", "Lê"), "date", "11/11/2026", "nam", "cu") // from a page that was opened before signing
	c.wantCounts("deaths", "[0 1 2]")
}

func TestOldMistakeDoesNotClaimALaterEvent(t *testing.T) {
	c := newClerk(t)
	seq := c.save(c.form("chet", "Đào"), "date", "09/11/2026")
	c.sign("2026-11")
	c.save(c.Get("/huy/"+seq), "reason", "nhầm")
	c.sign("2026-12", "2026-Q4", "2026")
	c.save(c.form("chet", "Đào"), "date", "20/12/2026")
	c.wantCounts("deaths", "[0 0 1]")
}

func TestWrongCorrectionOfADateCanBeTakenBack(t *testing.T) {
	c := newClerk(t)
	seq := c.save(c.form("chet", "Bình"), "date", "28/12/2026")
	c.sign("2026-11", "2026-12", "2026-Q4", "2026")
	for _, retype := range []bool{false, true} {
		c.save(c.Get("/dinh-chinh/"+seq), "date", "03/01/2027")
		c.wantCounts("deaths", "[0 0 1]")
		page := c.Get("/dinh-chinh/" + seq)
		if retype {
			c.send(c.Get("/huy/"+seq), "reason", "nhầm").Is(http.StatusOK)
			page = c.form("chet", "Bình")
		}
		c.save(page, "date", "28/12/2026")
		c.wantCounts("deaths", "[0 1 0]")
		c.Get("/thang/phat-hanh-lai").MustContain("khớp với sổ")
	}
}

func TestCorrectedDeathOfAManChangesTheMonthAndIsNotRestored(t *testing.T) {
	c := newClerk(t)
	wrong := c.save(c.form("chet", "An"), "date", "09/11/2026")
	c.sign("2026-11")
	right := c.save(c.send(c.Get("/dinh-chinh/"+wrong), "nguoi", c.ids["Cúc"].String()).MustContain(", nam: ", "1 → 0"))
	for _, at := range []string{"/nguoi/" + c.ids["An"].String(), "/da-luu/" + wrong} {
		if page := c.Get(at).MustContain(`href="/da-luu/` + right); strings.Contains(page.Body, "Khôi phục") {
			t.Errorf("%s: got an offer to restore the mistake, want only its correction", at)
		}
	}
	seq, _ := strconv.Atoi(right)
	c.Post(fmt.Sprint("/huy/", seq-1), c.fill(c.Get("/huy/"+right), "reason", "nhầm")).MustContain("Đính chính: Chết")
	c.wantState("An head, Cúc dead, Mận head")
}

func TestCorrectionTakesTheRightPersonsPartner(t *testing.T) {
	c := newClerk(t)
	birth := c.save(c.form("sinh", "Bình"), "child.name", "Vũ Thị Én", "child.sex", "female", "child.born", "05/11/2026")
	couple := c.Station.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: c.Station.AreaID(1),
		Number: population.HouseholdNumber{Number: 3}, Date: pagetest.Day(2026, 11, 1), Members: []population.Member{
			appliancetest.Member("Vũ Văn Long", population.RelHead, population.Male, pagetest.Day(1991, 1, 2), population.Married),
			appliancetest.Member("Đỗ Thị Oanh", population.RelSpouse, population.Female, pagetest.Day(1993, 1, 2), population.Married),
		}}).IDs
	c.save(c.Get("/dinh-chinh/"+birth), "ho~", "1-3", "child.mother~", "Đỗ Thị Oanh")
	divorce := c.save(c.form("ly-hon", "Bình"), "date", "09/11/2026")
	c.save(c.Get("/dinh-chinh/"+divorce), "nguoi", couple[2].String())
	c.Station.View(func(v *register.View) {
		if got := v.Person(v.Children(couple[2])[0]).Father; got != couple[1] {
			t.Errorf("father: got %v, want %v", got, couple[1])
		}
		for id, want := range map[population.ID]bool{c.ids["An"]: true, c.ids["Bình"]: true, couple[1]: false, couple[2]: false} {
			if got := v.Person(id).Marital == population.Married; got != want {
				t.Errorf("%s married: got %v, want %v", v.Person(id).Name, got, want)
			}
		}
	})
}

func TestCorrectionOfAnAnnulledEntry(t *testing.T) {
	c := newClerk(t)
	wrong := c.save(c.form("chet", "Bình"), "date", "09/11/2026") // it widows An, so a correction replaces both entries
	right := c.save(c.Get("/dinh-chinh/"+wrong), "nguoi", c.ids["Đào"].String())
	c.Get("/dinh-chinh/"+wrong).Is(http.StatusOK).MustContain("Việc này đã hủy rồi", `href="/da-luu/`+right+`"`)
	c.send(c.Get("/huy/"+right), "reason", "ghi nhầm").Is(http.StatusOK)
	c.Get("/dinh-chinh/"+right).Is(http.StatusOK).MustContain("Việc này đã hủy rồi", "Hà Thị Đào", "Khôi phục")
}

func TestCorrectionOutOfASignedYearWarnsOnce(t *testing.T) {
	c := newClerk(t)
	seq := c.save(c.form("chet", "Đào"), "date", "20/12/2026")
	c.sign("2026-11", "2026-12", "2026-Q4")
	page := c.send(c.Get("/dinh-chinh/"+seq), "date", "0101").Is(http.StatusUnprocessableEntity).MustContain("Chưa lưu", `name="reason.A09"`)
	if got := strings.Count(page.Text(), "phát hành lại"); got != 1 {
		t.Errorf("got %d warnings about a new edition, want 1:\n%s", got, page.Text())
	}
}
