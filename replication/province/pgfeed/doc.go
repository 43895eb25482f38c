// Package pgfeed keeps a province's registers in PostgreSQL, where several provinces stand
// side by side. DESIGN.md tells how; schema.sql is the format.
//
// The rows of a station and its cursor change in one transaction, which commits only when
// the database counts as many rows as the hub. So a feed may be cut anywhere and begun
// again from any node.
//
// It refuses to send a person's ethnic group, contraception, pregnancies, checks, insurance
// number or any remark, and to send anything over a network to a server that has not proved
// who it is. The hub takes nothing back from the database.
package pgfeed
