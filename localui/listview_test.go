package localui

import "testing"

func TestTableBodyEscapesCells(t *testing.T) {
	l := ListView{Heads: []headView{{Label: `"Tên"`, Class: "lead"}, {}, {}},
		Rows: [][]Cell{{{Text: "<An>", Href: "/a?b=1&c=2", Button: true}, {Text: "A & B", Tag: true, Suffix: `"`}, {Text: "<5"}}}}
	want := `<tr><td class="lead" data-label="&#34;Tên&#34;"><a class="btn" href="/a?b=1&amp;c=2">&lt;An&gt;</a></td>` +
		`<td data-suffix="&#34;"><span class="tag">A &amp; B</span></td><td>&lt;5</td></tr>` + "\n"
	if got := string(l.TableBody()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
