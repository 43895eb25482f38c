package formpages_test

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagetest"
)

var (
	formLink   = regexp.MustCompile(`href="(/ghi/[a-z-]+)["?]`)
	emptyText  = regexp.MustCompile(`<input type="text" id="[^"]*" name="([^"]+)"[^>]* value=""[^>]*>`)
	firstRadio = regexp.MustCompile(`<input type="radio" name="([^"]+)" value="([^"]+)"`)
	stillRight = regexp.MustCompile(`type="checkbox" name="(reason\.[^"]+)"`)
	options    = regexp.MustCompile(`<option value="([^"]+)"`)
)

// fillEmpty fills the fields that FillFrom left empty.
func fillEmpty(page pagetest.Response, f url.Values) {
	for _, m := range emptyText.FindAllStringSubmatch(page.Body, -1) {
		switch {
		case f.Get(m[1]) != "" || m[1] == "daughters": // one child cannot be a son and a daughter
		case strings.HasSuffix(m[1], "date") || strings.HasSuffix(m[1], "born") || m[1] == "due":
			f.Set(m[1], "15/03/2027")
		case strings.Contains(m[0], `inputmode="numeric"`), strings.Contains(m[0], `autocapitalize="none"`):
			f.Set(m[1], "1")
		default:
			f.Set(m[1], "Trạm xá")
		}
	}
	for _, m := range slices.Backward(firstRadio.FindAllStringSubmatch(page.Body, -1)) {
		f.Set(m[1], m[2])
	}
	for _, m := range pagetest.SelectBox.FindAllStringSubmatch(page.Body, -1) {
		if one := options.FindStringSubmatch(m[0]); one != nil && f.Get(m[1]) == "" {
			f.Set(m[1], one[1])
		}
	}
}

// recordOthers records one entry with each form that is not in done, about the first eligible person.
func recordOthers(w *pagetest.Station, b *pagetest.Browser, done map[string]bool, people []population.ID) {
	w.T.Helper()
	for _, m := range formLink.FindAllStringSubmatch(b.Get("/them-nguoi").Is(http.StatusOK).Body+b.Get("/ghi").Is(http.StatusOK).Body, -1) {
		if done[m[1]] {
			continue
		}
		done[m[1]] = true
		saved := slices.ContainsFunc(people, func(id population.ID) bool {
			var home population.ID
			w.View(func(v *register.View) { home = v.Person(id).Household() })
			page, f := pagetest.OpenForm(b, m[1]+"?nguoi="+id.String()+"&ho="+home.String(), nil)
			pagetest.CopyFieldValues(page, f)
			fillEmpty(page, f)
			page = b.Post(m[1], f)
			for _, ask := range stillRight.FindAllStringSubmatch(page.Body, -1) {
				f.Set(ask[1], "1")
			}
			if stillRight.MatchString(page.Body) {
				page = b.Post(m[1], f)
			}
			return strings.Contains(page.Body, "Đã lưu tại trạm")
		})
		if !saved {
			w.T.Errorf("%s records nothing about anybody", m[1])
		}
	}
}

// everyKindShows checks that each kind that counts in a month was recorded with a month and a
// subject, and appears on the subject's page and among the month's events.
func everyKindShows(w *pagetest.Station, t *testing.T, b *pagetest.Browser) {
	t.Helper()
	locales, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	words := locales["vi"]
	last := make(map[population.Kind]population.LiveEntry)
	w.View(func(v *register.View) {
		for seq := uint64(1); seq <= uint64(v.Applied()); seq++ {
			if e, live := v.Entry(seq); e != nil && live {
				last[e.Kind()] = population.LiveEntry{Seq: seq, Entry: e}
			}
		}
	})
	for _, k := range register.Kinds() {
		if k.Group() == population.Office {
			continue
		}
		t.Run(k.String(), func(t *testing.T) {
			l, ok := last[k]
			if !ok {
				t.Fatal("no form records it")
			}
			if l.Entry.Counted() == 0 {
				t.Error("it counts in no month")
			}
			at := pagesAbout(l.Entry)
			if len(at) == 0 {
				t.Fatal("it is about nobody")
			}
			page := at[0]
			if k.Group() == population.Health { // sensitive: on a page of its own
				page += "/suc-khoe"
			}
			line := `class="entry ` + k.String() + `"`
			if body := b.Get(page).Is(http.StatusOK).Body; !strings.Contains(body, line) && !strings.Contains(body, "+ "+words["kind."+k.String()]) {
				t.Errorf("%s does not say it", page)
			}
			if body := b.Get("/bien-dong?ky=" + l.Entry.Counted().String() + "&loai=" + k.String()).Is(http.StatusOK).Body; !strings.Contains(body, line) || !strings.Contains(body, `href="`+at[0]+`"`) {
				t.Errorf("the month does not say it of %s", at[0])
			}
		})
	}
}

// pagesAbout returns the paths of the persons or households that an entry is about.
func pagesAbout(e population.Entry) (paths []string) {
	for _, id := range population.Subjects(e) {
		paths = append(paths, "/nguoi/"+id.String())
	}
	for _, n := range population.RefFields(e) {
		if n.Type == population.TypeHousehold && n.ID != 0 {
			paths = append(paths, "/ho/"+n.ID.String())
		}
	}
	return paths
}
