// Package dsx renders a report (01-DSX, 02-DSX or 03-DSX) as a PDF, with the heading and signature
// blocks that Nghị định 30/2020/NĐ-CP prescribes for official documents. It neither computes reports
// nor checks permissions.
//
// It does not use the layout of package document, because a signed form is verified by drawing it again
// and must look the same in every release.
package dsx
