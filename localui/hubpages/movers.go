package hubpages

import (
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/movers"
	"tramxa/replication/province/submissions"
)

// MoversOptions holds the options of the pages about persons who move between communes.
type MoversOptions struct {
	Ledger *movers.Matcher // if nil, only household handovers are shown
}

const moversPath = "/di-den"

func (h *hubPages) addMovers() {
	h.handle("GET /chuyen-ho", seeWork, h.moves)
	if h.o.Movers.Ledger == nil {
		return
	}
	h.handle("GET "+moversPath, seeWork, h.withMovers(h.moversPage))
	h.handle("GET "+moversPath+"/bang/{format}", seeWork, h.withMovers(matrixFile))
	h.handle("GET "+moversPath+"/{list}", seePersons, h.withMovers(h.moversList))
}

// moversQuery holds the latest matching of moves between communes, and the requested commune and year.
type moversQuery struct {
	*movers.Result
	Commune string // "" means all
	Year    int    // 0 means all
}

// withMovers passes the latest matching of moves between communes to page. It never waits for a new one.
func (h *hubPages) withMovers(page func(http.ResponseWriter, *http.Request, *localui.Visit, moversQuery) error) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		q := r.URL.Query()
		a := moversQuery{Result: h.o.Movers.Ledger.Result(), Commune: q.Get("xa")}
		if a.Result == nil {
			return h.Show(w, v, http.StatusOK, "movers", v.Text("movers.title"), nil)
		}
		year, offered := requestedYear(q, a.Years())
		if _, ok := a.Map.Commune(a.Commune); !ok && a.Commune != "" || !offered {
			return localui.ErrNotFound
		}
		a.Year = year
		return page(w, r, v, a)
	}
}

func (a moversQuery) moveFlows(w localui.Localizer) moveFlows {
	f := moveFlows{year: a.Year, title: a.Title, flows: a.Flows(a.Year), selected: a.Commune, others: w.Text("movers.others"), outside: w.Text("movers.outside")}
	for _, c := range a.Map.Communes {
		f.codes = append(f.codes, c.Code)
	}
	return f
}

func matrixFile(w http.ResponseWriter, r *http.Request, v *localui.Visit, a moversQuery) error {
	return a.moveFlows(v.Localizer).download(w, r, v, false)
}

type moversBody struct {
	moversQuery
	Names     bool // the user may open the lists of persons
	NoLetters bool
	Proofs    map[string]int
	Lines     []movers.UnansweredCount
	Ways      moveMatrix
	Picker    *localui.PeriodPicker
	Total     string // the name of the total, which says whether it is the whole province
	Residents int    // the population on the dashboard in Month
	Month     population.Period
}

// Uncounted returns the number of persons in the books who are not in the dashboard's population.
func (b moversBody) Uncounted() int { return b.Balance.Communes - b.Residents }

func (h *hubPages) moversPage(w http.ResponseWriter, r *http.Request, v *localui.Visit, a moversQuery) error {
	b := moversBody{moversQuery: a, Names: h.may(v, seePersons), NoLetters: !h.o.Hub.HasDocuments(), Proofs: make(map[string]int), Lines: a.UnansweredCounts(), Ways: a.moveFlows(v.Localizer).matrix(v.Localizer, false)}
	today := submissions.VietnamDate(h.o.Now())
	region, err := figures.ProvinceTotals(r.Context(), submissions.FromHub(h.o.Hub), today, today)
	if err != nil {
		return err
	}
	b.Month = population.PeriodOf(today)
	b.Residents, b.Total = region.At(b.Month).Total(), v.Text("movers.total")
	if len(a.Missing) > 0 || a.Map.Province.Name == "" {
		b.Total = v.Text("movers.total_of", "n", a.Sending())
	}
	b.Total = v.Text("movers.total_on", "total", b.Total, "date", v.Date(today))
	b.Picker = yearPicker(v, moversPath, keptParams(r.URL.Query(), "xa"), a.Year, a.Years())
	for i := range a.Moved {
		b.Proofs[string(a.Moved[i].By)]++
	}
	return h.Show(w, v, http.StatusOK, "movers", v.Text("movers.title"), b)
}

const moversOnPage = 50

type moversListBody struct {
	moversQuery
	List  string
	Total int
	Rows  []moverRow
	Pager localui.Pager
}

type moverRow struct {
	Kind         movers.Kind
	By           movers.Evidence
	Date         string
	Ends         [2]moverEnd
	For, Against []string
}

type moverEnd struct {
	Commune, Name, Born, Number, Said string
}

// moversList shows the persons of unmatched, doubtful or matched moves, and logs the access in the audit log.
func (h *hubPages) moversList(w http.ResponseWriter, r *http.Request, v *localui.Visit, a moversQuery) error {
	b := moversListBody{moversQuery: a, List: map[string]string{"cho": "waiting", "trung": "doubts", "da-khop": "moved", "tinh-khac": "abroad"}[r.PathValue("list")]}
	cases, ok := a.List(b.List, a.Commune)
	if b.List == "doubts" {
		cases, ok = a.List("miscounted", a.Commune)
	}
	if !ok {
		return localui.ErrNotFound
	}
	b.Total = len(cases)
	b.Pager = pagerOf(r, v, b.Total, moversOnPage, url.Values{"xa": {a.Commune}})
	named, err := h.o.Movers.Ledger.LookUpPersons(cases[b.Pager.From:b.Pager.To],
		func(ids string) error { return h.record(r, v, "movers."+b.List, ids) })
	if err != nil {
		return err
	}
	for _, n := range named {
		b.Rows = append(b.Rows, moverRowOf(v.Localizer, n, a.PlaceOf(n.From), a.PlaceOf(n.To)))
	}
	return h.Show(w, v, http.StatusOK, "movers-list", v.Text("movers.list_"+b.List), b)
}

// pagerOf returns the pager for the requested page of a list. query holds the list's other parameters.
func pagerOf(r *http.Request, v *localui.Visit, total, perPage int, query url.Values) localui.Pager {
	page, _ := strconv.Atoi(r.URL.Query().Get(localui.PageParam))
	return v.Pager(total, perPage, page, func(n int) string {
		query.Set(localui.PageParam, strconv.Itoa(n))
		return r.URL.Path + "?" + query.Encode()
	})
}

func moverRowOf(w localui.Localizer, n movers.DetailedCase, from, to string) moverRow {
	end := func(e movers.Side, place string, p unmatched.Person) moverEnd {
		said := map[population.Code]string{unmatched.LivesHere: w.Text("movers.said_here"), unmatched.Denied: w.Text("movers.said_no"),
			unmatched.Unknown: w.Text("movers.said_not_here")}
		if e.TwoPersons {
			said[e.Said] = w.Text("movers.said_two")
		}
		return moverEnd{place, p.Name, w.Date(p.Born), localui.MaskSuffix(p.Number), said[e.Said]}
	}
	row := moverRow{Kind: n.Kind, By: n.By, Date: w.Date(n.Date), Ends: [2]moverEnd{end(n.From, from, n.AtFrom), end(n.To, to, n.AtTo)}}
	if n.Kind == movers.Death {
		row.Ends[0].Said = w.Text("movers.recorded_dead")
		if n.From.Said == unmatched.LivesHere {
			row.Ends[0].Said = w.Text("movers.said_dead")
		}
	}
	row.For, row.Against = w.MatchReasons(n.Reasons)
	return row
}
