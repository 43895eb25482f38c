package homepages

import (
	"net/http"
	"slices"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagekit"
)

// taskList is a numbered list of steps on the home page.
type taskList struct {
	Title  string
	Due    pagekit.Deadline // zero unless the list is about an unsigned report
	Note   *pagekit.Todo    // a warning
	Steps  []taskStep
	Phones bool           // link to the page that receives the phones' slips, which is two clicks away in the menu
	Signed *report.Report // the last month, whose main figures are shown; may be nil

	received *pagekit.Todo // that the province has the last month; may be nil
}

type taskStep struct {
	Name     string // its label is "step.NAME", its button "step.NAME.go"
	Href     string
	State    string
	Details  []pagekit.Todo
	Optional bool   // never the next step
	Next     bool   // has the page's main button
	Mark     string // the state that the user can set manually, or ""
}

func doneIf(done bool) string {
	if done {
		return pagekit.StepDone
	}
	return pagekit.StepOpen
}

// markNext highlights the checklist's first required step that is not done, and reports whether there is one.
func (l *taskList) markNext() bool {
	i := slices.IndexFunc(l.Steps, func(s taskStep) bool { return s.State == pagekit.StepOpen && !s.Optional })
	if i >= 0 {
		l.Steps[i].Next = true
	}
	return i >= 0
}

// stepsPath is the URL path for marking a checklist step whose state cannot be derived from the book.
const stepsPath = "/viec"

// goLive returns a new station's checklist, shown until the first month is signed. It moves the to-do
// lines that belong to an unfinished step into that step, and returns the others. current says, for each
// step that depends on a count, whether the count is up to date.
func (s *Pages) goLive(w localui.Localizer, book *register.View, empty bool, todo []pagekit.Todo, current map[string]bool) (*taskList, []pagekit.Todo) {
	staff := book.Territory().CountStaff(s.Today(), territory.Now, func(population.ID) bool { return true })
	marks := book.Settings(book.NewestSeq())
	list := &taskList{Title: w.Text("steps.go_live")}
	add := func(name string, done bool, hrefs ...string) *taskStep {
		step := taskStep{Name: name, Href: hrefs[0], State: pagekit.StepOpen}
		if mark := pagekit.StepMarks[name]; mark != "" && marks[pagekit.StepSetting+name] == mark {
			step.State = mark
		}
		belongs := func(l pagekit.Todo) bool { return slices.Contains(hrefs, l.Href) }
		idle := !empty && !slices.ContainsFunc(todo, belongs) // the step has no to-do lines left
		fresh, counted := current[name]
		counting := counted && !fresh
		switch {
		case done && idle && !counting:
			step.State = pagekit.StepDone
		case step.State != pagekit.StepOpen: // the user has marked it
		case idle && counting:
			step.State = pagekit.StepChecking
		default:
			for _, l := range todo {
				if belongs(l) {
					step.Details, step.Href = append(step.Details, l), l.Href
				}
			}
			todo = slices.DeleteFunc(todo, belongs)
			if !empty && s.CanRecord(population.KindSettingChanged) {
				step.Mark = pagekit.StepMarks[name]
			}
		}
		list.Steps = append(list.Steps, step)
		return &list.Steps[len(list.Steps)-1]
	}
	if s.ImportPages.Enabled() {
		add("import", true, localui.ImportPath)
		add("health", true, pagekit.MethodListsPath).Href = localui.ImportPath
	} else if len(book.Areas()) == 0 {
		add("areas", true, "/ghi/dia-ban")
	} else {
		add("households", true, "/ghi/mo-ho")
	}
	step := add("opening", true, pagekit.OpeningPath, pagekit.TotalsPath)
	if !empty {
		step.Details = append(step.Details, pagekit.Todo{Text: w.Text("step.opening.date", "date", book.Opening().Date.Vi()), Href: pagekit.OpeningPath})
	}
	add("collaborators", staff.Complete && staff.Collaborators > 0, pagekit.CollaboratorsPath)
	add("duplicates", true, "/nguoi-trung")
	add("kin", true, pagekit.KinPath).Optional = true
	add("visitors", true, pagekit.VisitorsPath)
	add("sheets", false, pagekit.PrintPath)
	return list, todo
}

func (s *Pages) stepPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	name := r.PostForm.Get("buoc")
	if pagekit.StepMarks[name] == "" {
		return localui.ErrBadInput
	}
	if err := s.RequireDataLevel(population.KindSettingChanged); err != nil {
		return err
	}
	if err := s.SetSetting(r.Context(), v.User.Number, pagekit.StepSetting+name, pagekit.StepMarks[name]); err != nil {
		return err
	}
	return localui.Redirect(w, r, "/")
}

// newMonthList returns the working month's checklist without steps.
func (s *Pages) newMonthList(w localui.Localizer, book *register.View) *taskList {
	due, key := s.WorkingMonth(book), "todo.close"
	if due.Month >= s.ThisMonth() {
		key = "steps.month"
	}
	return &taskList{Title: w.Text(key, "period", w.Period(due.Month)), Due: due}
}

// monthTasks returns the checklist for the next monthly report to sign or, until that month ends, for
// the signed report that the province has not yet received.
func (s *Pages) monthTasks(v *localui.Visit, book *register.View, current map[string]bool, editions report.Editions) (*taskList, error) {
	list := s.newMonthList(v.Localizer, book)
	now, last, month := s.ThisMonth(), book.LastClosed(), list.Due.Month
	if last != 0 {
		signed := report.Months{From: last, To: last}
		st := s.Status()
		seq := st.Head
		if k := report.SignedReport(book, signed.Form(), signed); k != nil {
			seq = k.Seq
			// The report's own page explains an error, or a month that began before the book.
			if r, err := report.FromSigned(book, k); err == nil && r.Opened.IsZero() && len(editions.Due) == 0 {
				list.Signed = r
			}
		}
		unsent := v.Text("steps.unsent", "period", v.Period(last))
		if st.Acked+st.AtDistrict() >= seq {
			unsent = v.Text("steps.at_district", "period", v.Period(last))
		}
		switch {
		case st.Acked >= seq:
			list.received = &pagekit.Todo{Text: v.Text("steps.received", "period", v.Period(last)), Href: pagekit.ReportURL(signed, "")}
		case month < now:
			list.Note = &pagekit.Todo{Text: unsent, Href: "/trang-thai"}
		default:
			list.Title, list.Due = unsent, pagekit.Deadline{}
			list.Steps = []taskStep{
				{Name: "slips", Href: s.slipsHref(last), State: pagekit.StepDone},
				{Name: "checks", Href: pagekit.ReportURL(signed, ""), State: pagekit.StepDone},
				{Name: "sign", Href: pagekit.ReportURL(signed, ""), State: pagekit.StepDone},
				{Name: "send", Href: "/trang-thai", State: pagekit.StepOpen, Details: []pagekit.Todo{{Text: adminpages.ConnectionText(v.Localizer, st)}}},
			}
			return list, nil
		}
	}
	slips, err := s.slipsStep(v.Localizer, book, month)
	if err != nil {
		return nil, err
	}
	checks := taskStep{Name: "checks", Href: pagekit.SignURL(report.Months{From: month, To: month}), State: pagekit.StepOpen}
	sign := taskStep{Name: "sign", Href: checks.Href, State: pagekit.StepOpen}
	// These lines can make a month's report wrong and need no scan of the book.
	doubts, err := pagekit.CollectTodos(v, book, s.IncompleteTodos, s.ImportPages.ImportTodos, s.CheckPages.ReviewTodos, s.CheckPages.UnnamedTodos,
		s.CheckPages.DuplicateTodos, s.ImportPages.MissingValueTodos, s.CheckPages.VisitorTodos, s.listTodos,
		s.AdminPages.LossTodos, s.AdminPages.ClockTodos, s.ReportPages.DoubleCountTodos, s.SlipPages.PhoneTodos)
	if err != nil {
		return nil, err
	}
	var pending []pagekit.Todo
	if slips.State == pagekit.StepDone { // a row may arrive after its slip's approval
		if pending, err = s.SlipPages.PendingRowTodos(v, book, report.Months{From: month, To: month}); err != nil {
			return nil, err
		}
	}

	// Home gives no number of doubts: the signing page scans the book, and so may list more.
	hasDoubts := len(doubts) > 0 || len(pending) > 0 || len(editions.Due) > 0
	switch {
	case hasDoubts:
		checks.Details = []pagekit.Todo{{Text: v.Text("steps.doubts")}}
		if len(pending) > 0 { // the signing page lists them all, but only once the month is over
			checks.Details = append(checks.Details, pending[0])
		}
	case slips.State != pagekit.StepDone:
	case current["duplicates"] && current["visitors"] && editions.Known:
		checks.State = pagekit.StepDone
	default:
		checks.State = pagekit.StepChecking
	}
	if month >= now {
		checks.Href = "/thang?ky=" + month.String()
		sign.Href, sign.Optional = checks.Href, true
		sign.Details = []pagekit.Todo{{Text: v.Text("steps.sign_from", "date", month.Next().First().Vi())}}
	}
	list.Phones = s.MayOpen(v, pagekit.PhonesPath)
	list.Steps = []taskStep{slips, checks, sign, {Name: "send", Href: "/trang-thai", State: pagekit.StepOpen, Optional: true}}
	return list, nil
}

func (s *Pages) slipsHref(month population.Period) string {
	if s.SlipPages.Slips == nil {
		return "/ghi"
	}
	return pagekit.SlipPath + "?ky=" + month.String()
}

// slipsStep is done when the slip of every open area is approved. In a commune that has never used slips,
// nothing shows that a month is complete. The step then stays open, but is optional once the month is over and has events.
func (s *Pages) slipsStep(w localui.Localizer, book *register.View, month population.Period) (taskStep, error) {
	step := taskStep{Name: "slips", Href: s.slipsHref(month), State: pagekit.StepOpen}
	unused := true
	var err error
	if s.SlipPages.Slips != nil {
		if unused, err = s.SlipPages.Slips.IsEmpty(); err != nil {
			return step, err
		}
	}
	if unused {
		if month >= s.ThisMonth() {
			return step, nil
		}
		err = book.EntriesOfPeriod(month, func(population.LiveEntry) bool {
			step.Optional, step.Details = true, []pagekit.Todo{{Text: w.Text("steps.no_slips")}}
			return false
		}, population.KindBirth, population.KindDeath, population.KindArrival, population.KindDeparture)
		return step, err
	}
	areas, approved := 0, 0
	for _, a := range book.Areas() {
		if a.Closed {
			continue
		}
		areas++
		// The slip's own page reports a file that cannot be read.
		if now, err := s.SlipPages.Slips.Get(slip.Key{Area: a.ID, Month: month}); err == nil && now.IsReported() {
			approved++
		}
	}
	step.State = doneIf(approved == areas)
	step.Details = []pagekit.Todo{{Text: w.Text("steps.approved", "n", approved, "all", areas)}}
	return step, nil
}
