package report

import (
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
)

// ErrRollUp indicates that reports cannot be added together.
var ErrRollUp = errors.New("reports cannot be added up")

// StationSummary holds one station's totals in a report that RollUp summed from several stations.
type StationSummary struct {
	Station    journal.Station `json:"station"`
	Unit       string          `json:"unit"`
	AsOf       journal.Seq     `json:"as_of"`
	Households int             `json:"households"`
	Start      Count           `json:"start"`
	End        Count           `json:"end"`
}

// RollUp adds up reports of several stations that have the same months and layout. Each must
// cover a whole station or its [Subset] in one commune. Moves between communes remain arrivals
// and departures. The Parts are sorted by station number.
func RollUp(list []*Report) (*Report, error) { return rollUp(list, true) }

// RollUpTotals is like [RollUp] for the totals of territories that do not overlap, such as provinces. Each
// must have its own Unit, and no Parts. Rows that count communes are added.
func RollUpTotals(list []*Report) (*Report, error) { return rollUp(list, false) }

// rollUp implements [RollUp] if ofCommunes is set, and otherwise [RollUpTotals].
func rollUp(list []*Report, ofCommunes bool) (*Report, error) {
	if len(list) == 0 {
		return nil, fmt.Errorf("%w: no reports", ErrRollUp)
	}
	list = slices.Clone(list)
	smallsort.StableFunc(list, func(a, b *Report) int { return int(int64(a.Station) - int64(b.Station)) })
	sum := *list[0]
	sum.Rows, sum.Balance, sum.Ages = slices.Clone(sum.Rows), slices.Clone(sum.Balance), slices.Clone(sum.Ages)
	sum.Parts, sum.Hamlets, sum.Signed, sum.Cover = nil, nil, nil, nil
	sum.Station, sum.AsOf, sum.Unreported, sum.PartOfCommune = 0, 0, false, false // the Cover of a sum says who has reported

	sum.version = 0 // a sum is a new report
	for i, r := range list {
		if i > 0 {
			if err := sum.add(r, list[i-1]); err != nil {
				return nil, err
			}
		} else if err := checkWhole(r); err != nil {
			return nil, err
		}
		if r.NoData && (!ofCommunes || r.Station == 0) {
			continue // a missing territory or a commune on paper must not be listed with zeros
		}
		sum.Parts = append(sum.Parts, StationSummary{r.Station, r.Unit, r.AsOf, r.Households, r.Line("start"), r.Line("end")})
	}
	communes := byCommune(list)
	for i := range sum.Rows {
		sum.Rows[i] = rollUpRow(communes, i, ofCommunes)
	}
	return &sum, nil
}

// byCommune groups reports by their commune. A report without one forms a group of its own.
func byCommune(list []*Report) (communes [][]*Report) {
	index := make(map[string]int)
	for _, r := range list {
		i, ok := index[r.Unit]
		if !ok || r.Unit == "" {
			i, communes = len(communes), append(communes, nil)
			index[r.Unit] = i
		}
		communes[i] = append(communes[i], r)
	}
	return communes
}

// rollUpRow adds up row i of the reports. A commune with several stations has data if any of them has,
// and counts once in a row that counts communes.
func rollUpRow(communes [][]*Report, i int, ofCommunes bool) Row {
	sum := communes[0][0].Rows[i]
	once, lacking := ofCommunes && sum.countsCommunes(), false
	sum.setValues([]int64{0, flagBlank})
	for _, reports := range communes {
		row := reports[0].Rows[i]
		for _, r := range reports[1:] {
			row.Add(&r.Rows[i])
		}
		if once {
			row.Value = min(row.Value, 1)
		}
		sum.Add(&row)
		lacking = lacking || row.Blank
	}
	sum.Incomplete = sum.Incomplete || lacking && !sum.Blank
	return sum
}

// Add adds the counts and remarks of o to r.
func (r *Row) Add(o *Row) {
	r.Value, r.Carried, r.Unclassified = r.Value+o.Value, r.Carried+o.Carried, r.Unclassified+o.Unclassified
	r.Paper += o.Paper
	r.SaysIncluded = r.SaysIncluded || o.SaysIncluded
	r.Blank, r.Incomplete = r.Blank && o.Blank, r.Incomplete || o.Incomplete
	r.markUnknown()
	if o.Lacks != "" && o.Lacks != r.Lacks {
		r.Lacks = (parseGap(r.Lacks) | parseGap(o.Lacks)).String()
	}
}

func checkWhole(r *Report) error {
	if !r.Scope.Whole() || len(r.Parts) > 0 || !r.hasAllLines() {
		return fmt.Errorf("%w: the report of station %d is partial or already a sum of stations", ErrRollUp, r.Station)
	}
	return nil
}

// add adds the balance, ages and households of r to sum, but not its rows. before is the previous
// report in the order of stations, which must not be a duplicate of r.
func (sum *Report) add(r, before *Report) error {
	if err := checkWhole(r); err != nil {
		return err
	}
	sameLayout := r.Layout == sum.Layout && len(r.Rows) == len(sum.Rows)
	if !sameLayout || r.From != sum.From || r.To != sum.To {
		return fmt.Errorf("%w: station %d has different months or a different layout", ErrRollUp, r.Station)
	}
	if r.Station == before.Station && r.Unit == before.Unit {
		return fmt.Errorf("%w: duplicate report of station %d", ErrRollUp, r.Station)
	}
	if r.Unit != sum.Unit {
		sum.Unit = ""
	}
	sum.NoData = sum.NoData && r.NoData
	if r.Opened != sum.Opened {
		sum.Opened = population.Date{}
	}
	for _, l := range r.Balance {
		i := slices.IndexFunc(sum.Balance, func(s Line) bool { return s.Term == l.Term })
		if i < 0 { // a correction line that the earlier reports lack
			// Insert it before the final population, and an increase before the corrected decrease.
			i = len(sum.Balance) - 1
			if l.Sign > 0 && sum.Balance[i-1].Term == termCorrectedOut.info().name {
				i--
			}
			sum.Balance = slices.Insert(sum.Balance, i, l)
			continue
		}
		sum.Balance[i].Count = sum.Balance[i].plus(l.Count, 1)
	}
	for i, a := range r.Ages {
		sum.Ages[i].add(a)
	}
	sum.Households += r.Households
	sum.Families += r.Families
	return nil
}
