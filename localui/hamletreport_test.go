package localui_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"testing"
)

func TestAnyFormOfAHamlet(t *testing.T) {
	w := newWorld(t).withUsers()
	w.family()
	b := w.as("huong")
	hamlet := html.UnescapeString(regexp.MustCompile(`value="thon:([^"]+)"`).FindStringSubmatch(b.get("/thang").body)[1])
	ask := "?" + url.Values{"tu": {"1/2027"}, "den": {"02/2027"}, "mau": {"02-DSX"}, "diaban": {"thon:" + hamlet}}.Encode()
	checkPage(t, b.get("/thang"+ask).is(http.StatusOK).has("Tháng 01/2027 đến 02/2027"), "vi")
	b.get("/thang.csv"+ask).is(http.StatusOK).has("Biểu 02-DSX, từ 01/01/2027 đến 28/02/2027", ", "+hamlet, "số liệu tạm tính")
	b.get("/thang.pdf" + ask).is(http.StatusOK).isPDF()
	b.get("/thang?tu=13/2027").is(http.StatusNotFound).has("Hãy ghi tháng như")
	b.get("/thang?diaban=thon:none").is(http.StatusNotFound)
}
