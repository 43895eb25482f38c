//go:build e2e

package rehearsal_test

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/service/node/hubnode"
)

// A formerCommune holds the households that one of three merged communes lists in its own file.
type formerCommune struct {
	households []population.HouseholdOpened
	hasMethods bool // the file has the columns of contraception
	isSorted   bool // the file is sorted by given name, and names each row's head and address instead of a number
}

// threeCommunes is a commune of 27,000 persons, whose names are drawn by their published frequencies.
type threeCommunes struct {
	formers [3]formerCommune
	areas   map[population.ID]population.AreaDefined
	methods map[population.ID]population.ContraceptionStarted // by wife
}

func newThreeCommunes() *threeCommunes {
	model := synthetic.New(synthetic.Options{Seed: 98, Persons: 27000, Flavour: synthetic.ThaiBinh, Start: population.Date{Year: year, Month: 10, Day: 1}})
	c := &threeCommunes{areas: make(map[population.ID]population.AreaDefined), methods: make(map[population.ID]population.ContraceptionStarted)}
	c.formers[0].hasMethods, c.formers[1].isSorted = true, true

	var hamlets []string
	for _, a := range model.Areas {
		c.areas[a.ID] = a
		hamlets = append(hamlets, a.Hamlet)
	}
	hamlets = slices.Compact(hamlets)
	for _, h := range model.Households {
		f := &c.formers[slices.Index(hamlets, c.areas[h.Area].Hamlet)*len(c.formers)/len(hamlets)]
		f.households = append(f.households, h)
	}
	for _, e := range model.ContraceptionEntries() {
		start := e.(population.ContraceptionStarted)
		c.methods[start.Person] = start
	}
	return c
}

func headOf(h population.HouseholdOpened) string {
	return h.Members[slices.IndexFunc(h.Members, func(m population.Member) bool { return m.Relation == population.RelHead })].Name
}

// list returns the file of a former commune.
func (c *threeCommunes) list(f formerCommune) [][]string {
	heading := []string{"Họ và tên", "Ngày sinh", "Giới tính", "Quan hệ với chủ hộ", "Tình trạng hôn nhân", "Địa bàn", "Thôn"}
	switch {
	case f.isSorted:
		heading = append(heading, "Họ tên chủ hộ", "Địa chỉ")
	case f.hasMethods:
		heading = append(heading, "Hộ số", "Biện pháp tránh thai", "Ngày bắt đầu sử dụng")
	default:
		heading = append(heading, "Hộ số")
	}

	var rows [][]string
	for _, h := range f.households {
		area := c.areas[h.Area]
		for _, m := range h.Members {
			sex := map[population.Sex]string{population.Male: "Nam", population.Female: "Nữ"}[m.Sex]
			row := []string{m.Name, m.Born.Vi(), sex, codelist.Label(codelist.Relation, m.Relation, "vi"), codelist.Label(codelist.Marital, m.Marital, "vi"),
				strconv.Itoa(int(area.Number)), area.Hamlet, h.Number.String()}
			if f.isSorted {
				row = append(row[:len(row)-1], headOf(h), "Số nhà "+h.Number.String())
			}
			if method, uses := c.methods[m.ID]; uses && f.hasMethods {
				row = append(row, codelist.Label(codelist.Contraception, method.Method, "vi"), method.Date.Vi())
			}
			rows = append(rows, row)
		}
	}

	if f.isSorted {
		givenName := func(row []string) string { return row[0][strings.LastIndex(row[0], " ")+1:] }
		slices.SortStableFunc(rows, func(a, b []string) int { return strings.Compare(givenName(a), givenName(b)) })
	}
	return append([][]string{heading}, rows...)
}

// isWife reports whether a person is a married woman of 15 to 49 on the last day of the year.
func isWife(m population.Member) bool {
	age := year - int(m.Born.Year)
	return m.Sex == population.Female && m.Marital == population.Married && 15 <= age && age <= 49
}

// A mergedTally counts the model without the product's reports.
type mergedTally struct {
	households, persons, wives, users, nonUsers, unknown int
}

func (c *threeCommunes) tally() (n mergedTally) {
	for _, f := range c.formers {
		for _, h := range f.households {
			n.households++
			for _, m := range h.Members {
				n.persons++
				if !isWife(m) {
					continue
				}
				n.wives++
				switch _, uses := c.methods[m.ID]; {
				case !f.hasMethods:
					n.unknown++
				case uses:
					n.users++
				default:
					n.nonUsers++
				}
			}
		}
	}
	return n
}

// single returns the first unmarried person of a sex in her twenties, with her household.
func (f formerCommune) single(sex population.Sex) (m population.Member, h population.HouseholdOpened) {
	for _, h := range f.households {
		for _, m := range h.Members {
			if age := year - int(m.Born.Year); m.Sex == sex && m.Marital == population.NeverMarried && 22 <= age && age < 30 {
				return m, h
			}
		}
	}
	panic("the commune has no single person")
}

// TestMergedCommuneWithThreeLists opens a book from three lists, of which one is sorted by name and only one has
// contraception. A woman then marries a man of another commune, who has the name of a bachelor in the sorted list.
func TestMergedCommuneWithThreeLists(t *testing.T) {
	c := newThreeCommunes()
	w := newFixture(t, day(time.October, 1))
	for i, f := range c.formers {
		name := fmt.Sprintf("xa-cu-%d.xlsx", i+1)
		w.Open("/nhap").Upload("/nhap/tep", name, workbook(c.list(f)))
		w.awaitPreview()
		if f.isSorted {
			const numberHouseholds = "hoi.number-in-order"
			w.Submit(w.formWith(attr("name", numberHouseholds)), numberHouseholds, "yes")
			w.awaitPreview()
		}
		w.finishImport(name)
	}
	if len(w.incomplete) > 0 {
		t.Errorf("got imports that left something out: %q, want none", w.incomplete)
	}
	unlisted := c.areas[c.formers[1].households[0].Area].Hamlet
	w.Open("/").Await("the areas without contraception", says(unlisted))

	bride, home := c.formers[0].single(population.Female)
	bachelor, his := c.formers[1].single(population.Male)
	w.travel(day(time.November, 3))
	w.Open(fmt.Sprintf("/phieu-thu-tin?ky=%d-10", year))
	area := fmt.Sprintf("Địa bàn %d ", c.areas[home.Area].Number)
	slip := get(w.Find(tag("a"), says(area), attr("href", "/phieu-thu-tin/")), "href")
	w.Load(w.Client.PostForm(w.Site+slip, url.Values{"viec": {"dong"}, "bang": {"6"}, "ten": {"a"}, "thay": {"0"}, "ho": {home.Number.String()},
		"nguoi": {bride.Name}, "what": {"ket-hon"}, "value": {bachelor.Name}, "date": {"12"}}))

	// The question describes the bachelor with the head whom his row has named.
	question := w.formWith(attr("name", "spouse"))
	describesBachelor := func(n *html.Node) bool {
		return says(bachelor.Born.Vi())(n) && says(c.areas[his.Area].Hamlet)(n) && says(headOf(his))(n)
	}
	if question == nil || len(findAll(question, tag("button"), describesBachelor)) != 1 {
		w.Fail("got no question that offers %s in the household of %s, want one", bachelor.Name, headOf(his))
	}
	w.Submit(question, "spouse", "-")
	w.press(slip, "xong")

	w.travel(day(time.December+1, 3))
	quarter := fmt.Sprintf("%d-Q4", year)
	for _, period := range []string{monthName(time.October), monthName(time.November), monthName(time.December)} {
		w.sign(period)
	}
	w.Open("/thang/khoa?ky=" + quarter).Expect(unlisted)
	w.sign(quarter)
	w.sync()

	n := c.tally()
	n.wives, n.nonUsers = n.wives+1, n.nonUsers+1 // the bride, whose area has its list
	want := map[string][2]int{"1": {n.households}, "2": {n.persons}, "3": {n.wives}, "6": {1}, "9": {0}, "18": {n.users, n.unknown}}
	want["19"] = [2]int{n.nonUsers + n.unknown, n.unknown} // lines 18 and 19 must add up to line 3, so this one includes its unknown
	for _, l := range w.report(hubnode.Handler(w.hub), quarter) {
		if figure, ok := want[l.Code]; ok && (l.Blank || [2]int{l.Value, l.Unclassified} != figure) {
			t.Errorf("line %s at the hub: got %+v, want %d and %d unknown", l.Code, l, figure[0], figure[1])
		}
		delete(want, l.Code)
	}
	if len(want) > 0 {
		t.Errorf("got a report without the lines %v, want them all", want)
	}
}
