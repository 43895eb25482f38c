package hubnode

import (
	"context"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"

	"tramxa/replication/province/staff"
)

// logged returns the action and subject of each entry that contains text, after writing the queued entries.
func logged(t *testing.T, n *Node, text string) (list []string) {
	n.flushAudit(t.Context())
	must(0, staff.WalkAuditLog(t.Context(), n.Hub, staff.Query{Text: text}, func(_ string, e staff.Entry) bool {
		list = append(list, e.What+" "+e.About)
		return true
	}))
	return list
}

// An action calls Record after its change, so neither a lost client nor a lost hub may lose the entry.
func TestEntryOfChangeIsKept(t *testing.T) {
	n, _ := openWalk(t)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if err := staff.AtConsole.Record(gone, n.Hub, "station.close", "7"); err != nil {
		t.Errorf("Record after the client has left: got %v, want no error", err)
	}
	if got, want := logged(t, n, "station.close"), []string{"station.close 7"}; !slices.Equal(got, want) {
		t.Errorf("got the entries %q, want %q", got, want)
	}

	must(0, n.Shutdown())
	if err := n.console().Record(t.Context(), n.Hub, "station.close", "8"); err != nil {
		t.Errorf("Record on a hub that cannot write: got %v, want no error", err)
	}
	if got := must(filepath.Glob(filepath.Join(n.components.dir, auditQueue, "*.json"))); len(got) != 1 {
		t.Errorf("got the queued entries %q, want one", got)
	}
}

// The entry of a member change precedes the change, so it stands for the request.
func TestMemberRequestIsAudited(t *testing.T) {
	n, w := openWalk(t)
	for _, query := range []string{"id=n2&raft=nowhere&link=nowhere", "remove=n1"} { // malformed; the last node
		response := httptest.NewRecorder()
		w.Control.ServeHTTP(response, httptest.NewRequest(http.MethodPost, "/v1/members?"+query, nil))
		if response.Code == http.StatusOK {
			t.Errorf("%s: got status 200, want a refusal", query)
		}
	}
	if got, want := logged(t, n, "member."), []string{"member.change remove n1"}; !slices.Equal(got, want) {
		t.Errorf("got the entries %q, want %q", got, want)
	}
}
