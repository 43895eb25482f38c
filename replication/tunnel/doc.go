// Package tunnel carries the pinned TLS stream between a station and its hub through proxies, TLS
// inspection and reverse proxies. A [Dialer] finds a route that works, and a [Server] turns each route
// back into the stream. Only the inner TLS is trusted. See "Tunnel" in replication/DESIGN.md.
package tunnel
