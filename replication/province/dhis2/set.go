package dhis2

import (
	"strconv"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/submissions"
)

// Set is a DHIS2 DataValueSet.
type Set struct {
	DataSet       string  `json:"dataSet,omitempty"`
	IDScheme      string  `json:"idScheme"`
	OrgUnitScheme string  `json:"orgUnitIdScheme"`
	Values        []Value `json:"dataValues"`
}

// Value is a DHIS2 DataValue.
type Value struct {
	Element string `json:"dataElement"`
	Period  string `json:"period"`
	OrgUnit string `json:"orgUnit"`
	Combo   string `json:"categoryOptionCombo,omitempty"`
	Value   string `json:"value"`
}

// Export holds the data value set of one period and lists the communes and rows that it omits.
type Export struct {
	Set      Set      `json:"-"`
	Period   string   `json:"period"`
	Layout   string   `json:"layout"`
	Values   int      `json:"values"`
	Communes int      `json:"communes"`
	Taken    int      `json:"communes_taken"`
	Open     []string `json:"communes_open,omitempty"` // communes that have not closed the period
	NoUnit   []string `json:"communes_unmapped,omitempty"`
	NoRow    []string `json:"rows_unmapped,omitempty"`
	Outcome  *Outcome `json:"dhis2,omitempty"` // of a push
}

// export builds the set from the communes that have closed the period. It omits blank rows but
// includes zeros, which may correct values sent earlier.
func (m Mapping) export(period report.Months, sum *submissions.Sum) Export {
	e := Export{Period: period.String(), Layout: sum.Layout, Communes: len(sum.Lines),
		Set: Set{DataSet: m.find(kindSet, sum.Layout).ID, IDScheme: m.scheme(kindRow), OrgUnitScheme: m.scheme(kindUnit)}}
	rows := make(map[string]Line)
	for _, r := range sum.Rows {
		if l := m.find(kindRow, sum.Layout+" "+r.Code); l.ID != "" {
			rows[r.Code] = l
		} else if !r.Heading {
			e.NoRow = append(e.NoRow, r.Code)
		}
	}
	for _, c := range sum.Lines {
		switch unit := m.find(kindUnit, c.Code).ID; {
		case unit == "":
			e.NoUnit = append(e.NoUnit, c.Title())
		case !c.Complete || c.Report == nil:
			e.Open = append(e.Open, c.Title())
		default:
			e.addCommune(unit, c.Report, rows)
		}
	}
	return e
}

func (e *Export) addCommune(unit string, r *report.Report, rows map[string]Line) {
	period := strings.ReplaceAll(e.Period, "-", "") // 202603, 2026Q1, 2026
	for _, row := range r.Rows {
		if l, ok := rows[row.Code]; ok && !row.Blank {
			e.Set.Values = append(e.Set.Values, Value{l.ID, period, unit, l.Combo, strconv.Itoa(row.Value)})
		}
	}
	e.Taken, e.Values = e.Taken+1, len(e.Set.Values)
}
