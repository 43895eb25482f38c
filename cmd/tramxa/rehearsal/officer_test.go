//go:build e2e

package rehearsal_test

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/html"

	"tramxa/cmd/internal/families"
)

// The officer's jobs, as the manual describes them.

func (b *browser) createAccount() {
	b.t.Helper()
	b.Open("/").Save("/bat-dau", "login", "lan", "name", "Trần Thị Lan", "password", password, "again", password)
}

// importList imports a file, accepting all of the page's suggestions.
func (w *fixture) importList(name string, rows [][]string) {
	w.t.Helper()
	w.Open("/nhap").Upload("/nhap/tep", name, workbook(rows))
	w.awaitPreview().finishImport(name)
}

func (w *fixture) awaitPreview() *fixture {
	w.t.Helper()
	w.Await("preview", attr("action", "/nhap/cot"))
	return w
}

// finishImport writes the previewed import, and notes what it has left out.
func (w *fixture) finishImport(name string) {
	w.t.Helper()
	for _, question := range findAll(w.Page, tag("fieldset"), func(n *html.Node) bool { return attr("class", "card ask")(n.Parent) }) {
		if len(findAll(question, attr("checked", ""))) == 0 {
			w.Fail("the import has a question without a proposal: %s", textOf(question))
		}
	}
	w.Submit(w.Form("/nhap/vao")).Await("result", attr("action", "/nhap/lay-lai"))
	for _, tile := range findAll(w.Page, attr("class", "stat")) {
		if text := textOf(tile); (strings.Contains(text, "bổ sung") || strings.Contains(text, "không nhập")) && !strings.HasPrefix(text, "0 ") {
			w.incomplete = append(w.incomplete, name+": "+text)
		}
	}
	w.Submit(w.Form("/nhap/bo"))
}

func (w *fixture) importCollaborators(rows [][]string) {
	w.t.Helper()
	w.Open("/cong-tac-vien").Upload("/cong-tac-vien/nhap", "ctv.xlsx", workbook(rows)).Save("/cong-tac-vien/nhap", "ghi", "1")
}

// carryIn enters the reports for the months before the register was opened, by period and line.
func (w *fixture) carryIn(periods []string, reports []map[string]int) {
	w.t.Helper()
	rows := [][]string{append([]string{"STT"}, periods...)}
	for _, code := range slices.Sorted(maps.Keys(reports[0])) {
		row := []string{code}
		for _, report := range reports {
			row = append(row, strconv.Itoa(report[code]))
		}
		rows = append(rows, row)
	}
	w.Open("/so-lieu-truoc").Upload("/so-lieu-truoc/tep", "02-DSX.xlsx", workbook(rows))
	w.Submit(w.Find(tag("form"), func(n *html.Node) bool { return get(n, "action") == "/so-lieu-truoc" })).Expect("Đã lưu")
}

// openHousehold finds a household by area and number.
func (w *fixture) openHousehold(h *families.Household) *browser {
	w.t.Helper()
	w.Open("/tim?q=" + label(h))
	if strings.HasPrefix(w.URL.Path, "/ho/") {
		return w.browser
	}
	w.Open(get(w.FindIn(w.Find(tag("main")), attr("href", "/ho/")), "href"))
	return w.browser
}

// idOf returns the id in the link to a member on a household's page.
func (w *fixture) idOf(p *families.Person) string {
	w.t.Helper()
	named := func(n *html.Node) bool { return textOf(n) == p.Name }
	return strings.TrimPrefix(get(w.FindIn(w.Find(attr("class", "sheet cards")), attr("href", "/nguoi/"), named), "href"), "/nguoi/")
}

// mergeDuplicate merges a person's two records into the suggested household.
func (w *fixture) mergeDuplicate(p *families.Person) {
	w.t.Helper()
	w.Open("/nguoi-trung").Await("pair", attr("class", "card double"))
	w.Submit(w.FindIn(w.Find(attr("class", "card double"), says(p.Name)), tag("form")), "la", "mot").AcceptChanges().Expect("✓")
}

// checkRelations corrects the mothers and spouses that the station inferred wrongly in a
// household, and returns the number of corrections.
func (w *fixture) checkRelations(h *families.Household) (corrected int) {
	w.t.Helper()
	w.openHousehold(h)
	ids := map[*families.Person]string{}
	for _, p := range h.Members {
		ids[p] = w.idOf(p)
	}
	for _, p := range h.Members {
		for field, truth := range map[string]*families.Person{"me": p.Mother, "vo-chong": p.Spouse} {
			w.Open("/quan-he?nguoi=" + ids[p])
			for _, form := range findAll(w.Page, attr("action", "/quan-he")) {
				shown := ""
				for _, button := range findAll(form, attr("class", "btn main-act")) {
					shown = get(button, "value")
				}
				if fields(form).Get("hoi") != field || shown != "" && shown == ids[truth] || len(findAll(form, tag("button"))) == 1 {
					continue
				}
				if ids[truth] != "" || shown != "" {
					corrected++
				}
				w.Submit(form, "la", map[bool]string{true: "khong", false: ids[truth]}[ids[truth] == ""]).Expect("Đã lưu")
			}
		}
	}
	return corrected
}

// printedLine returns a person's line number on the household's printed A0 sheet.
func (w *fixture) printedLine(h *families.Household, p *families.Person) string {
	w.t.Helper()
	out := w.command(w.commands, http.MethodGet, "/v1/print/a0?blank=0&household="+label(h))
	start := bytes.Index(out, []byte("%PDF"))
	if start < 0 {
		w.t.Fatalf("no sheet of household %d-%d: %s", h.Area.Number, h.Number, out)
	}
	cmd := exec.CommandContext(w.t.Context(), "pdftotext", "-layout", "-", "-")
	cmd.Stdin = bytes.NewReader(out[start:])
	sheet := string(must(cmd.Output()))
	m := regexp.MustCompile(`(?m)^ *(\d+) +(?:\d+ +)?` + regexp.QuoteMeta(p.Name) + ` .*` + p.Born.Format("02/01/2006")).FindStringSubmatch(sheet)
	if m == nil {
		w.t.Fatalf("%s is not on the sheet:\n%s", p.Name, sheet)
	}
	return m[1]
}

// onSlip returns what a collaborator writes on a slip to identify a member of a household.
func (w *fixture) onSlip(h *families.Household, p *families.Person) string {
	w.t.Helper()
	if w.byName {
		return p.Name
	}
	return w.printedLine(h, p)
}

// keySlips types the rows of a month into the slips of all areas and approves them.
func (w *fixture) keySlips(month time.Month, rows []families.Row) {
	w.t.Helper()
	// The collaborators write from the sheets as they are before any slip is approved.
	typed := make([]url.Values, len(rows))
	for i, row := range rows {
		if row.Table < 0 {
			continue
		}
		typed[i] = url.Values{"viec": {"dong"}, "bang": {strconv.Itoa(row.Table)}, "ten": {fmt.Sprint("r", i)}, "thay": {"0"}, "du": {"1"}, "ho": {strconv.Itoa(row.Home.Number)}}
		for name, value := range row.Values {
			typed[i].Set(name, value)
		}
		var lines []string
		for _, p := range row.Who {
			lines = append(lines, w.onSlip(row.Home, p))
		}
		typed[i].Set(map[bool]string{true: "persons", false: "nguoi"}[row.Table == 5], strings.Join(lines, ","))
		if row.Head != nil {
			typed[i].Set("hc.head", w.onSlip(row.Home, row.Head))
		}
	}
	w.Open(fmt.Sprintf("/phieu-thu-tin?ky=%d-%02d", w.year, month))
	for _, link := range findAll(w.Page, tag("a"), says("Địa bàn "), attr("href", "/phieu-thu-tin/")) {
		slip, count := get(link, "href"), 0
		for i, row := range rows {
			if row.Table > 0 && strings.Fields(textOf(link))[2] == strconv.Itoa(row.Home.Area.Number) {
				count++
				w.keyRow(slip, typed[i], row)
			}
		}
		if count > 0 {
			w.press(slip, "xong")
			if w.URL.Path == slip {
				w.Fail("got the slip again, want the next one: some rows are not in the book")
			}
		}
	}
	for _, row := range rows {
		switch row.Table {
		case families.MoveInside:
			into := strings.TrimPrefix(w.openHousehold(row.Into).URL.Path, "/ho/")
			w.openHousehold(row.Home)
			id := w.idOf(row.Who[0])
			w.Open("/ghi/chuyen-trong-xa?nguoi="+id).Save("/ghi/chuyen-trong-xa", "into", into, "date", row.Values["date"], "persons.rel."+id, "4").Expect("Đã lưu")
		case families.WrongSex:
			w.openHousehold(row.Home)
			w.Open("/nguoi/" + w.idOf(row.Who[0]))
			for _, link := range findAll(w.Page, attr("href", "/dinh-chinh/")) { // a list may have added entries since the birth
				if len(findAll(w.Open(get(link, "href")).Page, attr("name", "child.sex"))) > 0 {
					break
				}
			}
			w.Save("/dinh-chinh/", "child.sex", map[bool]string{true: "male", false: "female"}[row.Who[0].Male]).Expect("Đã lưu")
		}
	}
}

func (w *fixture) keyRow(slip string, typed url.Values, row families.Row) {
	w.t.Helper()
	for _, values := range typed {
		w.Keys += len([]rune(values[0]))
	}
	w.Load(w.Client.PostForm(w.Site+slip, typed))
	if w.Status != http.StatusOK {
		w.Fail("row %v: status %d", typed, w.Status)
	}
	for _, form := range findAll(w.Page, tag("form")) {
		// The station asks about a second fitting within a year. Each one in these stories is real.
		if row.Table == 7 && fields(form).Get("ten") == typed.Get("ten") && len(findAll(form, attr("name", "phone.another"))) > 0 {
			w.Submit(form, "phone.another", "1")
		}
		// The station asks when the bride's name fits several persons, and says whom it took when it fits one.
		buttons := findAll(form, attr("name", "spouse"))
		if len(buttons) == 0 || fields(form).Get("ten") != typed.Get("ten") {
			continue
		}
		isBride := func(n *html.Node) bool {
			return says(row.Spouse.Name)(n) && says(row.Spouse.Born.Format("02/01/2006"))(n)
		}
		if i := slices.IndexFunc(buttons, isBride); i >= 0 {
			w.Submit(form, "spouse", get(buttons[i], "value"))
		} else if !isBride(form) {
			w.Submit(form, "spouse", "-")
		}
	}
}

// press presses the button of a slip that has a value.
func (w *fixture) press(slip, value string) *fixture {
	w.t.Helper()
	form := w.Open(slip).Find(tag("form"), func(n *html.Node) bool {
		return len(findAll(n, tag("button"), func(b *html.Node) bool { return get(b, "value") == value })) > 0
	})
	w.Submit(form, "viec", value)
	return w
}

// typeFigures enters what only the office knows for a quarter. The page of the fourth
// quarter also asks for the figures that only the yearly form has.
func (w *fixture) typeFigures(quarter int, c *families.Commune) {
	w.t.Helper()
	last := time.Month(3 * quarter)
	w.Open(fmt.Sprintf("/so-lieu?ky=%d-Q%d", w.year, quarter))
	var typed []string
	for i, table := range findAll(w.Page, tag("table"), attr("class", "figures")) {
		for code, value := range c.ManualFigures([]time.Month{last - 2, 1}[i], last) {
			if name := "so." + strconv.Itoa(code); len(findAll(table, func(n *html.Node) bool { return get(n, "name") == name })) > 0 {
				typed = append(typed, name, strconv.Itoa(value))
			}
		}
	}
	w.Save("/so-lieu", typed...)
}

func (w *fixture) sign(period string) {
	w.t.Helper()
	w.Open("/thang/khoa?ky="+period).Save("/thang/khoa", "truong-tram", "Trần Thị Lan")
}

// setOpeningDate corrects the day that the imported list describes.
func (w *fixture) setOpeningDate(day time.Time) {
	w.t.Helper()
	w.Open("/mo-so").Save("/mo-so", "ngay", day.Format("02/01/2006"))
}

// confirmMethodLists confirms that the imported list was complete, in the small areas where few wives use a method.
func (w *fixture) confirmMethodLists() {
	w.t.Helper()
	for {
		buttons := findAll(w.Open("/khhgd").Page, tag("button"), attr("value", "xac-nhan"))
		if len(buttons) == 0 {
			return
		}
		form := buttons[0].Parent.Parent
		area := get(findAll(form, attr("name", "dia-ban"))[0], "value")
		w.Submit(form, "viec", "xac-nhan", "dia-ban", area).Expect("Đã lưu")
	}
}

// recordBirth enters on the form a birth that no slip reports.
func (w *fixture) recordBirth(row families.Row) {
	w.t.Helper()
	w.openHousehold(row.Home)
	var typed []string
	for name, value := range row.Values {
		typed = append(typed, name, value)
	}
	w.Open("/ghi/sinh?nguoi="+w.idOf(row.Who[0])).Save("/ghi/sinh", typed...).Expect("Đã lưu")
}

func (w *fixture) mergeHamlets(into, from string, day time.Time) {
	w.t.Helper()
	w.Open("/thon")
	w.Open(get(w.FindIn(w.Find(tag("tr"), says(into)), attr("href", "/thon/"), func(n *html.Node) bool { return strings.HasSuffix(get(n, "href"), "nhap") }), "href"))
	other := w.Find(tag("label"), func(n *html.Node) bool { return textOf(n) == from })
	w.Save("/thon/", "hamlets", get(w.FindIn(other, tag("input")), "value"), "name", into, "date", day.Format("02/01/2006"))
}

func (w *fixture) replaceCollaborator(a *families.Area, day time.Time) {
	w.t.Helper()
	answer := map[bool]string{true: "co", false: "khong"}
	w.Open("/cong-tac-vien/moi")
	w.Save("/cong-tac-vien/moi", "name", a.Collaborator, "joined", day.Format("02/01/2006"), "date", day.Format("02/01/2006"),
		"health", answer[a.Number%2 == 1], "family", answer[a.Number%3 == 1], "areas", w.Choice(fmt.Sprintf("Địa bàn %d ", a.Number)))
}
