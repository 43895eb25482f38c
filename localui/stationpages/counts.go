package stationpages

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/checkpages"
	"tramxa/localui/stationpages/movepages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/reportpages"
	"tramxa/localui/stationpages/slippages"
	"tramxa/replication/stationstatus"
)

const (
	countsLife = 10 * time.Minute // phones and the hub add work without changing the book
	scanWait   = time.Second      // how long the page of checks waits for a scan
)

// counts holds the number of things that wait on each page, by path. It lacks the numbers that are unknown.
type counts map[string]int

// total returns the sum for p and its children, or 0 if it is unknown. It includes the events that count twice
// only if they are known, because no other page than that of the checks scans the book for them.
func (c counts) total(p page) int {
	sum := c[p.href]
	for _, child := range p.children {
		n, known := c[child.href]
		if !known && child.href != pagekit.DoubleCountsPath {
			return 0
		}
		sum += n
	}
	return sum
}

// A counter counts the slips that wait for approval and the queues of the checks. Only the pages about
// them count, from the home page's sources. The menu of other pages shows the last result while it is valid.
type counter struct {
	*pagekit.Station
	checks  *checkpages.Pages
	moves   *movepages.Pages
	reports *reportpages.Pages
	slips   *slippages.Pages

	latest atomic.Pointer[countResult]

	mu   sync.Mutex
	scan *scan // the latest; may be nil
}

type countResult struct {
	counts counts
	head   uint64
	at     time.Time
}

// A scan counts the events that count twice. It runs in the background, because the first one reads the whole book,
// which takes seconds in a ward. Later ones follow the changes.
type scan struct {
	head uint64
	done chan struct{} // closed after n and err are set
	n    int
	err  error
}

func (s *scan) ended() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

// current returns the last counts, or nil if they may be outdated. It neither reads nor waits.
func (c *counter) current(status stationstatus.Status) counts {
	r := c.latest.Load()
	if r == nil || r.head != status.Head || status.Now.Sub(r.at).Abs() > countsLife {
		return nil
	}
	return r.counts
}

// beforePage counts before the home page, the list of slips and a queue.
func (c *counter) beforePage(r *http.Request, v *localui.Visit) {
	path := r.URL.Path
	isQueue := func(p page) bool { return p.href == path }
	switch {
	case r.Method == http.MethodPost: // it may change a slip, which is not in the book
		c.latest.Store(nil)
	case !v.Caller().May(access.WholeBook):
	case path == "/", path == pagekit.SlipPath, slices.ContainsFunc(queuePages(), isQueue):
		_, _ = c.count(r.Context()) // the page reads the same sources, and reports the error
	}
}

// count returns the counts that are known without a long computation, and keeps them for the menu.
func (c *counter) count(ctx context.Context) (counts, error) {
	status, found := c.Status(), make(counts)
	err := c.Book.View(ctx, func(book *register.View) error {
		found[pagekit.SlipPath] = c.slips.CountHandedIn(book)
		found[pagekit.UnmatchedPath] = c.moves.CountUnmatched(book)
		lists, err := c.Worklists.Peek(book)
		if lists == nil {
			return err
		}
		c.checks.CountQueues(book, lists, found)
		found[missingPath] = len(lists.Missing(book))
		return book.Err()
	})
	if err != nil {
		c.latest.Store(nil)
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.scan; s != nil && s.ended() && s.err == nil && s.head == status.Head {
		found[pagekit.DoubleCountsPath] = s.n
	}
	c.latest.Store(&countResult{found, status.Head, status.Now})
	return found, nil
}

// countAll is like count, but also scans the book if the user may open the events that count twice.
func (c *counter) countAll(ctx context.Context, v *localui.Visit) (counts, error) {
	if c.MayOpen(v, pagekit.DoubleCountsPath) {
		s := c.startScan()
		select {
		case <-s.done:
			if s.err != nil {
				c.forgetScan()
				return nil, s.err
			}
		case <-time.After(scanWait):
		}
	}
	return c.count(ctx)
}

// startScan starts a scan, unless the last one is running, is up to date, or has an error to report.
func (c *counter) startScan() *scan {
	head := c.Status().Head
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.scan; s != nil && (!s.ended() || s.head == head || s.err != nil) {
		return s
	}
	s := &scan{head: head, done: make(chan struct{})}
	c.scan = s
	runner.Go(func() {
		defer close(s.done)
		s.err = runner.Do(func() error {
			return c.View(context.Background(), func(book *register.View) (err error) {
				s.n, err = c.reports.CountDoubleCounts(book)
				return err
			})
		})
	})
	return s
}

func (c *counter) forgetScan() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.scan = nil
}
