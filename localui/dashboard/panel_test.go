package dashboard

import "testing"

func TestTableBodyEscapesCells(t *testing.T) {
	p := panel{Rows: [][]cell{{{Text: "<Thôn> 1", Below: "A & B", Href: `/a?b=1&c="`}, {Text: "3*", Pale: true}, {Text: "<5", Pale: true, Mark: "good"}}}}
	want := `<tr><td><a href="/a?b=1&amp;c=&#34;">&lt;Thôn&gt; 1</a><div class="small soft">A &amp; B</div></td><td class="soft">3*</td><td class="good">&lt;5</td></tr>` + "\n"
	if got := string(p.TableBody()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
