package slippages

import (
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// answers returns the buttons with which the officer picks the person or household that a slip row means.
func (sv slipView) answers(r slip.Row, f slipentry.Fault) (buttons []pagekit.AnswerButton) {
	if f.Asks == slipentry.ColOutside {
		return append(sv.asMove(), pagekit.AnswerButton{Name: f.Asks, Value: "1", Label: sv.Text("slip.other_commune")})
	}
	for _, id := range f.Choices {
		b := pagekit.AnswerButton{Name: f.Asks, Value: id.String()}
		if f.Asks == slipentry.ColHome {
			b.Label = sv.household(r, id)
		} else {
			b.Label = sv.candidate(id)
		}
		if sv.isNew(id) {
			b.Value = sv.book.SpouseAnswer(id)
		}
		buttons = append(buttons, b)
	}
	if f.Asks == slipentry.ColSpouse && !strings.Contains(sv.book.Editable(r)[f.Column], "/") { // typed by name
		buttons = append(buttons, sv.outside())
	}
	return buttons
}

// repeated returns a note if the register has the event of a row, with the button that reverses the decision.
func (sv slipView) repeated(r slip.Row, read *slipentry.ParsedRow) []rowNote {
	note := func(class, text, answer, label string) []rowNote {
		return []rowNote{{class, pagekit.Finding{Rule: rules.RepeatRule, Text: text, Returns: []pagekit.AnswerButton{{Name: slipentry.ColAnother, Value: answer, Label: label}}}}}
	}
	switch {
	case read.IsDistantFitting():
		question := note("hard", pagekit.RepeatText(sv.Localizer, read.Repeat)+" "+sv.Text("slip.same_or_replaced"), "1", sv.Text("slip.replaced"))
		question[0].Returns = append(question[0].Returns, pagekit.AnswerButton{Name: slipentry.ColAnother, Value: slipentry.NotAnother, Label: sv.Text("slip.same_fitting")})
		return question
	case read.Possible != nil:
		class := "soft"
		if sv.isNew(population.Subjects(read.Possible.First.Entry)[0]) { // a slip that lists both children probably means two
			class = "waits"
		}
		return note(class, pagekit.RepeatText(sv.Localizer, read.Possible), slipentry.NotAnother, sv.Text("baby.same"))
	case read.Repeat != nil:
		effect := sv.Text("slip.once")
		if read.Repeat.Replaces {
			effect = sv.Text("baby.will_replace")
		} else if len(read.Repeat.Entries()) > 0 {
			effect = sv.Text("slip.once_adds")
		}
		text := pagekit.RepeatText(sv.Localizer, read.Repeat)
		if added := population.AddedMembers(read.Repeat.First.Entry); len(added) > 0 && sv.isNew(added[0].ID) && !read.Repeat.Crosses {
			text = sv.Text("slip.same_on_slip", "who", added[0].Name)
		}
		if !read.Repeat.MayBeAnother() {
			return []rowNote{{"soft", pagekit.Finding{Rule: rules.RepeatRule, Text: text + " " + effect}}}
		}
		if first, ok := read.Repeat.First.Entry.(population.ContraceptionStarted); ok && timeline.IsFitted(first.Method) {
			effect += " " + sv.Text("slip.if_replaced")
		}
		return note("soft", text+" "+effect, "1", sv.Text("repeat.another"))
	case (read.Another || read.Twin) && slices.Contains(r.Values[slipentry.ColAnother], "1"):
		return note("waits", sv.Text("repeat.another"), "", sv.Text("slip.ask_again"))
	}
	return nil
}

// presumedTwin returns a note if only the name tells the newborn of a row from a recorded one.
func (sv slipView) presumedTwin(read *slipentry.ParsedRow) []rowNote {
	for _, e := range read.Entries {
		birth, ok := e.(population.Birth)
		if !ok || read.Another || read.Twin || read.Repeat != nil {
			continue
		}
		if twins := timeline.PresumedTwins(sv.view, birth); len(twins) > 0 {
			first, class := twins[0].Entry.(population.Birth), "soft"
			if sv.isNew(first.Child.ID) { // a slip that lists both children probably means twins
				class = "waits"
			}
			twin := pagekit.AnswerButton{Name: slipentry.ColAnother, Value: "1", Label: sv.Text("slip.is_twin")}
			text := pagekit.TwinQuestion(sv.Localizer, sv.view, first) + " " + sv.Text("slip.twin")
			return []rowNote{{class, pagekit.Finding{Text: text, Returns: []pagekit.AnswerButton{twin}}}}
		}
	}
	return nil
}

// unanswered returns a note for each soft finding that was stored without the officer's reason.
func (sv slipView) unanswered(entries []population.Entry) (notes []rowNote) {
	for _, e := range entries {
		for _, c := range e.CommonFields().Confirmed {
			if c.Reason == slipentry.NoReason {
				notes = append(notes, rowNote{"waits", pagekit.Finding{Text: sv.Text("slip.unanswered", "what", rules.RuleSummary(c.Rule, sv.Lang))}})
			}
		}
	}
	return notes
}

// married returns a note that says which spouses of a marriage count in the commune's reports.
func (sv slipView) married(entries []population.Entry) []rowNote {
	for _, e := range entries {
		m, ok := e.(population.Marriage)
		if !ok || pagekit.IsPriorState(sv.view, e) {
			continue
		}
		var names []string
		for _, id := range []population.ID{m.A, m.B} {
			if p := sv.view.Person(id); p != nil && !p.IsVisitor() && !timeline.CountedBeforeArrival(sv.view, m, id) {
				names = append(names, p.Name)
			}
		}
		key := [...]string{"slip.married_none", "slip.married_one", "slip.married_both"}[len(names)]
		return []rowNote{{"waits", pagekit.Finding{Text: sv.Text(key, "who", strings.Join(names, ", "))}}}
	}
	return nil
}

// otherMonth returns a note if a row counts in a month other than that of its date or of
// the slip.
func (sv slipView) otherMonth(e population.Entry, counts population.Period) []rowNote {
	var note pagekit.Finding
	switch month := population.PeriodOf(e.When()); {
	case month != 0 && month != counts:
		note.Text = sv.Text("counts.other_month", "period", sv.Period(counts))
		if pagekit.IsPriorState(sv.view, e) {
			note.Text = sv.Text("counts.not_new")
		}
		if o := sv.view.Opening(); o.IsAfter(e.When()) {
			note.Ways = []localui.Link{{Href: "/mo-so", Label: sv.Text("counts.before_opening", "date", o.Date.Vi())}}
		}
	case counts != sv.now.Month:
		note.Text = sv.Text("slip.other_month", "period", sv.Period(counts))
	default:
		return nil
	}
	return []rowNote{{"waits", note}}
}

// The columns that name the other commune of an arrival and of a departure.
const (
	colFrom = "from"
	colTo   = "to"
)

// otherCommune returns a note that names the commune which approval will record for a move, or that
// offers the communes which the row may mean.
func (sv slipView) otherCommune(r slip.Row) []rowNote {
	column := colTo
	if len(r.Values[column]) == 0 {
		column = colFrom
	}
	text := strings.Join(r.Values[column], "")
	if m, ok := sv.communes.Resolve(text); ok {
		if m.Title() == text {
			return nil
		}
		return []rowNote{{"waits", pagekit.Finding{Text: sv.Text("place.is", "place", pagekit.MatchLabel(sv.Localizer, m))}}}
	}
	found := sv.communes.Candidates(text, sv.province)
	if len(found) == 0 {
		return nil
	}
	note := pagekit.Finding{Text: sv.Text("slip.which_commune", "text", text)}
	for _, m := range found[:min(len(found), 8)] {
		note.Returns = append(note.Returns, pagekit.AnswerButton{Name: column, Value: m.Title(), Label: pagekit.MatchLabel(sv.Localizer, m)})
	}
	return []rowNote{{"waits", note}}
}

// aboutSpouse returns a note that says whom a row's spouse is taken for, with the buttons that change it. spouse is nil
// if the row means nobody in the register.
func (sv slipView) aboutSpouse(r slip.Row, spouse *population.Person) []rowNote {
	var note pagekit.Finding
	answer := strings.Join(r.Values[slipentry.ColSpouse], "")
	switch {
	case spouse != nil:
		note.Text = sv.Text("slip.spouse", "who", sv.candidate(spouse.ID))
	case answer == slipentry.Outside:
		note.Text = sv.Text("slip.outside")
	case slipentry.IsSpouseFromElsewhere(r):
		note.Text = sv.Text("slip.spouse_elsewhere")
	default:
		return nil
	}

	if answer != "" {
		note.Returns = append(note.Returns, pagekit.AnswerButton{Name: slipentry.ColSpouse, Label: sv.Text("slip.ask_again")})
	}
	if spouse != nil {
		note.Returns = append(note.Returns, sv.outside())
	}
	return []rowNote{{"waits", note}}
}

// recordedSpouse returns a note that tells the spouse of an approved wedding from her namesakes.
func (sv slipView) recordedSpouse(entries []population.Entry) []rowNote {
	for _, e := range entries {
		if m, ok := e.(population.Marriage); ok && sv.view.Person(m.B) != nil {
			return []rowNote{{"waits", pagekit.Finding{Text: sv.Text("slip.spouse", "who", sv.candidate(m.B))}}}
		}
	}
	return nil
}

func (sv slipView) outside() pagekit.AnswerButton {
	return pagekit.AnswerButton{Name: slipentry.ColSpouse, Value: slipentry.Outside, Label: sv.Text("slip.outside")}
}

// candidate describes a person well enough to tell namesakes apart.
func (sv slipView) candidate(id population.ID) string {
	p := sv.view.Person(id)
	return p.Name + ", " + sv.TellApart(sv.view, p, sv.book.Today)
}

// household describes a household that a slip row may mean, and the person whom the row would then refer to.
func (sv slipView) household(r slip.Row, id population.ID) string {
	h := sv.view.Household(id)
	head := sv.view.Person(h.Head)
	if lines := sv.view.SheetLines(id); head == nil && len(lines) > 0 {
		head = sv.view.Person(lines[0])
	}
	var name string
	if head != nil {
		name = head.Name
	}
	text := sv.Text("slip.home_now", "head", name, "home", localui.HouseholdLabel(sv.view, h))
	if h.Closed {
		text = sv.Text("slip.home_closed", "head", name)
	}
	there := sv.book.ApplyAnswer(sv.now.Key, r, slipentry.ColHome, id.String())
	if !slices.Equal(there.Values[slipentry.ColPerson], r.Values[slipentry.ColPerson]) {
		text += " (" + sv.book.Display(there)[slipentry.ColPerson] + ")"
	}
	return text
}
