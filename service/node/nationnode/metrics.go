package nationnode

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"tramxa/replication/nation"
)

var (
	serverUp      = prometheus.NewDesc("tramxa_nation_server_up", "1 if the PostgreSQL server can be read.", []string{"server"}, nil)
	provinceState = prometheus.NewDesc("tramxa_nation_province_state", "1 for the state that 'nation status' shows.", []string{"province", "state"}, nil)
	provinceFed   = prometheus.NewDesc("tramxa_nation_province_fed_timestamp_seconds", "End of the province's last sync.", []string{"province"}, nil)
)

type collector struct{ figures *nation.Figures }

func (collector) Describe(ch chan<- *prometheus.Desc) {
	ch <- serverUp
	ch <- provinceState
	ch <- provinceFed
}

func (c collector) Collect(ch chan<- prometheus.Metric) {
	flag := func(d *prometheus.Desc, on bool, labels ...string) {
		value := 0.0
		if on {
			value = 1
		}
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	status, _ := c.figures.Status() // the main server is then down
	for _, s := range status.Servers {
		flag(serverUp, s.Up, s.Location)
	}
	for _, p := range status.Provinces {
		for _, state := range nation.States {
			flag(provinceState, p.State == state, p.Code, string(state))
		}
		if !p.FedAt.IsZero() {
			ch <- prometheus.MustNewConstMetric(provinceFed, prometheus.GaugeValue, float64(p.FedAt.Unix()), p.Code)
		}
	}
}

// metrics returns the handler of the metrics port.
func (n *Node) metrics() http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collector{n.Figures}, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError, MaxRequestsInFlight: 8}))
	mux.HandleFunc("GET /readyz", n.serveReady)
	return mux
}
