// Package demography computes the measures that need more than monthly totals: age-specific fertility,
// ages at first marriage and first birth, birth intervals, method discontinuation, child mortality, life
// tables and migration by age.
//
// [Tables] collects events from the facts of any number of books and combines them with the
// person-years of the same books, so events and person-time cover the same observed spans as in
// package indicator. Each measure has its formula and a 95% confidence interval. docs/vi/cach-tinh.md
// gives the sources of the methods.
package demography
