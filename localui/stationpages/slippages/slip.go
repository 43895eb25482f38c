package slippages

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

func (s *Pages) slipRoutes() {
	if s.Slips == nil {
		return
	}
	s.slips.Approver = slipentry.Approver{View: s.View, Registrar: s.Registrar, Slips: s.Slips, Today: s.Today, OwnYear: true} // previews show the preselected choice
	s.Handle("GET "+pagekit.SlipPath, access.Write, s.slipList)
	s.Handle("POST "+pagekit.SlipPath, access.Write, s.approveEmptySlips)
	s.Handle("GET "+ReportsPath, access.Write, s.reportList)
	s.Handle("GET "+pagekit.SlipPath+"/{ky}/giao-ban", access.Write, s.meetingPage)
	s.Handle("GET "+pagekit.SlipPath+"/{ky}/in", access.Write, s.blankSlips)
	s.Handle("GET "+pagekit.SlipPath+"/{ky}/{id}", access.Write, s.slipPage)
	s.Handle("GET "+pagekit.SlipPath+"/{ky}/{id}/in", access.Write, s.slipPaper)
	s.Handle("POST "+pagekit.SlipPath+"/{ky}/{id}", access.Write, s.slipPost)
	s.Handle("GET "+pagekit.SlipPath+"/{ky}/{id}/huy", access.Write, s.undoPage)
	s.Handle("GET "+pagekit.SlipPath+"/{ky}/{id}/ho", access.Write, s.slipHome)
	s.Handle("GET "+pagekit.SlipPath+"/{ky}/{id}/ai", access.Write, s.slipViewers)
}

// slipSessions holds the in-memory state of the slip pages.
type slipSessions struct {
	slipentry.Approver

	mu       sync.Mutex
	viewers  map[slip.Key]map[uint32]time.Time // when each user last viewed each slip
	stamp    previewStamp
	previews map[slip.Key]slipPreview // valid for stamp
}

// presenceTimeout is how long a user counts as viewing a slip after the last request.
const presenceTimeout = 20 * time.Second

// markPresent records that a user is viewing a slip and returns the other viewers. first is
// true if the user was not viewing it before.
func (p *slipSessions) markPresent(k slip.Key, user uint32, now time.Time) (others []uint32, first bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.viewers == nil {
		p.viewers = make(map[slip.Key]map[uint32]time.Time)
	}
	at := p.viewers[k]
	if at == nil {
		at = make(map[uint32]time.Time)
		p.viewers[k] = at
	}
	_, was := at[user]
	at[user] = now
	for u, seen := range at {
		switch {
		case now.Sub(seen) > presenceTimeout:
			delete(at, u)
		case u != user:
			others = append(others, u)
		}
	}
	slices.Sort(others)
	return others, !was
}

// slipKey parses the slip's key from the path. The slip must have a page.
func (s *Pages) slipKey(r *http.Request) (k slip.Key, err error) {
	if k.Month.UnmarshalText([]byte(r.PathValue("ky"))) != nil || k.Area.UnmarshalText([]byte(r.PathValue("id"))) != nil || k.Month == 0 || k.Area == 0 {
		return k, localui.ErrNotFound
	}
	err = s.View(r.Context(), func(book *register.View) error {
		if a := book.Area(k.Area); a == nil || !s.canOpen(a, k.Month) {
			return localui.ErrNotFound
		}
		return nil
	})
	return k, err
}

// canOpen reports whether an area's slip has a page. That of a future month has none until a device begins it.
func (s *Pages) canOpen(a *population.Area, month population.Period) bool {
	return month <= s.ThisMonth() || month <= s.lastMonth(a)
}

// lastMonth returns the next month if one of the areas has begun its slip, and otherwise the current one.
func (s *Pages) lastMonth(areas ...*population.Area) population.Period {
	next := s.ThisMonth() + 1
	for _, a := range areas {
		if now, _ := s.Slips.Get(slip.Key{Area: a.ID, Month: next}); now.Lines > 0 { // a damaged slip is reported in its month
			return next
		}
	}
	return next - 1
}

// requestedSlip returns the slip that the path names, and its key.
func (s *Pages) requestedSlip(r *http.Request) (k slip.Key, now slip.Slip, err error) {
	if k, err = s.slipKey(r); err == nil {
		now, err = s.Slips.Get(k)
	}
	return k, now, err
}

type slipListBody struct {
	Month    string
	Deadline pagekit.Deadline
	Round    string // URL of the meeting sheets
	Blank    string // URL of the blank slips
	Areas    []slipLine
	Approved localui.Link // the slip that the user has just approved
	Sign     string       // URL of the signing page, once all slips are approved

	Period                 population.Period
	Empty                  []population.ID // areas whose slips can be approved together
	ToRead                 []string        // URLs of the other slips that were handed in
	ApprovedEmpty, Changed int             // the result of approveEmptySlips
}

type slipLine struct {
	localui.Link
	Collaborator string
	State        slipState
	Rows         int
	Reports      int  // open ones
	First        bool // gets the initial focus

	area     population.ID
	handedIn bool
	empty    bool // see isPlainEmpty
}

func (l slipLine) unfinished() bool { return l.State.Class != "good" }

func (l slipLine) toRead() bool { return l.handedIn && !l.empty }

type slipState struct{ Class, Text string }

func stateOf(w localui.Localizer, current slip.Slip) slipState {
	class := map[slip.State]string{slip.HandedIn: "info", slip.Returned: "warn", slip.Approving: "warn", slip.Approved: "good"}[current.State()]
	if current.State() == slip.Draft && len(current.Rows) == 0 {
		return slipState{"off", w.Text("slip.none")}
	}
	if isRecordedDraft(current) {
		return slipState{"off", w.Text("slip.state.recorded", "n", len(current.Taken))}
	}
	if current.State() == slip.Approved && len(current.Rows) == 0 {
		return slipState{class, w.Text("slip.state.empty")}
	}
	return slipState{class, w.Text("slip.state." + string(current.State()))}
}

// isRecordedDraft reports whether the book has a slip's rows, although the area has not reported the month.
func isRecordedDraft(now slip.Slip) bool {
	return now.State() == slip.Draft && len(now.Taken) > 0 && len(now.Unrecorded()) == 0
}

// monthsBack is the number of months whose slips are searched for unfinished work.
const monthsBack = 12

// slipList lists the slips of a month, by default the working month.
func (s *Pages) slipList(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	now := s.ThisMonth()
	var month population.Period
	if ky := r.URL.Query().Get("ky"); ky != "" && month.UnmarshalText([]byte(ky)) != nil {
		return localui.ErrNotFound
	}
	var b slipListBody
	err := s.View(r.Context(), func(book *register.View) error {
		last := s.lastMonth(book.Areas()...)
		if month > last {
			return localui.ErrNotFound
		}
		working := min(s.WorkingMonth(book).Month, now)
		month = cmp.Or(month, working)
		at := pagekit.SlipPath + "/" + month.String()
		b = slipListBody{Period: month, Month: v.Period(month), Deadline: s.DeadlineOf(book, month), Round: at + "/giao-ban", Blank: at + "/in"}
		v.OfferPeriods(localui.PeriodChoice{
			Path:  pagekit.SlipPath,
			Kinds: localui.Months,
			Shown: report.Months{From: month, To: month},
			First: min(report.YearOf(now-12).From, working), // last year, or an older month that is still open
			Last:  last,
		})
		b.Areas, b.Approved = s.slipLines(v.Localizer, book, month), s.justApproved(r, v.Localizer, book, month)
		return nil
	})
	if err != nil {
		return err
	}
	b.ApprovedEmpty, _ = strconv.Atoi(r.URL.Query().Get(emptyParam)) // 0 if absent
	b.Changed, _ = strconv.Atoi(r.URL.Query().Get(changedParam))
	for _, l := range b.Areas {
		if l.empty {
			b.Empty = append(b.Empty, l.area)
		} else if l.toRead() {
			b.ToRead = append(b.ToRead, l.Href)
		}
	}
	if i := slices.IndexFunc(b.Areas, slipLine.unfinished); i >= 0 {
		b.Areas[i].First = len(b.Empty)+len(b.ToRead)+b.Changed == 0 // the focus would scroll the buttons out of view
	} else if month < now && !b.Deadline.Due.IsZero() {
		b.Sign = pagekit.SignURL(report.Months{From: month, To: month})
	}
	return s.Show(w, v, http.StatusOK, "slips", v.Text("slip.title"), b)
}

// slipLines returns a line for each area that has or owes a slip for the month.
func (s *Pages) slipLines(w localui.Localizer, book *register.View, month population.Period) (lines []slipLine) {
	for _, a := range book.Areas() {
		k := slip.Key{Area: a.ID, Month: month}
		current, err := s.Slips.Get(k)
		unneeded := err == nil && len(current.Rows) == 0 && !expectsSlip(book, k)
		if unneeded || !s.canOpen(a, month) {
			continue
		}
		l := slipLine{
			Link:  localui.Link{Href: pagekit.SlipURL(k), Label: pagekit.AreaNameOn(w, book, a.ID, month.Last())},
			Rows:  len(current.Rows),
			State: stateOf(w, current),
		}
		if err != nil {
			s.Log.Error("localui: cannot read a slip", "error", err)
			l.State = slipState{"bad", w.Text("slip.unreadable")}
		}
		l.area = a.ID
		l.handedIn = current.State() == slip.HandedIn
		l.empty = err == nil && s.isPlainEmpty(w, book, current)
		l.Reports = len(openReports(book, current))
		if text := s.awaitedWriters(w, book, current); text != "" {
			l.State = slipState{"warn", l.State.Text + " · " + text}
		}
		l.Collaborator = pagekit.CollaboratorName(book, a.ID, month.Last())
		lines = append(lines, l)
	}
	return lines
}

// SlipTodos returns the home page's to-do lines for recent slips that await approval or were returned, and for open reports.
func (s *Pages) SlipTodos(v *localui.Visit, book *register.View) (lines []pagekit.Todo, err error) {
	if s.Slips == nil {
		return nil, nil
	}
	this := s.ThisMonth()
	keys := s.recentUnapproved(book)
	count := func(key string, states ...slip.State) {
		first, n := this, 0
		for _, k := range keys {
			if now, err := s.Slips.Get(k); err == nil && slices.Contains(states, now.State()) {
				first, n = min(first, k.Month), n+1
			}
		}
		if n > 0 {
			lines = append(lines, pagekit.Todo{Text: v.Text(key, "n", strconv.Itoa(n)), Href: pagekit.SlipPath + "?ky=" + first.String()})
		}
	}
	count("slip.todo", slip.HandedIn, slip.Approving)
	count("slip.todo_returned", slip.Returned)
	return append(lines, s.reportTodos(v, book)...), nil
}

// expectsSlip reports whether the area was open at the end of the month, whatever it is now.
func expectsSlip(book *register.View, k slip.Key) bool {
	return !book.Territory().Area(k.Area, k.Month.Last()).Closed
}
