package codelist

import (
	"cmp"
	"embed"
	"encoding/csv"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"tramxa/appliance/population"
)

//go:embed data/*.csv
var files embed.FS

// table holds all code lists. It is immutable: Extend replaces it with a modified copy.
type table struct {
	lists     map[List][]Item
	words     map[List]spellings
	provinces []Province
	prefixes  []NumberPrefix
}

var extended struct {
	sync.Mutex // serializes writers
	table      atomic.Pointer[table]
}

func tables() *table {
	if t := extended.table.Load(); t != nil {
		return t
	}
	return builtIn()
}

// Extend adds items to the lists. An item replaces the existing item with the same code and
// From date. The change is global and lasts until the process exits.
func Extend(changes map[List][]Item) {
	if len(changes) == 0 {
		return
	}
	extended.Lock()
	defer extended.Unlock()
	t := *tables()
	t.lists, t.words = maps.Clone(t.lists), maps.Clone(t.words)
	for l, items := range changes {
		t.lists[l] = mergeItems(t.lists[l], items)
		t.words[l] = newSpellings(t.lists[l])
	}
	extended.table.Store(&t)
}

func mergeItems(list, changes []Item) []Item {
	list = slices.Clone(list)
	for _, it := range changes {
		same := func(old Item) bool { return old.Code == it.Code && old.From == it.From }
		list = append(slices.DeleteFunc(list, same), it)
	}
	slices.SortStableFunc(list, byCode)
	return list
}

// byCode sorts items by code, the newest meaning of a code first.
func byCode(a, b Item) int {
	return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(dateKey(b.From), dateKey(a.From)))
}

var builtIn = sync.OnceValue(func() *table {
	t := &table{lists: make(map[List][]Item), words: make(map[List]spellings)}
	for _, l := range Lists() {
		items, err := readItems(l)
		if err != nil {
			panic("codelist: internal error: " + err.Error())
		}
		t.lists[l] = items
		t.words[l] = newSpellings(items)
	}
	var err error
	if t.provinces, err = readProvinces(); err == nil {
		t.prefixes, err = readPrefixes()
	}
	if err != nil {
		panic("codelist: internal error: " + err.Error())
	}
	return t
})

// readItems returns the items of a list by code, the newest meaning of a code
// first.
func readItems(l List) ([]Item, error) {
	rows, err := readRows(string(l), []string{"code", "vi", "en", "aliases", "from", "to", "provisional"})
	if err != nil {
		return nil, err
	}
	var out []Item
	for _, r := range rows {
		code, err := strconv.ParseUint(r[0], 10, 8)
		if err != nil || code == 0 || r[1] == "" || r[2] == "" {
			return nil, fmt.Errorf("list %s: invalid row %q", l, r)
		}
		it := Item{Code: population.Code(code), Vi: r[1], En: r[2], Provisional: r[6] == "yes"}
		if r[3] != "" {
			it.Aliases = strings.Split(r[3], ";")
		}
		if it.From, err = parseDay(r[4]); err != nil {
			return nil, fmt.Errorf("list %s: %w", l, err)
		}
		if it.To, err = parseDay(r[5]); err != nil {
			return nil, fmt.Errorf("list %s: %w", l, err)
		}
		out = append(out, it)
	}
	slices.SortStableFunc(out, byCode)
	return out, nil
}

func readRows(name string, header []string) ([][]string, error) {
	f, err := files.Open("data/" + name + ".csv")
	if err != nil {
		return nil, err
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 || !slices.Equal(rows[0], header) {
		return nil, fmt.Errorf("%s: header is not %v", name, header)
	}
	return rows[1:], nil
}
