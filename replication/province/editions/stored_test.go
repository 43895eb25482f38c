package editions

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/submissions"
)

var update = flag.Bool("update", false, "write the golden files")

// storedDocuments returns a store with the documents of testdata/v1.json, which has an edition of the first quarter of 2026.
func storedDocuments(t *testing.T) docstore.Store {
	const name = "testdata/v1.json"
	docs := make(map[string]json.RawMessage)
	if *update {
		p := newProvince(t, 3)
		p.file(99002, "2026-Q1", map[string]int{"births": 70, "deaths": 30, "end": 21000})
		p.sign("2026-Q1", "")
		must(t, p.Hub.ViewDocuments(func(v docstore.Reader) error {
			return v.Documents(string(submissions.IssuedReports), "", false, func(d fsm.Document) bool {
				docs[d.Name] = d.Body
				return true
			})
		}))
		text, err := json.Marshal(docs)
		must(t, errors.Join(err, os.MkdirAll("testdata", 0o777), os.WriteFile(name, text, 0o666)))
	}
	text, err := os.ReadFile(name)
	must(t, errors.Join(err, json.Unmarshal(text, &docs)))
	store, err := docstore.OpenFile(filepath.Join(t.TempDir(), "documents"))
	must(t, err)
	t.Cleanup(func() { must(t, store.Close()) })
	for name, body := range docs {
		collection, key, _ := strings.Cut(name, "/")
		must(t, docstore.Write(t.Context(), store, docstore.Collection[json.RawMessage](collection).Set(key, body)))
	}
	return store
}

func findQuarter(store docstore.Store) (sum *submissions.Sum, err error) {
	err = store.ViewDocuments(func(v docstore.Reader) error {
		sum, err = find(v, submissions.Query{Months: months("2026-Q1")}, 1, nil)
		return err
	})
	return sum, err
}

// A release that changes this output breaks the promise that an edition prints the same.
func TestStoredEditionPrintsTheSame(t *testing.T) {
	sum, err := findQuarter(storedDocuments(t))
	must(t, err)
	var got bytes.Buffer
	must(t, sum.WriteText(&got))
	for i, c := range sum.Columns() {
		fmt.Fprintln(&got, c.Head, sum.Lines[i].Reported, c.Report != nil && birthsOf(c.Report) != "")
	}
	if *update {
		must(t, os.WriteFile("testdata/v1.txt", got.Bytes(), 0o666))
	}
	want, err := os.ReadFile("testdata/v1.txt")
	must(t, err)
	if !bytes.Equal(got.Bytes(), want) || birthsOf(sum.Report) != "76" {
		t.Errorf("got\n%s\nwant 76 births and\n%s", &got, want)
	}
}

func TestDamagedEditionIsAnError(t *testing.T) {
	store := storedDocuments(t)
	all, err := Office{Store: store}.InYear(2026)
	must(t, err)
	must(t, docstore.Write(t.Context(), store, pieces.Set(pieceKey(all[0].record.SHA256, 0), []byte("other"))))
	if _, err := findQuarter(store); err == nil || !strings.Contains(err.Error(), "damaged") {
		t.Errorf("got %v, want an error that says the edition is damaged", err)
	}
}

func FuzzDecode(f *testing.F) {
	rows := &report.Report{Rows: []report.Row{{ID: "births", Value: 3}}, Cover: new(report.Cover)}
	body, err := encode(&submissions.Sum{Report: rows, Lines: []submissions.Line{{Report: rows}, {}}})
	must(f, err)
	f.Add(body)
	f.Fuzz(func(t *testing.T, body []byte) {
		if sum, err := decode(body); err == nil && compare(sum, sum).Total != nil {
			t.Error("got a difference between a sum and itself, want none")
		}
	})
}
