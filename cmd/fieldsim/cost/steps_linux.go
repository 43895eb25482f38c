package cost

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/net/html"
)

const (
	password = "gạo trắng nước trong"
	reason   = "đã hỏi lại" // confirms a warning
)

// background is the number of seconds within which a station starts the work that a save has caused.
const background = 8

// names are the searches by name.
var names = []string{"nguyen", "nguyen thi", "trần văn", "le van", "minh", "hoa", "phạm thị lan", "tran thi hoa 1975", "van an", "do thi"}

// Columns of synthetic.CSVHeader.
const colArea, colHousehold, colLine, colRelation, colBorn, colNumber = 0, 2, 5, 7, 9, 11

// aged returns the rows of the book that satisfy keep and whose age is between from and to.
func (s *setup) aged(from, to int, keep func(row []string) bool) (rows [][]string) {
	for _, row := range s.rows {
		year, _ := strconv.Atoi(row[colBorn][strings.LastIndexByte(row[colBorn], '/')+1:])
		if age := s.month.Year() - year; age >= from && age <= to && keep(row) {
			rows = append(rows, row)
		}
	}
	return rows
}

// measure runs all steps. A name that starts with "+" is background work that the previous step caused.
func (r *run) measure() error {
	r.err = os.MkdirAll(filepath.Join(r.dir, "daily"), 0o700)
	if !r.OnlyRound && !r.OnlyBackup {
		r.importPage()
	}
	if r.OnlyImport {
		return r.err
	}
	defer r.stop(syscall.SIGKILL)
	month, opened := r.month.Format("2006-01"), r.month.AddDate(0, -1, 0)
	once := func(name, kind string, op func()) { r.step(name, kind, 1, func(int) { op() }) }
	get := func(name, kind string, n int, path string) { r.step(name, kind, n, func(int) { r.open(path, nil) }) }
	after := func(name, kind string, seconds float64) { once("+ after "+name, kind, func() { r.settle(seconds) }) }
	command := func(name, kind string, args ...string) { once(name, kind, func() { r.tramxa(args...) }) }
	load := func(name, file, dir string) {
		r.create(dir)
		r.settle(0.6)
		command(name, "import", "station", "import", file, "--dir", dir, "--as", "lan", "--date", opened.Format(time.DateOnly))
	}

	r.step("a command that does nothing", "", 5, func(int) { r.tramxa("station", "init", "--help") })
	load("import CSV", r.book, "xa")
	after("the import", "", background)
	once("stop after the import", "", func() { r.stop(syscall.SIGTERM) })
	once("start after a clean stop", "start", func() { r.start("xa") })
	once("log in", "", r.login)
	get("first report after the start", "start", 1, "/thang?ky="+month)
	get("first home page", "start", 1, "/")
	after("the first home page", "start", background)

	get("home page", "page", 10, "/")
	r.step("search by name", "page search", 30, func(i int) { r.open("/tim?q="+url.QueryEscape(names[i%len(names)]), nil) })
	adults := r.aged(26, 59, func(row []string) bool { return len(row[colNumber]) == 12 })
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(adults), func(i, j int) { adults[i], adults[j] = adults[j], adults[i] })
	var found [40]string
	r.step("search by number", "page number", len(found), func(i int) { found[i] = r.open("/tim?q="+adults[i][colNumber], nil) })
	r.step(householdPage, "page household", len(found), func(i int) { r.open("/ho/"+r.linkedID(found[i], "/ho/"), nil) })
	if r.OnlyRound {
		r.round(found[:5])
		return r.err
	}
	if r.OnlyBackup {
		r.backups(found[:3])
		return r.err
	}
	get("report page, month", "page count", 10, "/thang?ky="+month)
	get("report page, year", "page count", 10, "/thang?ky="+month[:4])
	get("page before signing", "page", 3, "/thang/khoa?ky="+opened.Format("2006-01"))
	const cross = "/hoi?subject=persons&rows=ethnicity,age&columns=sex"
	get("cross-table, first", "page cross", 1, cross)
	get("cross-table, again", "page cross", 10, cross)
	get("dashboard", "page", 3, "/thong-ke")
	get("list of areas", "page", 3, "/dia-ban")
	get("uncertain relations", "page", 1, "/quan-he")
	get("meeting sheets of all areas", "", 1, "/phieu-thu-tin/"+month+"/giao-ban")
	get("duplicates", "page", 3, "/nguoi-trung")
	r.settle(0.6)

	var forms [34]url.Values
	r.step("open a form", "page", len(forms), func(i int) { forms[i] = formValues(r.open(changePath+"?nguoi="+r.linkedID(found[i], "/nguoi/"), nil)) })
	r.step("save, with its confirmation", "page save", 30, func(i int) { r.save(forms[i], i) })
	after("the saves", "", background)
	for i, p := range [][2]string{{"home page", "/"}, {"duplicates", "/nguoi-trung"}, {"uncertain relations", "/quan-he"}} {
		r.save(forms[30+i], 30+i)
		get(p[0]+" after a save", "page", 1, p[1])
		after("that "+p[0], "", background)
	}
	r.slips(month)
	after("the slips", "", background)
	get("list of slips", "page", 3, "/phieu-thu-tin")
	command("print the A0 sheets of an area", "", "station", "print", "a0", "--area", "1", "--out", "a0.pdf", "--dir", "xa")
	command("export CSV", "export", "station", "export", "--out", "so.csv", "--as", "lan", "--dir", "xa")
	command("export XLSX", "export", "station", "export", "--out", "so.xlsx", "--as", "lan", "--dir", "xa")
	r.settle(0.6)
	r.stop(syscall.SIGKILL)

	r.addBackupFolder()
	once("start after kill -9", "", func() { r.start("xa") })
	r.login()
	get("first report after that", "", 1, "/thang?ky="+month)
	r.settle(4)
	r.step(idleSecond, "", int(r.Idle.Seconds()), func(int) { time.Sleep(time.Second) })
	command("backup by command", "backup", "backup", filepath.Join(r.dir, "backup"), "--dir", "xa")
	once(firstBackup, "backup", r.dailyBackup)
	r.save(forms[33], 33)
	r.settle(4)
	once("second daily backup", "backup", r.dailyBackup)
	once("stop", "", func() { r.stop(syscall.SIGTERM) })
	command("restore", "backup", "restore", "backup", "--dir", "restored", "--key", "xa.key")
	if r.XLSX {
		load("import XLSX", "so.xlsx", "xb")
	}
	return r.err
}

// create starts a new station with one user in dir.
func (r *run) create(dir string) {
	r.initStation(dir)
	r.start(dir)
}

func (r *run) initStation(dir string) {
	r.tramxa("station", "init", "--dir", dir, "--station", "1", "--unit", "23764", "--listen", fmt.Sprint("127.0.0.1:", r.Port))
	r.tramxa("station", "user", "add", "lan", "--name", "Trần Thị Lan", "--role", "head", "--dir", dir)
}

func (r *run) login() {
	r.open("/dang-nhap", url.Values{"_login": {"lan"}, "_password": {password}, "next": {"/them"}})
}

// linkedID returns the id in the page's first link that starts with prefix.
func (r *run) linkedID(page, prefix string) string {
	_, rest, ok := strings.Cut(page, `href="`+prefix)
	if !ok {
		r.fail("the search found no link to %s", prefix)
	}
	return rest[:max(0, strings.IndexAny(rest, `"/?#`))]
}

const changePath = "/ghi/doi-thong-tin"

// save submits a person's form with a new insurance number, and confirms any warnings.
func (r *run) save(form url.Values, serial int) {
	if r.err != nil {
		return
	}
	form.Set("to.insurance", fmt.Sprint("GD464", 7_000_000_000+int64(serial)))
	form.Set("date", "15/"+r.month.Format("01/2006"))
	for range 2 {
		var p page
		if p, r.err = r.fetch(changePath, form); r.err != nil || strings.Contains(p.path, "/da-luu/") {
			return
		}
		form = formValues(p.body)
		for name := range form {
			if strings.HasPrefix(name, "reason.") {
				form.Set(name, reason)
			}
		}
	}
	r.fail("the change of an insurance number was not saved")
}

// formValues returns what a browser would submit for the page's form with the id "form".
func formValues(page string) url.Values {
	values, inForm, list := make(url.Values), false, ""
	for z := html.NewTokenizer(strings.NewReader(page)); z.Next() != html.ErrorToken; {
		t, attr := z.Token(), make(map[string]string)
		for _, a := range t.Attr {
			attr[a.Key] = a.Val
		}
		_, selected := attr["selected"]
		_, checked := attr["checked"]
		switch {
		case t.Data == "form" && t.Type != html.TextToken:
			inForm = attr["id"] == "form"
		case inForm && t.Data == "select":
			list = attr["name"]
		case inForm && selected:
			values.Set(list, attr["value"])
		case inForm && t.Data == "input" && attr["name"] != "" && (checked || attr["type"] != "radio" && attr["type"] != "checkbox"):
			values.Set(attr["name"], attr["value"])
		}
	}
	return values
}

var rowID = regexp.MustCompile(` id="d\d+"`)

var slipLink = regexp.MustCompile(`href="(/phieu-thu-tin/[\d-]+/\d+-\d+-\w)["?#]`)

// slips types and approves the slips of three areas, with 15 rows each, and then types one of 40 rows. A small
// book has fewer slips and rows.
func (r *run) slips(month string) {
	var paths []string
	for _, m := range slipLink.FindAllStringSubmatch(r.open("/phieu-thu-tin?ky="+month, nil), -1) {
		if len(paths) < 4 && !slices.Contains(paths, m[1]) {
			paths = append(paths, m[1])
		}
	}
	if len(paths) < 2 {
		r.fail("got links to %d slips, want at least 2", len(paths))
		return
	}
	short := len(paths) - 1
	var rows []func()
	for i, path := range paths[:short] {
		rows = append(rows, r.slipRows(path, i+1, 15)...)
	}
	r.step("slip row", "page save", len(rows), func(i int) { rows[i]() })
	r.step("submit and approve 15 rows", "", short, func(i int) {
		r.open(paths[i], url.Values{"viec": {"nop"}})
		if !strings.Contains(r.open(paths[i], url.Values{"viec": {"duyet"}, "loi": {reason}}), "đã vào sổ") {
			r.fail("%s was not approved", paths[i])
		}
	})
	r.step("+ after the approvals", "", 1, func(int) { r.settle(background) })
	if rows = r.slipRows(paths[short], short+1, 40); len(rows) == 40 {
		r.step("slip rows 1–3", "page save", 3, func(i int) { rows[i]() })
		r.step("slip rows 4–37", "page save", 34, func(i int) { rows[3+i]() })
		r.step("slip rows 38–40", "page save", 3, func(i int) { rows[37+i]() })
		if ids := rowID.FindAllString(r.open(paths[short], nil), -1); len(ids) != len(rows) {
			r.fail("got %d rows on %s, want %d", len(ids), paths[short], len(rows))
		}
	}
}

// slipRows returns up to n functions that each type a row of an area's slip: 3 births, 5 new methods, and then
// health checks of the elderly. If those are too few, it adds more methods.
func (r *run) slipRows(path string, area, n int) (rows []func()) {
	add := func(table string, persons [][]string, fields string) {
		for _, p := range persons[:min(len(persons), n-len(rows))] {
			form, _ := url.ParseQuery(fmt.Sprintf("viec=dong&thay=0&du=1&bang=%s&ten=r%d&ho=%s&nguoi=%s&%s", table, len(rows), p[colHousehold], p[colLine], fields))
			rows = append(rows, func() {
				r.open(fmt.Sprintf("%s/ho?bang=%s&so=%s&ai=%s", path, table, p[colHousehold], p[colLine]), nil)
				r.open(path, form)
			})
		}
	}
	here := func(row []string) bool { return row[colArea] == strconv.Itoa(area) }
	wives := r.aged(25, 44, func(row []string) bool { return here(row) && row[colRelation] == "Vợ" })
	births, methods := min(3, len(wives)), min(8, len(wives))
	add("1", wives[:births], "child.name=Lê+Thị+Nụ&child.sex=female&child.born=5&order=4")
	add("7", wives[births:methods], "date=6&method=1")
	add("11", r.aged(62, 110, here), "date=7")
	add("7", wives[methods:], "date=6&method=1")
	return rows
}
