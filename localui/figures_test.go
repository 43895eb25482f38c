package localui_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// figures opens the page of a quarter as a browser would send it back.
func figures(b *browser, ky string) (answer, url.Values) {
	b.w.t.Helper()
	page := b.get("/so-lieu?ky=" + ky).is(http.StatusOK)
	f := page.hidden()
	fillFrom(page, f)
	return page, f
}

// rows are the lines of a form, by their number.
func (w *world) rows(ky string) map[string]int {
	w.t.Helper()
	m, err := report.ParseMonths(ky)
	if err != nil {
		w.t.Fatal(err)
	}
	rows := make(map[string]int)
	w.view(func(v *register.View) {
		rep, err := report.Compute(v, report.Options{From: m.From, To: m.To, Layout: m.Form()})
		if err != nil {
			w.t.Fatal(err)
		}
		for _, row := range rep.Rows {
			rows[row.Code] = row.Value
		}
	})
	return rows
}

// TestFiguresAreTypedOnceAPeriod: what no slip has is asked for when the quarter is over,
// is typed in one go, stands in the report, and a state is proposed for the next quarter.
func TestFiguresAreTypedOnceAPeriod(t *testing.T) {
	w := newWorld(t).withUsers()
	w.family()
	b := w.as("nam")
	if page := b.get("/"); strings.Contains(page.body, "/so-lieu") {
		t.Error("a quarter that goes on is asked for")
	}
	w.late.Store(int64(20 * 24 * time.Hour)) // 9 April
	b.get("/").has("Quý 1/2027: còn 13 số liệu", `href="/so-lieu?ky=2027-Q1"`)
	b.get("/thang?ky=2027-Q1").has("còn 13 số chưa ghi")

	_, f := figures(b, "2027-Q1")
	for code, n := range map[string]string{"2": "4", "3": "1.250", "9": "12", "14": "ba"} {
		f.Set("so."+code, n)
	}
	wrong := b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusUnprocessableEntity).has("Ghi một số nguyên", `value="ba"`, `value="1.250"`, "data-again")
	f = wrong.hidden()
	fillFrom(wrong, f)
	f.Set("so.14", "3")
	b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusOK).has("Đã lưu")
	if rows := w.rows("2027-Q1"); rows["27"] != 4 || rows["27.1"] != 1250 || rows["31"] != 12 || rows["34"] != 3 {
		t.Errorf("the report has %v", rows)
	}
	b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusOK) // sent twice, recorded once

	// What was given is not emptied, and the same is not written again.
	_, f = figures(b, "2027-Q1")
	b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusUnprocessableEntity).has("Chưa có gì thay đổi")
	f.Set("so.2", "")
	b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusUnprocessableEntity).has("Đã ghi 4: không có thì ghi 0")

	// Posters and collaborators are carried over, talks are not.
	page, f := figures(b, "2027-Q2")
	if f.Get("so.9") != "12" || f.Get("so.14") != "3" || f.Get("so.2") != "" || f.Get("cu.9") != "" {
		t.Errorf("proposed: %v", f)
	}
	page.has(`class="proposed"`, "Quý 1/2027")

	for _, who := range []string{"kiem", "tho"} {
		w.as(who).get("/so-lieu?ky=2027-Q1").is(http.StatusForbidden)
	}
	b.get("/so-lieu?ky=2020-Q1").is(http.StatusNotFound).has("chương trình biết các mẫu từ năm 2026")
	b.get("/so-lieu?ky=x").is(http.StatusNotFound)
}

// TestFiguresOfMonthsAndOfAClosedOne: what other months of the quarter have stays, and what
// may have been reported is asked about.
func TestFiguresOfMonthsAndOfAClosedOne(t *testing.T) {
	w := newWorld(t).withUsers()
	w.family()
	w.late.Store(int64(20 * 24 * time.Hour))
	jan, mar := population.PeriodOf(day(2027, 1, 1)), population.PeriodOf(day(2027, 3, 1))
	w.must(2, population.FiguresGiven{Period: jan, Figures: []population.Figure{{What: 2, Value: 4}}})
	b := w.as("nam")
	_, f := figures(b, "2027-Q1")
	f.Set("so.2", "3")
	b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusUnprocessableEntity).has("Các tháng trước của kỳ đã ghi 4")
	f.Set("so.2", "9")
	b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusOK)
	if n := w.rows("2027-Q1")["27"]; n != 9 || w.rows("2027-03")["27"] != 0 {
		t.Errorf("the quarter has %d talks", n)
	}
	for p := jan; p <= mar; p++ {
		w.must(2, population.PeriodClosed{Period: p})
	}
	_, f = figures(b, "2027-Q1")
	f.Set("so.2", "10")
	asked := b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusUnprocessableEntity).has("đã chốt", `name="reason.A06"`, `value="10"`)
	f = asked.hidden()
	fillFrom(asked, f)
	f.Set("reason.A06", "sót một buổi")
	saved := b.post("/so-lieu?ky=2027-Q1", f).is(http.StatusOK).has("Đã lưu")
	if n := w.rows("2027-Q1")["27"]; n != 10 {
		t.Errorf("the quarter has %d talks", n)
	}
	seq := saved.path[strings.LastIndexByte(saved.path, '=')+1:]
	b.get("/da-luu/"+seq).is(http.StatusOK).has("Số liệu của xã", "Lần tuyên truyền tại xã: 6", "sót một buổi", "/huy/"+seq)
}
