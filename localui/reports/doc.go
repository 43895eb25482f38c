// Package reports formats computed reports as page data, CSV downloads and draft cover letters,
// and reads carried-in totals from spreadsheets. It does not compute reports; package report
// does.
package reports
