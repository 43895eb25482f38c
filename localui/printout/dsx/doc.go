// Package dsx renders a report (01-DSX, 02-DSX or 03-DSX) and its cover letter as PDFs, with
// the heading and signature blocks that Nghị định 30/2020/NĐ-CP prescribes for official
// documents. It neither computes reports nor checks permissions.
package dsx
