//go:build e2e

package hub

// MaxBacklog is how many groups of entries may be queued for a follower's state machine.
const MaxBacklog = maxBacklog
