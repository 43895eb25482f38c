package reportpages

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type targetsBody struct {
	Year, Key string
	Hamlet    string
	Places    localui.Choice
	Rows      []targetRow
	Done      bool
	Gone      bool // the hamlet has no area at the end of the year, so it accepts no targets
	Wrong     bool // some input is not a number
}

type targetRow struct {
	No                int
	Code, Label, Unit string
	Target            string // the user's input, or the stored target
	Reached, Percent  int
	Incomplete        bool // Reached lacks the months before the book opened
	Unknown           bool // Reached is not known
	Fault             bool
}

func (s *Pages) targetsScope(q url.Values) (year report.Months, hamlet string, err error) {
	if err := s.RequireDataLevel(population.KindFiguresGiven); err != nil {
		return year, "", err
	}
	year = report.YearOf(s.ThisMonth())
	if at := q.Get("nam"); at != "" {
		m, err := report.ParseMonths(at)
		if err != nil || m != report.YearOf(m.From) {
			return year, "", localui.ErrNotFound
		}
		year = m
	}
	return year, q.Get("thon"), nil
}

func targetsHref(year report.Months, hamlet string) string {
	q := url.Values{"nam": {year.String()}}
	if hamlet != "" {
		q.Set("thon", hamlet)
	}
	return pagekit.TargetsPath + "?" + q.Encode()
}

func (s *Pages) targetsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	year, hamlet, err := s.targetsScope(r.URL.Query())
	if err != nil {
		return err
	}
	return s.targetsShow(w, r, v, year, hamlet, nil)
}

// targetsShow renders the page. If typed is not nil, it holds a rejected form to show again.
func (s *Pages) targetsShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, year report.Months, hamlet string, typed url.Values) error {
	b := targetsBody{Year: year.String(), Hamlet: hamlet, Done: r.URL.Query().Has("xong"), Wrong: typed != nil}
	var err error
	if b.Key, err = s.NewFormKey(v); err != nil {
		return err
	}
	err = s.View(r.Context(), func(book *register.View) error {
		rep, err := report.Compute(book, report.Options{From: year.From, To: year.To, Layout: report.Targets, Scope: report.Scope{Hamlet: hamlet}})
		if err != nil {
			return err
		}
		h, set, err := targetsSet(book, year, hamlet)
		if err != nil {
			return err
		}
		for _, row := range rep.Rows {
			line := targetRow{No: len(b.Rows) + 1, Code: row.Code, Label: row.Vi, Unit: row.UnitVi, Reached: row.Value, Incomplete: row.Incomplete, Unknown: row.Unknown || row.Blank}
			if v.Lang == "en" {
				line.Label, line.Unit = row.En, row.UnitEn
			}
			if n, ok := set[row.Code]; ok {
				line.Target = strconv.FormatUint(n, 10)
				if n > 0 {
					line.Percent = int(uint64(row.Value) * 100 / n)
				}
			}
			if typed != nil {
				line.Target = typed.Get("ct." + row.Code)
				_, bad := parseTarget(line.Target)
				line.Fault = bad
			}
			b.Rows = append(b.Rows, line)
		}
		b.Gone = h != nil && len(book.Territory().AreasIn(h, year.To.Last())) == 0
		places := append([]localui.OptionView{{Label: v.Text("month.commune"), On: h == nil}}, hamletOptions(book, h, year.To.Last())...)
		href := func(hamlet string) string { return targetsHref(year, hamlet) }
		b.Places = localui.NewChoice("thon", v.Text("month.scope"), href, localui.OptionGroup{Options: places})
		kept := url.Values{}
		if hamlet != "" {
			kept.Set("thon", hamlet)
		}
		v.OfferPeriods(localui.PeriodChoice{Path: pagekit.TargetsPath, Kept: kept, Kinds: localui.Years, Shown: year,
			First: s.firstOffered(book), Last: s.ThisMonth() + 12}) // targets are set before their year
		return nil
	})
	if err != nil {
		return err
	}
	status := http.StatusOK
	if b.Wrong {
		status = http.StatusUnprocessableEntity
	}
	return s.Show(w, v, status, "targets", v.Text("targets.title"), b)
}

// targetsSet returns the named hamlet (nil for the whole commune) and its targets by code.
func targetsSet(book *register.View, year report.Months, hamlet string) (*territory.Hamlet, map[string]uint64, error) {
	var h *territory.Hamlet
	if hamlet != "" {
		if h = book.Territory().FindHamlet(hamlet, year.To.Last()); h == nil {
			return nil, nil, localui.ErrNotFound
		}
	}
	set, month := make(map[string]uint64), report.FiguresOf(book, year.To)
	for _, f := range month.Given {
		if n, ok := report.Target(book, month, f.What, h, year.To.Last()); ok {
			set[strconv.Itoa(int(f.What))] = n
		}
	}
	return h, set, nil
}

// parseTarget parses a number of persons. An empty string is 0.
func parseTarget(s string) (n uint64, bad bool) {
	s = strings.TrimSpace(s)
	if s == "" {
		return 0, false
	}
	n, err := strconv.ParseUint(forms.PlainDigits(s), 10, 24)
	return n, err != nil
}

// targetsPost records the changed targets of the commune or a hamlet for a year.
func (s *Pages) targetsPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	year, hamlet, err := s.targetsScope(r.PostForm)
	if err != nil {
		return err
	}
	e := population.FiguresGiven{Period: year.To, Hamlet: hamlet, Target: true}
	wrong := false
	var given territory.Figures
	err = s.View(r.Context(), func(book *register.View) error {
		given = report.FiguresOf(book, year.To)
		h, set, err := targetsSet(book, year, hamlet)
		if err != nil {
			return err
		}
		if h != nil {
			e.Hamlet = h.Name(year.To.Last())
			if len(book.Territory().AreasIn(h, year.To.Last())) == 0 {
				wrong = true // the page shows the reason
			}
		}
		for name := range r.PostForm {
			code, ok := strings.CutPrefix(name, "ct.")
			what, err := strconv.ParseUint(code, 10, 8)
			if !ok || err != nil {
				continue
			}
			n, bad := parseTarget(r.PostForm.Get(name))
			wrong = wrong || bad
			if old, was := set[code]; n != old || !was && r.PostForm.Get(name) != "" {
				e.Figures = append(e.Figures, population.Figure{What: population.Code(what), Value: n})
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if wrong {
		return s.targetsShow(w, r, v, year, hamlet, r.PostForm)
	}
	smallsort.Func(e.Figures, func(a, b population.Figure) int { return int(a.What) - int(b.What) })
	if len(e.Figures) > 0 {
		a, err := s.Record(r, v, given.Replacing(e)...)
		if err != nil {
			return err
		}
		if a.Status != registrar.StatusRecorded {
			return localui.ErrBadInput
		}
	}
	return localui.Redirect(w, r, targetsHref(year, hamlet)+"&xong=1")
}
