package homepages

import (
	"cmp"
	"net/http"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/localui"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/reportpages"
)

type homeBody struct {
	Quick    []localui.Link
	NoArea   bool
	Empty    bool
	CanRead  bool // the whole book
	CanWrite bool
	Today    string
	CanTry   bool // there is a practice commune to enter
	Alerts   alerts
	Notices  []noticeView
	Urgent   []localui.CheckLine // above the page
	Problems []localui.CheckLine // the other checks that are not good
	Backups  *adminpages.BackupView
	Drives   []adminpages.DriveOffer
	Tasks    []*taskList   // the steps to go live, and those of the reports
	Receipt  *pagekit.Todo // what the province has received of the reports signed last
	Todo     []pagekit.Todo
	MoreTodo []pagekit.Todo // shown on request
	Lessons  []lessonLine   // in the practice commune
	Learned  string         // progress of the lessons
	Import   string         // URL of the import page; "" if imports are disabled
}

// quickForms lists the forms on the home page, the most frequent first.
var quickForms = []string{"sinh", "chet", "chuyen-den", "chuyen-di", "ket-hon", "doi-thong-tin", "ho-den"}

func (s *Pages) home(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	st := s.Status()
	if v.User.Role == population.RoleTechnician {
		return localui.Redirect(w, r, "/trang-thai")
	}
	b := homeBody{CanWrite: pagekit.MayWrite(v.User), CanTry: s.HasPractice && !s.InPractice, Today: v.Date(st.Today)}
	if v.User.Role == population.RoleCollaborator {
		return s.Show(w, v, http.StatusOK, "home", v.Text("home.title"), b)
	}
	b.CanRead, b.Alerts = true, s.alerts(r, v)
	for _, l := range s.AdminPages.CheckLines(v, s.AdminPages.Checks().Problems()) {
		if l.Class == "bad" {
			b.Urgent = append(b.Urgent, l)
		} else {
			b.Problems = append(b.Problems, l)
		}
	}
	if s.AdminPages.Maintenance.Backups != nil && !s.Practice { // the demo makes no backups
		b.Backups = adminpages.NewBackupView(v.Localizer, s.AdminPages.Maintenance.Backups, st.Now)
	}
	b.Drives = s.AdminPages.FirstDriveOffers(r, v)
	var current map[string]bool
	if b.CanWrite {
		current = s.CheckPages.FreshCounts(r.Context())
	}
	err := s.View(r.Context(), func(book *register.View) error {
		if s.InPractice && b.CanWrite {
			var done int
			b.Lessons, done = s.lessonsDone(book)
			b.Learned = lessonsTitle(v.Localizer, b.Lessons, done)
		}
		b.Notices = s.notices(v.Localizer, book)
		b.NoArea = len(book.Areas()) == 0
		if s.ImportPages.Enabled() {
			b.Import = localui.ImportPath
		}
		b.Empty = true
		if err := book.Households(func(*population.Household) bool { b.Empty = false; return false }); err != nil {
			return err
		}
		duties := s.ReportPages.Duties(book)
		b.Todo, b.Receipt = s.ReportPages.DutyTodos(v.Localizer, book, duties), s.ReportPages.Receipt(v.Localizer, book, duties)
		if !b.CanWrite {
			b.Todo, b.MoreTodo = splitTodo(b.Todo)
			if !b.Empty {
				b.Tasks = []*taskList{s.newMonthList(v.Localizer, book)}
			}
			return nil
		}
		return s.fillTasks(&b, v, book, current, duties)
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
func (s *Pages) fillTasks(b *homeBody, v *localui.Visit, book *register.View, current map[string]bool, duties reportpages.Duties) error {
	current["health"] = facts.Ready(book) // before the to-do lines, which lack that step's until then
	todo, err := s.todo(v, book)
	if err != nil {
		return err
	}
	b.Todo = append(b.Todo, todo...)
	var list *taskList
	if book.LastClosed() == 0 && !s.InPractice {
		list, b.Todo = s.goLive(v.Localizer, book, b.Empty, b.Todo, current)
		b.Tasks = append(b.Tasks, list)
	}
	if !b.Empty {
		if list, err = s.monthTasks(v, book, current, duties.Editions); err != nil {
			return err
		}
		b.Tasks = append(b.Tasks, list)
		b.Receipt = cmp.Or(b.Receipt, list.received)
	}
	if book.LastClosed() != 0 && !s.InPractice { // otherwise the page has no column left
		if err := s.addReportTasks(b, v, book, duties); err != nil {
			return err
		}
	}
	b.Todo, b.MoreTodo = splitTodo(b.Todo)
	for _, list := range b.Tasks {
		if s.InPractice || list.markNext() {
			break
		}
	}
	return nil
}

// todoLines is the number of to-do lines that fit on a 1366×768 screen.
const todoLines = 5

// splitTodo returns the lines to show at once, and the others. Warnings come first and are all shown.
func splitTodo(all []pagekit.Todo) (shown, more []pagekit.Todo) {
	for _, l := range all {
		if l.Warn {
			shown = append(shown, l)
		} else {
			more = append(more, l)
		}
	}
	n := min(max(todoLines-len(shown), 0), len(more))
	return append(shown, more[:n]...), more[n:]
}

// todo returns the to-do lines of the home page, in order. Their functions run on every page load, so
// each must return in milliseconds, from cached counts, and must name no person.
func (s *Pages) todo(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	return pagekit.CollectTodos(v, book,
		s.AdminPages.FinalizeTodos, s.AdminPages.ClockTodos, s.AdminPages.DriveTodos, s.AdminPages.CaseTodos,
		s.ReportPages.DoubleCountTodos, s.ReportPages.CircularTodos, s.ImportPages.ImportTodos, s.CheckPages.ReviewTodos, s.CheckPages.SampleTodos,
		s.SlipPages.SlipTodos, s.SlipPages.AlteredAppTodos, s.SlipPages.PhoneTodos, s.RoundPages.Todos,
		s.ReportPages.OpeningTodos, s.ReportPages.MethodListTodos, s.CheckPages.VisitorTodos, s.CheckPages.CoupleTodos, s.ReportPages.FigureTodos, s.listTodos,
		s.CheckPages.UnnamedTodos, s.CheckPages.OverdueTodos, s.CheckPages.OverwrittenTodos, s.CheckPages.DuplicateTodos, s.CheckPages.KinTodos,
		s.MovePages.UnmatchedTodos, s.ImportPages.MissingValueTodos, s.AdminPages.PasswordTodos, s.AdminPages.SheetTodos, s.successionTodos)
}
