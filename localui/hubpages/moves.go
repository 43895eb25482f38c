package hubpages

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/localui"
	"tramxa/replication/province/movers"
)

// moveLine is a table row about a household's handover between communes. It holds no personal names.
type moveLine struct {
	movers.Handover
	FromName, ToName string
	GivenOn, TakenOn string
	localui.CheckResult
}

type movesBody struct {
	Lines []moveLine
	Pager localui.Pager
}

// moves shows the households that left with a moving slip and where they arrived.
func (h *hubPages) moves(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	list, err := h.o.Board.Moves(r.Context())
	if err != nil {
		return err
	}
	stations, err := h.o.Board.Stations(r.Context())
	if err != nil {
		return err
	}
	names := map[journal.Station]string{0: "–"}
	name := func(station journal.Station) string {
		return cmp.Or(names[station], v.Text("board.station", "n", uint32(station)))
	}
	for _, s := range stations {
		names[s.Station] = stationTitle(v.Localizer, s)
	}
	b := movesBody{Pager: pagerOf(r, v, len(list), localui.RowsPerPage, url.Values{})}
	for _, m := range list[b.Pager.From:b.Pager.To] {
		l := moveLine{Handover: m, FromName: name(m.From), ToName: name(m.To), GivenOn: v.Date(m.Given), TakenOn: v.Date(m.Taken),
			CheckResult: localui.CheckResult{Class: "good", Sign: "✓", Text: v.Text("moves.arrived")}}
		if m.Place != "" && m.From == 0 {
			l.FromName = m.Place
		} else if m.Place != "" && m.To == 0 {
			l.ToName = m.Place
		}
		switch {
		case m.Altered:
			l.CheckResult = localui.CheckResult{Class: "bad", Sign: "⚠", Text: v.Text("moves.altered")}
		case m.Also != 0:
			l.CheckResult = localui.CheckResult{Class: "bad", Sign: "⚠", Text: v.Text("moves.twice", "name", name(m.Also))}
		case !m.Accepted():
			l.CheckResult = localui.CheckResult{Class: "info", Sign: "●", Text: v.Text("moves.waiting")}
		case !m.Confirmed:
			l.Text = v.Text("moves.from_far")
		case m.Arrived < m.Persons:
			l.CheckResult = localui.CheckResult{Class: "warn", Sign: "⚠", Text: v.Text("moves.fewer", "n", strconv.Itoa(m.Persons-m.Arrived))}
		}
		b.Lines = append(b.Lines, l)
	}
	return h.Show(w, v, http.StatusOK, "moves", v.Text("moves.title"), b)
}
