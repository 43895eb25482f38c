package paytest

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/pay"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/localui/stationpages/pagetest"
)

var day = pagetest.Day

// A commune is a station whose book opens on 1 March 2026. Today is 20 March 2027.
type commune struct {
	*pagetest.Station
	t          *testing.T
	officer    *pagetest.Browser
	areas      uint32
	households int
	numbers    map[string]uint32 // of the collaborators, by name
}

func newCommune(t *testing.T) *commune {
	w := pagetest.New(t).WithUsers()
	return &commune{Station: w, t: t, officer: w.Login("nam"), areas: 1, numbers: make(map[string]uint32)}
}

func (c *commune) addArea(hamlet string) population.ID {
	c.areas++
	return c.RecordConfirmed(population.AreaDefined{Number: c.areas, Unit: 23764, Hamlet: hamlet, Date: day(2025, 1, 1)}).IDs[0]
}

// givenName returns a different name for each n.
func givenName(n int) string {
	return []string{"H", "L", "M", "Nh", "T", "V", "Th", "Tr", "S", "Đ", "X", "B"}[n%12] +
		[]string{"an", "inh", "ung", "oa", "ương", "iên", "ai", "ồng", "âm", "uyên"}[n/12%10] + strings.Repeat(" Anh", n/120)
}

// addHouseholds opens n households of one person.
func (c *commune) addHouseholds(area population.ID, n int, kind population.HouseholdKind, on population.Date) {
	var entries []population.Entry
	for range n {
		c.households++
		head := pagetest.Member("Lê Văn "+givenName(c.households), population.RelHead, population.Male, day(1940, 1, 1).AddDays(17*c.households))
		entries = append(entries, population.HouseholdOpened{Type: kind, Area: area, Number: population.HouseholdNumber{Number: uint32(c.households)},
			Date: on, Members: []population.Member{head}})
	}
	for some := range slices.Chunk(entries, population.MaxCommandEntries) {
		c.RecordConfirmed(some...)
	}
}

// define records a collaborator's details.
func (c *commune) define(e population.CollaboratorDefined) {
	if c.numbers[e.Name] == 0 {
		c.numbers[e.Name] = population.FirstCollaborator + uint32(len(c.numbers))
	}
	e.Number, e.Date = c.numbers[e.Name], day(2026, 3, 1)
	c.RecordConfirmed(e)
}

// assign gives areas to the named collaborator, or to nobody if name is "".
func (c *commune) assign(name string, from population.Date, areas ...population.ID) {
	if name != "" && c.numbers[name] == 0 {
		c.define(population.CollaboratorDefined{Name: name})
	}
	c.RecordConfirmed(population.AreasAssigned{Collaborator: c.numbers[name], Areas: areas, Date: from})
}

// submit sends the form of the page at path that has the field. fields alternates names and values.
func (c *commune) submit(path, field string, fields ...string) pagetest.Response {
	c.t.Helper()
	action, form := c.officer.Get(path).Is(http.StatusOK).FormWith(field)
	for pair := range slices.Chunk(fields, 2) {
		form.Set(pair[0], pair[1])
	}
	return c.officer.Post(action, form)
}

func (c *commune) save(path, field string, fields ...string) pagetest.Response {
	c.t.Helper()
	return c.submit(path, field, fields...).Is(http.StatusOK).MustContain("Đã lưu")
}

const valuesPath = "/thu-lao/muc"

func (c *commune) setSalary(month, dong string) pagetest.Response {
	c.t.Helper()
	return c.save(valuesPath, "muc", "thang", month, "muc", dong)
}

func (c *commune) setProvince(month, rate, higher string) {
	c.t.Helper()
	c.save(valuesPath, "muc-cao", "thang", month, "muc", rate, "muc-cao", higher)
}

// setClass sets the class of a hamlet, or of all that have none if hamlet is "".
func (c *commune) setClass(month, class, hamlet string) {
	c.t.Helper()
	field, value := "chua-ghi", "1"
	if hamlet != "" {
		c.View(func(v *register.View) {
			field, value = "thon", fmt.Sprint(v.Territory().FindHamlet(hamlet, day(2027, 3, 20)).ID)
		})
	}
	c.save(valuesPath, "dien", "thang", month, "dien", class, field, value)
}

func (c *commune) personPath(name string) string {
	return fmt.Sprint("/thu-lao/nguoi/", c.numbers[name])
}

func (c *commune) setContract(name, month, rate string) {
	c.t.Helper()
	c.officer.Post(c.personPath(name), url.Values{"loai": {"contract"}, "thang": {month}, "muc": {rate}}).Is(http.StatusOK).MustContain("Đã lưu")
}

const total, unknown = "Tổng cộng", "Chưa rõ"

var (
	tableRow = regexp.MustCompile(`(?s)<tr.*?</tr>`)
	nameCell = regexp.MustCompile(`<td (?:class="lead"|colspan="4")>(?:<a [^>]*>)?([^<]*)`)
	lastCell = regexp.MustCompile(`<td class="num">([^<]*)`)
)

// amounts returns the amounts of a list by name, without separators. It checks that the page and the workbook agree.
func (c *commune) amounts(query string) map[string]string {
	c.t.Helper()
	onPage := make(map[string]string)
	for _, row := range tableRow.FindAllString(c.officer.Get("/thu-lao?"+query).Is(http.StatusOK).Body, -1) {
		if name := nameCell.FindStringSubmatch(row); name != nil {
			onPage[html.UnescapeString(name[1])] = strings.ReplaceAll(lastCell.FindStringSubmatch(row)[1], ".", "")
		}
	}
	file, err := tablereader.Read(strings.NewReader(c.officer.Get("/thu-lao.xlsx?" + query).Is(http.StatusOK).Body))
	if err != nil {
		c.t.Fatal(err)
	}
	inFile, column := make(map[string]string), -1
	for row := range file.Sheets[0].Rows() {
		if column < 0 {
			column = slices.IndexFunc(row.Cells, func(c tablereader.Cell) bool { return c.Text == "Thành tiền (đồng)" })
		} else if inFile[total] == "" {
			inFile[row.Cells[0].Text] = row.Cells[column].Text
		}
	}
	if fmt.Sprint(inFile) != fmt.Sprint(onPage) {
		c.t.Errorf("%s: got %v in the workbook, want the page's %v", query, inFile, onPage)
	}
	return onPage
}

// check compares some amounts of a list. want alternates names and amounts; "" means that there is no row.
func (c *commune) check(query string, want ...string) {
	c.t.Helper()
	got := c.amounts(query)
	for pair := range slices.Chunk(want, 2) {
		if got[pair[0]] != pair[1] {
			c.t.Errorf("%s, %s: got %q, want %q", query, pair[0], got[pair[0]], pair[1])
		}
	}
}

const lan, mai, february = "Vũ Thị Lan", "Siu Mai", "tu=02/2027"

// newVillage returns a commune in which Lan has had Thôn 1, and Mai Làng Kép, since the book opened.
func newVillage(t *testing.T) (c *commune, ofLan, ofMai population.ID) {
	c = newCommune(t)
	ofLan, ofMai = c.AreaID(1), c.addArea("Làng Kép")
	for _, area := range []population.ID{ofLan, ofMai} {
		c.addHouseholds(area, 2, population.KindFamily, day(2026, 3, 1))
	}
	c.assign(lan, day(2026, 3, 1), ofLan)
	c.assign(mai, day(2026, 3, 1), ofMai)
	return c, ofLan, ofMai
}

// newPaidVillage is like newVillage, but Lan earns 1,012,000 đồng a month and Mai 1,265,000.
func newPaidVillage(t *testing.T) (c *commune, ofLan, ofMai population.ID) {
	c, ofLan, ofMai = newVillage(t)
	c.setSalary("07/2026", "2.530.000")
	c.setClass("06/2021", "difficult", "Làng Kép")
	c.setClass("07/2026", "village", "")
	return c, ofLan, ofMai
}

func TestMissingValuesAreNotAssumed(t *testing.T) {
	c, _, _ := newVillage(t)
	c.officer.Get("/cong-tac-vien").MustContain(`href="/thu-lao"`)
	c.officer.Get("/thu-lao?ky=2027-02").MustContain("Ghi lương cơ sở của tháng 02/2027", "Ghi loại thôn từ tháng 02/2027: Làng Kép, Thôn 1", "(viết bằng chữ): Chưa rõ")
	c.check(february, lan, unknown, mai, unknown, total, unknown)
	c.setSalary("01/07/2026", "2.530.000")
	c.setClass("7/2026", "difficult", "Làng Kép")
	c.check(february, lan, unknown, mai, "1265000", total, unknown)
	c.setClass("07/2026", "village", "Thôn 1")
	c.check(february, lan, "1012000", total, "2277000")

	// The decree has no rate for June, and a rate for all hamlets needs no classes.
	c.check("tu=06/2026&den=07/2026", mai, unknown)
	c.officer.Get("/thu-lao?tu=06/2026").MustContain("Ghi mức của tỉnh ở tháng 06/2026")
	c.setProvince("01/2026", "300.000", "")
	c.check("tu=06/2026&den=07/2026", lan, "1312000", mai, "1565000")

	// A renamed hamlet keeps its class, and one that is split off has none.
	split := c.addArea("Thôn 1")
	c.RecordConfirmed(population.HamletDefined{Name: "Thôn Mới", Areas: []population.ID{c.AreaID(1), split}, Date: day(2027, 1, 15)})
	c.addHouseholds(split, 1, population.KindFamily, day(2026, 3, 1))
	c.assign("Hà Thị Na", day(2026, 3, 1), split)
	c.RecordConfirmed(population.HamletDefined{Name: "Thôn Tách", Areas: []population.ID{split}, Date: day(2027, 2, 1)})
	c.check(february, lan, "1012000", "Hà Thị Na", unknown)
}

func TestSeveralHamletsAndVacancy(t *testing.T) {
	c, _, ofMai := newPaidVillage(t)
	c.assign("", day(2027, 1, 11), ofMai)
	c.assign(lan, day(2027, 2, 20), ofMai)
	c.check("tu=01/2027", lan, "1012000", mai, "408065") // 1,265,000 × 10/31
	c.officer.Get("/thu-lao?tu=01/2027").MustContain("0,5 × 2.530.000 × 10/31 tháng", "chưa có cộng tác viên: địa bàn 2.")
	c.check(february, lan, "1265000", mai, "")
}

func TestMonthsBeforeTheBook(t *testing.T) {
	c, _, _ := newVillage(t)
	const january = "tu=01/2026"
	c.setProvince("01/2025", "200.000", "310.000")
	c.setClass("01/2025", "village", "")
	c.officer.Get("/thu-lao?"+january).MustContain("ghi ô “Làm cộng tác viên từ” của", "ghi thôn đã đủ số hộ hay chưa")
	c.define(population.CollaboratorDefined{Name: lan, Joined: day(2026, 1, 22)})
	c.check(january, lan, unknown, mai, unknown)
	c.setClass("01/2025", "large", "")
	c.check(january, lan, "100000", mai, unknown)
	c.define(population.CollaboratorDefined{Name: mai, Joined: population.Date{Year: 2015}})
	c.check("tu=12/2025", lan, "", mai, "310000")
	c.check("tu=03/2026", mai, "200000") // the book's count replaces the stated size
}

func TestProvinceAndContract(t *testing.T) {
	c, _, _ := newPaidVillage(t)
	c.setProvince("02/2027", "0,45", "")
	c.check("tu=01/2027&den=02/2027", lan, "2150500", mai, "2530000")
	c.define(population.CollaboratorDefined{Name: lan, HealthWorker: population.Yes})
	c.check(february, lan, unknown)
	c.setContract(lan, "07/2026", "500.000")
	c.check(february, lan, "500000")
	c.setContract(lan, "02/2027", "0,45")
	c.check(february, lan, "1012000")
}

func TestTransition(t *testing.T) {
	c, _, _ := newPaidVillage(t)
	const span = "tu=11/2026&den=01/2027"
	c.check(span, lan, "3036000")
	c.check(span+"&phan=chenh-lech", lan, unknown)
	c.setProvince("06/2026", "300.000", "")
	c.check(span+"&phan=muc-cu", lan, "600000")
	c.check(span+"&phan=chenh-lech", lan, "1424000")
	c.save(c.personPath(lan)+"?"+span, "ly-do", "thang", "11/2026", "muc", "0", "ly-do", "nghỉ")
	c.save(c.personPath(lan)+"?"+span+"&phan=muc-cu", "ly-do", "thang", "12/2026", "muc", "400.000", "ly-do", "đã nhận")
	c.check(span+"&phan=muc-cu", lan, "400000")
	c.check(span+"&phan=chenh-lech", lan, "612000")
}

func TestCorrectAndUndo(t *testing.T) {
	c, _, _ := newPaidVillage(t)
	const span = "tu=01/2027&den=02/2027"
	c.save(c.personPath(lan), "ly-do", "thang", "12/2026", "thang-cuoi", "01/2027", "muc", "700000", "ly-do", "=1+1 <b>nghỉ ốm")
	c.check(span, lan, "1712000", mai, "2530000")
	c.officer.Get("/thu-lao?" + span).MustContain("Đã sửa: =1&#43;1 &lt;b&gt;nghỉ ốm")
	c.officer.Get("/da-luu/"+pagetest.FormatSeq(c.LastSeq())).MustContain(lan, "01/2027: 700.000")
	c.save(c.personPath(lan), "bo")
	c.check(span, lan, "1712000")
	c.save(c.personPath(lan), "bo")
	c.check(span, lan, "2024000")

	c.setSalary("01/2026", "5.230.000")
	c.setSalary("01/2026", "2.340.000").MustContain("2.340.000")
	c.save(valuesPath, "bo")
	c.check(span, lan, "2024000")
	c.save(valuesPath, "bo")
	c.check(span, lan, unknown)
}

func TestBadInputIsRefused(t *testing.T) {
	c, _, _ := newPaidVillage(t)
	before, person := c.LastSeq(), c.personPath(lan)
	for _, bad := range []struct {
		path, field, want string
		fields            []string
	}{
		{valuesPath, "muc", "Gõ tháng/năm", []string{"thang", "15/07/2026", "muc", "2530000"}},
		{valuesPath, "muc", "Gõ tháng/năm", []string{"thang", "2026", "muc", "2530000"}},
		{valuesPath, "muc", `value="253.000"`, []string{"thang", "07/2026", "muc", "253.000"}},
		{valuesPath, "muc", "Kiểm tra lại số tiền", []string{"thang", "07/2026", "muc", "0,5"}},
		{valuesPath, "muc-cao", "Gõ hệ số", []string{"thang", "07/2026", "muc", "0,5", "muc-cao", "6"}},
		{valuesPath, "dien", "ít nhất một thôn", []string{"thang", "07/2026", "dien", "village"}},
		{valuesPath, "dien", "Chọn loại thôn", []string{"thang", "07/2026", "chua-ghi", "1"}},
		{person, "ly-do", "Ghi lý do", []string{"muc", "0"}},
		{person, "ly-do", "Ghi lý do", []string{"muc", "0", "ly-do", strings.Repeat("ệ", 56)}},
		{person, "ly-do", "Kiểm tra lại số tiền", []string{"muc", "0,3", "ly-do", "a"}},
		{person, "ly-do", "Gõ tháng/năm", []string{"thang-cuoi", "01/2027", "muc", "0", "ly-do", "a"}},
		{person + "?tu=12/2026&phan=muc-cu", "ly-do", "Chỉ sửa được mức cũ", []string{"thang", "01/2027", "muc", "0", "ly-do", "a"}},
	} {
		c.submit(bad.path, bad.field, bad.fields...).Is(http.StatusUnprocessableEntity).MustContain(bad.want)
	}
	if got := c.LastSeq(); got != before {
		t.Errorf("got %d new records, want none", got-before)
	}
	for _, query := range []string{"tu=13/2026", "tu=03/2027&den=02/2027", "tu=01/2000&den=01/2027", "ky=2026-13"} {
		c.officer.Get("/thu-lao?" + query).Is(http.StatusUnprocessableEntity).MustContain("Gõ tháng/năm")
		c.officer.Get("/thu-lao.pdf?" + query).Is(http.StatusBadRequest)
	}
	c.officer.Get("/thu-lao/nguoi/99").Is(http.StatusNotFound)
}

func TestRightsAndAccessLog(t *testing.T) {
	c, _, _ := newPaidVillage(t)
	c.MustRecord(1, population.UserCreated{Login: "blin", Name: "Siu Blin", Role: population.RoleCollaborator})
	paths := []string{"/thu-lao", "/thu-lao.pdf", "/thu-lao.xlsx", valuesPath, c.personPath(lan)}
	for _, login := range []string{"blin", "tho"} {
		b := c.Login(login)
		for _, path := range paths {
			b.Get(path).Is(http.StatusForbidden)
		}
	}
	c.save(c.personPath(lan), "ly-do", "muc", "0", "ly-do", "nghỉ ốm")
	if page := c.Login("blin").Get("/da-luu/" + pagetest.FormatSeq(c.LastSeq())); strings.Contains(page.Body, "nghỉ ốm") {
		t.Errorf("got a colleague's correction on %s, want it hidden from a collaborator", page.Path)
	}
	auditor := c.Login("kiem")
	c.AccessLog = nil
	for _, path := range paths {
		auditor.Get(path).Is(http.StatusOK)
	}
	var got []string
	for _, line := range c.AccessLog {
		got = append(got, strings.Fields(line)[0])
	}
	if want := []string{"list:pay", "export:pay:work", "export:pay:work", "list:pay"}; !slices.Equal(got, want) {
		t.Errorf("got the access log %q, want %q", got, want)
	}
	auditor.Post(valuesPath, url.Values{"loai": {"salary"}, "thang": {"07/2026"}, "muc": {"3000000"}}).Is(http.StatusForbidden)
	for _, path := range []string{"/thu-lao", valuesPath, c.personPath(lan)} {
		pagetest.CheckPage(t, c.officer.Get(path+"?lang=en"), "en")
	}
}

func TestValuesSurviveRestore(t *testing.T) {
	c, _, _ := newPaidVillage(t)
	c.setProvince("01/2027", "1.100.000", "")
	c.save(c.personPath(mai), "ly-do", "muc", "700.000", "ly-do", "nghỉ ốm")
	o, backup := c.Options, filepath.Join(t.TempDir(), "backup")
	o.Dir = filepath.Join(t.TempDir(), "station")
	if _, err := c.App.Store().Backup(t.Context(), backup); err != nil {
		t.Fatal(err)
	}
	if _, err := store.RestoreFrom(t.Context(), nil, backup, store.Options{Dir: o.Dir, KeyFile: o.KeyFile, Reserve: 1}); err != nil {
		t.Fatal(err)
	}
	restored := access.Station{View: appliancetest.Open(t, o).App.View, Log: func(context.Context, uint32, string, population.ID) error { return nil }}
	list, err := pay.Compute(t.Context(), restored, access.Console, pay.Request{Months: report.QuarterOf(population.MonthPeriod(2027, 1))})
	if err != nil {
		t.Fatal(err)
	}
	if want := int64(3*1_100_000 + 2*1_265_000 + 700_000); !list.Known() || list.Dong != want {
		t.Errorf("got %+v, want %d", list.Sum, want)
	}
}

func TestSearchFindsThePage(t *testing.T) {
	c := newCommune(t)
	for _, words := range []string{"thù lao", "phu cap", "lương", "bồi dưỡng", "tiền cộng tác viên", "trả tiền cho CTV quý này"} {
		if page := c.officer.Get("/tim?q=" + url.QueryEscape(words)); !strings.Contains(page.Body, `href="/thu-lao`) {
			t.Errorf("%s: got no link to /thu-lao, want one", words)
		}
	}
}

func TestUnfinalizedStationSaysWhy(t *testing.T) {
	b := pagetest.NewAtLevel(t, 4).WithUsers().Login("nam")
	b.Get("/thu-lao").Is(http.StatusOK).MustContain("Sổ chưa ghi cộng tác viên nào")
	b.Get(valuesPath).Is(http.StatusOK).MustContain(`href="/hoan-tat"`)
}
