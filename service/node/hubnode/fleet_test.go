package hubnode

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/health"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/orders"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/monitor"
	"tramxa/replication/province/staff"
	"tramxa/replication/replicationtest"
	"tramxa/replication/spoke"
	"tramxa/service/node/audittest"
)

// A reporter is station 1, which sends its checks in courier files.
type reporter struct {
	*audittest.Walk
	n       *Node
	peer    link.Peer
	options spoke.Options
	relayed bool // a district forwards the files
}

var writeCheck = check.Check{Name: "write", Result: check.Good}

func newReporter(t *testing.T) *reporter {
	n, w := openWalk(t, nil)
	w.Login()
	s := replicationtest.NewStation(1, 1)
	s.SetGenesis(1, "23764", time.Now())
	w.Command("POST /v1/stations", string(must(s.Registration().Marshal())), "station.add")
	must(0, docstore.Write(t.Context(), n.Hub, docstore.Collection[map[string]any]("sealed-keys").Set("1", map[string]any{"at": time.Now()})))
	return &reporter{w, n, link.Peer{Station: 1, Key: s.Registration().PublicKey},
		spoke.Options{Outbox: new(replicationtest.Cluster).Outbox(s), Origin: s.Origin, Secret: s.Secret, Signer: s.Key, Install: [16]byte{1}, App: "9", State: new(spoke.State)}, false}
}

// send delivers a file of the given age.
func (r *reporter) send(age time.Duration, list ...check.Check) {
	o := r.options
	o.Health = func() health.Record { return health.Record{Checks: list} }
	o.Clock = func() (time.Time, bool) { return time.Now().Add(-age), true }
	var file bytes.Buffer
	must(must(spoke.NewCourier(o)).Write(r.T.Context(), &file))
	if at := time.Now().Add(-age); r.relayed {
		must(r.n.ImportRelayed(r.T.Context(), file.Bytes(), hub.Handover{At: at, Received: at}, io.Discard))
		return
	}
	must(r.n.ImportCourier(r.T.Context(), file.Bytes(), io.Discard))
}

func (r *reporter) listed() fleet.Station {
	var list []fleet.Station
	must(0, json.Unmarshal(r.Command("GET /v1/stations", ""), &list))
	return list[0]
}

func (r *reporter) expect(when, want string) {
	r.T.Helper()
	if s := r.listed(); s.Problems() != want || (s.Checks.Result() == check.Good) != (want == "") {
		r.T.Errorf("%s: got %q and %+v, want %q", when, s.Problems(), s.Checks, want)
	}
}

func TestPagesCommandAndAlertsShowOneList(t *testing.T) {
	t.Parallel()
	r, rnd := newReporter(t), rand.New(rand.NewPCG(7, 1))
	for end := time.Now().Add(time.Minute); !slices.ContainsFunc(r.n.monitor.Samples(), func(s monitor.Sample) bool { return s.Metric.Scope == monitor.Cluster }) && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
	}
	for round := range 20 {
		var sent check.List
		for name := range strings.FieldsSeq("write space journal backup copy job.new machine.hot of-2030") {
			c := check.Check{Name: name, Result: check.Good, Urgent: rnd.IntN(2) == 0, Title: i18n.Text{Vi: "=" + name}, Text: i18n.Text{Vi: "<i>" + name}}
			if rnd.IntN(5) == 0 {
				c.Result = []check.Result{check.Bad, check.Bad, check.Unknown}[rnd.IntN(3)]
			}
			sent = append(sent, c)
		}
		r.send(0, sent...)
		s, all, own, table := r.listed(), string(r.Get("/tram")), string(r.Get("/tram/1")), string(r.Get("/tram.csv"))
		gauges, alert := map[string]string{}, false
		for _, x := range r.n.monitor.Samples() {
			if x.Metric.Name == "tramxa_hub_station_check" {
				gauges[x.Labels[2]] = x.Labels[3]
			}
			for _, rule := range monitor.Rules {
				alert = alert || strings.HasPrefix(rule.Name, "TramxaStation") && rule.Metric == x.Metric && x.Value > rule.Threshold
			}
		}
		if want := sent.Result(); alert != (want == check.Bad) || (s.Level == fleet.Good) != (want == check.Good) {
			t.Errorf("round %d: got the level %s and an alert: %t, want %s", round, s.Level, alert, want)
		}
		for _, c := range sent {
			got, _ := s.Checks.Find(c.Name)
			if onPage := strings.Contains(own, fmt.Sprintf(`data-check=%q data-result=%q`, c.Name, c.Result)); !onPage || got.Result != c.Result || gauges[c.Name] != c.Result.String() {
				t.Errorf("round %d, %s: got %s in JSON, %q in metrics, on the page: %t; want %s", round, c.Name, got.Result, gauges[c.Name], onPage, c.Result)
			}
			if c.Result != check.Good && (!strings.Contains(all, html.EscapeString(c.Text.Vi)) || !strings.Contains(table, c.Text.Vi) || !strings.Contains(table, "'=")) {
				t.Errorf("round %d: got the export %q, want %q as text there and on the page", round, table, c.Text.Vi)
			}
		}
	}
}

func TestLateFilesRequestsAndTwins(t *testing.T) {
	t.Parallel()
	r := newReporter(t)
	r.send(240*time.Hour, writeCheck)
	r.expect("an old file", "quiet")
	r.send(0, writeCheck)
	r.send(200*time.Hour, writeCheck)
	r.expect("a new file, then an old one", "")

	answer := func(outcome orders.Outcome) {
		r.Command("POST /v1/requests?station=1&kind=verify", "", "station.request")
		id := must(downlink.Orders.Collection.Read(r.n.Hub, hub.StationKey(1))).Value.Requests[0].ID
		must(0, r.n.StoreResult(t.Context(), r.peer, must(json.Marshal(orders.Report{Install: r.options.Install[:], ID: id, Result: orders.Result{Outcome: outcome}}))))
	}
	answer(orders.Failed)
	if err := r.n.StationService().Dismiss(t.Context(), staff.Actor{Login: "hoa"}, 1, "verify"); err == nil {
		t.Error("got a dismissal without the right, want a refusal")
	}
	r.expect("a failed request", "request_failed")
	r.send(0, r.listed().Checks[0], writeCheck)
	r.Page("POST /tram/1/yeu-cau", "dismiss=verify", "station.dismiss")
	r.expect("dismissed, which the station does not know yet", "")
	answer(orders.Interrupted)
	r.expect("another failure", "request_failed")
	answer(orders.Done)
	r.expect("repeated", "")

	var disks [2][]byte
	r.options.State.Save = func(b []byte) error { disks = [2][]byte{b, b}; return nil }
	r.send(0, writeCheck)
	start := func(pc int, want string) {
		t.Helper()
		r.options.State = &spoke.State{Save: func(b []byte) error { disks[pc] = b; return nil }}
		must(0, r.options.State.Load(disks[pc]))
		r.send(0, writeCheck)
		r.expect(fmt.Sprint("PC ", pc), want)
	}
	start(0, "")
	start(1, "") // it may be a restored disk
	start(0, "twin")
	start(1, "twin")
	start(1, "twin")
	r.Command("POST /v1/station?station=1&do=dismiss-twin", "", "station.dismiss")
	start(0, "")
	start(0, "")
	r.relayed = true
	start(0, "")
	start(1, "")
	start(0, "twin")
}
