package checkpages

import (
	"tramxa/appliance/exchange/overwritten"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagekit"
)

// CountQueues stores the number of open questions of each of the package's queues in counts, by the page's path.
func (s *Pages) CountQueues(book *register.View, l *worklist.Lists, counts map[string]int) {
	counts["/nguoi-trung"] = len(l.Duplicates(false))
	counts[pagekit.KinPath] = l.CountQuestions(s.Today())
	counts[pagekit.CouplesPath] = len(l.UnstatedMarried())
	counts[pagekit.VisitorsPath] = len(s.undecidedVisitors(l))
	counts[pagekit.OverduePath] = len(l.Overdue(s.Today()))
	counts[overwrittenPath] = len(overwritten.Among(book.Whole(), l.Overwritten()))
}
