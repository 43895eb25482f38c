// Package printout is the sheets that are printed: recovery sheet, health sheet, poster. It
// refuses to know who asks for them. The A0 book is in package a0 below it.
package printout
