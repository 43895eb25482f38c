// Package p0form draws the collaborators' monthly slip (phiếu thu tin, P0/CTV) as a PDF:
// eleven tables on landscape pages, with what was typed or with lines to write on. It gets
// texts and draws them; it refuses to know what a column means.
package p0form
