package stationpages_test

import (
	"errors"
	"fmt"
	"html"
	"io/fs"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagetest"
)

var (
	notProse  = regexp.MustCompile(`(?s)<(code|kbd|script)\b.*?</(code|kbd|script)>`)
	proseWord = regexp.MustCompile(`[\pL\pM_]+(\.[a-z_]+)*`)
	asciiWord = regexp.MustCompile(`^[A-Za-z][a-z_.]+$`)
	// A Vietnamese syllable without marks. One that ends in c, ch, p or t always has a tone mark.
	syllable = regexp.MustCompile(`^(ngh|ng|nh|ch|gh|gi|kh|ph|qu|th|tr|[bcdghklmnprstvx])?(a|ai|ao|au|ay|e|eo|i|ia|iu|o|oa|oai|oay|oe|oi|u|ua|ui|uy|uya|y)(ng|nh|m|n)?$`)
	anyID    = regexp.MustCompile(`\d+-\d+-[A-Z]|\d{4}(-\d\d|-Q\d)?`)
)

// foreignWords are the names and loanwords that Vietnamese pages may have.
var foreignWords = strings.Fields(`tramxa english excel word kobo enter ctrl space esc tab canon chrome firefox windows android zalo telex bluetooth wi fi internet proxy web pano txt xlsx xlsm xls tsv htm html ods docx csv pdf dpi xml zip
	grai pher khmer raglay bru ksor mah hyuk huong kiem lan.nt test vitamin thalassemia down edwards patau poisson student wilson chiang`)

// TestPagesHaveNoEnglish follows every kind of link of a book that has an import with soft
// findings, an undone import and a slip, and finds no English word, kind name or locale key.
func TestPagesHaveNoEnglish(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips, pagetest.WithPhones).WithUsers()
	ids := w.AddFamily()
	b := w.Login("huong")
	b.UploadList("/nhap", "sổ.csv", pagetest.BookCSV+"Làng Kép;2;Nguyễn Thị Xa;Vợ;Nữ;2015;Kinh\n").Is(http.StatusOK)
	done := b.WaitForTask(b.Post("/nhap/vao", nil)).MustContain("Đã nhập vào sổ")
	back := b.WaitForTask(b.Post("/nhap/lay-lai", url.Values{"op": {done.HiddenFields().Get("op")}}))
	b.WaitForTask(b.Post("/nhap/lay-lai", url.Values{"op": {back.HiddenFields().Get("op")}}))
	b.Post(w.SlipURL(), pagetest.SlipRow("3", "a", "ho", "12", "nguoi", "3", "date", "6")).Is(http.StatusOK)
	b.ApproveSlip(w.SlipURL())
	b.Post("/viec", url.Values{"buoc": {"health"}}).Is(http.StatusOK)
	b.Post("/nguoi-ky", url.Values{"chuc-danh": {"Giám đốc"}}).Is(http.StatusOK)
	for i, reason := range []string{"import", "undo", "renewal", "phone", "demo"} { // as in existing journals
		child := population.Facts{Name: "Nguyễn Văn " + []string{"Ba", "Tư", "Năm", "Sáu", "Bảy"}[i], Sex: population.Male, Born: pagetest.Day(2020+i, 1, 1), Marital: population.Married}
		a, err := w.App.Registrar().Record(t.Context(), 1, registrar.Command{ConfirmAll: reason, Entries: []population.Entry{
			population.PersonRegistered{Household: ids[0], Date: pagetest.Day(2027, 1, 1), Member: population.Member{Relation: population.RelChild, Facts: child}}}})
		if err != nil || a.Status != registrar.StatusRecorded {
			t.Fatal(a, err)
		}
	}
	b.Get("/ho/" + ids[0].String()).MustContain("giữ nguyên theo tệp đã nhập")

	queue := []string{"/", "/them", "/khong-co", "/nhap/bo-sung", "/thang?ky=2027-Q1", "/thang/khoa?ky=2027-02", "/ho/" + ids[0].String()}
	for seq := range w.LastSeq() {
		queue = append(queue, "/da-luu/"+pagetest.FormatSeq(seq+1))
	}
	seen, reported := make(map[string]bool), make(map[string]bool)
	for ; len(queue) > 0; queue = queue[1:] {
		page := b.Get(queue[0])
		if !strings.HasPrefix(page.Header.Get("Content-Type"), "text/html") {
			continue
		}
		text := html.UnescapeString(pagetest.Tags.ReplaceAllString(notProse.ReplaceAllString(page.Body, " "), " "))
		for _, word := range proseWord.FindAllString(text, -1) {
			if lower := strings.ToLower(word); asciiWord.MatchString(word) && !syllable.MatchString(lower) && !slices.Contains(foreignWords, lower) && !reported[lower] {
				reported[lower] = true
				t.Errorf("%s has %q", page.Path, word)
			}
		}
		for _, m := range pagetest.LinkRE.FindAllStringSubmatch(page.Body, -1) {
			href, _, _ := strings.Cut(html.UnescapeString(m[1]), "#")
			path, _, _ := strings.Cut(href, "?")
			if kind := anyID.ReplaceAllString(path, "*"); strings.HasPrefix(path, "/") && !strings.Contains(href, "lang=") && !strings.Contains(path, ".") &&
				!strings.HasPrefix(path, "/huy/") && !strings.HasPrefix(path, "/dinh-chinh/") && !seen[kind] {
				seen[kind] = true
				queue = append(queue, href)
			}
		}
	}
	if len(seen) < 50 {
		t.Errorf("only %d kinds of pages were found", len(seen))
	}
}

func TestFailure(t *testing.T) {
	locales, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	vi := localui.Localizer{Locale: locales["vi"], Lang: "vi"}
	for want, err := range map[string]error{
		"Không thấy tệp": fmt.Errorf("open backup: %w", fs.ErrNotExist),
		"Chưa làm được":  errors.New("backup has a short header"),
	} {
		if got := vi.ErrorMessage(err); !strings.HasPrefix(got, want) || strings.Contains(got, "backup") {
			t.Errorf("Failure(%v) = %q", err, got)
		}
		if got := vi.DetailedErrorMessage(err); !strings.Contains(got, err.Error()) {
			t.Errorf("FailureDetail(%v) = %q", err, got)
		}
	}
}
