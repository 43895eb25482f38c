package submissions

import (
	"errors"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
)

// A ProvinceReport is a report that a province has signed, on the nation's board.
type ProvinceReport struct {
	Province string            `json:"province"` // its code
	Name     string            `json:"name"`
	Period   string            `json:"period"`
	Editions []ProvinceEdition `json:"editions"`          // in the order of arrival; sums use the last
	Differs  []ChangedRow      `json:"differs,omitempty"` // from the last edition to the hub's live sum

	Months report.Months `json:"-"`
}

// Latest returns the edition that sums use.
func (r ProvinceReport) Latest() ProvinceEdition { return r.Editions[len(r.Editions)-1] }

// A ProvinceEdition is one edition of a ProvinceReport.
type ProvinceEdition struct {
	Number   int             `json:"number"`
	Date     population.Date `json:"date"`
	Reason   string          `json:"reason,omitempty"`
	Complete bool            `json:"complete"`          // it covers all communes
	Lost     bool            `json:"lost,omitempty"`    // the hub no longer has it, as after a restore
	Changes  []ChangedRow    `json:"changes,omitempty"` // from the edition before, if the nation has the values of both
}

// A ChangedRow is a row of a form that differs between two reports. A nil value is unknown.
type ChangedRow struct {
	Code string `json:"code"`
	i18n.Text
	Before *int `json:"before"`
	After  *int `json:"after"`
}

// changedRows compares two reports of one layout. It returns nil if one of them is nil.
func changedRows(before, after *report.Report) (list []ChangedRow) {
	if before == nil || after == nil {
		return nil
	}
	valueOf := func(row report.Row) *int {
		if row.Blank || row.Unknown {
			return nil
		}
		return &row.Value
	}
	for i, row := range after.Rows {
		was, is := valueOf(before.Rows[i]), valueOf(row)
		if (was == nil) != (is == nil) || was != nil && *was != *is {
			list = append(list, ChangedRow{row.Code, i18n.Text{Vi: row.Vi, En: row.En}, was, is})
		}
	}
	return list
}

// addIssued adds the province's signed report of m to row. A quarter also gets the six or nine months that it ends,
// which have no board.
func (row *Row) addIssued(p *provinceReader, m report.Months) error {
	periods := []report.Months{m}
	toDate := report.Months{From: report.YearOf(m.To).From, To: m.To}
	if m == report.QuarterOf(m.To) && toDate.TotalsForm() != toDate.Form() {
		periods = append(periods, toDate)
	}
	for _, m := range periods {
		r, err := p.issuedReport(m)
		if err != nil {
			return err
		}
		if r.Editions != nil {
			row.Issued = append(row.Issued, r)
		}
	}
	return nil
}

// issuedReport returns the province's editions of m, if there are any.
func (r *provinceReader) issuedReport(m report.Months) (ProvinceReport, error) {
	issued := ProvinceReport{Province: r.Code, Name: r.Name, Period: m.String(), Months: m}
	all, sent, err := r.editionsOf(m)
	if len(all) == 0 {
		return issued, err
	}
	layout, err := summary.Period{Form: m.TotalsForm(), Months: m}.Layout(r.adopted)
	if errors.Is(err, report.ErrLayout) { // a period before the first form cannot have been signed
		return issued, nil
	}
	var latest *report.Report
	for _, e := range all {
		isSent := slices.ContainsFunc(sent, func(s summary.SentEdition) bool { return s.ID == e.ID })
		tooOld := len(sent) > 0 && e.Number < sent[0].Number
		values := e.unpack(layout)
		issued.Editions = append(issued.Editions, ProvinceEdition{Number: e.Number, Date: e.Date, Reason: e.Reason,
			Complete: r.coversProvince(provinceTotal{communes: e.States}), Lost: r.head != nil && !isSent && !tooOld, Changes: changedRows(latest, values)})
		latest = values
	}
	if r.head == nil || r.head.Month <= m.To { // the live sum lacks the month that has not ended
		return issued, nil
	}
	live, err := r.hubTotal(layout, Query{Months: m})
	issued.Differs = changedRows(latest, live.report)
	return issued, err
}
