package sharesite_test

import (
	"bytes"
	"encoding/csv"
	"errors"
	"slices"
	"testing"

	"tramxa/appliance/lib/i18n"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
)

// revealing lists the indicators that reveal each total of the open data.
var revealing = map[string][]string{
	"births":     {"births", "birth_rate", "fertility", "third_births", "young_mothers", "natural_increase"},
	"deaths":     {"deaths", "death_rate", "natural_increase"},
	"arrivals":   {"arrivals", "net_migration"},
	"departures": {"departures", "net_migration"},
	"married":    {"married", "marriage_rate", "early_marriage"},
	"divorced":   {"divorced"},
}

func (w *fixture) smallCounts(t *testing.T) {
	token, exact := w.issue(t, agency.Grant{}), w.issue(t, agency.Grant{Exact: true})
	_, draft, err := opendata.Preview(t.Context(), w.office, opendata.Year(2025))
	must(t, err)
	rows, err := csv.NewReader(bytes.NewReader(draft)).ReadAll()
	must(t, err)
	got, truth := ask[agency.Counts[agency.Figures]](t, w, "figures?period=2025", token), ask[agency.Counts[agency.Figures]](t, w, "figures?period=2025", exact)
	hidden := 0
	for _, row := range rows {
		if row[6] != "all" || row[7] != "all" || row[9] != "hidden" {
			continue
		}
		values, all := got.Total, truth.Total
		if i := slices.IndexFunc(got.Communes, func(c agency.Counted[agency.Figures]) bool { return c.Code == row[2] }); i >= 0 {
			values, all = got.Communes[i].Values, truth.Communes[i].Values
		}
		for _, code := range revealing[row[5]] {
			if f := values[code]; f.Known || f.Count != 0 || f.Of != 0 || all[code].Hidden {
				t.Errorf("the open data hide %v, and %s is %+v; with exact counts %+v", row, code, f, all[code])
			}
			hidden++
		}
	}
	if hidden == 0 || got.Total["population"] != truth.Total["population"] {
		t.Errorf("%d figures are hidden, and the population is %+v", hidden, got.Total["population"])
	}

	ages, all := ask[agency.Counts[agency.Ages]](t, w, "population", token), ask[agency.Counts[agency.Ages]](t, w, "population", exact)
	for i, c := range ages.Communes {
		for age, n := range c.Values.Female {
			if want := all.Communes[i].Values.Female[age]; n != agency.HiddenCount && (n != want || n > 0 && n < 5) {
				t.Errorf("%s shows %d women of %d, and has %d", c.Code, n, age, want)
			}
		}
		if c.Values.Hidden == 0 || all.Communes[i].Values.Hidden != 0 {
			t.Errorf("%s hides %d ages, and %d with exact counts", c.Code, c.Values.Hidden, all.Communes[i].Values.Hidden)
		}
	}
}

func (w *fixture) earlierTokens(t *testing.T) {
	// An earlier release stored a token without a document on its exactness.
	const exactness docstore.Collection[bool] = "agency-token-exact"
	kept, restricted := w.issue(t, agency.Grant{}), w.issue(t, agency.Grant{})
	for _, token := range []agency.Issued{kept, restricted} {
		d, err := exactness.Read(w.Hub, token.ID)
		must(t, errors.Join(err, docstore.Write(t.Context(), w.Hub, exactness.Remove(d))))
	}
	check := func(token agency.Issued, exact, review bool) {
		t.Helper()
		list, err := w.office.Tokens()
		must(t, err)
		listed := list[slices.IndexFunc(list, func(k agency.Token) bool { return k.ID == token.ID })]
		if hidden := ask[agency.Counts[agency.Ages]](t, w, "population", token).Total.Hidden; listed.Exact != exact || listed.Review != review || (hidden == 0) != exact {
			t.Errorf("%d counts are hidden from %+v, want exact %t and review %t", hidden, listed, exact, review)
		}
	}
	check(kept, true, true)
	_, err1 := w.office.SetExact(t.Context(), "lan", kept.ID, true)
	_, err2 := w.office.SetExact(t.Context(), "lan", restricted.ID, false)
	must(t, errors.Join(err1, err2))
	check(kept, true, false)
	check(restricted, false, false)
	if _, err := w.office.SetExact(t.Context(), "lan", restricted.ID, true); !errors.As(err, new(*i18n.Error)) {
		t.Errorf("a token got exact counts without being issued so: %v", err)
	}
}
