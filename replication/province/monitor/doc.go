// Package monitor turns the hub's health checks into metrics and alerts.
//
// A [Snapshot] yields samples of the gauges in [Metrics]. Each of the [Rules] compares one
// gauge with a threshold. [PrometheusRules] prints that table for Prometheus, and [Monitor]
// evaluates it itself and sends the result by email or webhook, so both report the same alerts.
//
// Alerts must be sent even without a raft quorum, so raft cannot record what was sent. The
// nodes exchange that record through package servers, and each keeps a copy on disk. The
// longest-running node sends; after a failure the next node retries. Delivery is at least once:
// a node that crashes right after sending causes a duplicate, and each side of a partition
// sends its own alerts.
//
// Metrics and alerts contain no personal data.
package monitor
