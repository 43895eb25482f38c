package link

import (
	"net/http"

	"tramxa/appliance/lib/evidence"
)

// posts holds the handlers of the stations' POST requests by path.
var posts = map[string]func(*Hub, http.ResponseWriter, *http.Request, Peer) error{
	MessagePath:                (*Hub).putMessage,
	ReportPath:                 (*Hub).report,
	ResultPath:                 (*Hub).result,
	CountedPath:                (*Hub).counted,
	RevocationsDocument.Path(): (*Hub).revocations,
}

// postName returns the name of a POST route for package evidence.
func postName(path string) string { return "replication/link POST " + path }

// servePost serves a request whose path is in posts.
func (h *Hub) servePost(w http.ResponseWriter, r *http.Request, peer Peer) error {
	err := posts[r.URL.Path](h, w, r, peer)
	if err == nil {
		evidence.Succeeded(postName(r.URL.Path))
	}
	return err
}
