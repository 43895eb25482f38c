// Package identity provides the keys and certificates with which stations and hub nodes
// authenticate each other: a station's Ed25519 key and registration, the hub's CA and node
// certificates, and the TLS configurations.
//
// Trust is based on pinned keys. A station stores the public key of its hub's CA (a Pin) and
// accepts any node certificate that it has signed and not revoked. The hub stores the public key of every
// station. Only TLS 1.3 is used. Certificates are checked in VerifyConnection, which also runs
// for resumed sessions, so revoking a key ends resumption too.
//
// Whether an authenticated station may send is decided by the hub's state. Private keys are
// never logged.
package identity
