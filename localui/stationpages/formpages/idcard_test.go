package formpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

const idCard = "064190000123|230000123|Lê Thị Mai|02011990|Nữ|Thôn 1, Ia Grai, Gia Lai|04102024||||"

func TestIdentityCardFillsAForm(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	home := "?ho=" + w.AddFamily()[0].String()
	b, head := w.Login("nam"), w.LastSeq()
	scan := func(slug, query string, fields url.Values) pagetest.Response {
		form := b.Get("/ghi/" + slug + query).Is(http.StatusOK).MustContain("quét mã QR").HiddenFields()
		for name := range fields {
			form[name] = fields[name]
		}
		return b.Post("/ghi/"+slug, form)
	}
	for slug, prefix := range map[string]string{"sinh": "child.", "chuyen-den": "member.", "them-nguoi": "member.", "bo-sot": "member.", "mo-ho": "members[0].", "ho-den": "members[0]."} {
		page := scan(slug, home, url.Values{prefix + "name": {idCard}}).Is(http.StatusOK).
			MustContain(prefix+`name" value="Lê Thị Mai"`, prefix+`born" value="02/01/1990"`, prefix+`number" value="064190000123"`)
		if !strings.Contains(page.Body, `"female" checked`) && !strings.Contains(page.Body, `"female" selected`) {
			t.Errorf("%s: the sex is not filled in", slug)
		}
	}
	// The scanner types after what the focused field has; a full form gets another row.
	scan("mo-ho", "", url.Values{"_rows": {"1"}, "members[0].name": {"Lê Văn Ba"}, "number": {"15" + idCard}}).Is(http.StatusOK).
		MustContain(`name="number" value="15"`, `members[0].name" value="Lê Văn Ba"`, `members[1].name" value="Lê Thị Mai"`)
	scan("chuyen-den", home, url.Values{"member.name": {"Lê Thị Mai"}, "from": {"Huế" + idCard[:30]}}).Is(http.StatusUnprocessableEntity).MustContain("Không đọc được mã", `value="Huế"`)
	if w.LastSeq() != head {
		t.Error("a scan saved a form")
	}
}
