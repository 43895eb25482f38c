package phonesite_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/codelist"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/localui"
)

var update = flag.Bool("update", false, "rewrite app/forms.json")

// formsFile is the slip definition that the app uses before the rules load: tables, options and
// error texts.
type formsFile struct {
	words   localui.Locale
	tables  []formTable
	choices []choice
}

type formTable struct {
	No      int          `json:"no"`
	Label   string       `json:"label"`
	Health  bool         `json:"health,omitempty"` // shown to who keeps these tables
	Report  bool         `json:"report,omitempty"`
	Level   int          `json:"level,omitempty"` // offered from this data level of the station
	Columns []formColumn `json:"columns"`
}

type formColumn struct {
	Name    string                `json:"name,omitempty"`
	Kind    slipentry.Kind        `json:"kind"`
	Label   string                `json:"label,omitempty"`
	Must    bool                  `json:"must,omitempty"`
	Choices string                `json:"choices,omitempty"` // key of the file's choices
	By      map[string]formColumn `json:"by,omitempty"`      // how it is typed, by the choice before it
	Level   int                   `json:"level,omitempty"`
	Labels  *formLabels           `json:"labels,omitempty"`
}

// formLabels has a column's label for each value of the column By.
type formLabels struct {
	By string            `json:"by"`
	Is map[string]string `json:"is"`
}

// choice is a keyed list of values and labels, in display order.
type choice struct {
	key  string
	list [][2]string
}

// TestForms checks that the app's tables, options and texts match the station's. -update rewrites them.
func TestForms(t *testing.T) {
	all, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	f := &formsFile{words: all["vi"]}
	for _, pt := range slices.Concat(slipentry.Tables(), slipentry.ReportTables()) {
		ft := formTable{No: pt.No, Label: f.word(t, pt.Label), Health: pt.Health()}
		if pt.IsReport() {
			ft.Report, ft.Level = true, pt.DataLevel()
		}
		for _, c := range pt.Columns {
			ft.Columns = append(ft.Columns, f.column(t, pt, c))
		}
		f.tables = append(f.tables, ft)
	}
	const name = "app/forms.json"
	want := f.bytes(t)
	if *update {
		if err := os.WriteFile(name, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(name); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s is not what the station's forms say (%v): go test ./localui/phonesite -run TestForms -update", name, err)
	}
}

func (f *formsFile) word(t *testing.T, key string) string {
	t.Helper()
	if f.words[key] == "" {
		t.Errorf("the locale has no %q", key)
	}
	return f.words[key]
}

func (f *formsFile) column(t *testing.T, of slipentry.Table, c slipentry.Column) formColumn {
	out := formColumn{Name: c.Name, Kind: c.Kind, Must: c.Must, Choices: f.choose(t, c), Level: c.Level}
	if c.LabelBy != "" {
		out.Labels = &formLabels{By: c.LabelBy, Is: make(map[string]string)}
		for value, key := range c.Labels {
			out.Labels.Is[value] = f.word(t, key)
		}
	}
	if c.Of != 0 {
		out.Label = codelist.Label(codelist.Disease, c.Of, "vi")
	} else {
		out.Label = f.word(t, c.Label)
	}
	if c.Name == "value" { // of table 6: what is typed depends on what has changed
		out.By = make(map[string]formColumn)
		what, _ := of.Column("what")
		for _, w := range what.Words {
			v := slipentry.NewValueColumn(w.Value)
			if v.Kind == "" {
				continue
			}
			out.By[w.Value] = formColumn{Kind: v.Kind, Choices: f.choose(t, v)}
		}
	}
	return out
}

// choose stores a column's options, shared between columns with the same ones.
func (f *formsFile) choose(t *testing.T, c slipentry.Column) string {
	var list [][2]string
	for _, w := range c.Words {
		list = append(list, [2]string{w.Value, f.word(t, w.Label)})
	}
	if c.List != "" {
		for _, it := range codelist.Items(c.List, population.Date{}) { // those without an end
			list = append(list, [2]string{forms.FormatCode(it.Code), it.Vi})
		}
	}
	if list == nil {
		return ""
	}
	same, err := json.Marshal(list)
	if err != nil {
		t.Fatal(err)
	}
	for _, have := range f.choices {
		if b, err := json.Marshal(have.list); err == nil && bytes.Equal(b, same) {
			return have.key
		}
	}
	key := string(c.List)
	if len(c.Words) > 0 {
		key = strings.TrimSuffix(c.Name, "."+forms.AllResults)
		key = key[strings.LastIndexByte(key, '.')+1:]
	}
	for _, have := range f.choices {
		if have.key == key {
			key += strconv.Itoa(len(f.choices))
		}
	}
	f.choices = append(f.choices, choice{key, list})
	return key
}

// bytes writes one line per table and list, for readable diffs.
func (f *formsFile) bytes(t *testing.T) []byte {
	var b bytes.Buffer
	put := func(before string, v any) {
		b.WriteString(before)
		e := json.NewEncoder(&b)
		e.SetEscapeHTML(false)
		if err := e.Encode(v); err != nil {
			t.Fatal(err)
		}
		b.Truncate(b.Len() - 1)
	}
	next := ""
	b.WriteString(`{"v":1,"tables":[`)
	for _, ft := range f.tables {
		put(next+"\n", ft)
		next = ","
	}
	b.WriteString("],\n\"choices\":{")
	next = ""
	for _, c := range f.choices {
		put(next+"\n", c.key)
		put(":", c.list)
		next = ","
	}
	says := make(map[string]string)
	for key, text := range f.words {
		if strings.HasPrefix(key, "fault.") || strings.HasPrefix(key, "p0.no_") || strings.HasPrefix(key, "p0.after_") || strings.HasPrefix(key, "p0.ask_") {
			says[key] = text
		}
	}
	put("},\n\"says\":", says)
	b.WriteString("}\n")
	return b.Bytes()
}
