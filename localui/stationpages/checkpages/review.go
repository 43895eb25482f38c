package checkpages

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/printout/a0"
	"tramxa/localui/stationpages/pagekit"
)

// reviewBody is the data of the review page: the progress of the current review, or the buttons
// that start one.
type reviewBody struct {
	Title   string // "" if no review is in progress
	Since   string
	Hamlets []reviewHamlet
	reviewCount
	Next    string // URL of the next household; "" if all are reviewed
	Renewal string // years of the next paper book
	Year    string
}

// reviewCount is the progress of a review. Seen and Share count only visited households.
type reviewCount struct{ Seen, InBulk, Total, Share int }

// Left returns the number of unchecked households.
func (c reviewCount) Left() int { return c.Total - c.Seen - c.InBulk }

func (c *reviewCount) count(mark review.Mark) {
	one := reviewCount{Total: 1}
	switch mark {
	case review.Visited:
		one.Seen = 1
	case review.InBulk:
		one.InBulk = 1
	}
	c.add(one)
}

func (c *reviewCount) add(o reviewCount) {
	c.Seen, c.InBulk, c.Total = c.Seen+o.Seen, c.InBulk+o.InBulk, c.Total+o.Total
	c.Share = 100 * c.Seen / max(c.Total, 1)
}

type reviewHamlet struct {
	Name string
	reviewCount
	Areas []reviewLine
}

type reviewLine struct {
	ID, Name, Collaborator string
	reviewCount
}

func reviewTitle(w localui.Localizer, r *review.Review) string {
	if r.Renews {
		return w.Text("review.renewal", "years", r.Years)
	}
	return w.Text("review.yearly", "years", r.Years)
}

// booksYears returns the five years that an A0 book started today covers. From October, it starts from
// next year.
func booksYears(today population.Date) string {
	year := int(today.Year)
	if today.Month >= 10 {
		year++
	}
	first := a0.FirstYear(year)
	return strconv.Itoa(first) + "–" + strconv.Itoa(first+4)
}

func (s *Pages) reviewPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	today := s.Status().Today
	b := reviewBody{Renewal: booksYears(today), Year: strconv.Itoa(int(today.Year))}
	err := s.View(r.Context(), func(book *register.View) error {
		now := review.Current(book)
		if now == nil {
			return nil
		}
		b.Title = reviewTitle(v.Localizer, now)
		if m, ok := book.Meta(now.ID); ok {
			b.Since = population.DateOf(clock.RecordTime(m.Envelope.At, m.Envelope.Offset)).Vi()
		}
		lists, err := s.Worklists.Lists(book)
		if err != nil {
			return err
		}
		b.areas(book, v, lists.Households(), lists.Reviewed(now.ID), lists.ConfirmedInBulk(now.ID))
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "review", cmp.Or(b.Title, v.Text("review.title")), b)
}

// checkedHouseholds returns the households that a review has checked so far.
func (s *Pages) checkedHouseholds(book *register.View, now *review.Review) (review.CheckedSet, error) {
	if lists, _ := s.Worklists.Peek(book); lists != nil {
		return now.Checked(lists.Checked(now.ID)), nil
	}
	return now.CheckedHouseholds(book)
}

// areas counts the reviewed households by hamlet and area.
func (b *reviewBody) areas(book *register.View, v *localui.Visit, total, seen, inBulk map[population.ID]int) {
	for _, a := range book.Areas() {
		l := reviewLine{ID: a.ID.String(), Name: v.AreaName(a)}
		l.add(reviewCount{Seen: seen[a.ID], InBulk: inBulk[a.ID], Total: total[a.ID]})
		if l.Total == 0 {
			continue
		}
		l.Collaborator = pagekit.CollaboratorName(book, a.ID, territory.Now)
		if b.Next == "" && l.Left() > 0 {
			b.Next = pagekit.ReviewPath + "/dia-ban/" + l.ID + "/tiep"
		}
		i := slices.IndexFunc(b.Hamlets, func(h reviewHamlet) bool { return h.Name == a.Hamlet })
		if i < 0 {
			i, b.Hamlets = len(b.Hamlets), append(b.Hamlets, reviewHamlet{Name: a.Hamlet})
		}
		b.Hamlets[i].Areas = append(b.Hamlets[i].Areas, l)
		b.Hamlets[i].add(l.reviewCount)
		b.add(l.reviewCount)
	}
}

// reviewPost starts a review or ends the current one.
func (s *Pages) reviewPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var now *review.Review
	seen := 0
	err := s.View(r.Context(), func(book *register.View) error {
		if now = review.Current(book); now == nil {
			return nil
		}
		lists, err := s.Worklists.Lists(book)
		if err == nil {
			for _, n := range lists.Reviewed(now.ID) {
				seen += n
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	today := s.Status().Today
	switch what := r.PostForm.Get("viec"); {
	case what == "xong" && now != nil:
		err = now.End(r.Context(), s.Registrar, v.User.Number, seen)
	case what == "doi-so" && now == nil:
		err = review.Begin(r.Context(), s.Registrar, v.User.Number, review.Review{Years: booksYears(today), Renews: true})
	case what == "ra-soat" && now == nil:
		err = review.Begin(r.Context(), s.Registrar, v.User.Number, review.Review{Years: strconv.Itoa(int(today.Year))})
	case !slices.Contains([]string{"xong", "doi-so", "ra-soat"}, what):
		err = localui.ErrBadInput
	} // otherwise another user has already done it
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, pagekit.ReviewPath)
}

// reviewRest confirms the remaining households of an area at once, or undoes that.
func (s *Pages) reviewRest(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	area, err := population.ParseID(r.PathValue("id"))
	if err != nil {
		return localui.ErrNotFound
	}
	switch r.PostForm.Get("viec") {
	case "xac-nhan":
		err = review.ConfirmRest(r.Context(), s.Actions(v), s.Registrar, v.Caller(), area)
	case "bo":
		err = review.UndoRest(r.Context(), s.Actions(v), s.Registrar, v.Caller(), area)
	default:
		return localui.ErrBadInput
	}
	if refused, ok := errors.AsType[*review.RefusedError](err); ok {
		return s.showReviewArea(w, r, v, pagekit.FindingsText(refused.Findings, v.Lang), nil)
	} else if err != nil && !errors.Is(err, review.ErrNoYearlyReview) { // another user may have ended the review
		return err
	}
	return localui.Redirect(w, r, pagekit.ReviewPath+"/dia-ban/"+area.String())
}

// ReviewTodos returns the home page's to-do line for a review in progress.
func (s *Pages) ReviewTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	now := review.Current(book)
	if now == nil {
		return nil, nil
	}
	return []pagekit.Todo{{Text: v.Text("review.todo", "what", reviewTitle(v.Localizer, now)), Href: pagekit.ReviewPath}}, nil
}
