package hubpages

import (
	"net/http"
	"net/url"
	"slices"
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
		h.addToMenu("/chuyen-ho", "menu.moves", seeWork)
		return
	}
	h.handle("GET "+moversPath, seeWork, h.withMovers(h.moversPage))
	h.handle("GET "+moversPath+"/bang/{format}", seeWork, h.withMovers(h.matrixFile))
	h.handle("GET "+moversPath+"/{list}", seePersons, h.withMovers(h.moversList))
	h.addToMenu(moversPath, "menu.movers", seeWork)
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
		a.Year, _ = strconv.Atoi(q.Get("nam"))
		if _, ok := a.Map.Commune(a.Commune); !ok && a.Commune != "" || q.Get("nam") != "" && !slices.Contains(a.Years(), a.Year) {
			return localui.ErrNotFound
		}
		return page(w, r, v, a)
	}
}

type moversBody struct {
	moversQuery
	Names     bool // the user may open the lists of persons
	NoLetters bool
	Proofs    map[string]int
	Lines     []movers.UnansweredCount
	Ways      moveMatrix
	Total     string // the name of the total, which says whether it is the whole province
	Residents int    // the population on the dashboard in Month
	Month     population.Period
}

// Uncounted returns the number of persons in the books who are not in the dashboard's population.
func (b moversBody) Uncounted() int { return b.Balance.Communes - b.Residents }

func (h *hubPages) moversPage(w http.ResponseWriter, r *http.Request, v *localui.Visit, a moversQuery) error {
	b := moversBody{moversQuery: a, Names: h.may(v, seePersons), NoLetters: !h.o.Hub.HasDocuments(), Proofs: make(map[string]int), Lines: a.UnansweredCounts(), Ways: a.matrix(v.Localizer, false)}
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
	for i := range a.Moved {
		b.Proofs[string(a.Moved[i].By)]++
	}
	return h.Show(w, v, http.StatusOK, "movers", v.Text("movers.title"), b)
}

const moversOnPage = 50

type moversListBody struct {
	moversQuery
	List       string
	Total      int
	Rows       []moverRow
	Prev, Next string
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
	b := moversListBody{moversQuery: a, List: map[string]string{"cho": "waiting", "trung": "doubts", "da-khop": "moved"}[r.PathValue("list")]}
	cases, ok := a.List(b.List, a.Commune)
	if !ok {
		return localui.ErrNotFound
	}
	page, _ := strconv.Atoi(r.URL.Query().Get("trang"))
	last := max(len(cases)-1, 0) / moversOnPage
	page, b.Total = min(max(page, 0), last), len(cases)
	href := func(n int) string {
		if n < 0 || n > last {
			return ""
		}
		return r.URL.Path + "?" + url.Values{"xa": {a.Commune}, "trang": {strconv.Itoa(n)}}.Encode()
	}
	b.Prev, b.Next = href(page-1), href(page+1)
	named, err := h.o.Movers.Ledger.LookUpPersons(cases[page*moversOnPage:min((page+1)*moversOnPage, len(cases))],
		func(ids string) error { return h.record(r, v, "movers."+b.List, ids) })
	if err != nil {
		return err
	}
	for _, n := range named {
		b.Rows = append(b.Rows, a.row(v.Localizer, n))
	}
	return h.Show(w, v, http.StatusOK, "movers-list", v.Text("movers.list_"+b.List), b)
}

func (a moversQuery) row(w localui.Localizer, n movers.DetailedCase) moverRow {
	end := func(e movers.Side, p unmatched.Person) moverEnd {
		said := map[population.Code]string{unmatched.LivesHere: w.Text("movers.said_here"), unmatched.Denied: w.Text("movers.said_no")}
		return moverEnd{a.Title(e.Commune), p.Name, w.Date(p.Born), localui.MaskSuffix(p.Number), said[e.Said]}
	}
	row := moverRow{Kind: n.Kind, By: n.By, Date: w.Date(n.Date), Ends: [2]moverEnd{end(n.From, n.AtFrom), end(n.To, n.AtTo)}}
	row.For, row.Against = w.MatchReasons(n.Reasons)
	return row
}
