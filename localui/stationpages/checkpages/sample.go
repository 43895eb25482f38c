package checkpages

import (
	"context"
	"net/http"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/completeness"
	"tramxa/appliance/reporting/shortfall"
	"tramxa/localui"
	"tramxa/localui/qualityview"
	"tramxa/localui/stationpages/pagekit"
)

func (s *Pages) sampleRoutes() {
	const one = pagekit.QualityPath + "/{sample}"
	s.Handle("GET "+pagekit.QualityPath, access.WholeBook, s.qualityPage)
	s.Handle("GET "+qualityListPath, access.WholeBook, s.qualityListPage)
	s.Handle("POST /tai-ve/chat-luong", access.WholeBook, s.DownloadHandler("quality", "quality.title", s.writeQualityList))
	s.Handle("GET "+one, access.Write, s.samplePage)
	s.Handle("POST "+one+"/in", access.Write, s.samplePrint)
	s.Handle("POST "+one+"/xong", access.Write, s.sampleFinish)
	s.Handle("GET "+one+"/ho/{id}", access.Write, s.sampleHousehold)
	s.Handle("POST "+one+"/ho/{id}", access.Write, s.sampleVisit)
	s.Handle("GET "+one+"/doan/{n}", access.Write, s.segmentPage)
	s.Handle("POST "+one+"/doan/{n}", access.Write, s.segmentPost)
}

func sampleURL(one *sample.Sample) string { return pagekit.QualityPath + "/" + one.ID() }

func sampleTitle(w localui.Localizer, one *sample.Sample) string {
	return w.Text("sample.title", "date", w.Date(one.Day))
}

// findSample returns the sample that the request's path names.
func (s *Pages) findSample(r *http.Request, book *register.View) (*sample.Sample, error) {
	list, err := sample.List(book, s.Province.SampleOrders()...)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(list, func(one *sample.Sample) bool { return one.ID() == r.PathValue("sample") }); i >= 0 {
		return list[i], nil
	}
	return nil, localui.ErrNotFound
}

// changeSample starts the request's sample if necessary and calls change, one request at a time. It
// does not call change if the sample is finished.
func (s *Pages) changeSample(r *http.Request, v *localui.Visit, change func(context.Context, *sample.Sample) error) (one *sample.Sample, err error) {
	s.sampling.Lock()
	defer s.sampling.Unlock()
	err = s.View(r.Context(), func(book *register.View) error {
		one, err = s.findSample(r, book)
		return err
	})
	if err != nil || one.Finished() {
		return one, err
	}
	if err := one.Start(r.Context(), s.Registrar, v.User.Number, s.Today()); err != nil {
		return one, err
	}
	return one, change(r.Context(), one)
}

// pending returns the unfinished samples that no later order has replaced. list is newest first.
func pending(list []*sample.Sample) (open []*sample.Sample) {
	for i, one := range list {
		if !one.Finished() && !slices.ContainsFunc(list[:i], func(later *sample.Sample) bool { return later.Commune == one.Commune }) {
			open = append(open, one)
		}
	}
	return open
}

// SampleTodos returns a to-do line for each sample that the province is waiting for.
func (s *Pages) SampleTodos(v *localui.Visit, book *register.View) (todos []pagekit.Todo, err error) {
	list, err := sample.List(book, s.Province.SampleOrders()...)
	for _, one := range pending(list) {
		text := v.Text("sample.todo", "homes", v.Num(len(one.Households)), "walks", v.Num(len(one.Segments)), "date", v.Date(one.Due))
		todos = append(todos, pagekit.Todo{Text: text, Href: sampleURL(one)})
	}
	return todos, err
}

// sampleSummary is the progress and the rates of one sample.
type sampleSummary struct {
	Title, Href      string
	Due              string // "" once finished
	Replaced         bool   // unfinished, and the province has ordered another
	Progress, Caveat string
	Rates            []qualityview.Figure
}

func summarize(w localui.Localizer, one *sample.Sample, sum *sample.Summary) sampleSummary {
	b := sampleSummary{Title: sampleTitle(w, one), Href: sampleURL(one), Progress: qualityview.Progress(w, sum),
		Caveat: qualityview.Caveat(w, sum), Rates: qualityview.Rates(w, sum)}
	if !one.Finished() {
		b.Due = w.Date(one.Due)
	}
	return b
}

type qualityBody struct {
	Samples   []sampleSummary
	Shares    []qualityview.Figure
	Lists     []qualityview.Lists
	Shortfall qualityview.Shortfall
	CanWrite  bool
}

// qualityPage shows the station's own error rates, missing values, late events and completeness.
func (s *Pages) qualityPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := qualityBody{CanWrite: pagekit.MayWrite(v.User)}
	err := s.View(r.Context(), func(book *register.View) error {
		list, err := sample.List(book, s.Province.SampleOrders()...)
		if err != nil {
			return err
		}
		for _, one := range list {
			result, err := one.Read(book)
			if err != nil {
				return err
			}
			line := summarize(v.Localizer, one, new(sample.Summarize(result)))
			line.Replaced = !one.Finished() && !slices.Contains(pending(list), one)
			b.Samples = append(b.Samples, line)
		}
		b.Lists = []qualityview.Lists{qualityview.NewLists(v.Localizer, "", completeness.Comparisons(book))}
		areas, err := shortfall.Read(book, s.Today())
		if err != nil {
			return err
		}
		b.Shortfall = qualityview.NewShortfall(v.Localizer, shortfall.Rank(areas), func(l *qualityview.ShortfallLine, a shortfall.Area) {
			l.BirthsURL, l.DeathsURL = reportedURL("sinh", a.ID, a.Births), reportedURL("chet", a.ID, a.Deaths)
			if b.CanWrite && a.Unusual() {
				l.RoundURL = pagekit.RoundsPath + "/moi?" + qualityview.RoundDraft(v.Localizer, a).Encode()
			}
		})
		from, to := completeness.Months(s.Today())
		counts, err := completeness.Count(book, from, to, nil)
		b.Shares = qualityview.LinkedShares(v.Localizer, &counts, signURL)
		return err
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "quality", v.Text("quality.title"), b)
}

type sampleBody struct {
	sampleSummary
	Saved    bool
	Next     string // URL of the first household or segment without a result
	Open     bool   // some household or segment is unresolved
	Homes    []sampleLine
	Segments []sampleLine
}

// sampleLine is a row of the list of households or segments.
type sampleLine struct {
	Href, Name, Area, About string
	State                   localui.CheckResult
	Findings                string
}

// samplePage lists a sample's households and segments with their results.
func (s *Pages) samplePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b sampleBody
	err := s.View(r.Context(), func(book *register.View) error {
		drawn, err := s.findSample(r, book)
		if err != nil {
			return err
		}
		result, err := drawn.Read(book)
		if err != nil {
			return err
		}
		sum := sample.Summarize(result)
		b = sampleBody{
			sampleSummary: summarize(v.Localizer, drawn, &sum),
			Saved:         r.URL.Query().Has("xong"),
			Next:          nextTask(drawn, result, 0),
			Open:          sum.Resolved < sum.Households || sum.Walked < sum.Segments,
		}
		for _, visit := range result.Visits {
			l := sampleLine{Name: visit.Household.String(), State: visitState(v.Localizer, visit), Findings: findings(v.Localizer, visit.Errors)}
			if h := household(book, visit.Household); h != nil {
				l.Href = sampleURL(drawn) + "/ho/" + h.ID.String()
				l.Name = v.Text("household.title", "n", h.Number.String())
				l.Area = areaName(book, v.Localizer, h.Area)
				l.About = headName(book, h)
			}
			b.Homes = append(b.Homes, l)
		}
		for i, walk := range result.Walks {
			segment := drawn.Segments[i]
			l := sampleLine{
				Href:  segmentURL(drawn, i),
				Name:  v.Text("sample.segment", "n", strconv.Itoa(i+1)),
				Area:  areaName(book, v.Localizer, segment.Area),
				About: segmentBounds(book, v.Localizer, segment),
				State: localui.CheckResult{Text: v.Text("sample.not_walked")},
			}
			if walk.Done {
				l.State = localui.CheckResult{Class: "good", Sign: "✓", Text: v.Text("sample.walked")}
			}
			if walk.Missed > 0 {
				l.Findings = v.Text("sample.found_homes", "homes", v.Num(len(walk.Households)), "n", v.Num(walk.Missed))
			}
			b.Segments = append(b.Segments, l)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := s.LogAccess(r.Context(), v, access.List("sample"), 0); err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "sample", b.Title, b)
}

// nextTask returns the URL of the first unvisited household from the given index on, else of the first
// segment that was not walked. It returns "" if there is neither.
func nextTask(one *sample.Sample, result *sample.Result, from int) string {
	if i := slices.IndexFunc(result.Visits[from:], func(v sample.Visit) bool { return v.Outcome == 0 }); i >= 0 {
		return sampleURL(one) + "/ho/" + one.Households[from+i].String()
	}
	if i := slices.IndexFunc(result.Walks, func(w sample.Walk) bool { return !w.Done }); i >= 0 {
		return segmentURL(one, i)
	}
	return ""
}

func (s *Pages) sampleFinish(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	one, err := s.changeSample(r, v, func(ctx context.Context, one *sample.Sample) error {
		return one.Finish(ctx, s.Registrar, v.User.Number)
	})
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, sampleURL(one))
}

// household returns an open or closed household, or nil if its registration was annulled.
func household(book *register.View, id population.ID) *population.Household {
	if h := book.Household(id); h != nil && h.Exists() {
		return h
	}
	return nil
}

func headName(book *register.View, h *population.Household) string {
	if p := book.Person(h.Head); p != nil {
		return p.Name
	}
	return ""
}

func areaName(book *register.View, w localui.Localizer, id population.ID) string {
	if a := book.Area(id); a != nil {
		return w.AreaName(a)
	}
	return ""
}
