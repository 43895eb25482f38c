// Package adopt validates a signed circular at a station and previews its effect: the changed
// rows of forms, the changed codes, and the number of persons who have a code that expires. It
// returns the entry that puts the circular into force.
//
// It rejects a circular that would affect a closed month, or that this release cannot fully compute.
package adopt
