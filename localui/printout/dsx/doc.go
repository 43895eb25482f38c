// Package dsx draws a report of the commune (01-DSX, 02-DSX, 03-DSX) as a PDF: the heading
// of an office's paper by Nghị định 30/2020/NĐ-CP, the lines of the form, and the place
// for signatures. It gets a report and draws it; it refuses to count, and to say whether
// the report may be shown.
package dsx
