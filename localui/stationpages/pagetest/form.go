package pagetest

import (
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"tramxa/appliance/population"
)

// OpenForm gets a form and returns the page and its hidden fields, merged with more.
func OpenForm(b *Browser, path string, more map[string]string) (Response, url.Values) {
	b.Station.T.Helper()
	page := b.Get(path).Is(http.StatusOK).MustContain(`id="form"`)
	f := page.HiddenFields()
	if f.Get("key") == "" {
		b.Station.T.Fatalf("%s has no command key", path)
	}
	for k, v := range more {
		f.Set(k, v)
	}
	return page, f
}

var (
	textInput = regexp.MustCompile(`<input type="text"[^>]* name="([^"]+)" value="([^"]*)"`)
	SelectBox = regexp.MustCompile(`(?s)<select[^>]* name="([^"]+)".*?</select>`)
	selected  = regexp.MustCompile(`<option value="([^"]*)" selected`)
	checked   = regexp.MustCompile(`<input type="(?:radio|checkbox)"[^>]* name="([^"]+)" value="([^"]*)" checked`)
)

// CopyFieldValues copies the values of the page's text inputs, selects and checked boxes into f.
func CopyFieldValues(page Response, f url.Values) {
	for _, m := range textInput.FindAllStringSubmatch(page.Body, -1) {
		f.Set(m[1], m[2])
	}
	for _, m := range SelectBox.FindAllStringSubmatch(page.Body, -1) {
		if on := selected.FindStringSubmatch(m[0]); on != nil {
			f.Set(m[1], on[1])
		}
	}
	for _, m := range checked.FindAllStringSubmatch(page.Body, -1) {
		f.Add(m[1], m[2])
	}
}

// SubmitForm submits the form of a page with some fields changed.
func (w *Station) SubmitForm(b *Browser, path string, change url.Values) Response {
	w.T.Helper()
	page := b.Get(path).Is(http.StatusOK)
	f := page.HiddenFields()
	CopyFieldValues(page, f)
	maps.Copy(f, change)
	return b.Post(strings.SplitN(path, "?", 2)[0], f)
}

// FieldValues returns the values of the page's hidden fields, text inputs, selects and radio buttons.
func (a Response) FieldValues() url.Values {
	v := a.HiddenFields()
	for _, m := range regexp.MustCompile(`<input type="text" [^>]*?name="([^"]+)" value="([^"]*)"`).FindAllStringSubmatch(a.Body, -1) {
		v.Set(m[1], m[2])
	}
	for _, part := range strings.Split(a.Body, "<select ")[1:] {
		name := regexp.MustCompile(`name="([^"]+)"`).FindStringSubmatch(part)
		part, _, _ = strings.Cut(part, "</select>")
		if on := regexp.MustCompile(`value="([^"]*)" selected`).FindStringSubmatch(part); on != nil {
			v.Set(name[1], on[1])
		}
	}
	for _, m := range regexp.MustCompile(`<input type="radio" name="([^"]+)" value="([^"]*)" checked`).FindAllStringSubmatch(a.Body, -1) {
		v.Set(m[1], m[2])
	}
	return v
}

// SubmitHealthForm submits a health form about a person, with the proposed values except for change.
func (w *Station) SubmitHealthForm(b *Browser, slug string, who population.ID, change map[string]string) (seq string) {
	w.T.Helper()
	page, f := OpenForm(b, "/ghi/"+slug+"?nguoi="+who.String(), nil)
	CopyFieldValues(page, f)
	for k, v := range change {
		f.Set(k, v)
	}
	saved := b.Post("/ghi/"+slug, f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
	return saved.Path[strings.LastIndexByte(saved.Path, '/')+1:]
}

// HealthDays holds dates that the tests use only for health entries, so a page that shows one
// reveals health data.
var HealthDays = []string{"11/01/2027", "12/02/2027", "13/02/2027", "14/03/2027"}

// AddHealth records a contraceptive method, its end, a pregnancy and a screening for the wife
// of AddFamily, and returns the entries' sequence numbers.
func (w *Station) AddHealth(b *Browser, ids []population.ID) (seqs []string) {
	w.T.Helper()
	return []string{
		w.SubmitHealthForm(b, "tranh-thai", ids[2], map[string]string{"date": HealthDays[0], "method": "5"}),
		w.SubmitHealthForm(b, "thoi-tranh-thai", ids[2], map[string]string{"date": HealthDays[1], "reason": "1"}),
		w.SubmitHealthForm(b, "mang-thai", ids[2], map[string]string{"date": HealthDays[2], "due": "01/09/2027"}),
		w.SubmitHealthForm(b, "sang-loc-truoc-sinh", ids[2], map[string]string{"date": HealthDays[3], "results.all": "normal", "results.4": "suspected", "follow_up": "1"}),
	}
}

// SlipURL returns the URL of area 1's slip for February 2027.
func (w *Station) SlipURL() string { return "/phieu-thu-tin/2027-02/" + w.AreaID(1).String() }

// SlipRow returns the form values that add a row to a slip; more holds names and values in turn.
func SlipRow(table, ref string, more ...string) url.Values {
	q := url.Values{"viec": {"dong"}, "bang": {table}, "ten": {ref}, "thay": {"0"}}
	for i := 0; i < len(more); i += 2 {
		q.Set(more[i], more[i+1])
	}
	return q
}
