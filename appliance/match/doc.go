// Package match finds person records that may describe the same person: two of one register, or one of
// the register and a row of an external list (births, vaccination, insurance). It returns pairs with a
// similarity and its reasons. It never merges records; the user decides.
//
// Blocking keys that tolerate common mistakes select the pairs to compare. Each compared field adds a
// weight of evidence, as in the model of Fellegi and Sunter (1969): the log of how much likelier the
// observation is for one person than for two. Members of one family are weighed against siblings and
// twins instead of strangers.
//
// Within one register ([Index.Pairs]), both sides of that ratio are estimated from the register. Counts
// of its names and dates give the chance of agreement (chance.go, profile.go), and a few rounds of the
// EM algorithm give the frequency of each kind of error (learn.go). Households with several similar
// members are compared as a whole. Pairs from [DuplicateThreshold] up count as duplicates; those from
// [PossibleThreshold] up are listed as possible ones.
//
// A [Finder] keeps that result up to date: it searches only around the persons who changed, with the
// counts and weights of its last whole search.
//
// An external list ([Index.Search]) or a single pair ([WeighPair]) has too few records to learn from,
// so weigh.go uses fixed error rates for them.
//
// Time and memory grow with the number of persons. The package stores nothing and reads no clock.
package match
