package spoke

import (
	"errors"
	"testing"

	"tramxa/replication/tunnel"
)

func TestSilentNodesDoNotHideTheGateway(t *testing.T) {
	down, silent, cable := &tunnel.Error{Cause: tunnel.ErrHubDown}, &tunnel.Error{Cause: tunnel.ErrNoAnswer}, &tunnel.Error{Cause: tunnel.ErrNoNetwork}
	var g gatewayFailure
	for i, c := range []struct {
		addr      string
		err, want error
	}{
		{"gateway", down, down}, {"n1", silent, down}, {"n2", silent, down}, {"gateway", silent, silent}, {"n1", silent, silent},
		{"gateway", down, down}, {"n1", nil, nil}, {"n1", silent, silent},
		{"gateway", down, down}, {"n1", cable, cable},
		{"gateway", down, down}, {"n1", ErrFenced, ErrFenced},
	} {
		if got := g.explain(c.addr, c.err); !errors.Is(got, c.want) {
			t.Errorf("attempt %d: got %v, want %v", i, got, c.want)
		}
	}
}
