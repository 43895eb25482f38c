package checkpages

import (
	"errors"
	"net/http"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// reviewAreaBody is the data of the page that lists an area's households during a review. If
// the review starts a new paper book, the page assigns new numbers once all households are
// reviewed.
type reviewAreaBody struct {
	ID   string
	Name string
	reviewCount
	Homes    []reviewHome
	Next     string // "" if all are reviewed
	Numbers  bool   // new numbers can be assigned
	Numbered bool   // the numbers already match the proposal
	Yearly   bool   // the rest can be confirmed at once
	Fault    string
}

type reviewHome struct {
	localui.HouseholdLine
	Old          string // number in the previous book
	New          string // proposed or entered number
	Seen, InBulk bool
	Bad          bool // the entered number is invalid
}

func (s *Pages) reviewArea(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.showReviewArea(w, r, v, "", nil)
}

// showReviewArea lists an area's households with their state in the current review and their proposed numbers.
// If typed is not nil, it holds rejected numbers to show again.
func (s *Pages) showReviewArea(w http.ResponseWriter, r *http.Request, v *localui.Visit, fault string, typed map[population.ID]string) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil {
		return localui.ErrNotFound
	}
	return s.View(r.Context(), func(book *register.View) error {
		area, current := book.Area(id), review.Current(book)
		if area == nil {
			return localui.ErrNotFound
		}
		if current == nil {
			return localui.Redirect(w, r, pagekit.ReviewPath)
		}
		seen, err := s.checkedHouseholds(book, current)
		if err != nil {
			return err
		}
		b := reviewAreaBody{
			ID:       id.String(),
			Name:     v.AreaName(area),
			Numbered: true,
			Yearly:   !current.Renews,
			Fault:    fault,
		}
		homes := book.HouseholdsOf(id)
		for i, p := range review.ProposeNumbers(homes, nil) {
			l := reviewHome{HouseholdLine: v.HouseholdLine(book, homes[i]), Old: review.OldNumber(book, p.Household).String(), New: p.Number.String()}
			mark := seen.Mark(homes[i])
			l.Seen, l.InBulk = mark == review.Visited, mark == review.InBulk
			b.Numbered = b.Numbered && p.Number == homes[i].Number
			b.count(mark)
			b.Homes = append(b.Homes, l)
		}
		if b.Left() > 0 {
			b.Next = pagekit.ReviewPath + "/dia-ban/" + b.ID + "/tiep"
		}
		b.Numbers = current.Renews && b.Seen == b.Total
		b.Numbered = b.Numbered || !current.Renews
		status := http.StatusOK
		if fault != "" {
			status = http.StatusUnprocessableEntity
		}
		if typed != nil {
			b.showInput(homes, typed)
		}
		if err := s.LogAccess(r.Context(), v, access.List("review"), 0); err != nil {
			return err
		}
		return s.Show(w, v, status, "reviewarea", b.Name, b)
	})
}

// showInput restores the entered numbers and marks those that are invalid or duplicates.
func (b *reviewAreaBody) showInput(homes []*population.Household, typed map[population.ID]string) {
	times := make(map[population.HouseholdNumber]int)
	for _, text := range typed {
		n, _ := population.ParseHouseholdNumber(text)
		times[n]++
	}
	for i, h := range homes {
		text := typed[h.ID]
		n, err := population.ParseHouseholdNumber(text)
		b.Homes[i].New, b.Homes[i].Bad = text, err != nil || n.Number == 0 || times[n] > 1
	}
}

// reviewNumbers assigns new numbers to the households of an area.
func (s *Pages) reviewNumbers(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil {
		return localui.ErrNotFound
	}
	var now *review.Review
	var homes []*population.Household
	err = s.View(r.Context(), func(book *register.View) error {
		now, homes = review.Current(book), book.HouseholdsOf(id)
		return nil
	})
	if err != nil {
		return err
	}
	if now == nil || !now.Renews || len(homes) == 0 {
		return localui.Redirect(w, r, pagekit.ReviewPath)
	}
	// Numbers that the user changed are fixed; the others are assigned around them.
	typed, fixed := make(map[population.ID]string), make(map[population.ID]population.HouseholdNumber)
	for _, p := range review.ProposeNumbers(homes, nil) {
		text := strings.TrimSpace(r.PostForm.Get("so." + p.Household.String()))
		typed[p.Household] = text
		if text == p.Number.String() {
			continue
		}
		fixed[p.Household], _ = population.ParseHouseholdNumber(text) // zero if invalid, which Renumber rejects
	}
	wanted := review.ProposeNumbers(homes, fixed)
	err = now.Renumber(r.Context(), s.Registrar, v.User.Number, homes, wanted, s.Status().Today)
	if errors.Is(err, review.ErrNumbers) {
		return s.showReviewArea(w, r, v, v.Text("review.numbers_wrong"), typed)
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, pagekit.ReviewPath+"/dia-ban/"+id.String())
}
