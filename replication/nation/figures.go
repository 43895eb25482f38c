package nation

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/postgres"
	"tramxa/replication/province/communelist"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/pgfeed"
	"tramxa/replication/province/submissions"
)

// Figures gives pages and commands the provinces' verified summaries. It answers from the status that
// Refresh last read, so no page waits for a worker that is known to be down. It is safe for concurrent use.
type Figures struct {
	store   *Store
	now     func() time.Time
	archive *submissions.Archive

	refreshing sync.Mutex
	preloaded  map[string]preloadResult // the outlines, by province
	totals     preloadResult

	mu      sync.Mutex
	status  Status // replaced, never modified
	err     error
	invalid map[string]ProvinceStatus // provinces with a summary that failed verification, by code
	// skipped counts the reads of a province while it was not shown. The count is part of its version, because a
	// request that began earlier would cache the empty result under the version of the real summaries.
	skipped map[string]int
}

// NewFigures returns the Figures of a store. Call Refresh before using it.
func NewFigures(s *Store, now func() time.Time) *Figures {
	f := &Figures{store: s, now: now, preloaded: make(map[string]preloadResult), invalid: make(map[string]ProvinceStatus), skipped: make(map[string]int)}
	f.archive = submissions.NewArchive(summaryTables{f}, now)
	f.archive.Documents = s
	return f
}

// Refresh reads the status from the database. See Store.Status.
func (f *Figures) Refresh(ctx context.Context) (Status, error) {
	f.refreshing.Lock()
	defer f.refreshing.Unlock()
	status, err := f.store.Status(ctx, f.now())
	if ctx.Err() != nil {
		return Status{}, ctx.Err() // says nothing about the servers
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, p := range status.Provinces {
		if bad, ok := f.invalid[p.Code]; ok && p.State.Shown() && bad.Version == p.Version && bad.Key == p.Key {
			status.Provinces[i].State, status.Provinces[i].Error = Invalid, bad.Error
		}
	}
	f.status, f.err = status, err
	return status, err
}

// Status returns the result of the last Refresh, with the failures that were found since.
func (f *Figures) Status() (Status, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.status, f.err
}

// Available reports whether the main server responded to the last Refresh and still does.
func (f *Figures) Available(ctx context.Context) bool {
	_, err := f.Status()
	if err == nil {
		_, err = f.store.query(ctx, 1, "SELECT 1")
	}
	return err == nil
}

// ErrWithdrawn means that a province failed while its summaries were read. It now counts as missing, so a retry succeeds.
var ErrWithdrawn = errors.New("the figures of a province became unavailable")

// MaxAttempts limits the retries after ErrWithdrawn. It exceeds the number of provinces.
const MaxAttempts = 100

// withdraw stops showing a province: until the next Refresh if it is Unavailable, and until it sends other
// summaries if it is Invalid. If p is outdated, it leaves the newer summaries to be verified by the next read.
func (f *Figures) withdraw(p ProvinceStatus, state State, cause error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	err := fmt.Errorf("%w: %s: %w", ErrWithdrawn, p.Name, cause)
	if newest, _ := f.status.Province(p.Code); state == Invalid && (newest.Version != p.Version || newest.Key != p.Key) {
		return err
	}
	p.State, p.Error = state, cause.Error()
	if state == Invalid {
		f.invalid[p.Code] = p
	}
	f.status.Provinces = slices.Clone(f.status.Provinces)
	for i, old := range f.status.Provinces {
		if old.Code == p.Code {
			f.status.Provinces[i] = p
		}
	}
	return err
}

// Scopes returns the nation, its regions as they were on a day, and its provinces. A day that is zero or in the future means today.
// Once the nation has a paper report, it has all provinces of the country, so that the missing ones show.
func (f *Figures) Scopes(day population.Date) ([]submissions.Scope, error) {
	status, err := f.Status()
	if err != nil {
		return nil, err
	}
	stored, err := f.store.Regions()
	if err != nil {
		return nil, err
	}
	if today := population.DateOf(f.now().In(clock.Country)); day.IsZero() || isoDay(day) > isoDay(today) {
		day = today
	}
	var takesPaper bool
	err = f.store.ViewDocuments(func(v docstore.Reader) (err error) {
		takesPaper, err = paper.Any(v)
		return err
	})
	if err != nil {
		return nil, err
	}
	provinces := f.provinces(status, takesPaper)
	var regions []submissions.Region
	others := slices.Clone(provinces)
	for _, r := range stored {
		region := submissions.Region{Code: r.Code, Name: r.Name}
		others = slices.DeleteFunc(others, func(p submissions.Province) bool {
			member := slices.Contains(r.On(day), p.Code)
			if member {
				region.Provinces = append(region.Provinces, p)
			}
			return member
		})
		if len(region.Provinces) > 0 {
			regions = append(regions, region)
		}
	}
	if len(others) > 0 && len(regions) > 0 { // the regions must add up to the nation
		regions = append(regions, submissions.Region{Code: "khac", Name: "Chưa xếp vùng", Provinces: others})
	}
	return f.archive.Scopes(provinces, regions), nil
}

// provinces returns those that have a schema in the database. With all, it adds the country's others, which can
// report only on paper.
func (f *Figures) provinces(status Status, all bool) (list []submissions.Province) {
	for _, p := range status.Provinces {
		list = append(list, f.sourceOf(p))
	}
	for _, p := range codelist.Provinces() {
		if _, ok := status.Province(p.Code); all && !ok {
			list = append(list, f.sourceOf(ProvinceStatus{Province: Province{Code: p.Code, Name: p.Name}, State: Silent}))
		}
	}
	smallsort.Func(list, func(a, b submissions.Province) int { return cmp.Compare(a.Code, b.Code) })
	return list
}

// PaperOffice returns the Office that takes the paper reports of all provinces.
func (f *Figures) PaperOffice() paperentry.Office {
	return paperentry.Office{Store: f.store, Figures: hubFigures{f}, Now: f.now}
}

// hubFigures is the submissions.Source of what the hubs have sent.
type hubFigures struct{ *Figures }

func (h hubFigures) View(ctx context.Context, fn func(submissions.View) error) error {
	status, err := h.Status()
	if err != nil {
		return err
	}
	return h.archive.Hubs(h.provinces(status, true)).View(ctx, fn)
}

var reasons = map[State]submissions.Reason{
	Unavailable: submissions.Unavailable, NoSummaries: submissions.NoSummaries, KeyChanged: submissions.KeyRefused, Invalid: submissions.Invalid,
	Misplaced: submissions.Invalid,
}

func (f *Figures) sourceOf(p ProvinceStatus) submissions.Province {
	source := submissions.Province{Code: p.Code, Name: p.Name, Communes: builtInCommunes(p), Contact: p.FedAt, Version: string(p.State), Reason: reasons[p.State]}
	if p.State != Misplaced {
		source.Key = p.Key
	}
	if p.State.Shown() {
		f.mu.Lock()
		defer f.mu.Unlock()
		source.Version = fmt.Sprint(p.Key, p.Version, " ", f.skipped[p.Code])
	}
	return source
}

// builtInCommunes returns how many communes a province has by the built-in list. It returns 0 if the province's hub
// lists only other codes, as that of the demo does, because the two lists cannot be compared then.
func builtInCommunes(p ProvinceStatus) int {
	builtIn, listed := communelist.Of(p.Code), strings.Fields(p.units)
	isListed := func(u fsm.UnitRow) bool { return slices.Contains(listed, u.Code) }
	if p.State.Shown() && len(listed) > 0 && !slices.ContainsFunc(builtIn, isListed) {
		return 0
	}
	return len(builtIn)
}

// summaryTables implements submissions.Store.
type summaryTables struct{ *Figures }

// read calls fn unless the province is not shown, and withdraws the province if fn fails.
func (t summaryTables) read(ctx context.Context, code string, fn func(context.Context, *postgres.Conn) error) (p ProvinceStatus, err error) {
	status, _ := t.Status() // an error leaves no provinces
	if p, _ = status.Province(code); !p.State.Shown() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.skipped[code]++
		return p, nil
	}
	if err = t.store.transact(ctx, fn); err != nil && ctx.Err() == nil {
		err = t.withdraw(p, Unavailable, err)
	}
	return p, err
}

func (t summaryTables) Index(ctx context.Context, province string, totals bool) (list []summary.Entry, err error) {
	where := " WHERE station > 0"
	if totals {
		where = " WHERE station = 0"
	}
	_, err = t.read(ctx, province, func(ctx context.Context, c *postgres.Conn) (err error) {
		list, err = pgfeed.SummaryIndex(ctx, c, Schema(province)+".summary"+where)
		return err
	})
	return list, err
}

func (t summaryTables) Load(ctx context.Context, province string, keys []summary.Key) ([][]byte, error) {
	found := make(map[string][]byte, len(keys))
	stations, months := pgfeed.SummaryKeys(keys)
	// postgres_fdw sends ANY to the worker, but not a join with unnest.
	p, err := t.read(ctx, province, func(ctx context.Context, c *postgres.Conn) error {
		return c.EachRaw(ctx, func(row [][]byte) error {
			found[string(row[0])] = bytes.Clone(row[1])
			return nil
		}, fmt.Sprintf(`SELECT station || to_char(month, ' YYYY-MM'), substr(data, 1, %d) FROM %s.summary
			WHERE station = ANY($1::int[]) AND month = ANY($2::date[])`, summary.MaxSize+1, Schema(province)), stations, months)
	})
	if err != nil {
		return nil, err
	}
	if !p.State.Shown() {
		return nil, fmt.Errorf("%w: %s", ErrWithdrawn, provinceName(province))
	}
	list := make([][]byte, len(keys))
	var editions []summary.SentEdition
	for i, k := range keys {
		list[i] = found[fmt.Sprintf("%d %s", k.Station, k.Month)]
		s, err := summary.VerifySignature(list[i], parseKey(p.Key))
		if err == nil && k.Station == 0 { // a malformed total would otherwise fail the pages of the whole nation
			var total *summary.Summary
			if total, err = s.Decode(); err == nil {
				editions = append(editions, total.Issued...)
			}
		}
		if err == nil && (s.Province != province || s.Key != k) {
			err = errors.New("it belongs to another province, station or month")
		}
		if err != nil {
			return nil, t.withdraw(p, Invalid, fmt.Errorf("summary of station %d for %s: %w", k.Station, k.Month, err))
		}
	}
	return list, submissions.KeepEditions(ctx, t.store, t.sourceOf(p), editions)
}
