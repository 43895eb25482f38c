package hubnode

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"text/tabwriter"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/movers"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/op"
)

func (n *Node) openMovers(w *components) {
	l := movers.New(n.Hub, n.Hub.Now)
	w.pages.Movers.Ledger = l
	w.run(func(ctx context.Context) { l.Run(ctx, w.log.For("movers", n.Config.ID)) })
	w.handle("GET /v1/movers", n.serveMovers)
}

// Movers returns the node's matcher of moves and duplicate persons between communes.
func (n *Node) Movers() *movers.Matcher { return n.components.pages.Movers.Ledger }

// MoversResponse is the output of 'hub movers'. Balance always covers all communes that have a book.
type MoversResponse struct {
	Index      uint64                `json:"index"`
	Balance    movers.Balance        `json:"balance"`
	Population int                   `json:"population"` // as in 'hub figures' for this month; Balance also counts visitors
	Missing    []string              `json:"missing"`    // communes without a book
	Counts     map[string]int        `json:"counts"`     // by list
	Communes   map[string]string     `json:"communes"`
	Flows      []movers.Flow         `json:"flows"`
	Cases      []movers.DetailedCase `json:"cases,omitzero"` // the requested list
}

func (n *Node) serveMovers(w http.ResponseWriter, r *http.Request) error {
	res, err := n.Movers().Update(r.Context())
	if err != nil {
		return err
	}
	commune, list := r.FormValue("commune"), r.FormValue("list")
	if _, ok := res.Map.Commune(commune); !ok && commune != "" {
		return hint.Wrap(cliout.Usagef("the province has no commune %q", commune), "give its code of five digits")
	}
	year, _ := strconv.Atoi(r.FormValue("year"))
	a := MoversResponse{Index: res.Index, Balance: res.Balance, Missing: res.Missing, Counts: make(map[string]int), Communes: make(map[string]string),
		Flows: slices.DeleteFunc(res.Flows(year), func(f movers.Flow) bool { return commune != "" && f.From != commune && f.To != commune })}
	region, err := figures.ProvinceTotals(r.Context(), submissions.FromHub(n.Hub), n.today(), n.today())
	if err != nil {
		return err
	}
	a.Population = region.At(population.PeriodOf(region.Today)).Total()
	for _, c := range res.Map.Communes {
		a.Communes[c.Code] = c.Title()
	}
	for _, name := range movers.ListNames() {
		cases, _ := res.List(name, commune)
		a.Counts[name] = len(cases)
	}
	if cases, ok := res.List(list, commune); ok {
		a.Cases, err = n.Movers().LookUpPersons(cases, func(ids string) error {
			return staff.Record(r.Context(), n.Hub, staff.Entry{Who: staff.Console, What: "movers." + list, About: ids, Why: r.FormValue("why"), Person: true})
		})
		if err != nil {
			return err
		}
	}
	return cliout.WriteJSON(w, a)
}

// MovesCommand is 'hub moves'.
var MovesCommand = op.Op{Use: "moves", Short: "List households that moved with a slip: who left, arrived or is expected", Example: "--dir hub",
	Long: `In JSON, a move is "confirmed" once both sides agree.`, Route: "GET /v1/moves",
	Action: op.Do(func(n *Node, _ context.Context, _ struct{}) ([]movers.Handover, error) {
		return movers.Handovers(n.Hub)
	}, showMoves)}

func showMoves(w io.Writer, list []movers.Handover) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "slip\tfrom station\tleft\tpersons\tto station\tarrived\tpersons\tstate")
	for _, m := range list {
		state := "arrived"
		switch {
		case m.Altered:
			state = "not what was signed"
		case m.Also != 0:
			state = fmt.Sprintf("station %d took them in too", m.Also)
		case !m.Accepted():
			state = "awaited"
		case m.Place != "" && m.From == 0:
			state = "arrived from " + m.Place
		case m.Place != "" && m.To == 0:
			state = "arrived in " + m.Place
		case m.From == 0:
			state = "from another province, not confirmed"
		}
		fmt.Fprintf(t, "%s\t%d\t%s\t%d\t%d\t%s\t%d\t%s\n", m.Slip, m.From, m.Given, m.Persons, m.To, m.Taken, m.Arrived, state)
	}
	return t.Flush()
}
