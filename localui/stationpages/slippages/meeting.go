package slippages

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/fieldwork/roundfile"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/visits"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages/pagekit"
)

// meetingBody is the data of the monthly meeting's sheets, one per area: the events of
// the month, and the questions for the next visits.
type meetingBody struct {
	Taken, Next string // months
	Sheets      []meetingSheet
	Unlisted    []string // the rounds whose rolls cannot be computed
	One         bool
	Health      bool
}

type meetingSheet struct {
	Area, By string
	State    slipState // of the slip
	Note     string    // reason for returning the slip
	Taken    []meetingLine
	Asks     []meetingLine
	Old      []meetingLine
	Rounds   []meetingRound
	Doubles  []string
}

// meetingRound lists the subjects of an area who are left in an open round.
type meetingRound struct {
	Title string
	Left  []meetingLine
}

// meetingLine is a line on the handout for the collaborators' monthly meeting: a question or a recorded entry.
type meetingLine struct {
	Home  string
	Who   string
	Born  uint16
	Text  string
	Asked string // who has asked the question, and when

	order population.HouseholdNumber
}

// meetingPage shows a month's meeting sheets, for all areas or the one in the parameter diaban.
func (s *Pages) meetingPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var month population.Period
	if month.UnmarshalText([]byte(r.PathValue("ky"))) != nil || month == 0 || month > s.ThisMonth()+1 {
		return localui.ErrNotFound
	}
	only, err := population.ParseID(r.URL.Query().Get("diaban"))
	b := meetingBody{Taken: v.Period(month), Next: v.Period(month.Next()), One: err == nil, Health: s.SupportsHealthData()}
	logKind := access.List("meeting")
	if b.Health {
		logKind = access.KindHealth
	}
	if err := s.LogAccess(r.Context(), v, logKind, 0); err != nil {
		return err
	}
	err = s.View(r.Context(), func(book *register.View) error {
		lists, err := s.Worklists.Lists(book)
		if err != nil {
			return err
		}
		var entries []population.LiveEntry
		if b.One {
			entries = entriesAbout(book, lists.HouseholdsIn(only), month)
		} else if entries, err = allEntries(book, month); err != nil {
			return err
		}
		taken := eventsByArea(v.Localizer, book, entries)
		rolls, unlisted, err := s.meetingRolls(r.Context(), book)
		if err != nil {
			return err
		}
		b.Unlisted = unlisted
		for _, a := range book.Areas() {
			if a.Closed || b.One && a.ID != only {
				continue
			}
			sh := meetingSheet{Area: v.AreaName(a), Taken: taken[a.ID]}
			sh.Doubles = describeDuplicates(v.Localizer, book, lists.DuplicatesIn(a.ID))
			sh.By = pagekit.CollaboratorName(book, a.ID, month.Next().Last())                // who makes the visits; after a handover, not who wrote the slip
			if current, err := s.Slips.Get(slip.Key{Area: a.ID, Month: month}); err == nil { // the slip list reports errors
				sh.setSlip(v.Localizer, current)
			}
			asks, err := visits.Questions(book, a.ID, month.Next(), b.Health)
			if err != nil {
				return err
			}
			asked := s.askedQuestions(v.Localizer, book, a.ID, month)
			unchecked := sh.addQuestions(v.Localizer, month.Next(), asks, asked)
			sh.Rounds = meetingRounds(book, rolls, a.ID, unchecked)
			b.Sheets = append(b.Sheets, sh)
		}
		if len(b.Sheets) == 0 {
			return localui.ErrNotFound
		}
		return nil
	})
	if err != nil {
		return err
	}
	v.KeepMonth(month)
	return s.Show(w, v, http.StatusOK, "slipround", v.Text("round.title", "month", b.Next), b)
}

// meetingRolls returns the rolls of the open rounds. A round that cannot be read or computed is named in
// unlisted instead; only a canceled request or an error of the book fails the page.
func (s *Pages) meetingRolls(ctx context.Context, book *register.View) (rolls []*round.Roll, unlisted []string, err error) {
	rounds, unlisted := round.List(book)
	for _, rd := range rounds {
		if !rd.IsOpen() || !rd.Form.Runs() {
			continue
		}
		roll, rollErr := s.Rolls.Of(ctx, book, rd.ID, s.Today())
		if rollErr == nil {
			rolls = append(rolls, roll)
			continue
		}
		if err := cmp.Or(ctx.Err(), book.Err()); err != nil {
			return nil, nil, err
		}
		unlisted = append(unlisted, rd.Title)
	}
	return rolls, unlisted, nil
}

// setSlip shows the state of the area's slip and, if the slip was returned, the reason.
func (sh *meetingSheet) setSlip(w localui.Localizer, current slip.Slip) {
	sh.State = stateOf(w, current)
	if n := len(current.Steps); n > 0 && current.State() == slip.Returned {
		sh.Note = current.Steps[n-1].Note
	}
}

// addQuestions adds the questions for the visits in month; asked is the result of askedQuestions.
// The older persons without a health check get a list of their own, and addQuestions returns their IDs.
func (sh *meetingSheet) addQuestions(w localui.Localizer, month population.Period, asks []visits.Question, asked map[string]string) map[population.ID]bool {
	unchecked := make(map[population.ID]bool)
	for _, ask := range asks {
		line := meetingLine{Home: "?", Who: ask.Row.Name, Born: ask.Row.Born.Year, Text: phonesync.QuestionText(w, month, ask)}
		line.Asked = asked[ask.Key()]
		if ask.Household != nil {
			line.Home, line.Who, line.Born = ask.Household.Number.String(), ask.Person.Name, ask.Person.Born.Year
		}
		if ask.Topic == visits.Unchecked {
			sh.Old = append(sh.Old, line)
			unchecked[ask.Person.ID] = true
		} else {
			sh.Asks = append(sh.Asks, line)
		}
	}
	return unchecked
}

// maxMeetingNames is the number of subjects above which a round is left to its own printed roll.
const maxMeetingNames = 120

// meetingRounds returns an area's part of the rolls. A health check omits the unchecked older persons,
// because the sheet lists them already.
func meetingRounds(book *register.View, rolls []*round.Roll, area population.ID, unchecked map[population.ID]bool) (list []meetingRound) {
	for _, roll := range rolls {
		i := slices.IndexFunc(roll.Areas, func(a round.Area) bool { return a.ID == area })
		if i < 0 {
			continue
		}
		left := slices.DeleteFunc(slices.Clone(roll.Areas[i].Subjects), func(s round.Subject) bool {
			return !s.IsPending() || roll.CheckYear != 0 && unchecked[s.ID]
		})
		if len(left) == 0 {
			continue
		}
		one := meetingRound{Title: roll.Title + " (" + strconv.Itoa(len(left)) + ")"}
		if len(left) <= maxMeetingNames {
			for _, s := range left {
				name, number := roundfile.Describe(book, s)
				one.Left = append(one.Left, meetingLine{Home: number, Who: name, Born: s.Born.Year})
			}
		}
		list = append(list, one)
	}
	return list
}

// askedQuestions says who has last asked each question in month or the next, by visits.Question.Key.
func (s *Pages) askedQuestions(w localui.Localizer, book *register.View, area population.ID, month population.Period) map[string]string {
	asked := make(map[string]string)
	for _, month := range []population.Period{month, month.Next()} {
		for _, one := range s.devices() {
			for _, key := range one.Slip(slip.Key{Area: area, Month: month}).Asked {
				asked[key] = w.Text("round.asked", "who", writerName(book, one), "month", w.Period(month))
			}
		}
	}
	return asked
}

func describeDuplicates(w localui.Localizer, book *register.View, found []match.Duplicate) (out []string) {
	for _, d := range match.UnresolvedDuplicates(book, found) {
		a, b := book.Person(d.A), book.Person(d.B)
		home := func(p *population.Person) string {
			if h := book.Household(p.LastStay().Household); h != nil {
				return localui.HouseholdLabel(book, h)
			}
			return ""
		}
		out = append(out, w.Text("round.double", "a", a.Name, "home_a", home(a), "b", b.Name, "home_b", home(b)))
	}
	return out
}
