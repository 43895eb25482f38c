package stationpages_test

import (
	"bytes"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
)

// numbered returns a list of households 1-1 to 1-n. Every tenth has no number, and the odd ones
// are in Làng Kép.
func numbered(n int) *localui.List {
	home := func(i int) string {
		if i%10 == 9 {
			return ""
		}
		return fmt.Sprintf("1-%d", i+1)
	}
	return &localui.List{Count: n, Columns: []localui.Column{
		{Label: "f.household_number", Name: "ho", Order: func(i int) string { return localui.SortKey(home(i)) }}, {Label: "f.hamlet"}, {},
	}, Row: func(i int) []localui.Cell {
		return []localui.Cell{{Text: home(i)}, {Text: hamlet(i)}, {Text: "Mở", Href: "/x", Button: true}}
	},
		Filters: []localui.Filter{{Name: "thon", Label: "f.hamlet", Of: hamlet}}}
}

func hamlet(i int) string { return []string{"Làng Dút", "Làng Kép"}[i%2] }

func TestListSortFilterAndPaging(t *testing.T) {
	all, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	w, l := localui.Localizer{Locale: all["vi"], Lang: "vi"}, numbered(27_000)
	of := url.Values{"ky": {"2027-01"}}
	first := l.View(w, "/x", of, url.Values{"xep": {"-ho"}, "thon": {"Làng Dút"}, "other": {"1"}}, "#ds")
	if len(first.Rows) != localui.RowsPerPage || first.Total != 13_500 || first.Pager.Span != "1–300 trong 13.500" || first.Pager.Prev != "" {
		t.Fatalf("%d rows of %d, %q", len(first.Rows), first.Total, first.Pager.Span)
	}
	if got := first.Rows[0][0].Text + " " + first.Rows[1][0].Text; got != "1-26999 1-26997" {
		t.Errorf("the last household is not first: %s", got)
	}
	if want := "/x?ky=2027-01&thon=L%C3%A0ng+D%C3%BAt&trang=1&xep=-ho#ds"; first.Pager.Next != want {
		t.Errorf("the next page is %s, want %s", first.Pager.Next, want)
	}
	if h := first.Heads[0]; h.Sorted != "descending" || h.Href != "/x?ky=2027-01&thon=L%C3%A0ng+D%C3%BAt&xep=ho#ds" || first.Heads[1].Href != "" {
		t.Errorf("heading %+v", h)
	}
	if want := []localui.HiddenField{{Name: "ky", Value: "2027-01"}, {Name: "xep", Value: "-ho"}}; !slices.Equal(first.Kept, want) {
		t.Errorf("the filters keep %v", first.Kept)
	}
	if o := first.Filters[0].Options; len(o) != 2 || o[0].Label != "Làng Dút (13.500)" || !o[0].On || o[1].On {
		t.Errorf("offered %+v", o)
	}

	last := l.View(w, "/x", of, url.Values{"xep": {"-ho"}, localui.PageParam: {"99999"}}, "")
	if n := len(last.Rows); last.Pager.Next != "" || last.Rows[n-1][0].Text != "" || !strings.Contains(last.Pager.Prev, "trang=88&") {
		t.Errorf("what has no number is not last, or the last page is not: %q %q", last.Pager.Prev, last.Pager.Next)
	}
	for _, bad := range []url.Values{{"xep": {"x"}}, {"xep": {""}}, {localui.PageParam: {"-1"}}, {localui.PageParam: {"x"}}} {
		if got := l.View(w, "/x", nil, bad, "").Rows[1][0].Text; got != "1-2" {
			t.Errorf("%v: the second row is %s", bad, got)
		}
	}
	if none := l.View(w, "/x", nil, url.Values{"thon": {"x"}}, ""); none.Total != 0 || none.Pager.Next != "" {
		t.Errorf("%+v", none)
	}
}

func TestTheFileHasTheRowsOfAllPages(t *testing.T) {
	all, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	out, err := tablewriter.New("csv", &b, "")
	if err != nil {
		t.Fatal(err)
	}
	if err := numbered(2000).Write(localui.Localizer{Locale: all["vi"], Lang: "vi"}, url.Values{"thon": {"Làng Kép"}, "xep": {"-ho"}}, out); err != nil {
		t.Fatal(err)
	}
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(b.String()), "\n")
	if len(lines) != 1001 || strings.TrimSpace(lines[0]) != "\ufeffHộ số,\"Thôn, làng, tổ dân phố\"" || strings.TrimSpace(lines[1]) != "1-1998,Làng Kép" {
		t.Errorf("%d lines: %q %q", len(lines), lines[0], lines[1])
	}
}
