package stationpages

import (
	"context"
	"net/http"
	"slices"
	"time"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// taskList is a numbered list of steps on the home page.
type taskList struct {
	Title string
	Note  *todoLine
	Steps []taskStep
}

// The states of a step. Each has a label "step.is.STATE".
const (
	stepOpen     = "open"
	stepDone     = "done"
	stepSkipped  = "skipped"
	stepChecking = "checking" // its count is being computed in the background
)

type taskStep struct {
	Name     string // its label is "step.NAME", its button "step.NAME.go"
	Href     string
	State    string
	Details  []todoLine
	Optional bool   // never the next step
	Next     bool   // has the page's main button
	Mark     string // the state that the user can set by hand; "" none
}

func doneIf(done bool) string {
	if done {
		return stepDone
	}
	return stepOpen
}

// markNext gives the main button to the first open step, and reports whether there is one.
func (l *taskList) markNext() bool {
	i := slices.IndexFunc(l.Steps, func(s taskStep) bool { return s.State == stepOpen && !s.Optional })
	if i >= 0 {
		l.Steps[i].Next = true
	}
	return i >= 0
}

// stepsAt takes the user's mark on a step whose state the book cannot tell.
const stepsAt = "/viec"

// stepSetting is the prefix of the settings that hold those marks.
const stepSetting = "step."

// stepMarks are the steps that can be marked, and the state that the mark gives them.
var stepMarks = map[string]string{"health": stepSkipped, "opening": stepSkipped, "collaborators": stepSkipped,
	"duplicates": stepSkipped, "visitors": stepSkipped, "sheets": stepDone}

// countTimeout bounds how long the home page waits for counts over the whole book.
const countTimeout = 150 * time.Millisecond

// currentCounts reports, by step, whether its cached count describes the book. It must be
// called before the counts are read.
func (s *station) currentCounts(ctx context.Context) map[string]bool {
	ctx, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()
	head := s.o.Status().Head
	return map[string]bool{"visitors": s.visitors.current(ctx, head), "kin": s.kinOpen.current(ctx, head), "duplicates": s.doubles.current(ctx, head)}
}

// goLive returns the steps before the first signed month. It moves the to-do lines that belong
// to an open step into that step, and returns the others.
func (s *station) goLive(w localui.Words, book *register.View, empty bool, todo []todoLine, current map[string]bool) (*taskList, []todoLine, error) {
	health := false
	if err := book.Healths(func(*population.HealthState) bool { health = true; return false }); err != nil {
		return nil, nil, err
	}
	staff := book.Territory().Staff(s.today(), territory.Now, func(population.ID) bool { return true })
	marks := book.Settings(book.Newest())
	list := &taskList{Title: w.Text("steps.go_live")}
	add := func(name string, done bool, hrefs ...string) *taskStep {
		step := taskStep{Name: name, Href: hrefs[0], State: stepOpen}
		if mark := stepMarks[name]; mark != "" && marks[stepSetting+name] == mark {
			step.State = mark
		}
		belongs := func(l todoLine) bool { return slices.Contains(hrefs, l.Href) }
		waiting := slices.ContainsFunc(todo, belongs)
		known, counted := current[name]
		switch {
		case done && !empty && !waiting && (known || !counted):
			step.State = stepDone
		case step.State != stepOpen:
		case counted && !known && !empty && !waiting:
			step.State = stepChecking
		default:
			for _, l := range todo {
				if belongs(l) {
					step.Details, step.Href = append(step.Details, l), l.Href
				}
			}
			todo = slices.DeleteFunc(todo, belongs)
			if !empty && s.writes(population.KindSettingChanged) {
				step.Mark = stepMarks[name]
			}
		}
		list.Steps = append(list.Steps, step)
		return &list.Steps[len(list.Steps)-1]
	}
	if s.imports != nil {
		add("import", true, localui.ImportAt)
		add("health", health, localui.ImportAt)
	} else if len(book.Areas()) == 0 {
		add("areas", true, "/ghi/dia-ban")
	} else {
		add("households", true, "/ghi/mo-ho")
	}
	if step := add("opening", true, openingAt, totalsAt); !empty {
		step.Details = append(step.Details, todoLine{Text: w.Text("step.opening.date", "date", book.Opening().Date.Vi()), Href: openingAt})
	}
	add("collaborators", staff.Known && staff.Collaborators > 0, collaboratorsAt)
	add("duplicates", true, "/nguoi-trung")
	add("kin", true, kinAt).Optional = true
	add("visitors", true, visitorsAt)
	add("sheets", false, printAt)
	return list, todo, nil
}

// stepPost marks a step as skipped or done.
func (s *station) stepPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	name := r.PostForm.Get("buoc")
	if stepMarks[name] == "" {
		return localui.ErrBadInput
	}
	if err := s.requireLevel(population.KindSettingChanged); err != nil {
		return err
	}
	if err := s.setSetting(r.Context(), v.User.Number, stepSetting+name, stepMarks[name]); err != nil {
		return err
	}
	http.Redirect(w, r, "/", http.StatusSeeOther)
	return nil
}

// sheetsPrinted completes the last step to go live.
func (s *station) sheetsPrinted(ctx context.Context, user uint32) {
	var live bool
	err := s.view(ctx, func(book *register.View) error { live = book.LastClosed() != 0; return nil })
	if err == nil && !live && s.writes(population.KindSettingChanged) {
		err = s.setSetting(ctx, user, stepSetting+"sheets", stepDone)
	}
	if err != nil {
		s.Log.Warn("localui: recording that the sheets were printed", "error", err)
	}
}

// setSetting records a setting unless it has that value already.
func (s *station) setSetting(ctx context.Context, user uint32, name, value string) error {
	var same bool
	err := s.view(ctx, func(book *register.View) error { same = book.Settings(book.Newest())[name] == value; return nil })
	if err != nil || same {
		return err
	}
	a, err := s.o.Registrar.Record(ctx, user, registrar.Command{Entries: []population.Entry{population.Tidy(population.SettingChanged{Name: name, Value: value})}})
	if err == nil && a.Status != registrar.StatusRecorded {
		return localui.ErrBadInput
	}
	return err
}

// monthChecks are the to-do lines that can make a month's report wrong and need no scan of the book.
var monthChecks = []func(s *station, v *localui.Visit, book *register.View) ([]todoLine, error){
	importUnderWay, reviewUnderWay, unnamedChildren, likelyDoubles, leftOut, visitorsWaiting,
}

// monthTasks returns the steps of the month to work on: the next one to sign or, until that
// is over, the signed one that the province has yet to receive.
func (s *station) monthTasks(v *localui.Visit, book *register.View, current map[string]bool) (*taskList, error) {
	now, last := s.current(), book.LastClosed()
	month := max(last.Next(), book.Opening().Period)
	if last == 0 {
		month = max(now.Prev(), book.Opening().Period)
	}
	list := &taskList{}
	if last != 0 {
		signed := report.Months{From: last, To: last}
		st := s.o.Status()
		seq := st.Head
		if k := report.SignedReport(book, signed.Form(), signed); k != nil {
			seq = k.Seq
		}
		switch {
		case st.Acked >= seq:
			list.Note = &todoLine{Text: v.Text("steps.received", "period", v.Period(last)), Href: monthsHref(signed, "")}
		case month < now:
			list.Note = &todoLine{Text: v.Text("steps.unsent", "period", v.Period(last)), Href: "/trang-thai", Warn: true}
		default:
			list.Title = v.Text("steps.unsent", "period", v.Period(last))
			list.Steps = []taskStep{
				{Name: "slips", Href: s.slipsHref(last), State: stepDone},
				{Name: "checks", Href: monthsHref(signed, ""), State: stepDone},
				{Name: "sign", Href: monthsHref(signed, ""), State: stepDone},
				{Name: "send", Href: "/trang-thai", State: stepOpen, Details: []todoLine{{Text: lineText(v.Words, st)}}},
			}
			return list, nil
		}
	}
	slips, err := s.slipsStep(v.Words, book, month)
	if err != nil {
		return nil, err
	}
	checks := taskStep{Name: "checks", Href: "/thang/khoa?ky=" + month.String(), State: stepOpen}
	sign := taskStep{Name: "sign", Href: checks.Href, State: stepOpen}
	doubts := 0
	for _, part := range monthChecks {
		lines, err := part(s, v, book)
		if err != nil {
			return nil, err
		}
		doubts += len(lines)
	}
	switch {
	case doubts > 0:
		checks.Details = []todoLine{{Text: v.Text("steps.doubts", "n", doubts)}}
	case slips.State != stepDone:
	case current["duplicates"] && current["visitors"]:
		checks.State = stepDone
	default:
		checks.State = stepChecking
	}
	list.Title = v.Text("todo.close", "period", v.Period(month))
	if month >= now {
		list.Title = v.Text("steps.month", "period", v.Period(month))
		checks.Href = "/thang?ky=" + month.String()
		sign.Href, sign.Optional = checks.Href, true
		sign.Details = []todoLine{{Text: v.Text("steps.sign_from", "date", month.Next().First().Vi())}}
	}
	list.Steps = []taskStep{slips, checks, sign, {Name: "send", Href: "/trang-thai", State: stepOpen, Optional: true}}
	return list, nil
}

func (s *station) slipsHref(month population.Period) string {
	if s.o.Slips == nil {
		return "/ghi"
	}
	return slipAt + "?ky=" + month.String()
}

// slipsStep is done when the slip of every open area is approved. For a commune that has
// never used slips it is done when the month is over and has events.
func (s *station) slipsStep(w localui.Words, book *register.View, month population.Period) (taskStep, error) {
	step := taskStep{Name: "slips", Href: s.slipsHref(month), State: stepOpen}
	var keys []slip.Key
	var err error
	if s.o.Slips != nil {
		if keys, err = s.o.Slips.List(); err != nil {
			return step, err
		}
	}
	if len(keys) == 0 {
		if month >= s.current() {
			return step, nil
		}
		err = book.EntriesOfPeriod(month, func(population.Located) bool {
			step.State, step.Details = stepDone, []todoLine{{Text: w.Text("steps.no_slips")}}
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
		if key := (slip.Key{Area: a.ID, Month: month}); slices.Contains(keys, key) {
			// The slip's own page reports a file that cannot be read.
			if now, err := s.o.Slips.Get(key); err == nil && now.State() == slip.Approved {
				approved++
			}
		}
	}
	step.State = doneIf(approved == areas)
	step.Details = []todoLine{{Text: w.Text("steps.approved", "n", approved, "all", areas)}}
	return step, nil
}
