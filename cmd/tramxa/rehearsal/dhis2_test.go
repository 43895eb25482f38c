//go:build e2e

package rehearsal_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/cmd/internal/families"
)

// importMapping gives every commune and report row its own key as DHIS2 code.
func (p *province) importMapping(t *testing.T) {
	mapping := [][]string{{"kind", "key", "name", "dhis2_id", "category_option_combo"}}
	for _, l := range decode[[]struct{ Kind, Key string }](p.post(t, "/v1/dhis2/mapping", struct{}{})) {
		id := l.Key
		if l.Kind == "scheme" {
			id = "code"
		}
		mapping = append(mapping, []string{l.Kind, l.Key, "", id, ""})
	}
	var file bytes.Buffer
	must(0, csv.NewWriter(&file).WriteAll(mapping))
	p.post(t, "/v1/dhis2/import", must(json.Marshal(file.Bytes())))
}

// compareDHIS2 checks the DHIS2 file of each month, each quarter and the year. It must have the
// exact report of every commune that has observed and closed the whole period. A commune that
// opened within the first month is sent and named; no other is sent.
func (p *province) compareDHIS2(t *testing.T) {
	p.importMapping(t)
	type value struct{ OrgUnit, DataElement, Value string }
	for _, in := range formPeriods() {
		sent := make(map[string]map[string]int) // by commune and row
		e := decode[struct {
			File      struct{ DataValues []value }
			PartMonth []string `json:"communes_part_month"`
		}](p.post(t, "/v1/dhis2/file", in.name))
		for _, v := range e.File.DataValues {
			if sent[v.OrgUnit] == nil {
				sent[v.OrgUnit] = make(map[string]int)
			}
			_, row, _ := strings.Cut(v.DataElement, " ")
			sent[v.OrgUnit][row] = must(strconv.Atoi(v.Value))
		}
		for _, place := range p.model.Communes(day(in.To+1, 0)) {
			got := sent[place.Code]
			delete(sent, place.Code)
			late := slices.ContainsFunc(place.Books, func(b *families.Book) bool { return b.Opened.After(day(in.From, 1)) })
			if due := place.State(in.Period) == "closed"; due != (got != nil) || due && late != slices.ContainsFunc(e.PartMonth, func(name string) bool { return strings.HasSuffix(name, place.Name) }) {
				t.Errorf("%s is %s, and %d values are sent", describe(place, in), place.State(in.Period), len(got))
			} else if due && !late {
				p.compareRows(t, got, place, in)
			}
		}
		if len(sent) > 0 {
			t.Errorf("%s: the communes %v do not exist", in.name, slices.Collect(maps.Keys(sent)))
		}
	}
}

// compareRows compares the rows of a commune's report that come from the register.
func (p *province) compareRows(t *testing.T, got map[string]int, place families.Place, in period) {
	want, last := make(map[string]int), 25
	for _, b := range place.Books {
		for row, n := range p.reports[reportKey{b.Code, in.name}] {
			want[row] += n
		}
		if b.NoHealth {
			last = 11
		}
	}
	if len(want) == 0 {
		t.Fatalf("%s: the model has no report", describe(place, in))
	}
	for row, n := range want {
		number, _, _ := strings.Cut(row, ".")
		if value, ok := got[row]; must(strconv.Atoi(number)) <= last && (!ok || value != n) {
			t.Errorf("%s: row %s = %d (sent: %t), want %d", describe(place, in), row, value, ok, n)
		}
	}
}
