// Package enrolment is the way to a hub for a PC that cannot show a station's key: one that was
// invited, and one that has nothing but the recovery sheet. Stations also leave their sealed
// keys by it.
//
// The gate lies on the port of the links, under the TLS protocol name "tramxa-gate/1".
// A visit is four messages, each be16 length and JSON:
//
//	Knock     the PC says what it wants, and for which station
//	Greeting  the hub names its authority and proves that it knows the shared secret
//	Request   the PC proves the same, and gives what it has brought
//	Answer    the hub tells the station's particulars
//
// The secret is the stretched code of the invitation, or the secret of the station's epoch,
// which lies inside the sealed keys. A proof is HMAC-SHA256(secret, side ‖ 0 ‖ pin ‖ TLS
// exporter), so it is worth nothing on another connection. The PC sends nothing secret
// before the hub's proof has been checked. Fields that a program does not know are passed over.
//
// The package decides nothing about a station: a Keeper does.
package enrolment
