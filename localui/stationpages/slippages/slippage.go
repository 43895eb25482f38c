package slippages

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type slipBody struct {
	At, Month   string
	List, Round string // URLs of the month's slips and of the meeting sheet
	Area        string
	By          string // the collaborator
	State       slipState
	Tables      []slipTable
	Reports     []reportView
	Lines       int
	Others      string // other users viewing the slip
	Torn        bool
	Lost        int
	Restored    bool                // the book already has the slip, from before a restore
	InBook      []pagekit.EntryLine // what that approval recorded, which may differ from the rows
	Message     string              // why an action failed
	Proposed    bool                // the input row was filled in from the book, and is not saved
	Note        string              // reason for returning the slip
	Approved    localui.Link        // the slip that the user approved before this one
	Late        localui.Link        // the slip that takes new rows instead of this one
	Flagged     []flaggedRow
	Warnings    []string // about the whole slip
	Doubts      int      // warnings that approval confirms
	Wrong       int      // rows that cannot be recorded
	Seen        string   // see slipPreview.digest
	Steps       []string
	Outlook     pagekit.Outlook

	Open, HandIn, Approve, Return, Undo, Reopen bool // available actions

	Removed  pagekit.UndoEvents // of an undone slip
	Closed   bool               // an undo may concern a closed month
	Empty    bool               // see slipentry.IsBlank
	Done     bool               // the slip is approved
	Recorded bool               // see isRecordedDraft
	AskLate  bool               // see slipentry.Approver.AsksIfReported
	Next     bool               // focus the footer instead of a table
}

type slipTable struct {
	No      int
	Title   string
	Short   string       // title in the jump bar
	Columns []slipColumn // with the values of the inputs
	Rows    []slipRow
	Paper   string
	Off     bool // the row count differs from the paper slip's
	Ref     string
	Seen    int    // version of the row being edited; 0 for a new row
	Says    string // heading for the entered household's members
	Members []string
	Focus   bool
	Chosen  bool // by the user, so the page may scroll to it
}

// InUse reports whether the table is visible when the page opens.
func (t slipTable) InUse() bool { return t.Focus || t.Off || len(t.Rows) > 0 }

// Table returns t's number, so that "slip-row-key" also serves the row that is being typed.
func (t slipTable) Table() int { return t.No }

// A rowForm is a row with what its forms need of the page, because a template takes only one argument.
type rowForm struct {
	slipRow
	Table         int
	At            string
	Open, Entered bool
}

// Row returns the data of the template "slip-row".
func (b slipBody) Row(t slipTable, r slipRow, entered bool) rowForm {
	return rowForm{r, t.No, b.At, b.Open, entered}
}

type slipColumn struct {
	slipentry.Column
	Label   string
	Value   string
	Options []localui.OptionView
}

type slipRow struct {
	ID     string
	No     int
	Cells  []string
	By     string
	Taken  bool
	Doubts []rowNote
	Ref    string
	Seen   int
	Digest string // see rowDigest

	Correction uint64 // the entry of a taken row that was corrected or annulled later
	Annulled   string // says that entries of a taken row were annulled later
	Changed    bool   // since the page whose approval was refused

	Phone bool   // sent by a collaborator's phone
	Back  string // why the row was returned to the collaborator
	Gone  bool   // removed on the phone after the office edited it
	Newer string // the phone's version, if it conflicts with the office's

	Author    string // of a device's row, unless she is the area's collaborator
	Duplicate *rowDuplicate

	period, december population.Period // as in registrar.Result
}

func (r slipRow) hasError() bool {
	return r.Duplicate != nil || slices.ContainsFunc(r.Doubts, func(n rowNote) bool { return n.Class == "hard" })
}

// Refused reports whether the row cannot enter the book as it is.
func (r slipRow) Refused() bool { return r.hasError() || r.Back != "" || r.Gone || r.Newer != "" }

type rowNote struct {
	Class string
	pagekit.Finding
}

// rowInput is a submitted row to show again, with a message.
type rowInput struct {
	row      slip.Row
	message  string
	proposed bool // see slipBody.Proposed
}

func (s *Pages) slipPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	k, err := s.slipKey(r)
	if err != nil {
		return err
	}
	return s.showSlip(w, r, v, k, http.StatusOK, nil)
}

// showSlip renders a slip's page. If again is not nil, the page shows that input again.
func (s *Pages) showSlip(w http.ResponseWriter, r *http.Request, v *localui.Visit, k slip.Key, status int, again *rowInput) error {
	current, err := s.Slips.Get(k)
	if err != nil {
		return err
	}
	others, first := s.slips.markPresent(k, v.User.Number, time.Now())
	if first {
		isHealth := func(row slip.Row) bool {
			t, _ := slipentry.TableByNumber(row.Table)
			return t.Form != "" && t.Health()
		}
		logKind := access.List("slip")
		if slices.ContainsFunc(current.Rows, isHealth) {
			logKind = access.KindHealth
		}
		if err := s.LogAccess(r.Context(), v, logKind, 0); err != nil {
			return err
		}
	}
	sv := s.slipView(v, current)
	preview, err := s.slips.preview(r.Context(), v.User.Number, sv)
	if err != nil {
		return err
	}
	b := slipBody{
		At:    pagekit.SlipURL(k),
		Round: pagekit.SlipPath + "/" + k.Month.String() + "/giao-ban?diaban=" + k.Area.String(),
		Month: v.Period(k.Month),
		State: stateOf(v.Localizer, current),
		Lines: current.Lines,
		Torn:  current.Torn,
		Lost:  current.Lost,
		List:  pagekit.SlipPath + "?ky=" + k.Month.String(),
		Seen:  preview.digest(current),
	}
	state := current.State()
	b.Open = state != slip.Approving
	b.HandIn = current.CanSubmit() && len(current.Rows) > 0
	b.Approve = state != slip.Approved
	b.Empty = slipentry.IsBlank(current)
	b.Done = state == slip.Approved
	b.Recorded = isRecordedDraft(current)
	b.AskLate = s.slips.AsksIfReported(current)
	b.Reopen = b.Done && len(current.Rows) == 0
	b.Return = current.CanReturn()
	b.Undo = state == slip.Approved || b.Open && current.Op() != 0
	b.Next = !b.Empty && (r.URL.Query().Has("xong") || r.PostForm.Get("viec") == "xong")
	if again != nil {
		b.Message, b.Proposed = again.message, again.proposed
	}
	seen := r.PostForm.Get("da-xem")
	display := func(r slip.Row) slipRow {
		row := preview.rows[versionOf(current, r)]
		row.Changed = seen != "" && !strings.Contains(seen, row.Digest)
		return row.slipRow
	}
	err = s.View(r.Context(), func(book *register.View) error {
		a := book.Area(k.Area)
		b.Area = pagekit.AreaNameOn(v.Localizer, book, a.ID, k.Month.Last())
		b.By = pagekit.CollaboratorName(book, a.ID, k.Month.Last())
		b.Others = slipUsers(book, others)
		b.Approved = s.justApproved(r, v.Localizer, book, k.Month)
		s.noteLateRows(&b, r, v.Localizer, book, current)
		b.Restored = b.Open && preview.restored != 0
		if b.Restored {
			b.Approve, b.Undo = false, true
			b.State = slipState{"warn", v.Text("slip.state.restored")}
			if b.InBook, err = s.approvedEntries(r.Context(), v, book, preview.restored); err != nil {
				return err
			}
		}
		open, taken := preview.months()
		b.Closed = slices.ContainsFunc(taken.Periods, book.PeriodClosed) || b.Restored && book.LastClosed() != 0
		if b.Approve {
			b.Outlook = pagekit.NewOutlook(v.Localizer, book, open, r.PostForm)
		}
		b.steps(v.Localizer, book, current)
		if text := s.awaitedWriters(v.Localizer, book, current); text != "" {
			b.Warnings = append(b.Warnings, text)
		}
		sv := sv.in(book)
		for _, t := range slipentry.Tables() {
			if s.OffersForm(s.Forms[t.Form]) {
				b.Tables = append(b.Tables, sv.table(t, display))
			}
		}
		for _, row := range current.Rows {
			if row.IsReport() {
				b.Reports = append(b.Reports, s.report(sv, row))
			}
		}
		sv.input(&b, r, again)
		return nil
	})
	if err != nil {
		return err
	}
	if b.Removed, err = s.removedEvents(r.Context(), v, current); err != nil {
		return err
	}
	if len(b.Removed.Lines) > 0 && again == nil && current.Steps[len(current.Steps)-1].Line == current.Lines {
		b.Next = false // a focused footer would scroll the events that were just removed out of view
	}
	s.AddChanges(r.Context(), v, &b.Outlook, func(t registrar.Trial) error { return s.slips.Try(t, current) })
	b.addWarnings(v.Localizer, slipentry.CountHeldRows(current))
	v.KeepMonth(k.Month)
	return s.Show(w, v, status, "slip", v.Text("slip.of", "area", b.Area, "month", b.Month), b)
}

// approvedEntries describes the live entries of an approval that the slip does not record, and logs the access.
func (s *Pages) approvedEntries(ctx context.Context, v *localui.Visit, book *register.View, op uint64) ([]pagekit.EntryLine, error) {
	var seqs []uint64
	if err := book.OperationSeqs(op, func(seq uint64) bool { seqs = append(seqs, seq); return true }); err != nil {
		return nil, err
	}
	return s.describeEntries(ctx, v, book, seqs)
}

// describeEntries describes the live entries among seqs, and logs the access.
func (s *Pages) describeEntries(ctx context.Context, v *localui.Visit, book *register.View, seqs []uint64) (lines []pagekit.EntryLine, err error) {
	look := access.List("slip")
	for _, seq := range seqs {
		if e, live := book.Entry(seq); live && e.Kind() != population.KindOperationEnded {
			lines = append(lines, pagekit.DescribeEntry(v.Localizer, book, seq, e, 0))
			if population.SensitivityClass(e) != 0 {
				look = access.KindHealth
			}
		}
	}
	return lines, s.LogAccess(ctx, v, look, 0)
}

func slipUsers(book rules.View, numbers []uint32) string {
	var names []string
	for _, n := range numbers {
		if u := book.User(n); u != nil {
			names = append(names, u.Name)
		}
	}
	return strings.Join(names, ", ")
}

// steps fills in the slip's status history.
func (b *slipBody) steps(w localui.Localizer, book *register.View, now slip.Slip) {
	for _, st := range now.Steps {
		if st.State == slip.Approving {
			continue
		}
		what := w.Text("slip.state." + string(st.State))
		switch {
		case st.State == slip.Draft, st.State == slip.HandedIn && len(st.Taken) > 0:
			what = w.Text("slip.partly", "n", len(st.Taken))
		case st.State == slip.HandedIn:
			what = w.Text("slip.was_handed_in")
		}
		line := what + " · " + slipUsers(book, []uint32{st.By}) + " · " + st.At.In(clock.Country).Format("15:04 02/01/2006")
		if st.Note != "" {
			line += " · “" + st.Note + "”"
		}
		b.Steps = append(b.Steps, line)
	}
	if n := len(now.Steps); n > 0 && now.State() == slip.Returned {
		b.Note = now.Steps[n-1].Note
	}
}

// slipHome responds with JSON for the slip page: the entered household's members and suggested values.
func (s *Pages) slipHome(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	k, err := s.slipKey(r)
	if err != nil {
		return err
	}
	var out struct {
		Says    string            `json:"says"`
		Members []string          `json:"members"`
		Fill    map[string]string `json:"fill"`
	}
	now, err := s.Slips.Get(k)
	if err != nil {
		return err
	}
	err = s.View(r.Context(), func(book *register.View) error {
		sv := slipView{Localizer: v.Localizer, view: book, book: s.slipBook(book, now)}
		no, _ := strconv.Atoi(r.FormValue("bang")) // 0 if absent
		row := slipentry.MarkSheetNumbering(slip.Row{Table: no, Values: map[string][]string{slipentry.ColHome: {r.FormValue("so")}, slipentry.ColPerson: {r.FormValue("ai")}}})
		home, fill := sv.book.ProposeDefaults(k, row)
		// The birth form replaces an unlikely or unknown mother by the household's likely one, but a slip records the typed one.
		if t, _ := slipentry.TableByNumber(no); t.Form == "sinh" && r.FormValue("ai") != "" {
			delete(fill, slipentry.ColPerson)
			delete(fill, "order")
			id, _ := population.ParseID(strings.Join(sv.book.Resolve(k, row).Values[slipentry.ColPerson], "")) // 0 for a name that is not in the book
			if p := book.Person(id); p != nil && p.Sex == population.Female {
				if n, ok := timeline.NextBirthOrder(book, id, s.Today()); ok {
					fill["order"] = strconv.Itoa(n)
				}
			}
		}
		out.Says, out.Members = sv.home(home)
		out.Fill = fill
		if home == nil {
			out.Says = v.Text("slip.no_home", "n", r.FormValue("so"))
			if sv.book.Renumbered(k, r.FormValue("so")) {
				out.Says = v.Text("slip.renumbered", "n", r.FormValue("so"))
			} else if no == slipentry.Arrivals {
				out.Says = v.Text("slip.new_home", "n", r.FormValue("so"))
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	return json.NewEncoder(w).Encode(out)
}

// slipViewers responds with the slip's other viewers and its version, as JSON for the script.
func (s *Pages) slipViewers(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	k, now, err := s.requestedSlip(r)
	if err != nil {
		return err
	}
	others, _ := s.slips.markPresent(k, v.User.Number, time.Now())
	out := struct {
		Lines int    `json:"lines"`
		Who   string `json:"who"`
	}{Lines: now.Lines}
	err = s.View(r.Context(), func(book *register.View) error {
		if out.Who = slipUsers(book, others); out.Who != "" {
			out.Who = v.Text("slip.others", "who", out.Who)
		}
		return nil
	})
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	return json.NewEncoder(w).Encode(out)
}
