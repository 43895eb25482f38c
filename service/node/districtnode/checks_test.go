package districtnode

import (
	"context"
	"errors"
	"testing"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/staff"
	"tramxa/service/node/config"
)

func TestChecksReachTheHub(t *testing.T) {
	ctx, dir, province := t.Context(), t.TempDir(), openHub(t)
	invitation := ok(province.Districts.Invite(ctx, staff.AtConsole, "Ia Grai", "127.0.0.1:1"))
	ok(Init(ctx, dir, Invitation{Code: invitation.Text}, config.District{Reserve: 1}))
	n := ok(Open(dir, Options{}))
	defer n.Close()
	var failure error
	n.jobs.Jobs[1].Run = func(context.Context) error { return failure }
	for _, failure = range []error{nil, errors.New("unforeseen"), nil} {
		want := check.Good
		if failure != nil {
			want = check.Bad
		}
		n.jobs.RunNow(ctx, verifyJob)
		ok(0, n.Sync(ctx))
		own, atHub := n.Status().Checks, fleet.Districts(ok(districts.All(province.Hub)), time.Now())[0].Checks
		if own.Result() != want || atHub.Result() != want {
			t.Errorf("after %v: got %+v and at the hub %+v, want %s", failure, own, atHub, want)
		}
	}
	_, until := n.Validity()
	for days, want := range map[int]check.Result{-31: check.Good, -29: check.Bad, 1: check.Bad} {
		if got := n.certificateCheck(until.AddDate(0, 0, days)).Result; got != want {
			t.Errorf("%d days after the certificate's end: got %s, want %s", days, got, want)
		}
	}
}
