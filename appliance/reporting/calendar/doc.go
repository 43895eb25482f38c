// Package calendar computes due days from the province's deadline rules and holidays.
// The hub keeps the calendar and sends it to the stations, so that both name the same day.
package calendar
