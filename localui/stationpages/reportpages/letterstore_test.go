package reportpages_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// letterForm returns what a browser would send from the letter's page.
func letterForm(page string) url.Values {
	form := url.Values{"viec": {"luu"}}
	for _, re := range []string{`(?s)<textarea id="[^"]*" name="([^"]+)"[^>]*>(.*?)</textarea>`, `type="hidden" name="((?:ky|goc\.|thay\.)[^"]*)" value="([^"]*)"`} {
		for _, m := range regexp.MustCompile(re).FindAllStringSubmatch(page, -1) {
			form.Set(m[1], html.UnescapeString(m[2]))
		}
	}
	return form
}

func TestEditedLetterIsStored(t *testing.T) {
	const at = "/thang/cong-van?ky=2027-03"
	w := pagetest.New(t, pagetest.WithDocuments).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	first := b.Get(at).Is(http.StatusOK).Body
	form := letterForm(first)
	form.Set("dan-so", "Xã có 3 người.\r\n</textarea>")
	b.Post("/thang/cong-van", form)

	// A page that was opened before that save changes only what was typed into it.
	form = letterForm(first)
	form.Set("kien-nghi", "Xin thêm phiếu.")
	b.Post("/thang/cong-van", form)
	omits(b.Get(at).MustContain("Xã có 3 người.\n&lt;/textarea&gt;", "Xin thêm phiếu."), t, "Số liệu đã thay đổi")

	// Untouched sections follow the book. The edited one is kept, beside the new figures.
	w.MustRecord(2, population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: 3,
		Facts: population.Facts{Name: "Nguyễn Văn Bé", Sex: population.Male, Born: pagetest.Day(2027, 3, 4), Ethnicity: 1, Residence: 1, Mother: ids[2], Father: ids[1]}}})
	page := b.Get(at)
	page.MustContain("Tổng số trẻ sinh: 1 người", "Xã có 3 người.", "Số liệu đã thay đổi", "toàn xã có 1 hộ, 4 người")

	form = letterForm(page.Body)
	form.Set("viec", "bo")
	b.Post("/thang/cong-van", form)
	omits(b.Get(at), t, "Xã có 3 người.", "Xin thêm phiếu.")
}
