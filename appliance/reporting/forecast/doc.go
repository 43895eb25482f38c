// Package forecast projects the persons of a place by cohort components: each age survives
// into the next, women bear children, people come and leave. The rules are those of Preston,
// Heuveline and Guillot, Demography (2001), boxes 6.1 and 6.2, in steps of one year.
//
// The rates are the register's own of the last five years. Where events are few they are shrunk:
// a commune's toward the province's, the province's toward the nation's.
//
// It refuses to foresee a change: rates stay as they were, and a new factory or a review of the
// book is not in them. Low and high are variants, not an interval.
package forecast
