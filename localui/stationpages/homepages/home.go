package homepages

import (
	"net/http"
	"slices"
	"sync"

	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagekit"
)

type homeBody struct {
	Period   string
	Href     string // URL of the month's report
	Tiles    []tile
	Balance  []reports.BalanceLine
	Homes    int
	Waiting  uint64
	Recent   []pagekit.EntryLine
	Quick    []localui.Link
	NoArea   bool
	Empty    bool
	CanWrite bool
	Today    string
	Last     string // last closed month
	CanTry   bool   // there is a practice commune to enter
	Alerts   alerts
	Notices  []noticeView
	Warnings []adminpages.WarningLine
	Backups  *adminpages.BackupView
	Tasks    []*taskList // the steps to go live, then those of the month
	Todo     []pagekit.Todo
	Lessons  []lessonLine // in the practice commune
	Learned  string       // progress of the lessons
	Import   string       // URL of the import page; "" if imports are disabled
}

type tile struct {
	Label string
	N     int
	Href  string
}

// reportCache holds the last computed report until the book changes.
type reportCache struct {
	mu   sync.Mutex
	at   journal.Seq
	from population.Period
	rep  *report.Report
}

func (c *reportCache) get(book *register.View, p population.Period) (*report.Report, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rep != nil && c.at == book.Applied() && c.from == p {
		return c.rep, nil
	}
	rep, err := report.Compute(book, report.Options{From: p, Layout: report.Overview})
	if err != nil {
		return nil, err
	}
	c.at, c.from, c.rep = book.Applied(), p, rep
	return rep, nil
}

// tileNames maps the formulas of report rows to the locale keys of the home page's tiles.
var tileNames = map[string]string{"births": "kind.birth", "deaths": "kind.death", "arrivals": "kind.arrival",
	"departures": "kind.departure", "married": "tile.married", "divorced": "tile.divorced"}

// quickForms lists the forms on the home page, the most frequent first.
var quickForms = []string{"sinh", "chet", "chuyen-den", "chuyen-di", "ket-hon", "doi-thong-tin", "ho-den"}

func (s *Pages) home(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	st := s.Status()
	if v.User.Role == population.RoleTechnician {
		return localui.Redirect(w, r, "/trang-thai")
	}
	b := homeBody{Waiting: st.Unsent(), CanWrite: pagekit.MayWrite(v.User), CanTry: s.HasPractice && !s.InPractice, Today: v.Date(st.Today)}
	if v.User.Role == population.RoleCollaborator {
		return s.Show(w, v, http.StatusOK, "home", v.Text("home.title"), b)
	}
	b.Alerts, b.Notices = s.alerts(r, v), s.notices(v.Localizer)
	b.Warnings = adminpages.LocalizeWarnings(v.Localizer, s.AdminPages.Maintenance)
	if s.AdminPages.Maintenance.Backups != nil {
		b.Backups = adminpages.NewBackupView(v.Localizer, s.AdminPages.Maintenance, st.Now)
	}
	var current map[string]bool
	if b.CanWrite {
		current = s.CheckPages.FreshCounts(r.Context())
	}
	err := s.View(r.Context(), func(book *register.View) error {
		p, rep, err := s.monthShown(book, population.PeriodOf(st.Today))
		if err != nil {
			return err
		}
		b.Period, b.Href = v.Period(p), "/thang?ky="+p.String()
		b.Homes = rep.Households
		b.Balance = reports.BalanceLines(v.Localizer, rep, b.Href)
		for _, row := range rep.Rows {
			if key, ok := tileNames[row.Formula]; ok {
				b.Tiles = append(b.Tiles, tile{v.Text(key), row.Value, b.Href + "&mau=" + report.Overview + "&so=" + row.Code + "#nguoi"})
			}
		}
		if s.InPractice && b.CanWrite {
			var done int
			b.Lessons, done = s.lessonsDone(book)
			b.Learned = lessonsTitle(v.Localizer, b.Lessons, done)
		}
		b.NoArea = len(book.Areas()) == 0
		if s.ImportPages.Enabled() {
			b.Import = localui.ImportPath
		}
		b.Empty = true // check the households, because with a wrong clock the report may predate them all
		if err := book.Households(func(*population.Household) bool { b.Empty = false; return false }); err != nil {
			return err
		}
		if last := book.LastClosed(); last != 0 {
			b.Last = v.Period(last)
		}
		b.Recent = s.recent(book, v, 8)
		if !b.CanWrite {
			return nil
		}
		return s.fillTasks(&b, v, book, current)
	})
	if err != nil {
		return err
	}
	for _, slug := range quickForms {
		b.Quick = append(b.Quick, localui.Link{Href: "/ghi/" + slug, Label: v.Text(s.Forms[slug].Label)})
	}
	return s.Show(w, v, http.StatusOK, "home", v.Text("home.title"), b)
}

// fillTasks sets the home page's checklists and to-do lines. It highlights at most one step as the
// next, and none in the practice register, where the next lesson is highlighted.
func (s *Pages) fillTasks(b *homeBody, v *localui.Visit, book *register.View, current map[string]bool) (err error) {
	if b.Todo, err = s.todo(v, book); err != nil {
		return err
	}
	var list *taskList
	if book.LastClosed() == 0 && !s.InPractice {
		if list, b.Todo, err = s.goLive(v.Localizer, book, b.Empty, b.Todo, current); err != nil {
			return err
		}
		b.Tasks = append(b.Tasks, list)
	}
	if !b.Empty {
		if list, err = s.monthTasks(v, book, current); err != nil {
			return err
		}
		b.Tasks = append(b.Tasks, list)
	}
	for _, list := range b.Tasks {
		if s.InPractice || list.markNext() {
			break
		}
	}
	return nil
}

// monthShown returns the month for the home page and its report: the current month or, while
// that has no events, the previous one. A month's slips arrive after it ends.
func (s *Pages) monthShown(book *register.View, now population.Period) (population.Period, *report.Report, error) {
	rep, err := s.month.get(book, now)
	if err != nil || hasEvents(rep) {
		return now, rep, err
	}
	before := now.Prev()
	if last, err := s.monthBefore.get(book, before); err != nil || hasEvents(last) {
		return before, last, err
	}
	return now, rep, nil
}

func hasEvents(rep *report.Report) bool {
	return slices.ContainsFunc(rep.Rows, func(r report.Row) bool { return tileNames[r.Formula] != "" && r.Value > 0 })
}

// recent returns the n newest entries about persons and households.
func (s *Pages) recent(book *register.View, v *localui.Visit, n int) []pagekit.EntryLine {
	var out []pagekit.EntryLine
	for seq := uint64(book.Applied()); seq > 0 && len(out) < n && seq+200 > uint64(book.Applied()); seq-- {
		if len(out) > 0 && slices.Contains(book.CommandSeqs(out[len(out)-1].Seq), seq) {
			continue // one line per command
		}
		e, live := book.Entry(seq)
		if _, yes := pagekit.IsSensitive(book, seq); yes {
			continue
		}
		if e == nil || !live || len(population.Subjects(e)) == 0 && pagekit.HouseholdOf(e) == 0 || review.IsReviewEntry(book, population.LiveEntry{Seq: seq, Entry: e}) {
			continue
		}
		if l, err := pagekit.DescribeCommand(v.Localizer, book, seq); err == nil {
			out = append(out, l)
		}
	}
	return out
}

// todo returns the to-do lines of the home page, in order. Their functions run on every page load, so
// each must return in milliseconds, from cached counts, and must name no person.
func (s *Pages) todo(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	return pagekit.CollectTodos(v, book,
		s.AdminPages.DamageTodos, s.AdminPages.FinalizeTodos, s.AdminPages.ClockTodos, s.AdminPages.CaseTodos,
		s.ReportPages.CircularTodos, s.ImportPages.ImportTodos, s.CheckPages.ReviewTodos, s.CheckPages.SampleTodos,
		s.SlipPages.SlipTodos, s.SlipPages.AlteredAppTodos, s.SlipPages.PhoneTodos,
		s.ReportPages.OpeningTodos, s.CheckPages.VisitorTodos, s.ReportPages.FigureTodos,
		s.CheckPages.UnnamedTodos, s.CheckPages.OverdueTodos, s.CheckPages.OverwrittenTodos, s.CheckPages.DuplicateTodos, s.CheckPages.KinTodos,
		s.MovePages.UnmatchedTodos, s.ImportPages.MissingValueTodos)
}
