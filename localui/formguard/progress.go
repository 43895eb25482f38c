package formguard

import (
	"encoding/json"
	"net/http"
	"sync"
)

// ProgressPath answers a page's script with the progress of the form whose id is in the parameter "form".
// It needs no login: only the form's page knows the id, and the answer has only counts.
const ProgressPath = "/dang-lam"

// working holds the *Request of each form that is being served, by the form's id. It belongs to the process,
// because a request can outlast its site, as when it unlocks the station.
var working sync.Map

type progress struct {
	Running bool `json:"running"`
	Done    int  `json:"done"`
	Total   int  `json:"total"` // 0 if unknown
}

// SetProgress tells the waiting page how far the request's work is. Without it the page shows the elapsed time.
func (q *Request) SetProgress(done, total int) { q.progress.Store(&progress{true, done, total}) }

func serveProgress(w http.ResponseWriter, r *http.Request) {
	p := new(progress)
	if q, ok := working.Load(r.URL.Query().Get("form")); ok {
		p = q.(*Request).progress.Load()
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(p) // the page may have left
}
