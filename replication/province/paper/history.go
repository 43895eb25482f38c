package paper

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// FirstMonth returns the earliest month in which a report ends, even a withdrawn one, or 0 if there is none.
func FirstMonth(v docstore.Reader) (population.Period, error) {
	docs, err := Reports.List(v, docstore.Range{Limit: 1})
	if len(docs) == 0 {
		return 0, err
	}
	return docs[0].Value.To, err
}

// Any reports whether there is a report that is not withdrawn.
func Any(v docstore.Reader) (found bool, _ error) {
	var bad error
	err := v.Documents(string(Reports)+"/", "", true, func(d fsm.Document) bool {
		var r Report
		bad = json.Unmarshal(d.Body, &r)
		found = bad == nil && !r.Withdrawn
		return bad == nil && !found
	})
	return found, cmp.Or(err, bad)
}

// ReportedBefore reports whether a commune or one of its parts has a report that ends before the given month.
func ReportedBefore(v docstore.Reader, commune string, month population.Period) (bool, error) {
	first, err := FirstMonth(v)
	for p := first; first != 0 && p < month; p++ {
		for _, m := range []report.Months{{From: p, To: p}, report.QuarterOf(p), report.YearOf(p)} {
			if m.To != p {
				continue
			}
			if _, ok, err := Get(v, commune, m); ok || err != nil {
				return ok, err
			}
			parts, err := Reports.List(v, docstore.Range{Prefix: Key(PartCode(commune, ""), m)})
			if ok := slices.ContainsFunc(parts, func(d docstore.Doc[Report]) bool { return !d.Value.Withdrawn }); ok || err != nil {
				return ok, err
			}
		}
	}
	return false, err
}

// Digest returns a hash that changes when a report that ends within m is added, corrected or withdrawn.
// It does not decode the reports.
func Digest(v docstore.Reader, m report.Months) ([]byte, error) {
	h := sha256.New()
	for p := m.From; p <= m.To; p++ {
		err := v.Documents(string(Reports)+"/"+p.String()+"/", "", false, func(d fsm.Document) bool {
			h.Write(d.Body)
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return h.Sum(nil), nil
}

// BySource returns the reports from files by their Source, without their totals. It omits withdrawn reports.
func BySource(v docstore.Reader) (map[string][]Report, error) {
	reports := make(map[string][]Report)
	var bad error
	err := v.Documents(string(Reports)+"/", "", false, func(d fsm.Document) bool {
		var r struct {
			Report
			Totals  struct{} `json:"totals"` // hides Report.Totals, which would take most of the memory
			Running struct{} `json:"running"`
		}
		if bad = json.Unmarshal(d.Body, &r); bad == nil && r.Source != "" && !r.Withdrawn {
			reports[r.Source] = append(reports[r.Source], r.Report)
		}
		return bad == nil
	})
	return reports, cmp.Or(err, bad)
}

// WithRunningTotals returns the reports of a year that were derived from running totals, in the order of their keys.
func WithRunningTotals(v docstore.Reader, year int) (list []Report, _ error) {
	var bad error
	err := v.Documents(fmt.Sprintf("%s/%d-", Reports, year), "", false, func(d fsm.Document) bool {
		if !bytes.Contains(d.Body, []byte(`"running":`)) { // most reports need no decoding
			return true
		}
		var r Report
		if bad = json.Unmarshal(d.Body, &r); bad == nil && r.Running != nil {
			list = append(list, r)
		}
		return bad == nil
	})
	return list, cmp.Or(err, bad)
}
