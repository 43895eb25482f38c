package dhis2

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/submissions"
)

// The properties of type string in DataValueSet.json and DataValue.json of DHIS2 40.2.2:
// github.com/dhis2/dhis2-json-schema-generator, commit 0781cb5, schemas/v40.2.2.
var (
	ofSet   = strings.Fields("attributeOptionCombo categoryOptionComboIdScheme completeDate dataElementIdScheme dataSet dataSetIdScheme idScheme orgUnit orgUnitIdScheme period strategy")
	ofValue = strings.Fields("attributeOptionCombo categoryOptionCombo comment created dataElement lastUpdated orgUnit period storedBy value")
)

// bySchema returns the values of a set. It fails the test on a property that is not in the schema.
func bySchema(t *testing.T, body []byte) (values []map[string]string) {
	var set map[string]json.RawMessage
	if err := errors.Join(json.Unmarshal(body, &set), json.Unmarshal(set["dataValues"], &values)); err != nil {
		t.Error(err)
	}
	for name, v := range set {
		if name != "dataValues" && (!slices.Contains(ofSet, name) || v[0] != '"') {
			t.Errorf("a set has no %s: %s", name, v)
		}
	}
	for _, v := range values {
		for name := range v {
			if !slices.Contains(ofValue, name) {
				t.Errorf("a value has no %s", name)
			}
		}
	}
	return values
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The ids and numbers in the golden file are those of January in "Sending bulks of data values"
// of DHIS2's developer guide.
func TestThePublishedExample(t *testing.T) {
	m := Mapping{{Kind: kindUnit, Key: "1", ID: "DiszpKrYNg8"}, {Kind: kindUnit, Key: "2", ID: "FNnj3jKGS7i"}, {Kind: kindRow, Key: "L 1", ID: "f7n9E0hX8qk"}}
	sum := new(submissions.Sum)
	for i, n := range []int{12, 14} {
		sum.Report = &report.Report{Layout: "L", Rows: []report.Row{{Heading: true}, {Code: "1", Value: n}}}
		sum.Lines = append(sum.Lines, submissions.Line{Commune: borders.Commune{Unit: borders.Unit{Code: strconv.Itoa(i + 1)}}, Complete: true, Report: sum.Report})
	}
	golden, err := os.ReadFile("testdata/bulk.json")
	must(t, err)
	for ours, theirs := range map[string]string{"2014-01": "201401", "2014-Q1": "2014Q1", "2014": "2014"} {
		period, err1 := report.ParseMonths(ours)
		got, err2 := json.Marshal(m.export(period, sum).Set)
		must(t, errors.Join(err1, err2))
		if !reflect.DeepEqual(bySchema(t, got), bySchema(t, bytes.ReplaceAll(golden, []byte("201401"), []byte(theirs)))) {
			t.Errorf("%s", got)
		}
	}
}

// fill downloads the table, fills it in and imports it; second is the code of the second commune.
func fill(t *testing.T, o agency.Service, format, second string) Mapping {
	m, err := EditableMapping(o)
	must(t, err)
	m[0].ID = "code"
	for i, l := range m {
		if l.Kind == kindUnit {
			m[i].ID = map[string]string{"99001": "XA1", "99002": second, "99004": "XA4"}[l.Key]
		} else if l.Kind != kindScheme {
			m[i].ID = fmt.Sprintf("E%010d", i)
		}
	}
	var file bytes.Buffer
	must(t, m.Write(&file, format))
	_, err = ImportMapping(t.Context(), o, "lan", file.Bytes())
	must(t, err)
	return m
}

func TestPush(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 4, Persons: 200, Months: 5, Signed: 1})
	o, there := agency.Service{Hub: w.Hub, Now: w.Now}, newFakeServer(t)
	server := httptest.NewServer(there)
	defer server.Close()
	to := Server{server.URL + "/dhis/api/", "d2p_invented"}
	push := func(s Server, dryRun bool) Export {
		e, err := Push(t.Context(), o, "lan", "2026-Q2", s, dryRun)
		must(t, err)
		return e
	}
	wantFailure := func(want bool) {
		t.Helper()
		if at, err := LastFailure(w.Hub); err != nil || at.IsZero() == want {
			t.Errorf("got last failure %v, %v, want a failure = %v", at, err, want)
		}
	}
	fill(t, o, "csv", "typo")
	if got := push(to, true).Outcome; !got.Refused || !got.DryRun || got.Accepted != 1 || got.Conflicts[0] != "typo: unit not found" {
		t.Errorf("%+v", got)
	}
	wantFailure(false)
	m := fill(t, o, "xlsx", "XA2")
	for _, wrong := range []Server{{to.Address, "wrong"}, {to.Address, ""}, {server.URL + "/moved", to.Secret}} {
		if _, err := Push(t.Context(), o, "lan", "2026-Q2", wrong, false); !errors.As(err, new(*i18n.Error)) {
			t.Errorf("%v: %v", wrong, err)
		}
	}
	push(to, true)
	wantFailure(true)
	e := push(to, false) // nothing was saved before it
	wantFailure(false)
	if e.Outcome.Imported != e.Values || e.Taken != 2 || !there.completed["XA1 2026Q2"] || !there.completed["XA2 2026Q2"] || len(e.Open) != 1 || len(e.NoUnit) != 1 || e.NoRow != nil || e.Set.DataSet == "" {
		t.Errorf("%+v %+v", e, e.Outcome)
	}
	want, err := w.Hub.Report(2, report.Options{From: w.Last - 2, To: w.Last, Layout: report.Form02DSX})
	must(t, err)
	for _, r := range want.Rows {
		got, sent := there.saved["XA2 2026Q2 "+m.find(kindRow, want.Layout+" "+r.Code).ID]
		if r.Blank && sent || !r.Heading && !r.Blank && got != strconv.Itoa(r.Value) {
			t.Errorf("row %s is %v there and %d in the report", r.Code, got, r.Value)
		}
	}
	if got := push(Server{Secret: "lan:mật:khẩu"}, false).Outcome; got.Updated != e.Values {
		t.Errorf("again: %+v", got)
	}

	// An earlier release stored one element for a month and a quarter.
	i := slices.IndexFunc(m, func(l Line) bool { return l.Kind == kindRow && l.form == report.Form01DSX })
	m[i].ID = e.Set.Values[0].Element
	must(t, docstore.Write(t.Context(), w.Hub, mappings.Set(provinceKey, m)))
	if _, err := Push(t.Context(), o, "lan", "2026-Q2", to, false); err == nil || !strings.Contains(err.Error(), "twice") {
		t.Errorf("got %v, want a refusal of the stored mapping", err)
	}
}

func TestAddresses(t *testing.T) {
	for _, address := range []string{"", "dhis.example", "http://dhis.example", "https://a:b@dhis.example", "https://dhis.example/#/", "ftp://127.0.0.1"} {
		if u, err := (Server{address, "x"}).endpoint(); err == nil {
			t.Errorf("%q is taken as %s", address, u)
		}
	}
}

func TestReadOutcome(t *testing.T) {
	for _, c := range []struct {
		status          int
		body            string
		refused, failed bool
	}{
		{200, `{"status":"SUCCESS","importCount":{"ignored":3}}`, false, false}, // before 2.38
		{200, `{"status":"SUCCESS","importCount":{},"conflicts":[{"object":"a"}]}`, true, false},
		{200, `{"status":"ERROR","importCount":{}}`, true, false},
		{409, `{"status":"ERROR","message":"locked"}`, true, false},
		{200, `<html>login`, false, true},
		{200, `{}`, false, true},
		{500, `{"status":"ERROR"}`, false, true},
	} {
		if o, err := readSummary(c.status, strings.NewReader(c.body)); (len(o.Conflicts) > 0) != c.refused || (err != nil) != c.failed {
			t.Errorf("%+v: %+v, %v", c, o, err)
		}
	}
}

const head = "kind,key,name,dhis2_id,category_option_combo\nunit,4,,Commune0001,\nrow,L 1,,Element0001,\n"

var offered = blank([]borders.Commune{{Unit: borders.Unit{Code: "00004"}}, {Unit: borders.Unit{Code: "00008"}}},
	[]report.Layout{{ID: "L", Rows: []report.LayoutRow{{Code: "1"}, {Code: "2"}}}})

func TestMappingErrorsIncludeLineNumber(t *testing.T) {
	for line, want := range map[string]string{
		"unit,9,,Commune0002,":  "there is no",
		"unit,4,,Commune0002,":  "00004 is a duplicate",
		"unit,8,,Commune0001,":  "Commune0001 is used above",
		"row,L 2,,Element0001,": "Element0001 is used above",
		"row,L 2,,short,":       "a UID has",
		"scheme,row,,name,":     "write uid or code",
	} {
		if _, err := parse([]byte(head+line), offered); err == nil || !strings.HasPrefix(err.Error(), "line 4: "+want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestIDServesOnePeriodType(t *testing.T) {
	rows := []report.LayoutRow{{Code: "1"}}
	offered := blank(nil, []report.Layout{{ID: "M", Form: report.Form01DSX, Rows: rows}, {ID: "N", Form: report.Form01DSX, Rows: rows}, {ID: "Q", Form: report.Form02DSX, Rows: rows}})
	const monthly = "kind,key,name,dhis2_id,category_option_combo\ndataset,M,,DataSet0001,\nrow,M 1,,Element0001,\n"
	for line, want := range map[string]bool{
		"row,N 1,,Element0001,":            false, // a later circular
		"dataset,N,,DataSet0001,":          false,
		"row,Q 1,,Element0002,":            false,
		"row,Q 1,,Element0001,":            true,
		"row,Q 1,,Element0001,Girls000001": true,
		"dataset,Q,,DataSet0001,":          true,
	} {
		if _, err := parse([]byte(monthly+line), offered); (err != nil) != want || want && !strings.Contains(err.Error(), "twice") {
			t.Errorf("%s: got %v, want refusal = %v", line, err, want)
		}
	}
}

func FuzzMapping(f *testing.F) {
	f.Add([]byte(head + "row,L 2,,Element0001,Girls000001\n"))
	f.Fuzz(func(t *testing.T, file []byte) {
		m, err := parse(file, offered)
		if err != nil && !errors.As(err, new(*i18n.Error)) || len(m) > len(offered) {
			t.Errorf("%v, %v", m, err)
		}
	})
}

func FuzzReadOutcome(f *testing.F) {
	f.Add(409, `{"response":{"status":"WARNING","conflicts":[{"object":"a\n"}]}}`)
	f.Fuzz(func(t *testing.T, status int, body string) {
		s, _ := readSummary(status, strings.NewReader(body))
		p := pusher{Outcome: Outcome{Communes: make([]CommuneResult, 1)}}
		p.reportConflicts(s.Conflicts, nil)
		if p.Refused != (len(p.Conflicts) > 0) || strings.ContainsAny(fmt.Sprint(p.Conflicts, p.Problems), "\n\x1b") {
			t.Errorf("%+v", p.Outcome)
		}
	})
}
