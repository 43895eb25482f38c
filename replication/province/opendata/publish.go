package opendata

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// An Edition describes the open data file of one year, quarter or month.
type Edition struct {
	Year     int             `json:"year"`
	Period   string          `json:"period,omitempty"` // of a month or quarter, such as 2026-03 or 2026-Q1
	Counted  population.Date `json:"counted"`
	Place    string          `json:"place"`
	Communes int             `json:"communes"`
	Complete int             `json:"complete"`       // communes that had closed the whole period
	Open     int             `json:"open,omitempty"` // communes that had a book and had not closed the period
	Cells    int             `json:"cells"`
	Hidden   int             `json:"hidden"`
	SHA256   string          `json:"sha256"`

	Suspended bool `json:"suspended,omitempty"` // by a restore of the hub, until it is confirmed
}

// Key returns the period of e as text, such as 2026, 2026-Q1 or 2026-03.
func (e Edition) Key() string { return cmp.Or(e.Period, strconv.Itoa(e.Year)) }

// Months returns the period of e.
func (e Edition) Months() report.Months {
	m, _ := report.ParseMonths(e.Key())
	return m
}

const (
	editions docstore.Collection[Edition] = hub.OpenDataCollection
	files    docstore.Collection[[]byte]  = "open-data-gzip"

	// decisions holds, by year, what the published files assumed. Withdrawing a file keeps it, because
	// readers keep their copies.
	decisions docstore.Collection[disclosure.Editions] = "open-data-shown"
)

// ErrUnpublished means that the period has not been published.
var ErrUnpublished = i18n.Errorf("Kỳ này chưa công bố.", "this period is not published")

var errSmall = i18n.Errorf("Kỳ này có số từ 1 đến 4 không ẩn được, nên không công bố được.", "this period has a count from 1 to 4 that cannot be hidden, so it cannot be published")

// Year returns the months of a year.
func Year(year int) report.Months { return report.YearOf(population.MonthPeriod(year, 1)) }

// ParsePeriod parses a year, quarter or month, such as 2026, 2026-Q1 or 2026-03.
func ParsePeriod(text string) (report.Months, error) {
	m, err := report.ParseMonths(strings.ToUpper(strings.TrimSpace(text)))
	if err != nil || m.Form() == "" {
		return m, i18n.Errorf("Hãy ghi một kỳ đã hết: tháng 2026-03, quý 2026-Q1 hoặc năm 2026.", "give a period that is over: a month 2026-03, a quarter 2026-Q1 or a year 2026")
	}
	return m, nil
}

// Preview builds the open data file of a past period, within the borders of its last day, without publishing.
func Preview(ctx context.Context, o agency.Service, m report.Months) (Edition, []byte, error) {
	e, csv, _, err := build(ctx, o, m)
	return e, csv, err
}

// build is like Preview, and also returns the edit that stores the decisions on which the file rests.
func build(ctx context.Context, o agency.Service, m report.Months) (e Edition, csv []byte, decided docstore.Edit, err error) {
	e = Edition{Year: m.From.Year(), Counted: o.Today()}
	stored, err1 := decisions.Read(o.Hub, e.Key())
	land, err2 := o.Map(m.To.Last())
	if err := cmp.Or(err1, err2); err != nil {
		return e, nil, decided, err
	}
	src, isYear := submissions.FromHub(o.Hub), m == Year(e.Year)
	y, err := read(ctx, src, e.Counted, m, stored.Value)
	barred := CheckPeriod(o.Hub, m)
	switch {
	case err != nil && isYear:
		err = explainYear(ctx, src, e.Counted, err)
	case barred != nil:
		err = barred
	case !isYear && y.open > 0: // the next edition would reveal their late entries
		err = i18n.Errorf("Còn %d xã chưa chốt kỳ này. Hãy nhắc các xã đó, rồi công bố.", "%d communes have not closed this period: remind them, then publish", y.open)
	}
	if err != nil {
		return e, nil, decided, err
	}
	e.Place, e.Communes, e.Complete, e.Open = withoutComma(y.cover.Place), y.cover.Communes, y.cover.Complete, y.open
	province := unit{land.Province.Code, e.Place, e.Complete == e.Communes}
	var f file
	if isYear {
		if err := y.hideLikeLastYear(o); err != nil {
			return e, nil, decided, err
		}
		f, err = write(province, y)
	} else {
		e.Period = m.String()
		f, err = writePeriod(province, m, y.total, y.editions[e.Period])
	}
	e.Cells, e.Hidden, e.SHA256, stored.Value = f.cells, f.hidden, fmt.Sprintf("%x", sha256.Sum256(f.csv)), y.editions
	return e, f.csv, decisions.Put(stored), err
}

// CheckPeriod returns an *i18n.Error if the published file of m's year rules out a file for the month or quarter m.
func CheckPeriod(h docstore.Store, m report.Months) error {
	year := m.From.Year()
	key := strconv.Itoa(year)
	stored, err1 := decisions.Read(h, key)
	yearly, err2 := editions.Read(h, key)
	if err := cmp.Or(err1, err2); err != nil || m == Year(year) || !yearly.Found() {
		return err
	}
	if _, decided := stored.Value[key]; !decided {
		return i18n.Errorf("Năm %d đã công bố bằng phiên bản cũ: thêm tháng, quý có thể làm lộ số đã ẩn. Hãy chọn một kỳ của năm khác.",
			"an earlier release published %d without regard to its months, so a month or quarter could reveal hidden counts: choose a period of another year", year)
	}
	if m.To.Month() == 12 && yearly.Value.Open > 0 {
		return i18n.Errorf("Năm %d đã công bố khi còn xã chưa chốt: thêm tháng 12 hay quý 4 sẽ làm lộ số của xã đó. Hãy chọn kỳ khác.",
			"the file of %d was published before all communes had closed it, so December and the fourth quarter cannot be added without revealing their counts: choose another period", year)
	}
	return nil
}

// withoutComma rewrites a total's title for readers that split lines at commas.
func withoutComma(title string) string {
	return strings.NewReplacer("xã, phường", "xã/phường", "tỉnh, thành phố", "tỉnh/thành phố").Replace(title)
}

func checkYear(year int, today population.Date) error {
	if last := int(today.Year) - 1; year < 2000 || year > last {
		return i18n.Errorf("Hãy ghi một năm đã hết, ví dụ %d.", "give a year that is over, such as %d", last)
	}
	return nil
}

// explainYear returns err, unless it refuses a year while src has no figures of the last year either. It
// then says when the first file can be built.
func explainYear(ctx context.Context, src submissions.Source, today population.Date, err error) error {
	if !errors.As(err, new(*i18n.Error)) {
		return err
	}
	year := int(today.Year)
	sum, failed := submissions.Aggregate(ctx, src, submissions.Query{Form: report.Overview, Months: report.YearOf(population.MonthPeriod(year-1, 1))})
	if failed != nil || slices.ContainsFunc(sum.Lines, hasFigures) {
		return err
	}
	return i18n.Errorf("Chưa có số liệu của năm nào đã hết. Tệp đầu tiên, của năm %d, làm được từ ngày 01/01/%d.",
		"no year that is over has figures; the first file, of %d, can be built from 1 January %d", year, year+1)
}

func hasFigures(l submissions.Line) bool {
	return l.Report != nil && l.Report.Line("start").Total+l.Report.Line("end").Total != 0
}

// provinceYear holds a period's counts of those communes of a province that have any.
type provinceYear struct {
	months   report.Months
	communes []commune
	total    *indicator.Sum
	editions disclosure.Editions // up to the end of months
	cover    *report.Cover
	open     int // communes that have a book and have not closed the period

	hiddenTotals map[disclosure.Key]bool // the populations by place and sex that are hidden at other dates
	withheld     []string                // see disclosure.Filter.Withheld
}

// codeOf returns the code of a row of the year's tables, which is empty for the province.
func (y provinceYear) codeOf(row int) string {
	if row == 0 {
		return ""
	}
	return y.communes[row-1].code
}

// read returns an *i18n.Error if the period is not over, or if no commune has figures.
func read(ctx context.Context, src submissions.Source, today population.Date, m report.Months, stored disclosure.Editions) (y provinceYear, err error) {
	if year := m.From.Year(); m == Year(year) {
		err = checkYear(year, today)
	} else if m.To >= population.PeriodOf(today) {
		err = i18n.Errorf("Kỳ %s chưa hết.", "the period %s is not over", m)
	}
	if err != nil {
		return y, err
	}
	sum, err := submissions.Aggregate(ctx, src, submissions.Query{Form: report.Overview, Months: m})
	if err != nil {
		return y, err
	}
	y.months, y.cover = m, sum.Cover
	err = figures.Read(ctx, src, today, m.To.Last(), func(s figures.Snapshot) error {
		y.total, y.editions = s.Sum(m.From, m.To), stored.Decide(s.Place, m.To)
		if m == report.YearOf(m.From) {
			y.hideLikeAPI(s.Region)
		}
		for _, l := range sum.Lines {
			if l.First != 0 && !l.Closed {
				y.open++
			}
			if !hasFigures(l) {
				continue
			}
			c := communeOf(l)
			if place, ok := s.Find(l.Code); ok {
				c.setEvents(place.Sum(m.From, m.To))
			}
			y.communes = append(y.communes, c)
		}
		return nil
	})
	if err == nil && len(y.communes) == 0 {
		err = i18n.Errorf("Chưa xã nào có số liệu của kỳ %s.", "no commune has figures of %s", m)
	}
	return y, err
}

func communeOf(l submissions.Line) commune {
	bySex := func(c report.Count) [3]int { return [3]int{c.Male, c.Female, c.Unknown} }
	c := commune{unit: unit{l.Code, l.Title(), l.Complete}, households: l.Report.Households}
	for i, a := range l.Report.Ages {
		c.stock[i] = bySex(a.End)
	}
	return c
}

// setEvents sets the events that the indicators count. Unlike reports, they leave out those from
// before a book opened, and the yearbook and the API must give the same totals.
func (c *commune) setEvents(s *indicator.Sum) {
	for i, event := range []indicator.Event{indicator.Births, indicator.Deaths, indicator.Arrivals, indicator.Departures} { // as in flows
		n := s.BySex(event)
		c.flows[i] = [3]int{n[population.Male], n[population.Female], n[population.SexUnknown]}
	}
	c.married, c.divorced = int(s.Events[indicator.Married]), int(s.Events[indicator.Divorced])
}

// Publish builds and publishes a period's open data file. It fails if the period is already published or,
// unless incomplete is set, if a commune is not complete. A month or quarter must be closed in every book.
func Publish(ctx context.Context, o agency.Service, by string, m report.Months, incomplete bool) (Edition, error) {
	o.Hub.CatchUp(ctx)
	e, csv, decided, err := build(ctx, o, m)
	if err != nil {
		return e, err
	}
	if e.Complete < e.Communes && !incomplete {
		return e, i18n.Errorf("Mới có %d trong %d xã đủ số liệu cả kỳ. Hãy chờ, hoặc chọn công bố dù chưa đủ.",
			"only %d of %d communes have closed the whole period: wait, or publish it as incomplete", e.Complete, e.Communes)
	}
	return e, store(ctx, o.Hub, staff.Entry{At: o.Now(), Who: by}, e, csv, decided)
}

// store writes a new edition together with its audit log entry, of which by has the time and the user.
func store(ctx context.Context, h docstore.Store, by staff.Entry, e Edition, csv []byte, more ...docstore.Edit) error {
	key := e.Key()
	by.What, by.About = "open.publish", key+" "+e.SHA256
	err := docstore.Write(ctx, h, append(more, editions.Put(docstore.Doc[Edition]{Key: key, Value: e}), files.Set(key, pack(csv)), by.Edit())...)
	if errors.Is(err, docstore.ErrStale) {
		if d, _ := editions.Read(h, key); !d.Found() {
			return i18n.Errorf("Một kỳ khác vừa được công bố. Hãy bấm lại.", "another period was published at the same time: try again")
		} else if d.Value.Suspended {
			return i18n.Errorf("Kỳ %s đã công bố và đang tạm ngưng. Hãy xác nhận hoặc gỡ ở trang Sau khôi phục.",
				"%s is published and suspended since the restore; see 'tramxa hub access'", key)
		}
		err = i18n.Errorf("Kỳ %s đã công bố rồi. Chỉ gỡ và công bố lại khi số liệu sai.", "%s is published already; withdraw and publish it again only if it is wrong", key)
	}
	return err
}

func pack(csv []byte) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write(csv) // a bytes.Buffer does not fail
	_ = z.Close()
	return b.Bytes()
}

// Withdraw removes the published file of a period.
func Withdraw(ctx context.Context, o agency.Service, by string, m report.Months) error {
	o.Hub.CatchUp(ctx)
	return remove(ctx, o.Hub, staff.Entry{At: o.Now(), Who: by}, m)
}

func remove(ctx context.Context, h docstore.Store, by staff.Entry, m report.Months) error {
	key := m.String()
	by.What, by.About = "open.withdraw", key
	return docstore.Update(ctx, h, func(v docstore.Reader) ([]docstore.Edit, error) {
		e, err1 := editions.Get(v, key)
		f, err2 := files.Get(v, key)
		if err1 != nil || err2 != nil || !e.Found() {
			return nil, cmp.Or[error](err1, err2, ErrUnpublished)
		}
		return []docstore.Edit{editions.Remove(e), files.Remove(f), by.Edit()}, nil
	})
}

// Editions lists the published periods, the newest first.
func Editions(h docstore.Store) ([]Edition, error) { return listEditions(h, false) }

// SuspendedEditions lists the published periods that are hidden because the hub was restored from a backup.
func SuspendedEditions(h docstore.Store) ([]Edition, error) { return listEditions(h, true) }

func listEditions(h docstore.Store, suspended bool) ([]Edition, error) {
	list := []Edition{}
	err := h.ViewDocuments(func(v docstore.Reader) error {
		docs, err := editions.List(v, docstore.Range{})
		for _, d := range docs {
			if d.Value.Suspended == suspended {
				list = append(list, d.Value)
			}
		}
		return err
	})
	smallsort.StableFunc(list, func(a, b Edition) int {
		return cmp.Or(cmp.Compare(b.Months().To, a.Months().To), cmp.Compare(a.Months().From, b.Months().From))
	})
	return list, err
}

// GzippedCSV returns the gzip-compressed file of a published period, or ErrUnpublished.
func GzippedCSV(h docstore.Store, m report.Months) ([]byte, error) {
	e, err1 := editions.Read(h, m.String())
	d, err2 := files.Read(h, m.String())
	err := cmp.Or(err1, err2)
	if err == nil && (!d.Found() || e.Value.Suspended) {
		return nil, ErrUnpublished
	}
	return d.Value, err
}
