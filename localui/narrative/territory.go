package narrative

import (
	"cmp"
	"context"
	"errors"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/rates"
	"tramxa/replication/province/submissions"
)

// territory returns the source of the draft's rates. It takes the lines of some periods from given, and reads those
// of the others within the draft's borders. An error goes to p.err.
func (p *period) territory(ctx context.Context, given map[report.Months]lines) *rates.Territory {
	fixed := *p
	fixed.query.Form, fixed.query.Borders = "", p.sum.Cover.Borders
	parts := func(m report.Months) (list []rates.Part) {
		all, ok := given[m]
		if !ok {
			sum, err := fixed.read(ctx, m, fixed.formOf(m))
			if err != nil {
				if !isUnavailable(err) && !errors.Is(err, report.ErrOptions) && !errors.Is(err, submissions.ErrCommune) {
					p.err = cmp.Or(p.err, err)
				}
				return nil
			}
			all = sum.Lines
		}
		for _, l := range all {
			part := rates.Part{Code: l.Code, Complete: l.Reported, Paper: l.Paper, Group: l.Code == "" || p.sum.Cover.States.Level.OfProvinces()}
			if hasFigures(l) {
				part.Report = l.Report
			}
			list = append(list, part)
		}
		return list
	}
	return &rates.Territory{Today: p.today, Parts: parts, Books: p.books}
}

type booksKey struct {
	code   string
	months report.Months
}

// books returns the totals of one line's books, or of all lines' if code is "".
func (p *period) books(code string, m report.Months) *indicator.Sum {
	key := booksKey{code, m}
	if p.sums[key] == nil {
		place := p.place
		if part, ok := p.region.Find(code); !ok {
			place = indicator.Place{}
		} else if code != "" {
			place = part
		}
		p.sums[key] = place.Sum(m.From, m.To)
	}
	return p.sums[key]
}
