// Package families simulates the families of a commune, or of a province, for a year, for tests.
//
// It imports nothing from the product, so its counts are an independent check of the reports. It
// produces only what a commune has on paper: lists without IDs and the rows of the monthly
// slips. All persons are synthetic.
package families
