// Package phonemsg implements the protocol between a station and its collaborators' phones: the
// invitation that pairs a phone, and the encrypted, signed messages that follow. A message
// travels through a mailbox at the province, as a file, or as QR codes. The carrier learns its
// size and which phone it belongs to, but not its content.
//
// Encryption is HPKE (RFC 9180, base mode: DHKEM P-256, HKDF-SHA256, AES-256-GCM) and
// signatures are ECDSA P-256, because every browser supports these primitives. The station's
// keys are derived from its key file, so a restored station can decrypt old messages.
//
// The package is stateless: the caller tracks paired phones and processed messages. testdata
// holds a message of each kind, which the phone's JavaScript is also tested against.
package phonemsg
