// Package pgfeed replicates a province's registers one way to a PostgreSQL database, which
// several provinces may share. schema.sql defines the tables; DESIGN.md describes the design.
//
// A station's rows and its cursor change in one transaction, which commits only if the row
// counts match the hub's. So a sync can be interrupted at any point and resumed from any node.
//
// The feed never sends an individual's ethnicity, contraception, pregnancies, health checks,
// insurance number or notes. Connections to other machines require TLS with a verified server.
package pgfeed
