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
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// An Edition describes the open data file of one year.
type Edition struct {
	Year     int             `json:"year"`
	Counted  population.Date `json:"counted"`
	Place    string          `json:"place"`
	Communes int             `json:"communes"`
	Complete int             `json:"complete"` // communes that had closed the whole year
	Cells    int             `json:"cells"`
	Hidden   int             `json:"hidden"`
	SHA256   string          `json:"sha256"`

	Suspended bool `json:"suspended,omitempty"` // by a restore of the hub, until it is confirmed
}

const (
	editions docstore.Collection[Edition] = hub.OpenDataCollection
	files    docstore.Collection[[]byte]  = "open-data-gzip"
)

// ErrUnpublished means that the year has not been published.
var ErrUnpublished = i18n.Errorf("Năm này chưa công bố.", "this year is not published")

// Preview builds the open data file of a past year, within the borders of its last day, without publishing.
func Preview(ctx context.Context, o agency.Service, year int) (Edition, []byte, error) {
	src := submissions.FromHub(o.Hub)
	y, err := readYear(ctx, src, o.Today(), year)
	if err != nil {
		return Edition{}, nil, explainYear(ctx, src, o.Today(), err)
	}
	land, err := o.Map(population.MonthPeriod(year, 12).Last())
	if err != nil {
		return Edition{}, nil, err
	}
	c := y.cover
	place := withoutComma(c.Place)
	f, err := write(year, unit{land.Province.Code, place, c.Complete == c.Communes}, y.communes)
	return Edition{year, o.Today(), place, c.Communes, c.Complete, f.cells, f.hidden, fmt.Sprintf("%x", sha256.Sum256(f.csv)), false}, f.csv, err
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

// provinceYear holds a year's counts of those communes of a province that have any.
type provinceYear struct {
	communes []commune
	cover    *report.Cover
}

// readYear returns an *i18n.Error if the year is not over, or if no commune has figures.
func readYear(ctx context.Context, src submissions.Source, today population.Date, year int) (y provinceYear, err error) {
	if err := checkYear(year, today); err != nil {
		return y, err
	}
	m := report.YearOf(population.MonthPeriod(year, 1))
	sum, err := submissions.Aggregate(ctx, src, submissions.Query{Form: report.Overview, Months: m})
	if err != nil {
		return y, err
	}
	y.cover = sum.Cover
	err = figures.Read(ctx, src, today, m.To.Last(), func(s figures.Snapshot) error {
		for _, l := range sum.Lines {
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
		err = i18n.Errorf("Chưa xã nào có số liệu năm %d.", "no commune has figures of %d", year)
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

// Publish builds and publishes a year's open data file. It fails if the year is already published or,
// unless incomplete is set, if a commune has not closed all its months.
func Publish(ctx context.Context, o agency.Service, by string, year int, incomplete bool) (Edition, error) {
	e, csv, err := Preview(ctx, o, year)
	if err != nil {
		return e, err
	}
	if e.Complete < e.Communes && !incomplete {
		return e, i18n.Errorf("Mới có %d trong %d xã khóa sổ đủ cả năm. Hãy chờ, hoặc chọn công bố dù chưa đủ.",
			"only %d of %d communes have closed the whole year: wait, or publish it as incomplete", e.Complete, e.Communes)
	}
	return e, store(ctx, o.Hub, staff.Entry{At: o.Now(), Who: by}, e, csv)
}

// store writes a new edition together with its audit log entry, of which by has the time and the user.
func store(ctx context.Context, h docstore.Store, by staff.Entry, e Edition, csv []byte) error {
	year, key := e.Year, strconv.Itoa(e.Year)
	by.What, by.About = "open.publish", key+" "+e.SHA256
	err := docstore.Write(ctx, h, editions.Put(docstore.Doc[Edition]{Key: key, Value: e}), files.Set(key, pack(csv)), by.Edit())
	if errors.Is(err, docstore.ErrStale) {
		if d, _ := editions.Read(h, key); d.Value.Suspended {
			return i18n.Errorf("Năm %d đã công bố và đang tạm ngưng. Hãy xác nhận hoặc gỡ ở trang Sau khôi phục.",
				"%d is published and suspended since the restore; see 'tramxa hub access'", year)
		}
		err = i18n.Errorf("Năm %d đã công bố rồi. Chỉ gỡ và công bố lại khi số liệu sai.", "%d is published already; withdraw and publish it again only if it is wrong", year)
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

// Withdraw removes the published file of a year.
func Withdraw(ctx context.Context, o agency.Service, by string, year int) error {
	o.Hub.CatchUp(ctx)
	return remove(ctx, o.Hub, staff.Entry{At: o.Now(), Who: by}, year)
}

func remove(ctx context.Context, h docstore.Store, by staff.Entry, year int) error {
	key := strconv.Itoa(year)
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

// Editions lists the published years, the newest first.
func Editions(h docstore.Store) ([]Edition, error) { return listEditions(h, false) }

// SuspendedEditions lists the published years that are hidden because the hub was restored from a backup.
func SuspendedEditions(h docstore.Store) ([]Edition, error) { return listEditions(h, true) }

func listEditions(h docstore.Store, suspended bool) ([]Edition, error) {
	list := []Edition{}
	err := h.ViewDocuments(func(v docstore.Reader) error {
		docs, err := editions.List(v, docstore.Range{Backward: true})
		for _, d := range docs {
			if d.Value.Suspended == suspended {
				list = append(list, d.Value)
			}
		}
		return err
	})
	return list, err
}

// GzippedCSV returns the gzip-compressed file of a published year, or ErrUnpublished.
func GzippedCSV(h docstore.Store, year int) ([]byte, error) {
	e, err1 := editions.Read(h, strconv.Itoa(year))
	d, err2 := files.Read(h, strconv.Itoa(year))
	err := cmp.Or(err1, err2)
	if err == nil && (!d.Found() || e.Value.Suspended) {
		return nil, ErrUnpublished
	}
	return d.Value, err
}
