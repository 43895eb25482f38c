package importpages

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/eventlist"
)

// A reading says how an uploaded list was understood. One of plan, list and answers is set, unless
// no table was found.
type reading struct {
	plan    *columnmap.Plan
	list    *eventlist.List
	answers *answerFile
	sheet   *sheetFile // nil unless the page shows the grid

	kind      string // "" if it is unknown, or the list has several kinds of events
	askKind   bool
	events    bool
	layout    columnmap.Layout
	mapping   columnmap.Mapping
	columns   []columnmap.ColumnPlan // one for each heading, by rank
	questions []columnmap.Question   // without those about the kind
	defaults  []columnmap.Question   // likewise
	losses    []columnmap.Loss       // that the user has not accepted
	blocks    []columnmap.Block      // the open ones first, and then the largest
}

// maxBlocks bounds the size of the form.
const maxBlocks = 200

// readingOf returns the reading of the list in v, or nil if there is none.
func (in *intake) readingOf(v intakeView) *reading {
	if f, ok := v.Found.(*sheetFile); ok {
		r := f.read
		r.sheet = f
		return &r
	}
	var r *reading
	if f, ok := v.Found.(*eventFile); ok {
		l := f.list
		r = &reading{list: l, events: true, layout: l.Layout, kind: string(l.Kind), mapping: l.Mapping(), columns: l.Columns}
		mixed := l.Kind == "" && !slices.ContainsFunc(l.Rows, func(row eventlist.Row) bool { return row.Kind == "" })
		switch {
		case l.KindInDoubt && !mixed && v.Events.Kind == "":
			r.kind, r.askKind = "", true
		case in.imports(): // the comparison asks the rest
		case l.KindInDoubt: // naming a kind does not settle it, so the user confirms the rows
			r.questions = []columnmap.Question{{ID: columnmap.AskColumns, Choices: []string{"yes"}}}
		default:
			r.questions, r.defaults = l.Questions, l.Defaults
		}
	} else if f, ok := v.Found.(*answerFile); ok {
		r = f.reading()
		r.layout = f.Layout
	} else if p := v.Plan; p != nil {
		r = &reading{plan: p, layout: p.Layout, kind: personsKind, mapping: p.Mapping(), columns: p.Columns, questions: p.Questions}
		r.defaults = slices.DeleteFunc(slices.Clone(p.Defaults), func(q columnmap.Question) bool { return q.ID == columnmap.AskKind })
		r.losses = slices.DeleteFunc(slices.Clone(p.Losses), func(l columnmap.Loss) bool {
			return l.Accepted || v.Begun || !in.imports() && l.Kind == columnmap.BlankValues
		})
		if in.imports() {
			r.kind = map[bool]string{false: bookKind, true: healthKind}[p.OnlyHealthLists()]
			// Open blocks come first, so that answers reveal the next ones.
			first := map[bool]int{true: 1}
			r.blocks = slices.SortedStableFunc(slices.Values(p.Blocks), func(a, b columnmap.Block) int {
				return cmp.Or(first[b.Open]-first[a.Open], b.Rows-a.Rows)
			})
			r.blocks = r.blocks[:min(len(r.blocks), maxBlocks)]
		}
	} else {
		return nil
	}
	seen := make(map[string]bool)
	r.columns = slices.DeleteFunc(slices.Clone(r.columns), func(c columnmap.ColumnPlan) bool {
		again := seen[c.Header]
		seen[c.Header] = true
		return again
	})
	labelNameParts(r.columns)
	slices.SortStableFunc(r.columns, func(a, b columnmap.ColumnPlan) int { return rank(a) - rank(b) })
	return r
}

// labelNameParts gives the columns that are joined into one name the meanings that a user would choose for them.
// For example, "Ho" and "Ten" become ColSurname and ColGiven. The columns must be in the order of the file.
//
// A form that comes back with these meanings corrects nothing, so the names stay joined.
func labelNameParts(columns []columnmap.ColumnPlan) {
	for i := 1; i < len(columns); i++ {
		means, subject := columns[i].Means.Split()
		before, _ := columns[i-1].Means.Split()
		continuesName := means == columnmap.ColName && slices.Contains(columns[i].Reading, "joined")
		if continuesName && isName(before) {
			columns[i-1].Means = columnmap.ColSurname.Of(subject)
			columns[i].Means = columnmap.ColGiven.Of(subject)
		}
	}
}

// rank puts the columns that a sentence comes from next to it, because a wide file does not fit the screen.
func rank(c columnmap.ColumnPlan) int {
	switch means, subject := c.Means.Split(); {
	case !c.Used() || subject == columnmap.Other || means == columnmap.ColOrder:
		return 4
	case isName(means):
		return 0
	case strings.HasSuffix(string(means), "_date") || means.IsHealth() || means.IsAnswer():
		return 2
	case subject == columnmap.Self && (means == columnmap.ColBorn || means == columnmap.ColAge):
		return 1
	}
	return 3
}

func isName(c columnmap.Column) bool {
	return c == columnmap.ColName || c == columnmap.ColSurname || c == columnmap.ColGiven
}

// readsRemarks reports whether c has no meaning of its own, but gives the residence status.
func readsRemarks(c columnmap.ColumnPlan) bool {
	return c.Means == "" && slices.Contains(c.Reading, "remarks")
}

// nameColumn is the ID of the question that asks which column holds the names.
const nameColumn = "name-column"

// corrections returns the columns, words and answers in a submitted form that differ from r.
func (r *reading) corrections(form url.Values) columnmap.Mapping {
	var m columnmap.Mapping
	for _, c := range r.columns {
		said := columnmap.Column(form.Get("cot." + c.Header))
		if said != "" && form.Has("cua."+c.Header) {
			said = said.Of(columnmap.Subject(form.Get("cua." + c.Header)))
		}
		if said != "" && (said != cmp.Or(c.Means, columnmap.ColSkip) || readsRemarks(c)) {
			_ = m.SetColumn(c.Header, said) // an unknown column is ignored
		}
	}
	answered := make(map[columnmap.Column]bool) // the columns whose words the form explains
	for name, values := range form {
		kind, rest, _ := strings.Cut(name, ".")
		switch said := strings.TrimSpace(cmp.Or(values...)); {
		case said == "":
		case kind == "tu":
			if c, written, ok := strings.Cut(rest, "."); ok && r.mapping.Values[c+":"+written] != said {
				m.SetValue(columnmap.Column(c), written, said)
				answered[columnmap.Column(c)] = true
			}
		case kind == "hoi" && rest == nameColumn:
			_ = m.SetColumn(said, columnmap.ColName) // the answer is a column heading
		case kind == "hoi" && rest != columnmap.AskDate && columnmap.ValidAnswer(rest, said):
			m.SetAnswer(rest, said)
		}
	}
	// The user must see the effect of a changed column before she confirms it.
	confirms := form.Has("dong-y") && !form.Has("doc-lai") && len(m.Columns) == 0
	for _, b := range r.blocks {
		for id, shown := range map[string]string{b.HamletID: b.Hamlet, b.AreaID: strconv.Itoa(int(b.Area))} {
			if m.Answers[id] == shown && !(confirms && b.Open) {
				delete(m.Answers, id)
			}
		}
		// An empty area removes a misread one, or confirms that the block has none. It never merges two areas.
		name := "hoi." + b.AreaID
		empty := form.Has(name) && strings.TrimSpace(form.Get(name)) == ""
		confirmsNone := confirms && b.Open && b.HamletID == ""
		if empty && !b.AreaGuessed && (b.Area != 0 || confirmsNone) {
			m.SetAnswer(b.AreaID, columnmap.NoPlace)
		}
	}
	if r.plan == nil && len(m.Columns) > 0 && m.Answers[columnmap.AskColumns] == "" {
		m.SetAnswer(columnmap.AskColumns, "")
	}
	if !confirms {
		return m
	}
	for _, q := range r.questions {
		if len(q.Choices) == 1 && !answered[q.Column] {
			m.SetAnswer(q.ID, q.Choices[0])
		}
	}
	for _, l := range r.losses {
		if !answered[l.Column] {
			m.SetAnswer(l.ID, columnmap.AcceptLoss)
		}
	}
	return m
}
