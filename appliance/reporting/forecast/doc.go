// Package forecast projects the population of a commune or province with the cohort-component
// method, from rates of survival, fertility and migration by age. It follows Preston, Heuveline
// and Guillot, Demography (2001), boxes 6.1 and 6.2, in steps of one year.
//
// The rates are estimated from the last five years of the register. Rates based on few events,
// or on less than a year, are shrunk toward a prior: the province's rates for a commune, and the
// national rates for a province.
//
// Mortality falls by [Improvement] a year. The other rates are held constant, so a forecast cannot
// anticipate a new factory or a review of the register. The low and high values are scenarios,
// not a confidence interval.
package forecast
