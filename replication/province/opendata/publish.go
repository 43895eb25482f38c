package opendata

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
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

	Paper         int `json:"paper,omitempty"`          // communes with figures from paper reports
	PaperComplete int `json:"paper_complete,omitempty"` // those of Communes that are complete only with paper or carried totals

	MissingOnPaper []string `json:"missing_on_paper,omitempty"` // the codes of the Missing communes that paper completes

	HasCovered bool `json:"has_covered,omitempty"` // the file has the column "covered", which 0.5.0 did not write

	Missing []report.Commune `json:"missing,omitempty"` // the Open communes
	Rounded bool             `json:"rounded,omitempty"` // false for the file of a release before disclosure.Public

	Signed int `json:"signed_edition,omitempty"` // the edition of the signed report that supplied the counts

	Suspended bool `json:"suspended,omitempty"` // by a restore of the hub, until it is confirmed
}

// Key returns the period of e as text, such as 2026, 2026-Q1 or 2026-03.
func (e Edition) Key() string { return cmp.Or(e.Period, strconv.Itoa(e.Year)) }

// Reported returns how many of Communes were complete, from closed books or with paper.
func (e Edition) Reported() int { return e.Complete + e.PaperComplete }

// Lacking returns the Missing communes that paper does not complete. The totals have only what they had sent.
func (e Edition) Lacking() []report.Commune {
	return slices.DeleteFunc(slices.Clone(e.Missing), func(c report.Commune) bool { return slices.Contains(e.MissingOnPaper, c.Code) })
}

// Rule states the rule by which the file of e hides and rounds counts.
func (e Edition) Rule() i18n.Text {
	if e.Rounded {
		return disclosure.Public.Description()
	}
	return i18n.Text{Vi: "Không làm tròn. Số từ 1 đến 4 được ẩn, cùng một số ô lớn hơn.", En: "No count is rounded. Counts from 1 to 4 are hidden, along with some larger ones."}
}

// Months returns the period of e.
func (e Edition) Months() report.Months {
	m, _ := report.ParseMonths(e.Key())
	return m
}

const (
	published docstore.Collection[Edition] = hub.OpenDataCollection
	files     docstore.Collection[[]byte]  = "open-data-gzip"
)

// ErrUnpublished means that the period has not been published.
var ErrUnpublished = i18n.Errorf("Kỳ này chưa công bố.", "this period is not published")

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
	e := Edition{Year: m.From.Year(), Counted: o.Today()}
	land, err := o.Map(m.To.Last())
	if err != nil {
		return e, nil, err
	}
	src, isYear := o.Sums(), m == Year(e.Year)
	p, err := read(ctx, src, e.Counted, m)
	if err != nil {
		if isYear {
			err = explainYear(ctx, src, e.Counted, err)
		}
		return e, nil, err
	}
	e.Signed = p.cover.Edition.Issue()
	e.Place = withoutComma(p.cover.Place)
	e.Communes = p.cover.Communes
	e.Complete = p.books.Complete
	e.Open = len(p.open)
	e.Missing = p.open
	for _, c := range p.open {
		if !slices.Contains(p.late, c) {
			e.MissingOnPaper = append(e.MissingOnPaper, c.Code)
		}
	}
	e.Paper, e.PaperComplete = p.cover.States.Paper, max(0, p.cover.Reported()-e.Complete)
	rows := yearRows
	if !isYear {
		e.Period, rows = m.String(), periodRows
	}
	csv, err := e.encode(rows(unit{"province", land.Province.Code, e.Place, e.Complete == e.Communes, e.Reported() == e.Communes}, p))
	return e, csv, err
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
	sum, failed := submissions.Aggregate(ctx, src, submissions.Query{Months: report.YearOf(population.MonthPeriod(year-1, 1))})
	if failed != nil || slices.ContainsFunc(sum.Lines, hasFigures) {
		return err
	}
	return i18n.Errorf("Chưa có số liệu của năm nào đã hết. Tệp đầu tiên, của năm %d, làm được từ ngày 01/01/%d.",
		"no year that is over has figures; the first file, of %d, can be built from 1 January %d", year, year+1)
}

// provincePeriod holds a period's counts of those communes of a province that have any.
type provincePeriod struct {
	months   report.Months
	communes []commune
	sum      counts         // of communes
	total    *indicator.Sum // of the books, for the lines that a month's or quarter's form lacks
	report   *report.Report
	cover    *report.Cover
	books    *report.Cover    // without carried totals and paper
	open     []report.Commune // communes that have a book and have not closed the period
	late     []report.Commune // those of them that paper does not complete
}

// read returns an *i18n.Error if the period is not over, or if no commune has figures.
func read(ctx context.Context, src submissions.Source, today population.Date, m report.Months) (p provincePeriod, err error) {
	if year := m.From.Year(); m == Year(year) {
		err = checkYear(year, today)
	} else if m.To >= population.PeriodOf(today) {
		err = i18n.Errorf("Kỳ %s chưa hết.", "the period %s is not over", m)
	}
	if err != nil {
		return p, err
	}
	// The official report calls a book complete if carried totals supply its first months; the overview does not.
	books, err := submissions.Aggregate(ctx, src, submissions.Query{Form: report.Overview, Months: m})
	if err != nil {
		return p, err
	}
	closed := make(map[string]bool)
	for _, l := range books.Lines {
		closed[l.Code] = l.Complete
	}
	sum, err := submissions.Aggregate(ctx, src, submissions.Query{Months: m})
	if errors.Is(err, report.ErrLayout) { // the period is older than the forms
		sum, err = books, nil
	}
	if err != nil {
		return p, err
	}
	p.months = m
	p.report = sum.Report
	p.cover = sum.Cover
	p.books = books.Cover
	if sum.Cover.Edition != nil { // a book that closed after the signing is not complete in the edition
		p.books = &report.Cover{ByCommune: make(map[string]coverage.State)}
		for _, l := range sum.Lines {
			closed[l.Code] = closed[l.Code] && l.Complete
			if closed[l.Code] {
				p.books.Add(report.Commune{Code: l.Code}, coverage.Closed)
			}
		}
	}
	for _, l := range sum.Lines {
		if l.First != 0 && !l.Closed {
			c := report.Commune{Code: l.Code, Name: l.Title()}
			p.open = append(p.open, c)
			if !l.Reported {
				p.late = append(p.late, c)
			}
		}
		if hasFigures(l) {
			c := communeOf(l, closed[l.Code])
			p.communes = append(p.communes, c)
			p.sum.add(c.counts)
		}
	}
	if len(p.communes) == 0 {
		return p, i18n.Errorf("Chưa xã nào có số liệu của kỳ %s.", "no commune has figures of %s", m)
	}
	if m != Year(m.From.Year()) {
		err = figures.Read(ctx, src, today, m.To.Last(), func(s figures.Snapshot) error {
			p.total = s.Sum(m.From, m.To)
			return nil
		})
	}
	return p, err
}

// Publish builds and publishes a period's open data file. It fails if the period is already published or,
// unless incomplete is set, if a commune is not complete.
func Publish(ctx context.Context, o agency.Service, by string, m report.Months, incomplete bool) (Edition, error) {
	o.Hub.CatchUp(ctx)
	e, csv, err := Preview(ctx, o, m)
	if err != nil {
		return e, err
	}
	if e.Reported() < e.Communes && !incomplete {
		return e, i18n.Errorf("Mới có %d trong %d xã đủ số liệu cả kỳ. Hãy chờ, hoặc chọn công bố dù chưa đủ.",
			"only %d of %d communes have closed the whole period: wait, or publish it as incomplete", e.Reported(), e.Communes)
	}
	return e, store(ctx, o.Hub, staff.Entry{At: o.Now(), Who: by}, e, csv)
}

// store writes a new edition together with its audit log entry, of which by has the time and the user.
func store(ctx context.Context, h docstore.Store, by staff.Entry, e Edition, csv []byte) error {
	key := e.Key()
	by.What, by.About = "open.publish", key+" "+e.SHA256
	err := docstore.Write(ctx, h, published.Put(docstore.Doc[Edition]{Key: key, Value: e}), files.Set(key, pack(csv)), by.Edit())
	if errors.Is(err, docstore.ErrStale) {
		if d, _ := published.Read(h, key); d.Value.Suspended {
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
		e, err1 := published.Get(v, key)
		f, err2 := files.Get(v, key)
		if err1 != nil || err2 != nil || !e.Found() {
			return nil, cmp.Or[error](err1, err2, ErrUnpublished)
		}
		return []docstore.Edit{published.Remove(e), files.Remove(f), by.Edit()}, nil
	})
}

// Editions lists the published periods, the newest first.
func Editions(h docstore.Store) ([]Edition, error) { return listEditions(h, false) }

// SuspendedEditions lists the published periods that are hidden because the hub was restored from a backup.
func SuspendedEditions(h docstore.Store) ([]Edition, error) { return listEditions(h, true) }

func listEditions(h docstore.Store, suspended bool) ([]Edition, error) {
	list := []Edition{}
	err := h.ViewDocuments(func(v docstore.Reader) error {
		docs, err := published.List(v, docstore.Range{})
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
	e, err1 := published.Read(h, m.String())
	d, err2 := files.Read(h, m.String())
	err := cmp.Or(err1, err2)
	if err == nil && (!d.Found() || e.Value.Suspended) {
		return nil, ErrUnpublished
	}
	return d.Value, err
}
