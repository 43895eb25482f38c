// Package enrolment implements the hub's enrollment endpoint and its client. It serves PCs that
// have no station key: a new station with an invitation, or a station that is being recovered
// with only its recovery sheet. Stations also use it to store their encrypted keys at the hub,
// and district servers and hub nodes to join.
//
// The endpoint shares the link port and uses the ALPN protocol "tramxa-gate/1". A request
// consists of four messages, each a be16 length and JSON:
//
//	Hello     the client names the operation and the station
//	greeting  the hub sends its pin and proves that it knows the shared secret
//	request   the client proves the same and sends its payload
//	response  the hub sends the StationInfo
//
// The shared secret is derived from the invitation code, or is the secret of the station's
// access keys, which the encrypted keys contain. A proof is HMAC-SHA256(secret, side ‖ 0 ‖ pin ‖ TLS
// exporter), so it cannot be replayed on another connection. The client sends no secret before
// it has verified the hub's proof. Unknown JSON fields are ignored.
//
// A district server accepts the same protocol, but only the operation "relay". The client then
// repeats the TLS handshake, with the hub, inside that connection.
//
// An Authorizer decides which requests are allowed.
package enrolment
