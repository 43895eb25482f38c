package nationnode

import "context"

// warmPages precomputes the slow parts of the yearbooks until ctx is canceled.
func (n *Node) warmPages(ctx context.Context) {
	if tier, err := n.tier(); err == nil { // servePages has reported the error
		tier.Warm(ctx)
	}
}
