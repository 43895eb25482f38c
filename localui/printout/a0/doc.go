// Package a0 streams the A0 household register (Sổ ghi chép ban đầu về dân số) as a PDF.
//
// It only draws the text that it is given; callers read the register and check permissions. A
// sheet is a landscape A4 page with three parts: I members, II contraception by month, III
// changes. An area's households may be preceded by a cover and a list of streets. A household
// that does not fit continues on sheets numbered 100.1, 100.2 and so on.
package a0
