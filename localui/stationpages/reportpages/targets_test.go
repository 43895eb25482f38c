package reportpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// The page compares targets with actual counts, for the commune and for a hamlet.
func TestTargetsOfTheYear(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.ContraceptionStarted{Person: ids[2], Method: 1, How: 1, Date: pagetest.Day(2027, 2, 3)})
	b := w.Login("nam")
	b.Get("/thang?ky=2027").Is(http.StatusOK).MustContain(`href="/chi-tieu?nam=2027"`)
	page := b.Get("/chi-tieu?nam=2027&thon=" + url.QueryEscape("Thôn 1")).Is(http.StatusOK).MustContain("Đặt vòng mới")
	form := page.HiddenFields()
	form.Set("ct.102", "bốn")
	form.Set("ct.111", "1.200")
	b.Post("/chi-tieu", form).Is(http.StatusUnprocessableEntity).MustContain("Chưa lưu gì", `value="bốn"`, `value="1.200"`)
	form.Set("ct.102", "12.5") // not 125
	b.Post("/chi-tieu", form).Is(http.StatusUnprocessableEntity).MustContain("Chưa lưu gì", `value="12.5"`)
	form.Set("ct.102", "4")
	b.Post("/chi-tieu", form).Is(http.StatusOK).MustContain("Đã lưu chỉ tiêu", `value="4"`, `<td class="num">1</td><td class="num">25</td>`)
	b.Post("/chi-tieu", form).Is(http.StatusOK)
	written := func() (n int) {
		w.View(func(v *register.View) { n = len(v.Month(population.MonthPeriod(2027, 12)).Figures) })
		return n
	}
	if n := written(); n != 2 {
		t.Errorf("%d targets are set", n)
	}
	if page := b.Get("/chi-tieu?nam=2027"); strings.Contains(page.Body, `value="4"`) {
		t.Error("the target of a hamlet is that of the commune")
	}
	b.Get("/thang?ky=2027").Is(http.StatusOK) // targets are no figures of the report
	w.Login("kiem").Get("/chi-tieu").Is(http.StatusForbidden)
}

func TestTargetsBeforeTheOpeningAreUnknown(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2027, 1, 1))
	b := w.Login("nam")
	form := b.Get("/chi-tieu?nam=2026").HiddenFields()
	form.Set("ct.102", "4")
	page := b.Post("/chi-tieu", form).Is(http.StatusOK).MustContain(`value="4"`).Body
	if got, want := strings.Count(page, `<td class="num">–</td><td class="num">–</td>`), strings.Count(page, `name="ct.`); got != want {
		t.Errorf("got %d rows without a count or a percentage, want %d", got, want)
	}
}
