package cost

import (
	"cmp"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/population"
)

// round measures a health check of all residents, half of whom answer. found holds pages that each link to an adult.
func (r *run) round(found []string) {
	var page string
	open := func(name, kind string, n int, path string, form url.Values) {
		r.step(name, kind, n, func(int) { page = r.open(path, form) })
	}
	open("open a round", "", 1, "/dot/moi", url.Values{"mau": {"kham"}, "ai": {"subject=persons"}})
	id := r.linkedID(page, "/dot/")
	at := "/dot/" + id
	open("export the roll for ODK", "", 1, at+"/tai-ve", url.Values{"kieu": {"csv"}, "muc-dich": {"work"}})
	ids := regexp.MustCompile(`(?m)^\d+-\d+-\w`).FindAllString(page, len(r.rows)/2)
	answers := []string{",0,", ",1," + population.DateOf(time.Now().In(clock.Country)).String()} // the second also records a health check
	for i := range ids {
		ids[i] += answers[i%2]
	}
	r.err = cmp.Or(r.err, writeFile(filepath.Join(r.dir, "dot.csv"), "name,da_kham,ngay_kham\n"+strings.Join(ids, "\n")))
	r.step("import the answers of half", "", 1, func(int) { r.tramxa("station", "round", "import", id, "dot.csv", "--dir", "xa") })
	r.step("+ after the answers", "", 1, func(int) { r.settle(background) })
	open("round's page", "page", 10, at, nil)
	open("roll", "page", 10, at+"/ds?trang=2", nil)
	for i, page := range found {
		form := formValues(r.open(changePath+"?nguoi="+r.linkedID(page, "/nguoi/"), nil))
		form.Set("to.born", "02/02/1980")
		r.save(form, i)
		open("round's page after a corrected birth date", "page", 1, at, nil)
	}
	open("round's result", "", 1, at+"/ket-qua", nil)
	open("export the roll as XLSX", "", 1, at+"/tai-ve", url.Values{"kieu": {"xlsx"}, "muc-dich": {"work"}})
	open("close the round", "", 1, at, url.Values{"ket-thuc": {"1"}})
}
