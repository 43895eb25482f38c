package agency

import (
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// Service manages tokens and serves agency requests on one hub node. It is safe for concurrent use.
type Service struct {
	Hub *hub.Hub
	Now func() time.Time

	OnDenied func(staff.Entry) // logs a rejected token; may be nil

	Editions bool // open data and DHIS2 take a signed period's lines from its latest edition
}

// Sums returns the source of the sums that are published.
func (o Service) Sums() submissions.Source {
	live := submissions.FromHub(o.Hub)
	if !o.Editions {
		return live
	}
	return editions.Office{Store: o.Hub, Source: live, Now: o.Now}.Signed()
}

// Today returns the current date in Vietnam.
func (o Service) Today() population.Date { return submissions.VietnamDate(o.Now()) }

// Map returns the province's communes on a day.
func (o Service) Map(day population.Date) (m *borders.Map, err error) {
	err = o.Hub.View(func(v *fsm.View) error {
		m, err = borders.MapOn(o.Hub, v, day)
		return err
	})
	return m, err
}

// ParsePeriod parses a month, quarter or year, which must have started. "" means the last complete month.
func (o Service) ParsePeriod(period string) (report.Months, error) {
	now := population.PeriodOf(o.Today())
	if period == "" {
		return report.Months{From: now.Prev(), To: now.Prev()}, nil
	}
	m, err := report.ParseMonths(period)
	if err != nil || m.From > now {
		return m, i18n.Errorf("Hãy ghi một kỳ đã bắt đầu: tháng 2026-03, quý 2026-Q1 hoặc năm 2026.", "give a period that has begun: a month 2026-03, a quarter 2026-Q1 or a year 2026")
	}
	return m, nil
}
