package localui

import (
	"cmp"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
)

// List is a table that the user can sort, filter, page through and download. All of that state is in the
// URL, so it works without JavaScript and with the back button.
type List struct {
	Count   int // number of rows
	Columns []Column
	Row     func(i int) []Cell // returns one cell per column, or nil to omit the row
	Filters []Filter
	Empty   string // the sentence for a list without rows; "" for a general one
	People  bool   // on a phone, show a row as a name above a line of text
}

// Column is a column of a List.
type Column struct {
	Label string             // locale key of the heading; "" for a button column, which downloads omit
	Class string             // CSS class: lead (a card's heading on a phone), num, mono
	Name  string             // sort value in the URL; "" if not sortable
	Order func(i int) string // returns the sort key; see NameSortKey, SortKey and pagekit.Station.PersonOrder

	// Ranks, if not nil, replaces Order in a long list. It returns for each row the index of its key in a sorted
	// table of distinct keys that begins with "".
	Ranks func() []uint32
}

// Cell is a cell of a List.
type Cell struct {
	Text, Href string // Href is a path on this site, with an encoded query
	Tag        bool   // show the text as a status tag
	Button     bool   // show the link as a button
	Suffix     string // follows the text in layouts without headings
}

// Filter narrows a List to the rows for which its function Of returns the value that the user chose.
type Filter struct {
	Name, Label string // query parameter, and locale key of the label
	Of          func(i int) string
}

// Query parameters of a list.
const (
	sortedBy  = "xep"   // the column to sort by; a leading minus reverses the order
	PageParam = "trang" // the page number, from 0
)

// RowsPerPage is the number of rows on one page of a list.
const RowsPerPage = 300

// pick returns the indexes of all rows that q selects, and the function that orders them, or nil if they are in order.
func (l *List) pick(q url.Values) (rows []int, compare func(a, b int) int) {
	rows = make([]int, 0, l.Count)
	for i := range l.Count {
		if l.Filters == nil || !slices.ContainsFunc(l.Filters, func(f Filter) bool { want := q.Get(f.Name); return want != "" && f.Of(i) != want }) {
			rows = append(rows, i)
		}
	}
	name, last := strings.CutPrefix(q.Get(sortedBy), "-")
	at := slices.IndexFunc(l.Columns, func(c Column) bool { return c.Name != "" && c.Name == name })
	if at < 0 {
		return rows, nil
	}
	if ranks := l.Columns[at].Ranks; ranks != nil {
		return sortByRank(rows, ranks(), last), nil
	}
	keys := make([]string, l.Count)
	for _, i := range rows {
		keys[i] = l.Columns[at].Order(i)
	}
	return rows, func(a, b int) int {
		c := strings.Compare(keys[a], keys[b])
		if last || keys[a] == "" || keys[b] == "" { // empty keys sort last in both directions
			c = -c
		}
		return cmp.Or(c, a-b) // without ties, every page is cut from the same order
	}
}

// sortByRank returns rows in the order that pick gives their keys. It is a counting sort, which compares nothing.
func sortByRank(rows []int, ranks []uint32, reverse bool) []int {
	if len(rows) == 0 {
		return rows
	}
	next := make([]int32, slices.Max(ranks)+1) // by rank: first the number of rows, then the place of the next one
	for _, i := range rows {
		next[ranks[i]]++
	}
	var place int32
	for n := 1; n < len(next); n++ {
		rank := n
		if reverse {
			rank = len(next) - n
		}
		next[rank], place = place, place+next[rank]
	}
	next[0] = place // empty keys sort last in both directions
	sorted := make([]int, len(rows))
	for _, i := range rows {
		sorted[next[ranks[i]]] = i
		next[ranks[i]]++
	}
	return sorted
}

// sortRange puts in rows[from:to] what sorting all rows would put there. It is a quicksort that skips the parts
// outside that range, so one page takes linear time. It does nothing if compare is nil.
func sortRange(rows []int, from, to int, compare func(a, b int) int) {
	switch {
	case compare == nil || to <= 0 || from >= len(rows):
		return
	case from <= 0 && to >= len(rows):
		slices.SortFunc(rows, compare)
		return
	}
	at, last := rand.N(len(rows)), len(rows)-1 // a fixed pivot is slow for some orders, such as a sorted book
	rows[at], rows[last] = rows[last], rows[at]
	at = 0
	for i, row := range rows {
		if compare(row, rows[last]) <= 0 { // the pivot moves last, to rows[at-1]
			rows[i], rows[at] = rows[at], row
			at++
		}
	}
	sortRange(rows[:at-1], from, to, compare)
	sortRange(rows[at:], from-at, to-at, compare)
}

// Params returns the list's sort and filter parameters in q.
func (l *List) Params(q url.Values) url.Values {
	own := make(url.Values)
	for _, name := range l.names() {
		if q.Get(name) != "" {
			own.Set(name, q.Get(name))
		}
	}
	return own
}

func (l *List) names() []string {
	names := []string{sortedBy}
	for _, f := range l.Filters {
		names = append(names, f.Name)
	}
	return names
}

// Write writes the rows that q selects to out, leaving out columns without a heading.
func (l *List) Write(w Localizer, q url.Values, out tablewriter.Writer) error {
	row := make([]string, 0, len(l.Columns))
	for _, c := range l.Columns {
		if c.Label != "" {
			row = append(row, w.Text(c.Label))
		}
	}
	if err := out.Row(row...); err != nil {
		return err
	}
	rows, compare := l.pick(q)
	sortRange(rows, 0, len(rows), compare)
	for _, i := range rows {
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

// NameSortKey returns a key that sorts persons by given name, then by full name.
func NameSortKey(name string) string {
	if name == "" {
		return ""
	}
	return SortKey(population.GivenName(name)) + "\x00" + SortKey(name)
}
