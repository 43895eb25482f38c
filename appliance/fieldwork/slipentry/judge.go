package slipentry

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// order in which the tables are written: who comes and is born first, for other rows may
// be about them; who dies and leaves last. Methods stopped and begun go by their days.
var order = map[int]int{4: 1, 1: 2, 12: 3, 6: 4, 2: 5, 8: 6, 7: 6, 9: 7, 10: 8, 11: 9, 3: 10, 5: 11}

// inOrder orders two rows; of a household that is new, the head opens it.
func inOrder(a, b slip.Row) int {
	later := func(r slip.Row) int {
		if slices.Equal(r.Values["member.relation"], []string{forms.Code(population.RelHead)}) {
			return 0
		}
		return 1
	}
	day := func(r slip.Row) string {
		d, _ := population.ParseViDate(strings.Join(r.Values["date"], "")) // none: it is refused
		return d.String()
	}
	return cmp.Or(order[a.Table]-order[b.Table], later(a)-later(b), cmp.Compare(day(a), day(b)), b.Table-a.Table)
}

// Judged is a row with what the rules find in it.
type Judged struct {
	*Reading
	Findings  []rules.Finding
	Unchecked error // why the rules were not asked
}

// Found are findings as they were in one state of the book, so that a slip shown again
// asks only about what is new.
type Found struct {
	head uint64
	rows map[string][]rules.Finding
}

// Check says what the rules find in the entries of one command. With several, a finding's
// field begins "entries[i].".
type Check func([]population.Entry) ([]rules.Finding, error)

// ReadAll reads the rows of a slip that are not in the book yet. The answer goes by
// slip.Row.Seen, which no two rows share.
func (b Book) ReadAll(now slip.Slip) (map[int]Judged, Found) {
	out := make(map[int]Judged)
	for _, r := range now.Rows {
		if !now.Taken[r.Ref] {
			out[r.Seen] = Judged{Reading: b.Read(now.Key, r)}
		}
	}
	return out, Found{head: b.V.Newest(), rows: make(map[string][]rules.Finding)}
}

// Judge has the rules look at rows that ReadAll read, of which is comes too. What is said
// of somebody's health is judged beside what the same slip says of her before. was may be
// the Found of an earlier call.
func Judge(now slip.Slip, rows map[int]Judged, is, was Found, check Check) {
	type said struct {
		rows    string
		entries []population.Entry
	}
	before := make(map[population.ID]said) // of a person's health
	for _, r := range slices.SortedStableFunc(slices.Values(now.Rows), inOrder) {
		j, open := rows[r.Seen]
		if !open || len(j.Entries) == 0 {
			continue
		}
		var who population.ID
		if j.table.Health() {
			who = population.About(j.Entries[0])[0]
		}
		b := before[who]
		key := b.rows + " " + strconv.Itoa(r.Seen)
		list, known := was.rows[key]
		if !known || was.head != is.head {
			list, j.Unchecked = checkRow(check, b.entries, j.Entries)
		}
		if j.Unchecked == nil {
			is.rows[key] = list
		}
		j.Findings = list
		rows[r.Seen] = j
		if who != 0 && len(b.entries) < population.MaxTogether-1 && !rules.Hard(list) {
			before[who] = said{key, append(slices.Clip(b.entries), j.Entries...)}
		}
	}
}

// checkRow says what the rules find in the entries of a row once those before it are in
// the book.
func checkRow(check Check, before, row []population.Entry) (out []rules.Finding, err error) {
	list, err := check(slices.Concat(before, row))
	if err != nil || len(before) == 0 {
		return list, err
	}
	for _, f := range list {
		at, rest, _ := strings.Cut(strings.TrimPrefix(f.Field, "entries["), "]")
		i, err := strconv.Atoi(at)
		if err == nil && i < len(before) {
			continue
		}
		if f.Field = strings.TrimPrefix(rest, "."); len(row) > 1 {
			f.Field = fmt.Sprintf("entries[%d]%s", i-len(before), rest)
		}
		out = append(out, f)
	}
	return out, nil
}
