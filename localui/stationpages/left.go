package stationpages

import (
	"net/http"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
	"tramxa/localui"
)

// Left is a command that was recorded on this machine before it took a lost one's place,
// and that the book does not take: it knows it already, or people must decide.
type Left struct {
	At     time.Time
	Unsure bool // the clock could not be trusted
	Actor  uint32
	Entry  population.Entry // the first that it wrote
	Why    []rules.Finding  // none: only people can decide it
	Slip   bool             // a row of a slip, which can be approved again
}

// Leftovers are kept by the station until somebody has seen to all of them.
type Leftovers interface {
	Left() []Left
	Done() error
}

const leftAt = "/ghi-lai"

func (s *station) leftRoutes() {
	if s.o.Left == nil {
		return
	}
	s.Handle("GET "+leftAt, rolesWrite, s.leftPage)
	s.Handle("POST "+leftAt, rolesWrite, func(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
		if err := s.o.Left.Done(); err != nil {
			return err
		}
		http.Redirect(w, r, "/trang-thai", http.StatusSeeOther)
		return nil
	})
}

// leftLine is an entry with the reason why it is not in the book.
type leftLine struct {
	Entry entryLine
	Why   string
}

func (s *station) leftPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var lines []leftLine
	err := s.view(r.Context(), func(book *register.View) error {
		for _, l := range s.o.Left.Left() {
			line := leftLine{Entry: lineOfEntry(v.Words, book, 0, l.Entry, 0), Why: findingsText(l.Why, v.Lang)}
			line.Entry.CanAmend, line.Entry.Unsure = false, l.Unsure
			line.Entry.Actor, line.Entry.At = actor(v.Words, book, l.Actor), l.At.In(clock.Country).Format("15:04 02/01/2006")
			if l.Slip {
				line.Why = v.Text("left.slip")
			} else if line.Why == "" {
				line.Why = v.Text("left.hand")
			}
			lines = append(lines, line)
			if population.ClassOf(l.Entry) == 0 {
				continue
			}
			who := population.ID(0)
			if about := population.About(l.Entry); len(about) > 0 {
				who = about[0]
			}
			if err := s.looked(r.Context(), v, LookHealth, who); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "left", v.Text("left.title"), lines)
}
