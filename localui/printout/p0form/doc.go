// Package p0form renders the collaborators' monthly slip (phiếu thu tin, P0/CTV) as a PDF:
// eleven tables on landscape pages, filled in or blank. Callers supply all titles, columns and
// rows as text.
package p0form
