// Package phones load-tests a hub with the collaborators' phones of a whole province. The hub
// has three nodes in separate processes, as with 'tramxa hub run', and serves the phone site
// over TLS. Messages are random bytes, which the hub cannot tell from encrypted ones.
//
// The test counts the responses that phones and stations get, and the messages that are lost.
package phones
