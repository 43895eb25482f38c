package importpages

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/fieldwork/roundfile"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/sheetgrid"
	"tramxa/localui/stationpages/pagekit"
)

// answersPath is the page that reviews a table of answers. The round's pages handle a POST to it.
const answersPath = pagekit.RoundsPath + "/nhap"

// An answerFile is an uploaded table of answers, with what saving it would do.
type answerFile struct {
	*roundfile.Reading
	report roundfile.Report
	digest [32]byte // of the file
}

type answersBody struct {
	ID, Round, Href     string
	Report              *roundfile.Report  // nil if no answers were found
	ByNumber, Replacing []roundfile.Notice // the first ones
	Notes               []string
}

// maxAnswerRows bounds the rows of each kind that the review lists.
const maxAnswerRows = 200

func (s *Pages) answerRoutes() {
	if s.Lists == nil {
		return
	}
	s.answers = &intake{kind: "answers", title: "answers.title", path: answersPath, o: s.Lists, today: s.Today, preview: s.previewAnswers, log: s.Log}
	s.intakeRoutes(s.answers)
	s.Handle("GET "+answersPath, access.Write, s.answersPage)
}

func (s *Pages) roundActions(v *localui.Visit) round.Actions {
	return round.Actions{Station: s.Actions(v), Registrar: s.Registrar, Rolls: s.Rolls}
}

// previewAnswers tries a table in the name of the user who uploaded it.
func (s *Pages) previewAnswers(ctx context.Context, t *tablereader.Table, k intakeState) (any, error) {
	v := new(localui.Visit)
	err := s.View(ctx, func(book *register.View) error {
		if u := book.User(k.By); u != nil {
			v.User = *u
		}
		return book.Err()
	})
	if err != nil {
		return nil, err
	}
	o := roundfile.Options{Mapping: k.Mapping, Saved: s.Lists.Memory, DryRun: true, AskCorrection: true}
	report, read, err := roundfile.ImportWith(ctx, s.roundActions(v), v.Caller(), k.Round, k.File, t, o)
	if err != nil {
		return nil, err
	}
	return &answerFile{read, report, t.Digest}, nil
}

// answersPage shows the report on an uploaded file of answers to a round.
func (s *Pages) answersPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s.answers.startParsing()
	ctx, cancel := context.WithTimeout(r.Context(), formWait)
	defer cancel()
	s.answers.wait(ctx)
	b, upload := newListBody(r, v, s.answers)
	if b.Task.Running {
		return s.showList(w, r, v, b)
	}
	if upload.File == "" && !b.NoFile {
		return localui.Redirect(w, r, pagekit.RoundsPath)
	}
	a := &answersBody{ID: upload.Round, Round: v.Text("answers.back"), Href: pagekit.RoundsPath}
	b.Answers = a
	b.Close = v.Text("answers.close")
	if f, ok := upload.Found.(*answerFile); ok {
		a.Round = f.Round.Title
		a.Href = pagekit.RoundsPath + "/" + url.PathEscape(upload.Round)
		if report := &f.report; report.Table.Records > 0 {
			a.Report, a.Notes = report, report.Notes(v.Lang)
			b.Preview = answersPreview(v.Localizer, b, report)
			a.ByNumber = report.ByNumber[:min(len(report.ByNumber), maxAnswerRows)]
			a.Replacing = report.Replacing[:min(len(report.Replacing), maxAnswerRows)]
		}
		if err := s.LogAccess(r.Context(), v, access.List(roundfile.LogName), 0); err != nil {
			return err
		}
	}
	return s.showList(w, r, v, b)
}

func answersPreview(w localui.Localizer, b *listBody, report *roundfile.Report) localui.Preview {
	p := localui.Preview{Rows: b}
	p.Accepted = w.Text("answers.counts", "n", w.Num(report.Saved()), "same", w.Num(report.Unchanged), "blank", w.Num(report.Blank))
	for _, r := range report.Rejected[:min(len(report.Rejected), maxAnswerRows)] {
		p.Refused = append(p.Refused, localui.Refusal{Where: sheetgrid.RowPlace(w, r.Sheet, r.Line), What: r.Name, Why: r.Why.In(w.Lang)})
	}
	p.Omitted = len(report.Rejected) - len(p.Refused)
	if !b.Reading.Asks {
		p.Verb = w.Text("answers.save")
	}
	return p
}

// IsReviewed reports whether r comes from the review page.
func IsReviewed(r *http.Request) bool { return r.PostForm.Has(stampField) }

var errNotReviewed = i18n.NewError("Tệp đã được lưu hoặc đã đổi. Hãy chọn lại tệp.", "The file was saved or has changed. Choose it again.")

// SaveAnswers records the table that the user has reviewed for round id. It keeps the file if rows were rejected,
// so that she can still explain them.
func (s *Pages) SaveAnswers(r *http.Request, v *localui.Visit, id string) (report roundfile.Report, err error) {
	in := s.answers
	if in == nil {
		return report, localui.ErrNotFound
	}
	in.posts.Lock()
	defer in.posts.Unlock()
	now := in.settled(r.Context())
	f, ok := now.Found.(*answerFile)
	if !ok || now.Round != id || r.PostForm.Get(stampField) != now.stamp() || len(f.reading().questions) > 0 {
		return report, errNotReviewed
	}
	t, err := in.table()
	if err != nil || t.Digest != f.digest { // the file has expired, or another user has just replaced it
		return report, errNotReviewed
	}
	o := roundfile.Options{Mapping: now.Mapping, Saved: s.Lists.Memory}
	if report, _, err = roundfile.ImportWith(r.Context(), s.roundActions(v), v.Caller(), id, now.File, t, o); err != nil {
		return report, err
	}
	switch {
	case in.current().Upload != now.Upload:
	case len(report.Rejected) > 0:
		err = in.change(func(*intakeState) {}) // the preview is out of date
	default:
		err = in.drop()
	}
	if err != nil { // the answers are saved, and the file expires by itself
		in.log.Warn("localui: cannot close a table of answers", "error", err)
	}
	return report, nil
}

func (f *answerFile) reading() *reading {
	r := &reading{answers: f, mapping: f.Mapping, columns: f.Columns, defaults: f.Defaults, questions: slices.Clone(f.Questions)}
	for i := range r.questions {
		r.questions[i].Default = "" // a preselected answer would be confirmed unread
	}
	if len(f.Check) > 0 {
		r.questions = append(r.questions, columnmap.Question{ID: columnmap.AskColumns, Choices: []string{"yes"}})
	}
	return r
}

func (r *reading) addAnswers(w localui.Localizer, b *readingView) {
	f := r.answers
	b.Summary, b.Kinds = w.Text("intake.rows", "n", w.Num(f.report.Table.Records)), nil
	b.AskWords, b.health = true, true
	b.OnlyRemarks = !slices.ContainsFunc(f.Words, func(word roundfile.Word) bool { return word.Column != columnmap.ColRemark })
	if f.report.Table.Records == 0 && len(f.Questions) == 0 {
		b.Warnings = append(b.Warnings, fileProblem(w, roundfile.ErrNoAnswers))
	}
	for _, s := range f.Samples {
		b.addSample(joinFilled(s.Name, cmp.Or(s.Fault.In(w.Lang), s.Answers)), s.Cells)
	}
	for _, header := range f.Check {
		b.check(header)
	}
}

// wordOptions returns what a word of column c may mean.
func (f *answerFile) wordOptions(w localui.Localizer, c columnmap.Column, meant string) (options []localui.OptionView) {
	meanings := append(f.Meanings(c), roundfile.Meaning{Value: "-", Label: w.Text("intake.leave")})
	if c == columnmap.ColRemark {
		meanings = []roundfile.Meaning{{Value: "check", Label: w.Text("answers.remark_skip")}, {Value: columnmap.RemarkOK, Label: w.Text("answers.remark_ok")}}
	}
	for _, m := range meanings {
		options = append(options, localui.OptionView{Value: m.Value, Label: m.Label, On: m.Value == meant})
	}
	return options
}
