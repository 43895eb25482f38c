package paperentry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// A BookRule says from when a commune's books count.
type BookRule string

// The values of BookRule.
const (
	Undecided BookRule = "unset"   // closed books count, unless they raise a submissions.Doubt
	Always    BookRule = "always"  // closed books count
	FromMonth BookRule = "month"   // only paper counts before a month
	NotYet    BookRule = "not-yet" // only paper counts
)

// A BookStart is the province's decision about a commune's books.
type BookStart struct {
	Commune borders.Unit      `json:"commune"`
	Rule    BookRule          `json:"rule"`
	From    population.Period `json:"from,omitempty"` // of FromMonth
	By      string            `json:"by,omitempty"`
	At      time.Time         `json:"at,omitzero"`

	Doubt *submissions.Doubt `json:"book_doubt,omitempty"` // the latest open one
}

func newBookStart(commune borders.Unit, d docstore.Doc[paper.BookStart]) BookStart {
	s := BookStart{Commune: commune, By: d.Value.By, At: d.Value.At}
	switch from := d.Value.From; {
	case !d.Found():
		s.Rule = Undecided
	case from == 0:
		s.Rule = Always
	case from == paper.NotYet:
		s.Rule = NotYet
	default:
		s.Rule, s.From = FromMonth, from
	}
	return s
}

// String returns the rule as a command takes it.
func (s BookStart) String() string { return cmp.Or(s.From.String(), string(s.Rule)) }

var (
	errNoBooks   = i18n.NewError("Chỉ máy chủ tỉnh mới chọn được tháng tính sổ.", "Only a province's hub decides from when a book counts.")
	errBookMonth = i18n.NewError("Hãy ghi tháng bắt đầu tính sổ, như 07/2026.", "Give the first month in which the book counts, such as 2026-07.")
	errBookStale = i18n.NewError("Lựa chọn này vừa được đổi ở nơi khác. Hãy xem lại.", "The decision has just been changed elsewhere. Check it, and try again.")
)

// maxYearsAhead is the number of years by which a book can be postponed. A later month is a typing error.
const maxYearsAhead = 5

// pastMonths returns all months that can have figures.
func (p *province) pastMonths() report.Months {
	now := population.PeriodOf(p.today)
	return report.Months{From: now - 12*summary.MaxYears, To: now}
}

// books returns a present or former commune with all the books that it has had.
func (p *province) books(code string) (borders.Unit, []submissions.CountedBook, error) {
	_, v := submissions.HubOf(p.figures)
	if v == nil {
		return borders.Unit{}, nil, errNoBooks
	}
	now := population.PeriodOf(p.today)
	communes := p.communes(report.Months{From: now, To: now})
	i := slices.IndexFunc(communes, func(c Commune) bool { return c.Code == code && !c.IsPart() })
	if i < 0 {
		return borders.Unit{}, nil, i18n.Errorf("Tỉnh không có xã mã “%s”.", "The province has no commune with the code “%s”.", code)
	}
	day := now.Last()
	if merged := communes[i].Merged; !merged.IsZero() {
		day = merged.AddDays(-1)
	}
	land, err1 := p.figures.Map(day)
	books, err2 := submissions.CountedBooks(v)
	if err := cmp.Or(err1, err2); err != nil {
		return borders.Unit{}, nil, err
	}
	isOther := func(b submissions.CountedBook) bool {
		return b.Unit != code && !slices.Contains(land.Of(b.Station).Communes, code)
	}
	return communes[i].Unit, slices.DeleteFunc(books, isOther), nil
}

// bookStart returns the latest decision about a commune or one of its books.
func (p *province) bookStart(commune borders.Unit, books []submissions.CountedBook) (BookStart, error) {
	d, err := paper.BookStarts.Get(p.v, commune.Code)
	for _, b := range books {
		if b.Start.Value.At.After(d.Value.At) {
			d = b.Start
		}
	}
	return newBookStart(commune, d), err
}

// ReadBookStart returns the decision about a commune's books.
func ReadBookStart(ctx context.Context, o Office, code string) (s BookStart, err error) {
	err = view(ctx, o, func(p *province) error {
		commune, books, err := p.books(code)
		if err != nil {
			return err
		}
		if s, err = p.bookStart(commune, books); err != nil {
			return err
		}
		doubts, err := submissions.Doubts(p.figures, p.pastMonths())
		for _, d := range doubts {
			if concernsAny(d, books) {
				s.Doubt = &d
			}
		}
		return err
	})
	return s, err
}

func concernsAny(d submissions.Doubt, books []submissions.CountedBook) bool {
	return slices.ContainsFunc(books, func(b submissions.CountedBook) bool { return d.Concerns(b.Station) })
}

// ListBookStarts returns the present and former communes that have a decision or an open doubt, by code.
func ListBookStarts(ctx context.Context, o Office) ([]BookStart, error) {
	list := []BookStart{}
	err := view(ctx, o, func(p *province) error {
		docs, err1 := paper.BookStarts.List(p.v, docstore.Range{})
		doubts, err2 := submissions.Doubts(p.figures, p.pastMonths())
		now := population.PeriodOf(p.today)
		for _, d := range docs {
			c, _ := p.commune(d.Key, report.Months{From: now, To: now}) // a commune that has left the list keeps its code
			list = append(list, newBookStart(c.Unit, d))
		}
		for _, d := range submissions.LatestDoubts(doubts) {
			i, ok := slices.BinarySearchFunc(list, d.Commune.Code, func(s BookStart, code string) int { return cmp.Compare(s.Commune.Code, code) })
			if !ok {
				list = slices.Insert(list, i, BookStart{Commune: d.Commune, Rule: Undecided})
			}
			list[i].Doubt = &d
		}
		return cmp.Or(err1, err2)
	})
	return list, err
}

// SetBookStart decides from when a commune's books count. from is the month of FromMonth. Any rule but Undecided
// answers the doubts that the books raise today; only a gap that is a tenth wider raises a new one.
func SetBookStart(ctx context.Context, o Office, by staff.Actor, code string, rule BookRule, from population.Period) error {
	if err := cmp.Or(mayEnter(by), o.checkLevel()); err != nil {
		return err
	}
	var edits []docstore.Edit
	err := view(ctx, o, func(p *province) error {
		commune, books, err := p.books(code)
		if err != nil {
			return err
		}
		start := paper.BookStart{By: by.Login, At: o.Now().UTC()}
		if start.From, err = p.firstMonth(rule, from); err != nil {
			return err
		}
		for _, b := range books {
			start.Stations = append(start.Stations, b.Station)
		}
		start.Accepted, err = p.gapsSince(start.From, books)
		old, err1 := p.bookStart(commune, books)
		own, err2 := paper.BookStarts.Get(p.v, code)
		others, err3 := p.releaseBooks(code, books)
		if err := cmp.Or(err, err1, err2, err3); err != nil {
			return err
		}
		edits = others
		if rule != Undecided {
			own.Value = start
			edits = append(edits, paper.BookStarts.Put(own))
		} else if own.Found() {
			edits = append(edits, paper.BookStarts.Remove(own))
		}
		if edits != nil {
			about := fmt.Sprintf("%s %s → %s", code, old, BookStart{Rule: rule, From: from})
			edits = append(edits, by.Entry(start.At, "paper.book_start", about).Edit())
		}
		return nil
	})
	if err != nil || edits == nil {
		return err
	}
	if err = docstore.Write(ctx, o.Store, edits...); errors.Is(err, docstore.ErrStale) {
		return errBookStale
	}
	return err
}

// firstMonth validates a rule, and returns its paper.BookStart.From.
func (p *province) firstMonth(rule BookRule, from population.Period) (population.Period, error) {
	past := p.pastMonths()
	switch {
	case rule == FromMonth && past.From <= from && from <= past.To+12*maxYearsAhead:
		return from, nil
	case rule == NotYet && from == 0:
		return paper.NotYet, nil
	case (rule == Always || rule == Undecided) && from == 0:
		return 0, nil
	}
	return 0, errBookMonth
}

// gapsSince returns the widest gaps between the books and the forms from a month on.
func (p *province) gapsSince(from population.Period, books []submissions.CountedBook) (gaps []paper.Gap, _ error) {
	months := p.pastMonths()
	months.From = max(months.From, from)
	doubts, err := submissions.Doubts(submissions.WithAllBooks(p.figures), months)
	for _, d := range doubts {
		if concernsAny(d, books) && !slices.ContainsFunc(gaps, func(g paper.Gap) bool { return g.Covers(d.Gap) }) {
			gaps = append(gaps, d.Gap)
		}
	}
	return gaps, err
}

// releaseBooks returns the edits that free the books from the decisions about other communes, such as former ones.
func (p *province) releaseBooks(code string, books []submissions.CountedBook) (edits []docstore.Edit, _ error) {
	docs, err := paper.BookStarts.List(p.v, docstore.Range{})
	isReleased := func(s journal.Station) bool {
		return slices.ContainsFunc(books, func(b submissions.CountedBook) bool { return b.Station == s })
	}
	for _, d := range docs {
		applies := slices.ContainsFunc(books, func(b submissions.CountedBook) bool { return b.Start.Key == d.Key || b.Unit == d.Key })
		if d.Key == code || !applies {
			continue
		}
		if d.Value.Stations = slices.DeleteFunc(d.Value.Stations, isReleased); len(d.Value.Stations) == 0 {
			edits = append(edits, paper.BookStarts.Remove(d))
		} else {
			edits = append(edits, paper.BookStarts.Put(d))
		}
	}
	return edits, err
}
