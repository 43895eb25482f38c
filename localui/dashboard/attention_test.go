package dashboard

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/paulmach/orb"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
)

// checked returns a book in which n persons are checked before marriage every month, against a target of 120 a year.
func checked(n int32) testBook {
	return testBook{before: 20, now: 40, change: func(_ population.Period, m *indicator.Month) {
		m.Events[indicator.Married], m.Events[indicator.PremaritalChecked], m.WithTarget[2], m.Targets[2] = 7, n, n, 120
		m.Events[indicator.ElderlyChecked], m.Examined[0] = 5, 70
	}}
}

func TestConcernLinksShowTheirFigure(t *testing.T) {
	books := []testBook{checked(10), checked(1)}
	for _, query := range []string{"", "noi=B", "ky=2026-Q2"} {
		var list []Concern
		show(t, Path, query, func(v *view) *document {
			list = slices.Concat(v.goalConcerns(), v.changeConcerns(), v.dataConcerns())
			return &document{}
		}, books...)
		if len(list) < 4 {
			t.Errorf("%q: got %d concerns, want at least 4", query, len(list))
		}
		for _, l := range list {
			u, _ := url.Parse(l.Href)
			var words []string
			for _, p := range show(t, u.Path, u.RawQuery, (*view).tablePage, books...).Panels {
				for _, c := range slices.Concat(p.Rows...) {
					if p.ID == u.Fragment {
						words = append(words, strings.Fields(strings.NewReplacer(" / ", "/", "(", "", "*", "").Replace(c.Text+" "+c.Below))...)
					}
				}
			}
			want := strings.Trim(l.Figure, "%‰*")
			if !slices.Contains(words, want) && (want != "1" || !slices.Contains(words, "ghi)")) { // one book is not counted
				t.Errorf("%s: got %q, want %q among them", l.Href, words, want)
			}
		}
	}
}

func TestTargetsNameTheSlowCommune(t *testing.T) {
	var got []string
	for _, row := range show(t, tablePath, "chi-so=premarital_check", (*view).tablePage, checked(10), checked(1), testBook{}).Panels[2].Rows[1:] {
		got = append(got, row[0].Text, row[1].Text, row[3].Text)
	}
	if want := []string{"Xã B", "12 / 120", "⚠ Đang chậm", "Xã A", "120 / 120", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHiddenReadsAsHidden(t *testing.T) {
	const want = "Ẩn để giữ kín số nhỏ"
	var key string
	d := show(t, Path, "ky=2026-12", func(v *view) *document {
		v.external = true
		v.applyDisclosure()
		v.land.Points = map[string]orb.Point{"A": {108, 14}}
		v.hamlets = true // a hamlet is drawn without an outline
		m, _ := v.overviewMap()
		key = string(m.Drawing.SVG())
		return v.dashboard()
	}, testBook{before: 1, now: 1, deaths: 1})
	if got := d.Tiles[1]; got.Value != hiddenMark || got.Note != want {
		t.Errorf("got the tile %q, %q, want %q, %q", got.Value, got.Note, hiddenMark, want)
	}
	if !strings.Contains(key, want) || strings.Contains(key, "Chưa rõ") {
		t.Errorf("got the map %s, want the key %q", key, want)
	}
	if got := d.Panels[1]; got.Drawing != nil || len(got.Sentences) != 1 {
		t.Errorf("got a drawing: %t, and %q, want only a sentence", got.Drawing != nil, got.Sentences)
	}
}
