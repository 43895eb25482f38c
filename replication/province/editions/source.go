package editions

import (
	"context"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
)

// Signed returns a Source whose sum of a signed period is its latest edition, unless the query asks for another
// form or other borders. Any other sum is that of [Unsigned].
func (o Office) Signed() submissions.Source { return o.Select(report.Months{}, Latest) }

// Select is like [Office.Signed], but takes the edition with the given number for the months m.
// Their sum fails with [ErrNoEdition] if there is none.
func (o Office) Select(m report.Months, number int) submissions.Source {
	return submissions.WithSums(o.Source, func(ctx context.Context, v submissions.View, q submissions.Query) (sum *submissions.Sum, err error) {
		wanted := Latest
		if q.Months == m {
			wanted = number
		}
		changes, err := v.Changes()
		if err != nil {
			return nil, err
		}
		read := func(docs docstore.Reader) error {
			sum, err = find(docs, q, wanted, changes)
			return err
		}
		if h, state := submissions.HubOf(v); h != nil { // a hub's views must not be nested
			err = read(state)
		} else {
			err = o.Store.ViewDocuments(read)
		}
		if sum != nil || err != nil {
			return sum, err
		}
		return unsignedSum(ctx, v, q)
	})
}

// Unsigned returns a Source whose sums are those that an office would sign. Above the province they add the
// provinces' editions.
func Unsigned(s submissions.Source) submissions.Source { return submissions.WithSums(s, unsignedSum) }

func unsignedSum(ctx context.Context, v submissions.View, q submissions.Query) (*submissions.Sum, error) {
	q.Editions = true
	if q.Form == "" {
		return submissions.Totals(ctx, v, q)
	}
	return submissions.Official(ctx, v, q)
}

// find returns the sum of the edition that answers q, or nil if the latest is wanted and none does.
func find(v docstore.Reader, q submissions.Query, number int, changes []borders.Change) (*submissions.Sum, error) {
	keys := docstore.Range{Prefix: submissions.IssuedPrefix(q.Months), Backward: true, Limit: 1}
	if number != Latest {
		keys.Prefix = submissions.IssuedKey(q.Months, number)
	}
	found, err := list(v, keys)
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0 && number != Latest:
		return nil, ErrNoEdition
	case len(found) == 0 || !found[0].answers(q, changes):
		return nil, nil
	}
	sum, err := found[0].load(v)
	if err != nil || len(q.Communes) == 0 {
		return sum, err
	}
	return sum.Only(q.Communes)
}

// answers reports whether e has the form and the borders that q asks for.
func (e Edition) answers(q submissions.Query, changes []borders.Change) bool {
	isPast := func(day population.Date, c borders.Change) bool { return c.Day.Days() <= day.Days() }
	otherBorders := !q.Borders.IsZero() && slices.ContainsFunc(changes, func(c borders.Change) bool {
		return c.Kind != borders.Rename && isPast(q.Borders, c) != isPast(e.Months.To.Last(), c)
	})
	return slices.Contains([]string{"", e.form, e.layout}, q.Form) && !otherBorders && !q.NoPaper
}
