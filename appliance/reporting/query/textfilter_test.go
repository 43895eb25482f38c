package query_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
)

func TestTextFilters(t *testing.T) {
	id, april := func(n uint32) population.ID { return population.NewID(1, n) }, month("2026-04")
	member := func(n uint32, name string, relation population.Code) population.Member {
		return population.Member{ID: id(n), Relation: relation,
			Facts: population.Facts{Name: name, Sex: population.Male, Born: day("1970-01-01"), Residence: population.ResPresent}}
	}
	home := func(n, area uint32, address, head string) population.Entry {
		return population.HouseholdOpened{ID: id(n), Type: population.KindFamily, Area: id(area), Number: population.HouseholdNumber{Number: n},
			Address: address, Date: day("2026-03-01"), Period: month("2026-03"), Members: []population.Member{member(n+1, head, population.RelHead)}}
	}
	arrival := func(n uint32, name, from string) population.Entry {
		return population.Arrival{Household: id(50), Member: member(n, name, population.RelOther), From: from, Date: day("2026-04-03"), Period: april}
	}
	// The commune has 7 other residents, all named Lê and without an address.
	v := newRegister(t, append(communeWithEvents(), home(50, 1, "12, Tổ 3", "Ksor Hòa"), home(60, 2, "Tổ 30", "Nguyễn Văn Hoan"),
		arrival(52, "Ksor H'Brênh", "Xã Ia Sao, Gia Lai"), arrival(53, "Đỗ Hoa", "")))
	src := query.StationSource(v, day("2026-08-10"), "23764", "Xã Ia Grai")
	check(t, src, map[string]string{
		"name-has=ksor":                    "2",
		"name-has=HOA":                     "2",
		"name-has=h’brenh":                 "1",
		"name-has=nguyen hoan":             "0",
		"name-has=do&name-has=Nguyễn":      "2",
		"address-has=tổ 3":                 "3 +7?",
		"address-has=12, to 3&name-has=do": "1",
		"address-has=unknown":              "7",
		"mother-has=lê an&age=0":           "3 +1?",

		"subject=households&address-has=to 30":  "1 +3?",
		"subject=households&name-has=ksor":      "1",
		"subject=events&place-has=gia lai":      "1 +1?",
		"subject=events&disease-has=suy giáp":   "1",
		"subject=events&suspected-has=suy giáp": "0",
		"subject=events&suspected-has=g6pd":     "1",
	})
	table := ask(t, src, "subject=households&address-has=100%25 tổ&name-has=Ksor")
	if got, want := table.Sentence.Vi, "Có bao nhiêu hộ có địa chỉ chứa chữ “100% tổ” (không kể dấu), có chủ hộ có họ và tên chứa chữ “Ksor” (không kể dấu)"; len(got) < len(want) || got[:len(want)] != want {
		t.Errorf("got %q, want the prefix %q", got, want)
	}
	if items := must(query.List(t.Context(), src, must(query.ParseQuery("name-has=brenh")), query.Cell{})); len(items) != 1 || items[0].Person != id(52) {
		t.Errorf("got the list %v, want person %v", items, id(52))
	}
	if q := must(query.ParseQuery("subject=events&event=screening&suspected-has=down")); !q.Health() {
		t.Errorf("%v: got no health data, want health data", q)
	}
	for _, bad := range []string{"rows=name-has", "name-has=..."} {
		if q, err := query.ParseQuery(bad); err == nil {
			t.Errorf("%s: got %v, want an error", bad, q)
		}
	}
	check(t, query.StationSource(v.Within([]population.ID{id(2)}), src.Today, "23764", ""), map[string]string{"name-has=ksor": "0", "name-has=hoan": "1"})

	hub := sourceOf(src.Today, query.Region{AtHub: true, Communes: []query.Commune{{Code: "23764"}}, Books: []query.Book{bookOf(v, src.Today)}})
	if _, err := query.Run(t.Context(), hub, must(query.ParseQuery("name-has=ksor"))); err == nil {
		t.Error("a hub's question about names: got an answer, want an error")
	}
}
