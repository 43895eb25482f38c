package summary

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"flag"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

var update = flag.Bool("update", false, "write the golden file of the current version if it is missing")

var (
	key    = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	public = key.Public().(ed25519.PublicKey)
)

// example returns a summary that uses every field of the golden file, those of a register and of a province.
func example() *Summary {
	month, day := population.MonthPeriod(2026, 3), population.Date{Year: 2026, Month: 4, Day: 2}
	m := new(indicator.Month)
	m.Events[indicator.Births], m.Events[indicator.PrenatalChecked], m.Persons[2][31], m.Persons[1][70], m.Couples[3], m.Died[1][17], m.AgeUnknown[1][2] = 4, 1, 300, 20, 120, 1, 2
	m.Events[indicator.PremaritalScreened], m.Mothers[5], m.WithTarget[1], m.Targets[2], m.Examined[3], m.Came[2][4], m.Left[0][6] = 2, 3, 5, 6, 7, 8, 9
	book := Book{Station: 7, Range: Range{true, month, month}, Methods: true, Areas: Areas{[]string{"23764"}, []population.Date{day}},
		Span: coverage.Span{Opened: month.First(), Last: month, Closed: month}}
	span := book.Span
	span.Today = day
	pooled := *m
	clear(pooled.Examined[:]) // the golden file's pool has no term for the elderly
	members, pools := indicator.Pool([]indicator.Book{{Series: indicator.Series{First: month, Months: []indicator.Month{pooled}}, Span: span, MethodsAtOpening: true}}, month, month)
	members[0].Span, pools[0].Examined = book.Span, m.Examined
	unit, piece := Unit{"23764", "xa", "Ia Grai"}, Piece{"23764", "ab12"}
	return &Summary{
		Header{Entry{Key: Key{7, month}, Issue: 1775100000000}, "52", day, 4321, journal.Hash{1, 2, 3}},
		Body{Book: &book, Due: Due{month, 5},
			Land:    &Land{"Gia Lai", "cd34", []Commune{{unit, []journal.Station{7}}}, []Share{{Station: 7, Communes: []string{"23764"}, Stamp: "ab12"}}},
			Filings: []Filing{{Station: 7, Signed: true, SignedOn: day, Differs: 2, Odd: []Outlier{{"births", 4, 0.5, 12}}}},
			Reports: []Report{{piece, report.Packed{Form: "01-DSX", Layout: "01-DSX/2026", From: month, To: month, Issue: 1, Record: 4300, Date: day, AsOf: 4299,
				Values: map[string][]int64{"births": {4}, "b:births": {4, 3, 1, 0}}}, coverage.AsSigned, []journal.Station{7}}},
			Layouts: []report.Layout{{Form: "01-DSX", ID: "01-DSX/2027", From: month + 10, Rows: []report.LayoutRow{{Code: "1", Vi: "Sinh", Formula: "births"}}}},
			Stations: []Station{{Book: book, Unit: "23764", Name: "Trạm y tế Ia Grai", From: month, To: month + 1, Joined: month, Fenced: true,
				Status: Status{Contact: 1775000000, Problems: []string{"disk"}, RemindedMonth: month}}},
			Changes:  []Change{{"merge", day, []Unit{unit}, unit, true, 7}},
			Calendar: &calendar.Calendar{Rules: []calendar.Rule{{From: month, Days: 5}}},
			Members:  [][]indicator.Member{members}},
		Totals{[]Part{{piece, m}}, pools, "ef56"},
	}
}

func sign(t testing.TB, s *Summary) Signed {
	t.Helper()
	d, err := s.Draft()
	if err != nil {
		t.Fatal(err)
	}
	signed, err := d.Sign(key, s.Issue)
	if err != nil {
		t.Fatal(err)
	}
	return signed
}

func TestGoldenFile(t *testing.T) {
	const name = "testdata/v1.summary"
	want := example()
	signed := sign(t, want)
	want.Digest = signed.Digest
	if _, err := os.Stat(name); *update && err != nil {
		if err := os.WriteFile(name, signed.Data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if signed, err = Verify(data, public); err != nil {
		t.Fatal(err)
	}
	if got, err := signed.Decode(); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v\nwant %+v", got, err, want)
	}
}

// The golden file has no gaps. Those of a later summary are one more JSON field, which older readers ignore.
func TestGapsAreAFieldOfVersion1(t *testing.T) {
	s := example()
	s.Book.Span.Gaps = []population.Period{s.Month - 2, s.Month - 1}
	signed := sign(t, s)
	body, err := inflate(signed.body)
	if want := `"gaps":["2026-01","2026-02"]`; err != nil || signed.Data[len(magic)] != 1 || !bytes.Contains(body, []byte(want)) {
		t.Errorf("got version %d with %s, %v; want version 1 with %s", signed.Data[len(magic)], body, err, want)
	}
	if got, err := signed.Decode(); err != nil || !reflect.DeepEqual(got.Book, s.Book) {
		t.Errorf("got %+v, %v; want the book %+v", got, err, s.Book)
	}
}

func TestVerifyRejectsBadSummaries(t *testing.T) {
	data := sign(t, example()).Data
	for i := range data {
		changed := slices.Clone(data)
		changed[i] ^= 0x10
		if _, err := Verify(changed, public); err == nil {
			t.Errorf("a change of byte %d is accepted", i)
		}
		if _, err := Verify(data[:i], public); err == nil {
			t.Errorf("the first %d bytes are accepted", i)
		}
	}
	other := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, ed25519.SeedSize)).Public().(ed25519.PublicKey)
	for _, k := range []ed25519.PublicKey{other, nil} {
		if _, err := Verify(data, k); !errors.Is(err, ErrSignature) {
			t.Errorf("key %x: %v", k, err)
		}
	}
	data[len(magic)]++
	if _, err := Verify(data, public); !errors.Is(err, ErrVersion) {
		t.Errorf("a newer version: %v", err)
	}
	for name, change := range map[string]func(*Summary){
		"another station's book": func(s *Summary) { s.Book.Station++ },
		"a future month":         func(s *Summary) { s.Month += 2 },
		"an unknown formula":     func(s *Summary) { s.Layouts[0].Rows[0].Formula = "stock(" },
		"unsorted gaps":          func(s *Summary) { s.Members[0][0].Span.Gaps = []population.Period{s.Month, s.Month - 1} },
		"an endless deadline":    func(s *Summary) { s.Due.Days = 1 << 30 },
		"too many editions":      func(s *Summary) { s.Issued = make([]SentEdition, maxIssued+1) },
		"too many values":        func(s *Summary) { s.Book.Areas.Units = make([]string, maxValues+1) },
	} {
		s := example()
		change(s)
		if _, err := Verify(sign(t, s).Data, public); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := inflate(deflate([]byte(strings.Repeat(" ", maxInflated+1)))); !errors.Is(err, ErrMalformed) {
		t.Errorf("a body over the limit: %v", err)
	}
}

func TestIndexRoundTrips(t *testing.T) {
	want := []Entry{{Key{1, 24300}, 5, Digest{1}}, {Key{0, 24301}, 1775100000000, Digest{15: 2}}}
	data := MarshalIndex(want)
	if got, err := ParseIndex(data); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
	if _, err := ParseIndex(data[:len(data)-1]); !errors.Is(err, ErrMalformed) {
		t.Errorf("a truncated index: %v", err)
	}
}

// FuzzSummary decodes the input as each layer, because few inputs pass the outer ones.
func FuzzSummary(f *testing.F) {
	s := example()
	d, _ := s.Draft()
	for _, seed := range [][]byte{sign(f, s).Data, d.body, d.totals, MarshalIndex([]Entry{s.Entry})} {
		f.Add(seed)
	}
	layout := s.Layouts[0]
	f.Fuzz(func(t *testing.T, data []byte) {
		if signed, err := Parse(data); err == nil {
			_, _ = signed.Decode()
		}
		_, _ = ParseIndex(data)
		if all, err := (&Signed{Header: s.Header}).decodeBody(data); err == nil {
			for _, r := range all.Reports {
				_, _ = r.Unpack(layout)
			}
			for _, members := range all.Members {
				book := indicator.PooledBook(members, s.Month, s.Pools, s.Counted)
				indicator.NewPlace("", "", s.Counted, book).Sum(s.Month-1, s.Month+1)
			}
		}
		totals, err := decodeTotals(data)
		if err != nil {
			return
		}
		if again, err := decodeTotals(totals.encode()); err != nil || !reflect.DeepEqual(again, totals) {
			t.Errorf("the totals do not round-trip: %v", err)
		}
		book := indicator.PooledBook(s.Members[0], s.Month, totals.Pools, s.Counted)
		place, from, to := indicator.NewPlace("", "", s.Counted, book).Steady(s.Month)
		place.Sum(from, to)
	})
}
