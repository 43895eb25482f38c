// Package calendar computes the due dates of reports from the province's deadline rules and
// holidays. The hub stores the calendar and sends it to the stations, so that both compute the
// same dates.
package calendar
