// Package pdf writes a document page by page into a stream. A page is out as soon
// as it is drawn, and of ten thousand pages no more stays in memory than of one.
//
// What stands the same on many pages is drawn once, as a Stamp. Text is Unicode in
// NFC, in the two faces that are built in; marks without a letter of their own, as
// in ơ̆, are set over the letter before them. Lengths are millimetres from the upper
// left corner, sizes of letters are points. Equal drawings give equal bytes.
package pdf
