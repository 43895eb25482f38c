// Package district implements a district server, which stores stations' courier files and forwards
// them to the province's hub. It has the [Server] with its uplink, the station's [Client], and the
// formats that they share with the hub. DESIGN.md describes the protocol.
//
// A district cannot read the files and cannot acknowledge records. A station's cursor moves only when
// the station reads the hub's response, so the loss of a district's disk loses no record.
package district
