// Package badline simulates a poor network link between two network namespaces. It forwards the
// IP packets of sockets and programs at both ends with a configured bandwidth, delay and loss,
// cuts connections, and counts every packet.
//
// The namespaces disappear when the process exits, and nothing outside them is changed. The
// package needs Linux and permission to create namespaces.
package badline
