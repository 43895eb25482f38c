//go:build e2e

package stationpages_test

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/localui"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// wholeBookPages lists the requests that may read the whole book, with the reason: only prints and whole lists.
var wholeBookPages = map[string]string{
	"/phieu-thu-tin/2027-02/giao-ban": "prints the meeting sheet of every area",
	"/bien-dong?ky=2027-02":           "lists and counts every event of a month",
	"/bien-dong":                      "does the same for the working month",
	"/tinh-hai-lan":                   "lists the repeats among all the book's events",
}

// A growingBook has one area that the requests name, and others that stand for the size of the book.
type growingBook struct {
	*pagetest.Station
	work               *worklist.Keeper
	area, home, person population.ID
	seq                uint64 // of the household's entry; a review begins just before
	n                  int    // households so far
	saves              int
}

// grow adds an area of households with all that the pages list: uncertain mothers, visitors, pregnancies,
// duplicates and operations.
func (b *growingBook) grow(area population.ID, households int) {
	words := strings.Fields("An Bình Cúc Dũng Đào Giang Hà Hải Hoa Hùng Khoa Lan Linh Long Mai Minh Nam Nga Phúc Quân Sơn Tâm Thảo Thu Trang Tuấn Vân Việt Yến")
	var opened, later, checked []population.Entry
	for range households {
		b.n++
		member := func(i int, relation population.Code, sex population.Sex, year int) population.Member {
			k := b.n*5 + i
			m := pagetest.Member(fmt.Sprint("Lê ", words[k/29%29], " ", words[k%29]), relation, sex, pagetest.Day(year+b.n%7, 1+k%12, 1+k/12%28))
			m.ID = population.NewID(12, uint32(1000+b.n*6+i))
			if relation != population.RelGrandchild {
				m.Marital = population.Married
			}
			return m
		}
		m := []population.Member{member(1, population.RelHead, population.Male, 1955), member(2, population.RelInLaw, population.Female, 1988),
			member(3, population.RelInLaw, population.Female, 1990), member(4, population.RelGrandchild, population.Male, 2015)}
		if b.n <= 30 { // fills the page of duplicates
			m[3].Name, m[3].Born = "Ksor Văn "+words[b.n/2], pagetest.Day(2000+b.n/2, 5, 6)
			m[3].Insurance = fmt.Sprint(1234567890 + 98765431*(b.n/2))
		}
		m[3].Residence = population.ResTemporary
		day, per := pagetest.Day(2027, 1, 1), population.MonthPeriod(2027, 1)
		opened = append(opened, population.HouseholdOpened{ID: population.NewID(12, uint32(1000+b.n*6)), Type: population.KindFamily, Area: area,
			Number: population.HouseholdNumber{Number: uint32(b.n)}, Date: day, Period: per, Members: m})
		checked = append(checked, population.HouseholdChanged{Household: population.NewID(12, uint32(1000+b.n*6)), Date: day, Period: per})
		later = append(later, population.PregnancyNoticed{Person: m[1].ID, Date: pagetest.Day(2027, 2, 10), Due: pagetest.Day(2027, 8, 1), Period: per + 1},
			population.OperationBegun{What: "slip", Source: fmt.Sprint(b.n)})
	}
	b.WriteUnchecked(0, slices.Concat(opened, later)...)
	b.WriteUnchecked(b.seq-1, checked...)
	b.catchUp()
}

// catchUp does the station's background work.
func (b *growingBook) catchUp() {
	b.View(func(v *register.View) {
		_, err1 := b.work.Lists(v)
		_, err2 := facts.Of(v)
		if err := errors.Join(err1, err2); err != nil {
			b.T.Fatal(err)
		}
	})
}

// paths returns a request for every GET route of the station.
func (b *growingBook) paths() (list []string) {
	values := map[string][]string{"{$}": {""}, "{ky}": {"2027-02"}, "{id}": {b.area.String(), b.home.String(), b.person.String()}, "{so}": {pagetest.FormatSeq(b.seq)}}
	for _, f := range forms.All() {
		values["{phieu}"] = append(values["{phieu}"], f.Slug+"?ho="+b.home.String()+"&nguoi="+b.person.String())
	}
	queries := map[string][]string{"/tim": {"q=1-1"}, "/dia-ban": {"mo=" + b.area.String()}, "/thang": {"ky=2027-02"}, "/thang/khoa": {"ky=2027-02"},
		"/bien-dong": {"ky=2027-02"}, "/phieu-thu-tin/{ky}/giao-ban": {"diaban=" + b.area.String()}, "/hoi": {"subject=persons&rows=age"}}
	for _, route := range localui.Routes(b.Pages) {
		path, ok := strings.CutPrefix(route, "GET ")
		if !ok {
			continue
		}
		paths := []string{path}
		for _, wildcard := range regexp.MustCompile(`\{.*?\}`).FindAllString(path, -1) {
			if values[wildcard] == nil {
				values[wildcard] = []string{"1"}
			}
			var filled []string
			for _, p := range paths {
				for _, v := range values[wildcard] {
					filled = append(filled, strings.Replace(p, wildcard, v, 1))
				}
			}
			paths = filled
		}
		list = append(list, paths...)
		for _, q := range queries[path] {
			list = append(list, paths[0]+"?"+q)
		}
	}
	return list
}

// visit gets a page. The page of checks counts in the background, so visit waits for its rows to be read.
func visit(browser *pagetest.Browser, path string) pagetest.Response {
	page := browser.Get(path)
	if path == "/kiem-tra-so" {
		return browser.WaitForTask(page)
	}
	return page
}

// rowsRead returns the rows that each page reads right after a save, by user and path.
func (b *growingBook) rowsRead(users map[string]*pagetest.Browser) map[string]int64 {
	rows := make(map[string]int64)
	for login, browser := range users {
		for _, path := range b.paths() {
			if status := visit(browser, path).Status; status == http.StatusForbidden || status == http.StatusNotFound { // the first view may fill a cache
				continue
			}
			// A correction is the most expensive kind of save. Each concerns another household.
			b.saves++
			change := population.InformationChanged{Person: population.NewID(12, uint32(1002+6*(10+b.saves%200))), Changed: []population.Field{population.FieldInsurance},
				To: population.Facts{Insurance: fmt.Sprint(4640000000 + 7919*b.saves)}, Date: pagetest.Day(2027, 1, 2), Period: population.MonthPeriod(2027, 1)}
			b.WriteUnchecked(0, change, population.Amendment{Target: b.LastSeq() + 1, By: change})
			before := b.App.Store().RowsRead()
			visit(browser, path)
			rows[login+" "+path] = b.App.Store().RowsRead() - before
			b.catchUp() // so that the next page pays for one save
		}
	}
	return rows
}

// TestNoPageReadsTheWholeBook visits every GET route right after a save, before and after the book has grown.
// A page that reads one row for each household fails.
func TestNoPageReadsTheWholeBook(t *testing.T) {
	b := new(growingBook)
	b.Station = pagetest.New(t, pagetest.WithLists, pagetest.WithPhones, pagetest.WithDocuments, pagetest.WithMovingSlips(new(string)),
		func(w *pagetest.Station, o *stationpages.Options) {
			b.work = worklist.NewKeeper(w.App, nil, nil)
			o.Worklists, o.Clock = b.work, w.App
		}).WithUsers()
	b.area = b.AreaID(1)
	other := b.MustRecord(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Date: pagetest.Day(2027, 1, 1)}).IDs[0]
	b.MustRecord(1, population.UserCreated{Login: "blin", Name: "Siu Blin", Role: population.RoleCollaborator, Areas: []population.ID{b.area}})
	if err := review.Begin(t.Context(), b.App.Registrar(), 1, review.Review{Years: "2027"}); err != nil {
		t.Fatal(err)
	}
	b.seq, b.home, b.person = b.LastSeq()+1, population.NewID(12, 1006), population.NewID(12, 1008)
	b.grow(b.area, 5)
	b.grow(other, 210) // fills the first page of each list
	users := map[string]*pagetest.Browser{"huong": b.Login("huong"), "blin": b.Login("blin")}
	small := b.rowsRead(users)
	const added = 600
	b.grow(other, added)
	large := b.rowsRead(users)
	if kin, household := large["huong /quan-he"], large["huong /ho/"+b.home.String()]; kin == 0 || kin > 5*household {
		t.Errorf("got %d rows for the uncertain relatives, want at most five times a household's %d", kin, household)
	}
	exempted := make(map[string]bool)
	for page, rows := range large {
		_, path, _ := strings.Cut(page, " ")
		if rows-small[page] < added/2 {
			continue
		}
		exempted[path] = true
		if wholeBookPages[path] == "" {
			t.Errorf("%s: got %d rows read, and %d after adding %d households elsewhere; want about the same", page, small[page], rows, added)
		}
	}
	for path := range wholeBookPages {
		if !exempted[path] {
			t.Errorf("%s: got a page that does not read the whole book, want it removed from wholeBookPages", path)
		}
	}
}
