package slippages

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// slipBook returns the context for resolving a slip's rows against the book.
func (s *Pages) slipBook(book *register.View, now slip.Slip) slipentry.Book {
	return slipentry.Book{V: book, Today: s.Today(), Rows: now.Rows}
}

// slipView builds the template data of a slip's tables.
type slipView struct {
	localui.Localizer
	view *register.View
	book slipentry.Book
	now  slip.Slip

	paper    bool // for the official form, which has no ages
	level    int  // the station's data level
	communes *communes.List
	province string // the station's
	head     uint64 // newest record; in a preview, later ones belong to the slip and will be discarded
}

// slipView returns the view of a slip, without a register.
func (s *Pages) slipView(v *localui.Visit, now slip.Slip) slipView {
	return slipView{Localizer: v.Localizer, book: s.slipBook(nil, now), now: now, level: s.Registrar.Level(), communes: s.CommuneList(), province: s.OwnProvince()}
}

// in returns sv for reading the register v.
func (sv slipView) in(v *register.View) slipView {
	sv.view, sv.book.V = v, v
	return sv
}

func (sv slipView) table(t slipentry.Table, display func(slip.Row) slipRow) slipTable {
	out := slipTable{No: t.No, Title: sv.Text(t.Label), Short: sv.Text("slip.table." + strconv.Itoa(t.No))}
	for _, c := range t.AtLevel(sv.level).Columns {
		out.Columns = append(out.Columns, slipColumn{Column: c, Label: sv.label(c), Options: sv.options(c)})
	}
	for _, r := range sv.now.Rows {
		if r.Table == t.No {
			row := display(r)
			row.No = len(out.Rows) + 1
			out.Rows = append(out.Rows, row)
		}
	}
	if n, said := sv.now.Paper[t.No]; said {
		out.Paper, out.Off = strconv.Itoa(n), n != len(out.Rows)
	}
	return out
}

// row returns the display of a row. It has notes only if the row is in the register.
func (sv slipView) row(r slip.Row) slipRow {
	t, _ := slipentry.TableByNumber(r.Table)
	row := slipRow{ID: "d" + strconv.Itoa(r.No), Taken: sv.now.Taken[r.Ref], Ref: r.Ref, Seen: r.Seen, By: slipUsers(sv.book.V, []uint32{r.By})}
	shown := sv.book.Display(r)
	if row.Taken && slices.Contains(r.Values[slipentry.ColHome], shown[slipentry.ColHome]) { // a new household may have got another number
		shown[slipentry.ColHome] = sv.book.Display(sv.book.Resolve(sv.now.Key, r))[slipentry.ColHome]
	}
	for _, c := range t.AtLevel(sv.level).Columns {
		value, options := shown[c.Name], sv.options(c)
		if i := slices.IndexFunc(options, func(o localui.OptionView) bool { return o.Value == value }); i >= 0 && value != "" {
			_, value, _ = strings.Cut(options[i].Label, " ")
		}
		if c.Kind == slipentry.Persons && value == slipentry.All {
			value = sv.Text("slip.whole")
		}
		if (c.Kind == slipentry.Person || c.Kind == slipentry.Persons) && !sv.paper {
			value = cmp.Or(sv.namesWithAges(r, c), value)
		}
		row.Cells = append(row.Cells, value)
	}
	if user, _, ok := slipentry.FromPhone(r); ok {
		row.Phone = true
		if user != sv.view.Territory().Area(sv.now.Area, sv.now.Month.Last()).Collaborator.Number {
			row.Author = slipUsers(sv.view, []uint32{user})
		}
	}
	if row.Back = slipentry.ReturnReason(r); row.Back == slipentry.RemovedOnPhone {
		row.Back, row.Gone = "", true
	}
	if newer, ok := slipentry.Conflict(r); ok {
		row.Newer = strings.Join(sv.cells(t, newer), " · ")
	}
	if row.Taken {
		written, annulled := slipentry.EntriesOfRow(sv.view, sv.now, r)
		row.Correction = slipentry.CorrectionOfRow(sv.view, sv.now, r)
		switch {
		case annulled > 0 && len(written) > 0:
			row.Annulled = sv.Text("slip.annulled_partly")
		case annulled > 0:
			row.Annulled = sv.Text("slip.annulled")
		}
		row.Doubts = slices.Concat(sv.unanswered(written), sv.recordedSpouse(written), sv.married(written))
		if annulled == 0 && !slices.ContainsFunc(written, func(e population.Entry) bool { return !register.IsSecondary(e) }) {
			if read := sv.book.Parse(sv.now.Key, r); read.Recorded {
				// The order that the page proposed for the row counted the recorded child as an elder one.
				if birth, ok := read.Repeat.First.Entry.(population.Birth); ok && birth.Order != 0 && !read.Repeat.Crosses {
					i := slices.IndexFunc(t.AtLevel(sv.level).Columns, func(c slipentry.Column) bool { return c.Name == "order" })
					row.Cells[i] = strconv.Itoa(int(birth.Order))
				}
				row.Doubts = append(row.Doubts, rowNote{"waits", pagekit.Finding{Text: pagekit.RepeatText(sv.Localizer, read.Repeat) + " " + sv.Text("slip.once")}})
				return row
			} else if read.IsRecordedMove(sv.view) {
				row.Doubts = append(row.Doubts, rowNote{"waits", pagekit.Finding{Text: sv.Text("slip.moved")}})
			} else if len(written) == 0 && len(read.Entries) > 0 { // the first report was undone
				row.Annulled = sv.Text("slip.first_gone")
			}
		}
		if len(written) > 0 {
			row.period = written[0].Counted()
			row.Doubts = append(row.Doubts, sv.otherMonth(written[0], row.period)...)
		}
	}
	return row
}

// namesWithAges returns the persons in a row's column with their ages on the row's date, or else at the
// end of the slip's month. It returns "" if the column names no person of the book.
func (sv slipView) namesWithAges(r slip.Row, c slipentry.Column) string {
	day, err := population.ParseViDate(strings.Join(r.Values["date"], "") + strings.Join(r.Values["child.born"], ""))
	if err != nil || day.IsZero() {
		day = sv.now.Key.Month.Last()
	}
	var names []string
	for raw := range strings.FieldsSeq(strings.Join(r.Values[c.Name], " ")) {
		if id, err := population.ParseID(raw); err == nil {
			if p := sv.book.V.Person(id); p != nil {
				names = append(names, p.Name+sv.AgeSuffix(p, day))
			}
		}
	}
	return strings.Join(names, ", ")
}

func (sv slipView) label(c slipentry.Column) string {
	if c.Of != 0 {
		return sv.Code(string(codelist.Disease), c.Of)
	}
	return sv.Text(c.Label)
}

// options returns a slip column's choices, each labeled with the number that selects it. The column's
// own choices are numbered from 1, and code list items follow.
func (sv slipView) options(c slipentry.Column) (out []localui.OptionView) {
	add := func(n int, value, label string) {
		out = append(out, localui.OptionView{Value: value, Label: strconv.Itoa(n) + " " + label})
	}
	for i, w := range c.Words {
		add(i+1, w.Value, sv.Text(w.Label))
	}
	if c.List == "" {
		return out
	}
	for _, it := range codelist.Items(c.List, sv.book.Today) {
		add(len(c.Words)+int(it.Code), strconv.Itoa(int(it.Code)), codelist.Label(c.List, it.Code, sv.Lang))
	}
	return out
}

func (sv slipView) notes(r slip.Row, j slipentry.CheckedRow) (out []rowNote) {
	add := func(class, text string) { out = append(out, rowNote{class, pagekit.Finding{Text: text}}) }
	if id, err := population.ParseID(strings.Join(r.Values[slipentry.ColReturns], "")); err == nil && sv.book.V.Person(id) != nil {
		p := sv.book.V.Person(id)
		add("waits", sv.Text("finding.returns", "name", p.Name, "born", p.Born.Vi()))
	}
	if p := j.Person; p != nil && p.Active() && j.Household != nil && p.Household() != j.Household.ID { // moved, or a merged duplicate
		add("waits", sv.Text("slip.other_home", "who", sv.candidate(p.ID)))
	}
	for _, f := range j.Faults {
		text := sv.Text(f.Key)
		if label := f.Label; label != "" {
			text = sv.Text(label) + ": " + text
		}
		if f.Waits {
			add("waits", text)
			continue
		}
		if c, ok := j.Table().Column(f.Column); ok && f.Asks != slipentry.ColSpouse { // that question names its subject
			text = sv.label(c) + ": " + text
		}
		out = append(out, rowNote{"hard", pagekit.Finding{Text: text, Returns: sv.answers(r, f)}})
	}
	out = append(out, sv.aboutSpouse(r, j.Spouse)...)
	if diskspace.IsFull(j.Unchecked) { // the row itself may be right
		add("waits", sv.Text("slip.unchecked_disk"))
	} else if j.Unchecked != nil {
		add("hard", sv.Text("slip.unchecked"))
	}
	home := population.ID(0)
	if j.Household != nil {
		home = j.Household.ID
	}
	if j.NumberTaken {
		add("soft", sv.Text("slip.number_taken"))
	}
	if j.Children != 0 {
		add("soft", sv.Text("slip.more_children", "n", j.Children))
	}
	for _, f := range j.Findings {
		f.Entries = slices.DeleteFunc(f.Entries, func(seq uint64) bool { return seq > sv.head })
		if f.Who == 0 && f.Field == "b" && j.Spouse != nil { // the row itself names only the other partner
			f.Who = j.Spouse.ID
		}
		var onSlip []string // they have no page to link to yet
		f.About = slices.DeleteFunc(f.About, func(id population.ID) bool {
			if sv.isNew(id) && id != f.Who {
				onSlip = append(onSlip, sv.view.Person(id).Name)
			}
			return sv.isNew(id)
		})
		fv := pagekit.DescribeFinding(sv.Localizer, sv.view, f, j.ColumnOf(f.Field), home, sv.book.Today)
		fv.Ways = nil                       // the slip has its own tables for these
		if f.Rule == rules.MoveInsideRule { // the officer can take back her answer
			fv.Returns = sv.asMove()
		}
		switch who := strings.Join(onSlip, ", "); {
		case who == "":
		case len(f.About) == 0 && (f.Rule == "X01" || f.Rule == "X02"): // their texts say that the namesake is in the book
			fv.Text = sv.Text("slip.same_on_slip", "who", who)
		default:
			fv.Text += " → " + sv.Text("slip.on_slip", "who", who)
		}
		out = append(out, rowNote{fv.Level(), fv})
	}
	return out
}

// isNew reports whether a person is in the register only for the duration of a preview.
func (sv slipView) isNew(id population.ID) bool {
	p := sv.view.Person(id)
	return p != nil && p.Exists() && p.Stays[0].FromSeq > sv.head
}

// input fills each table's input row: with rejected input, with the row being edited, or empty.
// It focuses the table that the user last used, or else the first that has rows.
func (sv slipView) input(b *slipBody, r *http.Request, again *rowInput) {
	at, _ := strconv.Atoi(r.FormValue("bang")) // 0 if absent
	first := max(0, slices.IndexFunc(b.Tables, slipTable.InUse))
	stamp := refStamp()
	for i := range b.Tables {
		t := &b.Tables[i]
		t.Ref = stamp + "-" + strconv.Itoa(i)
		t.Chosen = t.No == at
		isDefault := at == 0 && i == first
		t.Focus = b.Open && (t.Chosen || isDefault && !b.Next && !b.Done)
		var row slip.Row
		if again != nil && again.row.Table == t.No {
			row = again.row
		} else if old, ok := sv.now.Row(r.URL.Query().Get("sua")); ok && old.Table == t.No && !sv.now.Taken[old.Ref] {
			row = old
		} else {
			continue
		}
		t.Ref, t.Seen = row.Ref, row.Seen
		home, _ := sv.book.ProposeDefaults(sv.now.Key, row)
		t.Says, t.Members = sv.home(home)
		typed := sv.book.Editable(sv.book.Resolve(sv.now.Key, row))
		for j := range t.Columns {
			c := &t.Columns[j]
			c.Value = typed[c.Name]
			for o := range c.Options {
				c.Options[o].On = c.Options[o].Value == c.Value
			}
		}
	}
}

// lastRefStamp is the number of the last result of refStamp.
var lastRefStamp atomic.Int64

// refStamp returns a unique prefix for the references of a page's new rows: the time in milliseconds,
// or the next unused number. Finer digits would not compress, and a metered station pays for them.
func refStamp() string {
	for {
		last := lastRefStamp.Load()
		if next := max(last+1, time.Now().UnixMilli()); lastRefStamp.CompareAndSwap(last, next) {
			return strconv.FormatInt(next, 36)
		}
	}
}

// home returns a household's title and its members, each with the line number that rows use.
func (sv slipView) home(h *population.Household) (says string, members []string) {
	if h == nil {
		return "", nil
	}
	return sv.Text("household.title", "n", h.Number), sv.book.MemberLabels(h.ID)
}
