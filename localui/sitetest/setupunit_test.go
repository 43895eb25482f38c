package sitetest

import (
	"context"
	"html"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/localui/setuppages"
)

// TestUnitSearch searches without diacritics, by code and by province. A single match is preselected.
func TestUnitSearch(t *testing.T) {
	f := newFirstStart(t, nil)
	f.through("ngon-ngu")
	for _, c := range []struct{ q, tinh, chosen, listed, not string }{
		{"ia grai", "", "23764", "", ""},
		{"Xã Ia Grai", "", "23764", "", ""},
		{"IA GRAI gia lai", "", "23764", "", ""},
		{"23764", "", "23764", "", ""},
		{"2376", "", "", "23767", "26005"},
		{"tan an", "", "", "26005", "23764"},
		{"tan an", "75", "26005", "", ""},
		{"tân an gia lai", "", "23650", "", "26005"},
		{"ia", "", "", "23764", "00004"},
		{"", "52", "", "23563", "00004"},
		{"ba đình", "", "00004", "", ""},
		{"ba dinh", "52", "", "", "00004"},
		{"khong co", "", "", "", "23764"},
		{"<script>", "", "", "", "<script>"},
	} {
		page := f.Get("/cai-dat/don-vi?q=" + url.QueryEscape(c.q) + "&tinh=" + c.tinh).Is(http.StatusOK)
		if agree := `name="unit" value="` + c.chosen + `"`; c.chosen != "" && !strings.Contains(page.Body, agree) {
			t.Errorf("%q %s: %s is not offered:\n%s", c.q, c.tinh, c.chosen, page.Text())
		}
		if c.chosen == "" && strings.Contains(page.Body, `name="unit" value=`) {
			t.Errorf("%q %s: one is chosen", c.q, c.tinh)
		}
		if c.listed != "" && !strings.Contains(page.Body, `?ma=`+c.listed) {
			t.Errorf("%q %s: %s is not listed", c.q, c.tinh, c.listed)
		}
		if c.not != "" && strings.Contains(page.Body, c.not) {
			t.Errorf("%q %s: %s should not be there", c.q, c.tinh, c.not)
		}
	}
	f.Get("/cai-dat/don-vi?ma=23767").Is(http.StatusOK).MustContain("Xã Ia O", "Trạm y tế xã Ia O")
	f.Get("/cai-dat/don-vi?q=khong+co").MustContain("Không có đơn vị nào")
}

// TestUnitNotInTheList enters code and name by hand, with and without a unit list.
func TestUnitNotInTheList(t *testing.T) {
	for name, tune := range map[string]func(*setuppages.Options){"list": nil, "no list": func(o *setuppages.Options) { o.Units = nil }} {
		f := newFirstStart(t, tune)
		f.through("ngon-ngu")
		f.Get("/cai-dat/don-vi?tay=1").Is(http.StatusOK).MustContain(`name="unit_name"`)
		f.Post("/cai-dat/don-vi", url.Values{"unit": {"99123"}, "unit_name": {"  Xã   Mới "}, "place": {""}}).Is(http.StatusOK)
		if page := f.Get("/cai-dat/don-vi").MustContain(`value="Xã Mới"`, `value="99123"`); !strings.Contains(page.Body, "Trạm y tế xã Mới") {
			t.Errorf("%s: %s", name, page.Text())
		}
	}
}

func TestTypedUnitNameOverridesList(t *testing.T) {
	f := newFirstStart(t, nil)
	f.through("ngon-ngu")
	f.Post("/cai-dat/don-vi", url.Values{"unit": {"23764"}, "unit_name": {"Phường Ia Grai"}, "place": {""}}).Is(http.StatusOK)
	f.Get("/cai-dat/don-vi").MustContain(`value="Phường Ia Grai"`, "Trạm y tế phường Ia Grai")
	f.Get("/cai-dat/don-vi?ma=23764").MustContain("<b>Xã Ia Grai</b>")
}

// TestPrefilledSetupNeedsOnlyConfirmation checks that with a seed file each step is one click.
func TestPrefilledSetupNeedsOnlyConfirmation(t *testing.T) {
	f := newFirstStart(t, func(o *setuppages.Options) {
		o.Prefill = setuppages.Prefill{Language: "en", Station: 135, Mint: 7, Unit: "23764", Place: "Trạm Ia Grai", Hub: []string{"hub1.example:8470"}, HubPin: "hub-0123456789abcdef"}
	})
	if page := f.Get("/").Is(http.StatusOK); !strings.Contains(page.Body, `<html lang="en">`) {
		t.Fatal("not in the seed's language")
	}
	f.Post("/cai-dat/ngon-ngu", url.Values{"language": {"en"}})
	f.Get("/cai-dat/don-vi").MustContain(`name="unit" value="23764"`, `value="Trạm Ia Grai"`)
	f.Post("/cai-dat/don-vi", url.Values{"unit": {"23764"}, "place": {"Trạm Ia Grai"}})
	f.Post("/cai-dat/dong-ho", goodAnswers()[2].form)
	f.Post("/cai-dat/may", nil)
	f.Get("/cai-dat/noi-tinh").MustContain(`value="135"`, `value="7"`, `value="hub1.example:8470"`, `value="hub-0123456789abcdef"`, "hub-01…abcdef")
	page := f.Post("/cai-dat/noi-tinh", url.Values{"station": {"135"}, "mint": {"7"}, "hub": {"hub1.example:8470"}, "pin": {"hub-0123456789abcdef"}})
	if page.Path != "/cai-dat/truong-tram" {
		t.Fatal(page.Path)
	}
}

// TestUnitNameFromSeed derives the unit's name from the station name in the seed file.
func TestUnitNameFromSeed(t *testing.T) {
	for place, c := range map[string]struct{ name, focus string }{
		"Trạm y tế xã Ia Grai":        {"Xã Ia Grai", `name="place"`},
		"Trạm y tế phường Diên Hồng":  {"Phường Diên Hồng", `name="place"`},
		"Trạm y tế  đặc khu Lý Sơn":   {"Đặc khu Lý Sơn", `name="place"`},
		"Trạm y tế Xã Ia Grai":        {"Xã Ia Grai", `name="place"`},
		"xã Ia Grai":                  {"Xã Ia Grai", `name="place"`},
		"Phòng khám khu vực Ia Grai":  {"", `name="unit_name"`},
		"Trạm y tế xã <b>Ia Grai</b>": {"Xã <b>Ia Grai</b>", `name="place"`},
		"Trạm y tế xã":                {"", `name="unit_name"`},
		"":                            {"", `name="unit_name"`},
	} {
		f := newFirstStart(t, func(o *setuppages.Options) {
			o.Units = nil
			o.Prefill = setuppages.Prefill{Unit: "23764", Place: place}
		})
		f.through("ngon-ngu")
		page := f.Get("/cai-dat/don-vi").Is(http.StatusOK).MustContain(`name="unit_name" type="text" value="` + html.EscapeString(c.name) + `"`)
		if !strings.Contains(page.FocusedTag(), c.focus) {
			t.Errorf("%q: the focus is in %s", place, page.FocusedTag())
		}
	}
}

// The invitation of a seed file needs only Enter, and the page says whose it is.
func TestSeededInvitation(t *testing.T) {
	f := newFirstStart(t, func(o *setuppages.Options) {
		o.Prefill = setuppages.Prefill{Unit: "23764", Place: "Trạm Ia Grai", Invitation: "7-K3QD-9XMA-T2WF@hub1.example:8492"}
		o.LookupInvitation = func(context.Context, string, string) (setuppages.Prefill, error) { return o.Prefill, nil }
	})
	page := f.Get("/").Is(http.StatusOK).MustContain("giấy mời của Trạm Ia Grai", `value="7-K3QD-9XMA-T2WF@hub1.example:8492"`, " autofocus>Dùng giấy mời")
	if got := strings.Count(page.Body, "autofocus"); got != 1 {
		t.Errorf("got %d focused controls, want 1", got)
	}
}
