// Package link implements the protocol between a station and the hub. A link is a WebSocket
// connection over TLS. The station's Hello and the hub's Welcome are sent in the headers of the
// upgrade, and the messages in message.go follow. Updates and mail are plain HTTP requests on
// the same port.
//
// Both ends of the protocol (Client and Server) are state machines that use no clock and no
// socket: Step takes an event and returns effects. Dialer and Hub perform the effects.
//
// The package does not decode records. An Intake validates batches, and Releases decides which
// updates a station gets. The wire format is in replication/DESIGN.md.
package link
