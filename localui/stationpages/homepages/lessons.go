package homepages

import (
	"strconv"

	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// lesson is a training task in the practice commune. It is done when the book has a matching entry.
type lesson struct {
	name string // the locale keys are "lesson.NAME" and "lesson.NAME.help"
	href string // "" links to the month to close
	kind population.Kind
	next population.Kind // another kind that completes the lesson, or 0
	what string          // required operation, for KindOperationBegun
}

// lessons lists an officer's monthly tasks in order.
var lessons = []lesson{
	{name: "birth", href: "/ghi/sinh", kind: population.KindBirth},
	{name: "arrival", href: "/ghi/chuyen-den", kind: population.KindArrival, next: population.KindHouseholdOpened},
	{name: "departure", href: "/ghi/chuyen-di", kind: population.KindDeparture},
	{name: "marriage", href: "/ghi/ket-hon", kind: population.KindMarriage},
	{name: "death", href: "/ghi/chet", kind: population.KindDeath},
	{name: "method", href: "/ghi/tranh-thai", kind: population.KindContraceptionStarted},
	{name: "amend", href: "/bien-dong", kind: population.KindAmendment},
	{name: "annul", href: "/bien-dong", kind: population.KindAnnulment},
	{name: "slip", href: pagekit.SlipPath, kind: population.KindOperationBegun, what: slipentry.Operation},
	{name: "round", href: pagekit.RoundsPath, kind: population.KindRoundAnswered},
	{name: "close", kind: population.KindPeriodClosed, next: population.KindReportSigned},
}

type lessonLine struct {
	Name, Href string
	Done, Next bool
}

// lessonsDone returns the state of each lesson and the number completed.
func (s *Pages) lessonsDone(book *register.View) (list []lessonLine, done int) {
	found := make([]bool, len(lessons))
	for seq := uint64(book.Applied()); seq > 0; seq-- {
		m, ok := book.Meta(seq)
		kind := population.Kind(m.Envelope.Kind)
		if !ok || m.Envelope.Device == 0 && kind != population.KindOperationBegun { // not recorded through a form
			continue
		}
		for i, l := range lessons {
			if !found[i] && (kind == l.kind || kind == l.next) {
				found[i] = l.what == "" || beginsOperation(book, seq, l.what)
			}
		}
	}
	next := true
	for i, l := range lessons {
		if l.kind.Level() > max(1, int(s.Status().Level)) || l.what != "" && s.SlipPages.Slips == nil {
			continue
		}
		if found[i] {
			done++
		}
		if l.kind == population.KindPeriodClosed {
			last := s.ThisMonth().Prev()
			l.href = pagekit.ReportURL(report.Months{From: last, To: last}, "")
		}
		if l.href == "/bien-dong" { // the earlier lessons' entries count in this month, not in the working month
			l.href += "?ky=" + s.ThisMonth().String()
		}
		list = append(list, lessonLine{Name: l.name, Href: l.href, Done: found[i], Next: next && !found[i]})
		next = next && found[i]
	}
	return list, done
}

func beginsOperation(book *register.View, seq uint64, what string) bool {
	e, _ := book.Entry(seq)
	begun, ok := e.(population.OperationBegun)
	return ok && begun.What == what
}

func lessonsTitle(w localui.Localizer, list []lessonLine, done int) string {
	return w.Text("lesson.title", "done", strconv.Itoa(done), "all", strconv.Itoa(len(list)))
}
