// Package size benchmarks a hub that holds a whole province. The nodes are real tramxa
// processes, and synthetic stations send their books over the link.
//
// A run consists of steps, and its directory is kept, so that a later run loads only the
// missing books or only runs queries. Each step emits rows with the elapsed time and, on Linux,
// each node's CPU time and memory. [Compare] measures two programs in one run, and [Cost] checks
// one node against its targets.
package size
