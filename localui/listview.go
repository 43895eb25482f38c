package localui

import (
	"cmp"
	"html/template"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// ListView is the data of the template "list": one page of a List.
type ListView struct {
	People bool
	Sorts  bool // some column is sortable
	Heads  []headView
	Rows   [][]Cell
	Total  int // rows on all pages
	Empty  string
	Pager  Pager

	At      string // action of the filter form
	Kept    []HiddenField
	Filters []filterView
}

type headView struct {
	Label, Class string
	Href         string // sorts by the column; "" if not sortable
	Sorted       string // ascending, descending or ""
}

type filterView struct {
	Name, Label string
	Options     []OptionView
}

// View returns the page of the list that the query q selects. Its links lead to the given path, with
// the given extra parameters and URL fragment.
func (l *List) View(w Localizer, at string, extra, q url.Values, fragment string) *ListView {
	rows, compare := l.pick(q)
	b := &ListView{People: l.People, Total: len(rows), At: at + fragment, Empty: w.Text("list.none")}
	if l.Count == 0 && l.Empty != "" {
		b.Empty = l.Empty
	}
	kept := l.Params(q)
	maps.Copy(kept, extra)
	href := func(name, value string) string {
		to := maps.Clone(kept)
		to.Set(name, value)
		return at + "?" + to.Encode() + fragment
	}
	page, _ := strconv.Atoi(q.Get(PageParam))
	b.Pager = w.Pager(len(rows), RowsPerPage, page, func(n int) string { return href(PageParam, strconv.Itoa(n)) })
	sortRange(rows, b.Pager.From, b.Pager.To, compare)
	for _, i := range rows[b.Pager.From:b.Pager.To] {
		if cells := l.Row(i); cells != nil {
			b.Rows = append(b.Rows, cells)
		}
	}
	for _, c := range l.Columns {
		b.Sorts = b.Sorts || c.Name != ""
		b.Heads = append(b.Heads, c.view(w, q.Get(sortedBy), href))
	}
	for _, f := range l.Filters {
		b.Filters = append(b.Filters, l.filterView(w, f, q.Get(f.Name)))
		kept.Del(f.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(kept)) {
		b.Kept = append(b.Kept, HiddenField{Name: name, Value: kept.Get(name)})
	}
	return b
}

func (c Column) view(w Localizer, sorted string, href func(name, value string) string) headView {
	h := headView{Class: c.Class}
	if c.Label != "" {
		h.Label = w.Text(c.Label)
	}
	if c.Name == "" {
		return h
	}
	h.Href = href(sortedBy, c.Name)
	switch sorted {
	case c.Name:
		h.Sorted, h.Href = "ascending", href(sortedBy, "-"+c.Name)
	case "-" + c.Name:
		h.Sorted = "descending"
	}
	return h
}

// filterView returns the filter's distinct values with their row counts.
func (l *List) filterView(w Localizer, f Filter, on string) filterView {
	counts := make(map[string]int)
	for i := range l.Count {
		counts[f.Of(i)]++
	}
	delete(counts, "")
	v := filterView{Name: f.Name, Label: w.Text(f.Label)}
	for _, value := range slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(SortKey(a), SortKey(b)), cmp.Compare(a, b))
	}) {
		v.Options = append(v.Options, OptionView{Value: value, Label: value + " (" + w.Num(counts[value]) + ")", On: value == on})
	}
	return v
}

// TableBody returns the rows as HTML. A template would take longer than reading them from the book.
func (l *ListView) TableBody() template.HTML {
	var b strings.Builder
	write := func(before, text, after string) {
		b.WriteString(before)
		b.WriteString(template.HTMLEscapeString(text))
		b.WriteString(after)
	}
	attribute := func(name, value string) {
		if value != "" {
			write(" "+name+`="`, value, `"`)
		}
	}
	for _, row := range l.Rows {
		b.WriteString("<tr>")
		for i, c := range row {
			b.WriteString("<td")
			attribute("class", l.Heads[i].Class)
			if !l.People {
				attribute("data-label", l.Heads[i].Label)
			}
			switch attribute("data-suffix", c.Suffix); {
			case c.Href != "":
				b.WriteString("><a")
				if c.Button {
					attribute("class", "btn")
				}
				attribute("href", c.Href)
				write(">", c.Text, "</a></td>")
			case c.Tag:
				write(`><span class="tag">`, c.Text, "</span></td>")
			default:
				write(">", c.Text, "</td>")
			}
		}
		b.WriteString("</tr>\n")
	}
	return template.HTML(b.String())
}
