// Package phonemsg is what a station and the phones of its collaborators write each other:
// the invitation that a phone is paired by, and letters, sealed and signed. A letter goes
// by the province's mailbox, as a file or as QR codes; who carries it learns its size and
// whose phone it is of.
//
// Sealing is HPKE (RFC 9180, base mode: DHKEM P-256, HKDF-SHA256, AES-256-GCM) and
// signing ECDSA P-256, because every browser has these. The station's keys come from its
// key file, so a restored station opens old letters.
//
// The package keeps nothing: which phones there are and which letters were taken is for
// who calls it. testdata has a message of each kind, read by the phone's own script too.
package phonemsg
