//go:build e2e

package hubpages_test

import (
	"context"
	"errors"
	"net/url"
	"sync/atomic"
	"testing"

	"tramxa/appliance/synthetic"
	"tramxa/localui/hubpages"
	"tramxa/replication/hub"
	"tramxa/replication/province/servers"
	"tramxa/replication/province/staff"
)

// postMemberChange posts a member change to pages whose StaffOptions.Log is log. Another change is in
// progress, so the page responds at once.
func postMemberChange(t *testing.T, log func(context.Context, staff.Entry) error) *monthOfficer {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 1, Persons: 20, Months: 20}, func(p *hubpages.Options) {
		p.Staff.Log, p.Staff.Servers = log, servers.New(p.Hub, func() servers.Machine { return servers.Machine{} })
		if _, err := p.Staff.Servers.StartChange(hub.Change{Remove: "n8"}); err != nil {
			t.Fatal(err)
		}
	})
	o.open("/trang-thai/may", url.Values{"ten": {"n9"}, "dia-chi": {"127.0.0.1"}}, 422)
	return o
}

func TestMemberChangeUsesDurableLog(t *testing.T) {
	var n atomic.Int32
	postMemberChange(t, func(_ context.Context, e staff.Entry) error {
		if e.What == "member.change" {
			n.Add(1)
		}
		return nil
	})
	if got := n.Load(); got != 1 {
		t.Errorf("got %d member.change entries, want 1", got)
	}
}

func TestEntrySurvivesFailedQueue(t *testing.T) {
	o := postMemberChange(t, func(context.Context, staff.Entry) error { return errors.New("disk full") })
	n := 0
	o.must(staff.WalkAuditLog(t.Context(), o.Hub, staff.Query{Text: "member.change"}, func(string, staff.Entry) bool {
		n++
		return true
	}))
	if n != 1 {
		t.Errorf("got %d member.change entries, want 1", n)
	}
}
