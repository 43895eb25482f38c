package submissions

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// Limits on the editions of one period. They keep a summary within what older nations decode.
const (
	maxSentEditions  = 20
	maxWholeEditions = 4   // of those, with their values
	maxReasonLength  = 300 // in characters
	maxKeptEditions  = 200 // at the nation
)

// editionsToSend returns the values of summary.Body.Issued by month. now is the newest month.
func editionsToSend(v docstore.Reader, now population.Period) (map[population.Period][]summary.SentEdition, error) {
	byMonth := make(map[population.Period][]summary.SentEdition)
	newer := make(map[report.Months]int)
	var bad error
	err := v.Documents(string(IssuedReports)+"/", "", true, func(d fsm.Document) bool {
		e := summary.SentEdition{ID: fmt.Sprintf("%.8x", sha256.Sum256(d.Body))}
		if bad = json.Unmarshal(d.Body, &e.Issued); bad != nil {
			return false
		}
		m := e.Months()
		e.Reason = fmt.Sprintf("%.*s", maxReasonLength, e.Reason)
		if newer[m] >= maxWholeEditions {
			e.Total.Values = nil
		}
		if newer[m] < maxSentEditions {
			month := min(m.To, now)
			byMonth[month] = slices.Insert(byMonth[month], 0, e)
		}
		newer[m]++
		return true
	})
	return byMonth, cmp.Or(err, bad)
}

// keptEditions holds every edition that the nation has read, because a restored hub may no longer send it.
// A key is the IssuedPrefix, the province's code and the edition's ID.
const keptEditions docstore.Collection[keptEdition] = "province-edition"

// A keptEdition is a province's edition at the nation.
type keptEdition struct {
	summary.SentEdition
	Province string `json:"province"`
	Key      string `json:"key"`   // see Province
	Order    int    `json:"order"` // of arrival, among those of the province and period
}

// sentBy returns the editions that p has sent under its present key. Those under another key may come from
// a practice hub, or from the hub of another province.
func sentBy(p Province, list []keptEdition) []keptEdition {
	return slices.DeleteFunc(slices.Clone(list), func(e keptEdition) bool { return e.Province != p.Code || e.Key != p.Key })
}

// readKept returns the editions of m in the order of their arrival. The province may be "" for all.
func readKept(v docstore.Reader, province string, m report.Months) (list []keptEdition, _ error) {
	docs, err := keptEditions.List(v, docstore.Range{Prefix: IssuedPrefix(m) + province})
	for _, d := range docs {
		list = append(list, d.Value)
	}
	smallsort.StableFunc(list, func(a, b keptEdition) int { return cmp.Or(a.Order-b.Order, a.Number-b.Number) })
	return list, err
}

// appendNew appends the sent editions of m that follow the last one in kept, which must belong to p.
// A restored hub may send earlier ones that the nation has never seen.
func appendNew(kept []keptEdition, p Province, m report.Months, sent []summary.SentEdition) []keptEdition {
	var unseen []summary.SentEdition
	for _, e := range sent {
		if slices.ContainsFunc(kept, func(k keptEdition) bool { return k.ID == e.ID }) {
			unseen = nil
		} else if e.Months() == m {
			unseen = append(unseen, e)
		}
	}
	for _, e := range unseen {
		order := 1
		if n := len(kept); n > 0 {
			order = kept[n-1].Order + 1
		}
		kept = append(kept, keptEdition{e, p.Code, p.Key, order})
	}
	return kept
}

// KeepEditions stores the editions of a province's verified summaries that the nation does not have yet.
func KeepEditions(ctx context.Context, store docstore.Store, p Province, sent []summary.SentEdition) error {
	var periods []report.Months
	for _, e := range sent {
		if m := e.Months(); m.To.Valid() && m.TotalsForm() != "" && !slices.Contains(periods, m) {
			periods = append(periods, m)
		}
	}
	for _, m := range periods {
		var edits []docstore.Edit
		err := store.ViewDocuments(func(v docstore.Reader) error {
			kept, err := readKept(v, p.Code, m)
			kept = sentBy(p, kept)
			for i, e := range appendNew(kept, p, m, sent) {
				if i >= len(kept) && i < maxKeptEditions && len(edits) < maxSentEditions {
					edits = append(edits, keptEditions.Set(fmt.Sprintf("%s%s/%.32x", IssuedPrefix(m), p.Code, e.ID), e))
				}
			}
			return err
		})
		if err == nil {
			err = docstore.Write(ctx, store, edits...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
