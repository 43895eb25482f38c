package submissions

import (
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/paper"
)

// nationDocuments caches what one View reads from the nation's own documents.
type nationDocuments struct {
	store    docstore.Store                       // if nil, there are none
	papers   map[population.Period][]paper.Report // by the month in which they end
	editions map[report.Months][]keptEdition
}

func newNationDocuments(store docstore.Store) *nationDocuments {
	return &nationDocuments{store, make(map[population.Period][]paper.Report), make(map[report.Months][]keptEdition)}
}

// forms returns the paper reports of a province for m and the periods within it, in the order of their keys.
// The province may be "" for all.
func (d *nationDocuments) forms(province string, m report.Months) (list []paper.Report, _ error) {
	for month := m.From; month <= m.To && d.store != nil; month++ {
		if _, ok := d.papers[month]; !ok {
			if err := d.readForms(report.Months{From: month, To: m.To}); err != nil {
				return nil, err
			}
		}
		for _, f := range d.papers[month] {
			if f.From >= m.From && (province == "" || f.Commune == province) {
				list = append(list, f)
			}
		}
	}
	return list, nil
}

// readForms caches the paper reports that end within m, in one transaction.
func (d *nationDocuments) readForms(m report.Months) error {
	return d.store.ViewDocuments(func(v docstore.Reader) error {
		for month := m.From; month <= m.To; month++ {
			if _, ok := d.papers[month]; ok {
				continue
			}
			list, err := paper.List(v, report.Months{From: month, To: month})
			if err != nil {
				return err
			}
			d.papers[month] = list
		}
		return nil
	})
}

// kept returns a province's stored editions of m in the order of their arrival.
func (d *nationDocuments) kept(p Province, m report.Months) ([]keptEdition, error) {
	all, ok := d.editions[m]
	if !ok && d.store != nil {
		err := d.store.ViewDocuments(func(v docstore.Reader) (err error) {
			all, err = readKept(v, "", m)
			return err
		})
		if err != nil {
			return nil, err
		}
		d.editions[m] = all
	}
	return sentBy(p, all), nil
}
