package control

import (
	"net/http"

	"tramxa/appliance/lib/hint"
	"tramxa/service"
	"tramxa/service/node/cliout"
)

// WithRestart adds the restart request of 'tramxa update' to h. The request sends on again
// without blocking. It fails if report is nil, because no launcher would restart the process.
func WithRestart(report *service.Reporter, h http.Handler, again chan<- struct{}) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", h)
	mux.HandleFunc("POST /v1/restart", func(w http.ResponseWriter, r *http.Request) {
		if report == nil {
			WriteProblem(w, hint.New("this was started by hand", "stop it and start it again yourself"))
			return
		}
		if cliout.WriteJSON(w, map[string]bool{"restarting": true}) != nil {
			return
		}
		report.Restart(r.URL.Query().Get("why"))
		select {
		case again <- struct{}{}:
		default: // a restart is already pending
		}
	})
	return mux
}
