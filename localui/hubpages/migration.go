package hubpages

import (
	"cmp"
	"context"
	"html/template"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"

	"tramxa/appliance/clock"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/localui"
	"tramxa/replication/nation/matching"
	"tramxa/replication/province/figures"
)

const migrationPath = "/di-cu"

// migrationPages are the nation's pages about moves and duplicates between provinces. They read only stored results.
type migrationPages struct{ *hubPages }

// AddMigration adds the pages about moves and duplicates between provinces, and the population without
// duplicates to the dashboard.
func (t *Tier) AddMigration(m *matching.Matcher) {
	t.h.matcher = m
	p := migrationPages{t.h}
	t.Add(Page{"GET " + migrationPath, seeWork, p.overview},
		Page{"POST " + migrationPath, manage, p.start},
		Page{"GET " + migrationPath + "/bang/{format}", seeWork, p.download},
		Page{"GET " + migrationPath + "/danh-sach", seePersons, p.cases})
}

// nationalSurplus returns dashboard.Data.Surplus for the nation, by provinces or by regions, whose totals are in s.
func (h *hubPages) nationalSurplus(ctx context.Context, scope selection, s figures.Snapshot) func(population.Period) (int, bool) {
	status := sync.OnceValues(func() (matching.Status, error) { return h.matcher.Status(ctx) })
	byProvince := sync.OnceValues(func() (r *indicator.Region, err error) {
		if scope.Level == coverage.Nation {
			return s.Region, nil
		}
		err = figures.Read(ctx, scope.all[0].Source, s.Today, population.Date{}, func(s figures.Snapshot) error { r = s.Region; return nil })
		return r, err
	})
	return func(month population.Period) (int, bool) {
		last, err1 := status()
		provinces, err2 := byProvince()
		if err1 != nil || err2 != nil { // the pages of the matching and of the status show the error
			return 0, false
		}
		return last.SurplusAt(month, func(code string) bool {
			province, ok := provinces.Find(code)
			return ok && province.At(month).Total() > 0
		})
	}
}

type migrationBody struct {
	matching.Status
	Migration      matching.Migration
	ByRegion       bool
	Selected       string
	Ways           moveMatrix
	Picker         *localui.PeriodPicker
	Download       *localui.Download
	Notes          []string // what makes the figures incomplete
	When           string
	Lines          []migrationLine
	Proofs         map[string]int
	Communes       int
	Names, Manager bool // the user may open the list of persons, and start a pass
}

// Query returns the parameters of the table of moves, with the given kind of place.
func (b migrationBody) Query(byRegion bool) template.URL {
	q := url.Values{}
	if b.Migration.Year != 0 {
		q.Set("nam", strconv.Itoa(b.Migration.Year))
	}
	if byRegion {
		q.Set("theo", "vung")
	}
	return template.URL(q.Encode())
}

type migrationLine struct {
	matching.ProvinceResult
	Fed string
}

const migrationTime = "15:04 02/01/2006"

// read returns the last result for the requested year and kind of place. Its Result is nil before the first pass.
func (p migrationPages) read(r *http.Request, v *localui.Visit) (b migrationBody, flows moveFlows, err error) {
	q := r.URL.Query()
	b.ByRegion = q.Get("theo") == "vung"
	b.Selected = q.Get("tinh")
	if b.Status, err = p.matcher.Status(r.Context()); err != nil || b.Result == nil {
		return b, flows, err
	}
	year, ok := requestedYear(q, b.Years())
	if !ok {
		return b, flows, localui.ErrNotFound
	}
	if b.Migration, err = p.matcher.Migration(b.Result, year, b.ByRegion); err != nil {
		return b, flows, err
	}
	names := make(map[string]string)
	flows = moveFlows{
		year:     year,
		title:    func(code string) string { return names[code] },
		flows:    b.Migration.Flows,
		selected: b.Selected,
		others:   v.Text("migration.others"),
	}
	for _, place := range b.Migration.Places {
		names[place.Code] = place.Name
		flows.codes = append(flows.codes, place.Code)
	}
	var missing, unavailable []string
	for _, province := range b.Provinces {
		line := migrationLine{ProvinceResult: province}
		b.Communes += province.Communes
		if province.CountedAt.IsZero() {
			missing = append(missing, province.Title())
		} else {
			line.Fed = province.FedAt.In(clock.Country).Format(migrationTime)
		}
		if province.State == matching.Unavailable {
			unavailable = append(unavailable, province.Title())
		}
		if province.State != matching.Silent {
			b.Lines = append(b.Lines, line)
		}
	}
	if len(missing) > 0 {
		b.Notes = append(b.Notes, v.Text("migration.missing", "n", len(missing), "names", strings.Join(missing, ", ")))
	}
	if len(unavailable) > 0 {
		b.Notes = append(b.Notes, v.Text("migration.unavailable", "names", strings.Join(unavailable, ", ")))
	}
	b.When = b.At.In(clock.Country).Format(migrationTime)
	return b, flows, nil
}

func (p migrationPages) overview(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b, flows, err := p.read(r, v)
	if err != nil {
		return err
	}
	b.Names, b.Manager = p.may(v, seePersons), p.may(v, manage)
	if b.Result != nil {
		b.Ways, b.Proofs = flows.matrix(v.Localizer, false), make(map[string]int)
		b.Picker = yearPicker(v, migrationPath, keptParams(r.URL.Query(), "theo", "tinh"), b.Migration.Year, b.Years())
		query := "?" + string(b.Query(b.ByRegion))
		b.Download = &localui.Download{Files: []localui.DownloadFile{
			{Format: "xlsx", Href: migrationPath + "/bang/xlsx" + query},
			{Format: "csv", Href: migrationPath + "/bang/csv" + query},
			{Format: "xlsx", Href: migrationPath + "/bang/xlsx" + query + "&cong-bo", Note: v.Text("migration.publish")},
		}}
		for by, n := range b.Moves {
			b.Proofs[string(by)], b.Proofs["all"] = n, b.Proofs["all"]+n
		}
	}
	return p.Show(w, v, http.StatusOK, "migration", v.Text("migration.title"), b)
}

func (p migrationPages) start(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if err := p.record(r, v, "matching.run", ""); err != nil {
		return err
	}
	p.matcher.Request()
	return localui.Redirect(w, r, migrationPath)
}

// download sends the matrix, rounded if it is for publication.
func (p migrationPages) download(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b, flows, err := p.read(r, v)
	publish := r.URL.Query().Has("cong-bo")
	if err != nil || b.Result == nil {
		return cmp.Or(err, localui.ErrNotFound)
	}
	return flows.download(w, r, v, publish, append(b.Notes, v.Text("migration.ways_about"), v.Text("migration.as_of", "time", b.When))...)
}

type migrationCasesBody struct {
	Province *matching.ProvinceResult // nil for all
	Total    int
	List     string
	Rows     []moverRow
	Pager    localui.Pager
}

// cases shows the persons of the open cases, and logs the access in the audit log.
func (p migrationPages) cases(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s, err := p.matcher.Status(r.Context())
	code := r.URL.Query().Get("tinh")
	if err != nil || s.Result == nil || code != "" && s.Province(code).State == "" {
		return cmp.Or(err, localui.ErrNotFound)
	}
	b := migrationCasesBody{Total: s.Open.Sum(), List: "abroad"}
	if code != "" {
		b.Province = s.Province(code)
		b.Total = b.Province.Open.Sum()
	}
	b.Pager = pagerOf(r, v, b.Total, moversOnPage, url.Values{"tinh": {code}})
	list, err := p.matcher.Cases(r.Context(), code, b.Pager.From, moversOnPage, func(keys string) error { return p.record(r, v, "movers.abroad", keys) })
	if err != nil {
		return err
	}
	for _, c := range list {
		b.Rows = append(b.Rows, moverRowOf(v.Localizer, c, c.From.Place, c.To.Place))
	}
	return p.Show(w, v, http.StatusOK, "migration-cases", v.Text("movers.list_abroad"), b)
}
