// Package pagecert provides the TLS certificates for a hub's pages: from PEM files (Files),
// from ACME (Managed), or from the hub's own CA (Authority). It does no networking.
package pagecert
