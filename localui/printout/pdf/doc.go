// Package pdf writes PDF documents as a stream. Each page is written as soon as it is
// drawn, and only its object number and file offsets stay in memory.
//
// Text is normalized to NFC and set in one of two embedded fonts. Combining marks that
// have no precomposed form, as in ơ̆, are positioned over their base letter. Lengths
// are in millimeters from the top left corner; font sizes are in points.
//
// The same drawing always produces the same bytes, and must keep doing so across
// releases: [ContainsPages] checks a signed report by drawing it again.
//
// The package does not use codeberg.org/go-pdf/fpdf, which keeps the whole document in
// memory. For 5,000 pages of 50 lines, version 0.12.0 peaked at 185 MiB and this
// package at 9 MiB. With the two DejaVu fonts, fpdf also added 1.79 MB to the binary.
package pdf
