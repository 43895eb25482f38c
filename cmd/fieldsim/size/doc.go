// Package size measures a hub that holds a whole province. The nodes are the program
// itself, in processes of their own; invented stations send to them over the link.
//
// A run has steps, and its folder outlives it: a later run loads only what is missing, or
// only asks. Each step gives rows with the time by the clock and, on Linux, the
// processor time and memory of each node.
package size
