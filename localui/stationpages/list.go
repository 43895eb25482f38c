package stationpages

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/localui"
)

// list is what a table of a page has in it. The officer sorts it by a column, narrows
// it, turns its pages and saves it as a file; all of that stands in the address, so it
// works without script, and going back works too. The template "list" shows it.
type list struct {
	Count   int // rows, in the order in which they come unless somebody sorts them
	Columns []listColumn
	Row     func(i int) []listCell // what stands in a row, one cell a column; nil leaves it out
	Filters []listFilter
	People  bool // on a phone a row is a name and a line of text below
	Focus   bool // the caret stands in the first row when the page comes
}

// listColumn is one column of a list.
type listColumn struct {
	Label string             // key of its heading; "": it has buttons, and no file has it
	Class string             // lead: the heading of a card on a phone; num, mono
	Name  string             // in the address; "": nobody sorts by it
	Order func(i int) string // by what rows are sorted; see orderOfName, orderOfText
}

// listCell is what stands in one column of one row.
type listCell struct {
	Text, Href string
	Tag        bool   // the text is a state
	Button     bool   // the link is something to do
	Suffix     string // what follows the text where there are no headings
}

// listFilter leaves the rows of which one thing is true.
type listFilter struct {
	Name, Label string // in the address; key
	Of          func(i int) string
}

// The words of the address: the column that sorts, with a minus the last first; the page.
const (
	sortedBy = "xep"
	pageNo   = "trang"
)

// rowsPerPage bounds what a page shows of a list; more could not be read, nor printed.
const rowsPerPage = 300

// pick lists the rows that an address asks for, all pages of them.
func (l *list) pick(q url.Values) []int {
	rows := make([]int, 0, l.Count)
	for i := range l.Count {
		if !slices.ContainsFunc(l.Filters, func(f listFilter) bool { want := q.Get(f.Name); return want != "" && f.Of(i) != want }) {
			rows = append(rows, i)
		}
	}
	name, last := strings.CutPrefix(q.Get(sortedBy), "-")
	at := slices.IndexFunc(l.Columns, func(c listColumn) bool { return c.Name != "" && c.Name == name })
	if at < 0 {
		return rows
	}
	keys := make([]string, l.Count)
	for _, i := range rows {
		keys[i] = l.Columns[at].Order(i)
	}
	slices.SortStableFunc(rows, func(a, b int) int {
		if (keys[a] == "") != (keys[b] == "") { // what is not known comes last in any case
			return cmp.Compare(keys[b], keys[a])
		}
		if last {
			a, b = b, a
		}
		return cmp.Compare(keys[a], keys[b])
	})
	return rows
}

// asked are the values of q that are the list's own: its order and filters.
func (l *list) asked(q url.Values) url.Values {
	own := make(url.Values)
	for _, name := range l.names() {
		if q.Get(name) != "" {
			own.Set(name, q.Get(name))
		}
	}
	return own
}

func (l *list) names() []string {
	names := []string{sortedBy}
	for _, f := range l.Filters {
		names = append(names, f.Name)
	}
	return names
}

// write puts the rows that q asks for into a file, with the columns that have a heading.
func (l *list) write(w localui.Words, q url.Values, out tablewriter.Writer) error {
	row := make([]string, 0, len(l.Columns))
	for _, c := range l.Columns {
		if c.Label != "" {
			row = append(row, w.Text(c.Label))
		}
	}
	if err := out.Row(row...); err != nil {
		return err
	}
	for _, i := range l.pick(q) {
		cells := l.Row(i)
		row = row[:0]
		for n, c := range cells {
			if l.Columns[n].Label != "" {
				row = append(row, c.Text)
			}
		}
		if cells == nil {
			continue
		}
		if err := out.Row(row...); err != nil {
			return err
		}
	}
	return nil
}

// orderOfName sorts persons as they are called: by given name, then by the whole one.
func orderOfName(name string) string {
	if name == "" {
		return ""
	}
	return population.Key2(population.GivenName(name)) + "\x00" + population.Key2(name) + "\x00" + population.Key1(name)
}

// orderOfText sorts texts without regard to marks and numbers in them by their value:
// household 2-9 comes before 2-10.
func orderOfText(text string) string {
	words := strings.Fields(population.Key2(text))
	for i, word := range words {
		if n, err := strconv.ParseUint(word, 10, 32); err == nil {
			words[i] = strconv.FormatUint(n+1e10, 10)
		}
	}
	return strings.Join(words, " ")
}
