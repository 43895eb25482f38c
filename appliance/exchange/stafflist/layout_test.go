package stafflist_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/exchange/stafflist"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population/territory"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func tableOf(text string) *tablereader.Table { return must(tablereader.Read(strings.NewReader(text))) }

// holdersAfter returns the collaborators of areas 1 to 5 after an import, or its error.
func holdersAfter(t *tablereader.Table, layouts stafflist.Layouts) string {
	list, err := stafflist.Read(t, layouts, nil)
	if err != nil {
		return err.Error()
	}
	var names []string
	for _, a := range commune().WithEntries(options.Today, stafflist.NewPlan(list, commune(), options).Entries...).Areas(territory.Now) {
		names = append(names, a.Collaborator.Name)
	}
	return strings.Join(names, ",")
}

func TestRandomLayoutsAreRemembered(t *testing.T) {
	for seed := range uint64(60) {
		rng := rand.New(rand.NewPCG(seed, 0))
		at := rng.Perm(3 + rng.IntN(4))
		headed := rng.IntN(4) > 0
		row := func(texts ...string) string {
			cells := make([]string, len(at))
			for i, text := range texts {
				cells[at[i]] = text
			}
			return strings.Join(cells, ";") + "\n"
		}
		heading := row("qx", []string{"qx", "", "zv"}[rng.IntN(3)], "wk")
		file := func(names ...string) (text string, headerRow int) {
			titles := rng.IntN(4)
			text = strings.Repeat(row("", "", "BẢNG KÊ"), titles)
			headerRow = stafflist.NoHeader
			if headed {
				text += heading
				headerRow = titles + 1
			}
			for i, name := range names {
				text += row(name, fmt.Sprint(i+1), fmt.Sprint(1970+i))
			}
			return text + strings.Repeat(row("Tổng cộng", "4"), rng.IntN(2)), headerRow
		}
		store := &importer.MappingStore{Dir: t.TempDir(), Key: make([]byte, 32)}
		text, headerRow := file("Siu Hoa", "Tòng Thị Mai", "Rơ Lan")
		first := tableOf(text)
		var layouts stafflist.Layouts
		layouts.Point(first.Sheets[0], stafflist.Layout{HeaderRow: headerRow, Columns: map[int]string{at[0]: "name", at[1]: "area"}})
		must(0, layouts.Save(store))
		if got, want := holdersAfter(first, layouts), "Siu Hoa,Tòng Thị Mai,Rơ Lan,,"; got != want {
			t.Errorf("got %q, want %q from\n%s", got, want, text)
		}
		text, _ = file("Lê Na", "Tô Thị Lý", "Bàn Thị Én")
		if got, want := holdersAfter(tableOf(text), must(stafflist.LoadLayouts(store))), "Lê Na,Tô Thị Lý,Bàn Thị Én,,"; got != want {
			t.Errorf("got %q, want %q from the next file\n%s", got, want, text)
		}
	}
}

func TestListGroupedByHamlet(t *testing.T) {
	file := tableOf("TT;Họ và tên\nI;Thôn Tung\n1;Bàn Thị Én\nII. Bản Mới;\n2;Tô Thị Lý\n")
	var layouts stafflist.Layouts
	layouts.Point(file.Sheets[0], stafflist.Guess(file.Sheets[0]))
	if got, want := holdersAfter(file, layouts), ",,Bàn Thị Én,,Tô Thị Lý"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestReleasedLayoutIsRemembered reads the layout that release 0.7.0 stores for the headings z1 and z2.
func TestReleasedLayoutIsRemembered(t *testing.T) {
	var m columnmap.Mapping
	m.SetAnswer("layouts-1", "h52a252b3e088ec69:name,area")
	store := &importer.MappingStore{Dir: t.TempDir(), Key: make([]byte, 32)}
	must(0, store.Save("collaborators", m))
	got := holdersAfter(tableOf("z1,z2\nLê Na,1\n"), must(stafflist.LoadLayouts(store)))
	if want := "Lê Na,"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want the prefix %q", got, want)
	}
}
