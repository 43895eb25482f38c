package roundpages

import (
	"bytes"
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/questionnaire"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/fieldwork/roundfile"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/roundview"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/pagekit"
)

type roundBody struct {
	*round.Round
	Held                []pagekit.Todo
	Href, Who, Progress string
	States              round.States
	StateNames          []string
	Areas               *localui.ListView
	Legend              *roundview.Legend
	Reworded            []string
	Corrected           bool
	CanWrite, Overdue   bool
	TakesChecks         bool // from clinics' files
	Imports             []roundfile.Imported
	Download            *localui.Download

	Wrong  string
	Undone bool // an import
	Report *roundfile.Report
	Notes  []string                 // on the imported table
	Names  map[population.ID]string // of the subjects of Report's notices
	Search string
	Found  []localui.PersonLine

	Removed  pagekit.UndoEvents // by the undo of an import
	Reviewed bool               // Report is about the file on the review page
}

// IsNewest reports whether Imports[i] is the last of several, which may have one name.
func (b roundBody) IsNewest(i int) bool { return i > 0 && i == len(b.Imports)-1 }

// maxRejections bounds the rejected rows that a page lists.
const maxRejections = 2000

func (s *Pages) roundPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) (err error) {
	b := roundBody{Search: localui.CleanLine(r.URL.Query().Get("q")), Undone: r.URL.Query().Has("da-huy")}
	if pagekit.MayWrite(v.User) {
		if b.Found, _, err = s.SearchPersons(r, v, b.Search, 0, 10, true); err != nil {
			return err
		}
		if b.Removed, err = s.removedChecks(r, v); err != nil {
			return err
		}
	}
	return s.showRound(w, r, v, r.PathValue("round"), b, nil)
}

// showRound shows a round's counts by area, with the outcome of an action.
func (s *Pages) showRound(w http.ResponseWriter, r *http.Request, v *localui.Visit, id string, b roundBody, failure error) (err error) {
	if b.Wrong, err = fault(v.Localizer, failure); err != nil {
		return err
	}
	b.Href = roundURL(id)
	b.CanWrite = pagekit.MayWrite(v.User)
	b.StateNames = round.StateNames[:]
	b.Held = s.heldTodos(v, id)
	err = s.viewRoll(r.Context(), id, func(book *register.View, roll *round.Roll) error {
		b.Round, b.States = roll.Round, roll.States()
		b.Who = roundview.Who(v.Localizer, roll.Definition)
		b.Legend = roundview.NewLegend(v.Localizer, roll.Form)
		b.Reworded = roundview.Reworded(v.Localizer, roll.Definition)
		b.Corrected = r.URL.Query().Has("da-sua")
		b.Held = append(b.Held, conflictTodos(v, roll)...)
		b.Progress = progress(v.Localizer, roll)
		b.Overdue = roll.IsOpen() && s.Today().Days() > roll.Closes.Days()
		mayAnswer := b.CanWrite && roll.IsOpen() && roll.Form.Runs()
		b.Areas = areaList(v.Localizer, book, roll, mayAnswer).View(v.Localizer, b.Href, nil, r.URL.Query(), "")
		if b.Report != nil {
			b.Names = make(map[population.ID]string)
			for _, n := range slices.Concat(b.First(b.Report.Replacing), b.First(b.Report.Reexamined), b.First(b.Report.AfterDeath)) {
				b.Names[n.Subject], _ = roundfile.Describe(book, round.Locate(book, n.Subject))
			}
		}
		if b.CanWrite {
			b.Imports = roundfile.Imports(book, id)
			b.Download = s.rollDownload(v.Localizer, roll)
			b.TakesChecks = roll.CheckYear != 0 && roll.IsOpen() && !s.InPractice
		}
		return nil
	})
	page, status := "round", localui.FormStatus(b.Wrong)
	if round.IsBadCondition(err) {
		why, _ := fault(v.Localizer, err)
		page = "round-failed"
		b.Wrong = cmp.Or(b.Wrong, why)
		err = s.View(r.Context(), func(book *register.View) (err error) {
			b.Round, err = round.Find(book, id)
			return err
		})
	}
	if err != nil {
		return err
	}
	return s.Show(w, v, status, page, b.Title, b)
}

// rollDownload returns the buttons that print and download a round's roll.
func (s *Pages) rollDownload(w localui.Localizer, roll *round.Roll) *localui.Download {
	d := s.DownloadButton(w, "", nil)
	d.Action = roundURL(roll.ID) + "/tai-ve"
	d.Files = []localui.DownloadFile{{Format: "xlsx"}, {Format: "csv", Note: w.Text("rounds.for_odk")}}
	if roll.IsOpen() && roll.Form.Runs() {
		d.Print = roundURL(roll.ID) + "/in"
	}
	return d
}

func areaList(w localui.Localizer, book *register.View, roll *round.Roll, typing bool) *localui.List {
	l := &localui.List{Count: len(roll.Areas), Columns: []localui.Column{{Label: "f.area", Class: "lead"}}}
	for _, name := range round.StateNames {
		l.Columns = append(l.Columns, localui.Column{Label: "rounds.state." + name, Class: "num"})
	}
	if typing {
		l.Columns = append(l.Columns, localui.Column{}, localui.Column{})
	}
	at, print, enter := roundURL(roll.ID), w.Text("download.print"), w.Text("rounds.type_short")
	l.Row = func(i int) []localui.Cell {
		a := &roll.Areas[i]
		of := "?" + areaParam + "=" + a.ID.String()
		cells := append(make([]localui.Cell, 0, len(l.Columns)), localui.Cell{Text: areaName(w, book, a.ID), Href: at + "/ds" + of})
		for state, n := range a.States {
			cells = append(cells, localui.Cell{Text: w.Num(n)})
			if n > 0 {
				cells[state+1].Href = cells[0].Href + "&" + roundview.StateParam + "=" + round.StateNames[state]
			}
		}
		if typing && a.States.Pending() > 0 {
			return append(cells, localui.Cell{Text: print, Href: at + "/in" + of}, localui.Cell{Text: enter, Href: at + "/go" + of})
		}
		return cells[:len(l.Columns)]
	}
	return l
}

func areaName(w localui.Localizer, book *register.View, id population.ID) string {
	if a := book.Area(id); a != nil {
		return w.AreaName(a)
	}
	return id.String()
}

func hamletOf(book *register.View, area population.ID) string {
	if a := book.Area(area); a != nil {
		return a.Hamlet
	}
	return ""
}

// roundPost closes or reopens a round, undoes an import, or adds a person.
func (s *Pages) roundPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) (err error) {
	ctx, a, by, id := r.Context(), s.actions(v), v.Caller(), r.PathValue("round")
	next := roundURL(id)
	switch form := r.PostForm; {
	case form.Has("ket-thuc"):
		err = a.Close(ctx, by, id)
	case form.Has("mo-lai"):
		err = a.Reopen(ctx, by, id)
	case form.Has("huy"):
		next, err = s.undoImport(r, v, id)
	default:
		next, err = s.addSubject(r, v, id)
	}
	if err != nil {
		return s.showRound(w, r, v, id, roundBody{}, err)
	}
	return localui.Redirect(w, r, next)
}

// beforeUndoParam holds the register's newest record before an undo.
const beforeUndoParam = "truoc"

// undoImport undoes the posted import. It returns the URL of the page that names the removed examinations.
func (s *Pages) undoImport(r *http.Request, v *localui.Visit, id string) (next string, err error) {
	err = s.View(r.Context(), func(book *register.View) error {
		next = roundURL(id) + "?da-huy=1&" + beforeUndoParam + "=" + strconv.FormatUint(book.NewestSeq(), 10)
		return book.Err()
	})
	if err != nil {
		return "", err
	}
	op, _ := strconv.ParseUint(r.PostForm.Get("huy"), 10, 64) // Undo refuses 0
	return next, roundfile.Undo(r.Context(), s.actions(v), v.Caller(), id, op)
}

// removedChecks describes the examinations that an undo has just removed, if the request follows one.
func (s *Pages) removedChecks(r *http.Request, v *localui.Visit) (pagekit.UndoEvents, error) {
	head, _ := strconv.ParseUint(r.URL.Query().Get(beforeUndoParam), 10, 64) // 0 if absent
	if head == 0 {
		return pagekit.UndoEvents{}, nil
	}
	return s.DescribeRemoved(r.Context(), v, func(book *register.View) ([]population.LiveEntry, error) {
		return round.RemovedChecks(book, head), book.Err()
	})
}

// addSubject puts the posted person, or her household, on the roll. It returns the URL of the subject's row.
func (s *Pages) addSubject(r *http.Request, v *localui.Visit, id string) (next string, err error) {
	subject, _ := population.ParseID(r.PostForm.Get("them"))
	var listed bool
	err = s.viewRoll(r.Context(), id, func(book *register.View, roll *round.Roll) error {
		p := book.Person(subject)
		if p == nil {
			return localui.ErrNotFound
		} else if roll.Households {
			subject = p.Household()
		}
		found, ok := roll.Find(subject)
		listed = ok && found.State != round.Gone
		next = roundURL(id) + "/ds?"
		if roll.Form.Runs() {
			next = roundURL(id) + "/go?"
		}
		next += subjectParam + "=" + subject.String()
		return nil
	})
	if err != nil || listed {
		return next, err
	}
	outcomes, err := s.actions(v).Record(r.Context(), v.Caller(), round.Batch{Round: id, Answers: []round.Answer{{Subject: subject}}})
	if err == nil && outcomes[0].Status == round.Rejected {
		err = &i18n.Error{Text: outcomes[0].Problems[0].Text}
	}
	return next, err
}

// importPost saves the table that the user has reviewed, or a file that is posted directly.
func (s *Pages) importPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, b := r.URL.Query().Get("dot"), roundBody{Reviewed: importpages.IsReviewed(r)}
	save := s.importUpload
	if b.Reviewed {
		save = s.ImportPages.SaveAnswers
	}
	report, err := save(r, v, id)
	if err == nil {
		b.Report, b.Notes = &report, report.Notes(v.Lang)
	}
	return s.showRound(w, r, v, id, b, err)
}

// importUpload imports a file without a review, as the form of 0.5.0 expects.
func (s *Pages) importUpload(r *http.Request, v *localui.Visit, id string) (roundfile.Report, error) {
	name, file, err := localui.ReadUpload(r)
	if err != nil {
		return roundfile.Report{}, err
	}
	table, err := tablereader.Read(bytes.NewReader(file))
	if e, ok := err.(*tablereader.Error); ok {
		err = i18n.NewError(e.Text("vi"), e.Text("en"))
	}
	if err != nil {
		return roundfile.Report{}, err
	}
	return roundfile.Import(r.Context(), s.actions(v), v.Caller(), id, name, table)
}

// Rejections returns the first rejected rows of the report.
func (b roundBody) Rejections() []roundfile.Rejection {
	return b.Report.Rejected[:min(len(b.Report.Rejected), maxRejections)]
}

// First returns the notices that the page has space for.
func (roundBody) First(list []roundfile.Notice) []roundfile.Notice {
	return list[:min(len(list), maxRejections)]
}

func (s *Pages) download(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id := r.PathValue("round")
	err := pagekit.SendTable(w, r, v.Text("rounds.roll"), func(purpose string, out tablewriter.Writer) (string, error) {
		return "dot-" + id, roundfile.Export(r.Context(), s.actions(v), v.Caller(), id, purpose, r.PostForm.Get("kieu") == "csv", out)
	})
	if err == round.ErrNotFound {
		return localui.ErrNotFound
	}
	return err
}

// subjectParam selects one subject.
const subjectParam = "ai"

// selectSubjects returns the subjects that the parameters of a count select.
func selectSubjects(book *register.View, roll *round.Roll, q url.Values) (list []*round.Subject) {
	state := slices.Index(round.StateNames[:], q.Get(roundview.StateParam))
	question := roll.Form.Item(q.Get(roundview.QuestionParam))
	choice := q.Get(roundview.ChoiceParam)
	area, _ := population.ParseID(q.Get(areaParam))
	only, _ := population.ParseID(q.Get(subjectParam))
	sex, age := q[roundview.SexParam], q[roundview.AgeParam]
	valuesOf := roll.CountedValues(book)
	if area == 0 && only == 0 {
		list = make([]*round.Subject, 0, roll.States().Total())
	}
	for _, a := range roll.Areas {
		if area != 0 && a.ID != area {
			continue
		}
		if q.Has(roundview.HamletParam) && hamletOf(book, a.ID) != q.Get(roundview.HamletParam) {
			continue
		}
		for i := range a.Subjects {
			s := &a.Subjects[i]
			switch {
			case state >= 0 && int(s.State) != state,
				only != 0 && s.ID != only,
				sex != nil && s.SexGroup() != sex[0],
				age != nil && roll.AgeGroup(*s) != age[0],
				question != nil && s.State != round.Answered:
				continue
			}
			if question != nil {
				value, counted := valuesOf(*s)[question.Name]
				among := question.Type == questionnaire.SelectMultiple && slices.Contains(strings.Fields(value), choice)
				otherChoice := choice != "" && value != choice && !among
				if !counted || otherChoice {
					continue
				}
			}
			list = append(list, s)
		}
	}
	return list
}

// subjectsPage lists the persons or households behind a count.
func (s *Pages) subjectsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q := r.URL.Query()
	showAnswers := pagekit.MayWrite(v.User)
	b := pagekit.ListBody{Empty: v.Text("rounds.nobody")}
	err := s.viewRoll(r.Context(), r.PathValue("round"), func(book *register.View, roll *round.Roll) error {
		if !showAnswers && (q.Has(roundview.QuestionParam) || phonesync.IsPrivate(roll.Definition)) {
			return localui.ErrForbidden
		}
		subjects := selectSubjects(book, roll, q)
		at := roundURL(roll.ID)
		b.Up = localui.Link{Href: at, Label: roll.Title}
		b.Title = v.Text("rounds.subjects", "n", v.Num(len(subjects)))
		b.About = describeFilter(v.Localizer, book, roll, q)
		l := &localui.List{Count: len(subjects), People: true, Columns: []localui.Column{
			{Label: "f.name", Class: "lead"}, {Label: "f.born", Class: "mono"}, {Label: "f.area"}, {Label: "f.household_number", Class: "mono"}, {Label: "col.state"}}}
		if showAnswers {
			l.Columns = append(l.Columns, localui.Column{Label: "rounds.answers"}, localui.Column{})
		}
		book.CacheRows() // adjacent rows share a household
		areas := make(map[population.ID]string)
		l.Row = func(i int) []localui.Cell {
			subject := subjects[i]
			name, number := roundfile.Describe(book, *subject)
			if areas[subject.Area] == "" {
				areas[subject.Area] = areaName(v.Localizer, book, subject.Area)
			}
			cells := make([]localui.Cell, len(l.Columns))
			cells[0].Text = cmp.Or(name, "–")
			cells[1].Text = subject.Born.Vi()
			cells[2].Text = areas[subject.Area]
			cells[3] = localui.Cell{Text: number, Href: "/ho/" + subject.Household.String()}
			cells[4].Text = v.Text("rounds.state." + round.StateNames[subject.State])
			if !roll.Households {
				cells[0].Href = "/nguoi/" + subject.ID.String()
			}
			if showAnswers && subject.State == round.Answered {
				cells[5].Text = answerText(roll, roll.AnswerOf(book, subject.ID))
			}
			if showAnswers && roll.IsOpen() && roll.Form.Runs() {
				cells[6] = localui.Cell{Text: v.Text("rounds.type_short"), Href: at + "/go?" + subjectParam + "=" + subject.ID.String()}
			}
			return cells
		}
		kept := r.URL.Query()
		if len(subjects) > 0 {
			kept.Del(localui.PageParam)
			b.List = l.View(v.Localizer, at+"/ds", kept, q, "")
		}
		return nil
	})
	if err != nil {
		return err
	}
	if showAnswers {
		err = s.logAnswers(r.Context(), v, 0)
	} else {
		err = s.LogAccess(r.Context(), v, access.List(roundfile.LogName), 0)
	}
	if err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "list", b.Title, b)
}

// answerText returns the first few answers of a subject.
func answerText(roll *round.Roll, a round.Answer) string {
	var parts []string
	for _, it := range roll.Form.Questions() {
		if value := a.Values[it.Name]; value != "" && len(parts) < 10 {
			parts = append(parts, roll.Form.Format(it, value))
		}
	}
	return strings.Join(parts, " · ")
}

func describeFilter(w localui.Localizer, book *register.View, roll *round.Roll, q url.Values) string {
	parts := []string{q.Get(roundview.HamletParam), w.Locale["rounds.sex."+q.Get(roundview.SexParam)], q.Get(roundview.AgeParam), w.Locale["rounds.state."+q.Get(roundview.StateParam)]}
	if area, err := population.ParseID(q.Get(areaParam)); err == nil {
		parts[0] = areaName(w, book, area)
	}
	if it := roll.Form.Item(q.Get(roundview.QuestionParam)); it != nil {
		parts = append(parts, it.PlainLabel(), roll.Form.Format(it, q.Get(roundview.ChoiceParam)))
	}
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " · ")
}
