package slippages

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// slipBody is a slip on the page.
type slipBody struct {
	At, Month string
	Round     string // address of the sheet for the meeting
	Area      string
	By        string // the collaborator
	State     slipState
	Tables    []slipTable
	Lines     int
	Others    string // who else is at it
	Torn      bool
	Lost      int
	Restored  bool   // the book has the slip, from before the station was restored
	Message   string // why something was not done
	Note      string // with which it was returned
	Off       []string
	Doubts    int            // rows that want a reason
	Wrong     []localui.Link // rows that cannot go into the book
	Steps     []string
	Held      int // rows from phones that stay out of the book for now

	Open, HandIn, Approve, Return, Undo bool // what can be done now
	Next                                bool // the caret stands there, not in a table
}

type slipTable struct {
	No      int
	Title   string
	Columns []slipColumn // with what stands in the inputs
	Rows    []slipRow
	Paper   string
	Off     bool // the paper says another number
	Ref     string
	Seen    int    // of the row that is corrected, 0 a new one
	Says    string // members of the household typed
	Members []string
	Focus   bool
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
	Doubts []slipDoubt
	Ref    string
	Seen   int

	Phone bool   // it came from a collaborator's phone
	Back  string // why it was returned to her
	Gone  bool   // she removed it after the office had changed it
	Newer string // what the phone says now, when the office has changed it
}

// slipDoubt is a finding, or what is said of a row in its class.
type slipDoubt struct {
	Class string
	pagekit.Finding
}

// typing is a row that was sent and is shown again.
type typing struct {
	row     slip.Row
	message string
}

func (s *Pages) slipPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	k, err := s.slipKey(r)
	if err != nil {
		return err
	}
	return s.showSlip(w, r, v, k, http.StatusOK, nil)
}

// showSlip writes the page of a slip; again is a row that is to be looked at once more.
func (s *Pages) showSlip(w http.ResponseWriter, r *http.Request, v *localui.Visit, k slip.Key, status int, again *typing) error {
	now, err := s.Slips.Get(k)
	if err != nil {
		return err
	}
	others, first := s.slips.meet(k, v.User.Number, time.Now())
	if first {
		look := pagekit.LookList
		if slices.ContainsFunc(now.Rows, func(row slip.Row) bool { t, _ := slipentry.ByNo(row.Table); return t.Form != "" && t.Health() }) {
			look = pagekit.LookHealth
		}
		if err := s.LogAccess(r.Context(), v, look, 0); err != nil {
			return err
		}
	}
	judged, err := s.slips.judge(r.Context(), v.User.Number, now)
	if err != nil {
		return err
	}
	b := slipBody{At: pagekit.SlipURL(k), Round: pagekit.SlipPath + "/" + k.Month.String() + "/giao-ban?diaban=" + k.Area.String(), Month: v.Period(k.Month), State: stateOf(v.Words, now), Lines: now.Lines, Torn: now.Torn, Lost: now.Lost, Held: slipentry.Waiting(now)}
	state := now.State()
	b.Open = state != slip.Approved && state != slip.Approving
	b.HandIn = (state == slip.Draft || state == slip.Returned) && len(now.Rows) > 0
	b.Approve = state == slip.HandedIn || state == slip.Approving || state == slip.Undone
	b.Return = state == slip.HandedIn || state == slip.Undone
	b.Undo = state == slip.Approved || b.Open && now.Op() != 0
	b.Next = r.URL.Query().Has("xong")
	if again != nil {
		b.Message = again.message
	}
	err = s.View(r.Context(), func(book *register.View) error {
		a := book.Area(k.Area)
		b.Area = pagekit.AreaNameOn(v.Words, book, a.ID, k.Month.Last())
		b.By = pagekit.CollaboratorName(book, a.ID, k.Month.Last())
		b.Others = slipUsers(book, others)
		if b.Restored = b.Open && slipentry.InBook(book, now) != 0; b.Restored {
			b.Approve, b.Undo = false, true
		}
		b.steps(v.Words, book, now)
		sv := slipView{Words: v.Words, view: book, book: s.beside(book, now), now: now}
		for _, t := range slipentry.Tables() {
			if s.OffersForm(s.Forms[t.Form]) {
				b.Tables = append(b.Tables, sv.table(t, judged))
			}
		}
		sv.input(&b, r, again)
		return nil
	})
	if err != nil {
		return err
	}
	for _, t := range b.Tables {
		if t.Off {
			b.Off = append(b.Off, v.Text("slip.off", "table", t.No, "paper", t.Paper, "ours", len(t.Rows)))
		}
		for _, row := range t.Rows {
			if slices.ContainsFunc(row.Doubts, func(d slipDoubt) bool { return d.Class == "hard" }) {
				b.Wrong = append(b.Wrong, localui.Link{Href: "#" + row.ID, Label: v.Text("slip.wrong_row", "table", t.No, "row", row.No)})
			}
			if slices.ContainsFunc(row.Doubts, func(d slipDoubt) bool { return d.Class == "soft" }) {
				b.Doubts++
			}
		}
	}
	return s.Show(w, v, status, "slip", v.Text("slip.of", "area", b.Area, "month", b.Month), b)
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

// steps tells what became of the slip so far.
func (b *slipBody) steps(w localui.Words, book *register.View, now slip.Slip) {
	for _, st := range now.Steps {
		if st.State == slip.Approving {
			continue
		}
		what := w.Text("slip.state." + string(st.State))
		switch {
		case st.State == slip.HandedIn && len(st.Taken) > 0:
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

// slipHome answers who lives in the household typed, and what is proposed, for the
// script.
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
		sv := slipView{Words: v.Words, view: book, book: s.beside(book, now)}
		no, _ := strconv.Atoi(r.FormValue("bang")) // none: no table
		home, fill := sv.book.Propose(k, slipentry.Keyed(slip.Row{Table: no, Values: map[string][]string{slipentry.ColHome: {r.FormValue("so")}, slipentry.ColPerson: {r.FormValue("ai")}}}))
		out.Says, out.Members = sv.home(home)
		if out.Fill = fill; home == nil {
			out.Says = v.Text("slip.no_home", "n", r.FormValue("so"))
			if sv.book.Renumbered(k, r.FormValue("so")) {
				out.Says = v.Text("slip.renumbered", "n", r.FormValue("so"))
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

// slipWho answers who else is at the slip, and whether it has changed, for the script.
func (s *Pages) slipWho(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	k, err := s.slipKey(r)
	if err != nil {
		return err
	}
	now, err := s.Slips.Get(k)
	if err != nil {
		return err
	}
	others, _ := s.slips.meet(k, v.User.Number, time.Now())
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
