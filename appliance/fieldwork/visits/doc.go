// Package visits lists the questions that a collaborator should ask on her next round of home
// visits: expected events, missing data and the unclear rows of other offices' lists, in household
// order. The printed list, the station's pages and the phone app share it.
//
// The caller renders the list and checks permissions.
package visits
