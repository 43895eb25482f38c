// Package hubclock protects a hub node from a wrong system clock.
//
// Like a station (see package clock), a node distrusts a clock that jumps and continues from
// the last good time, so that no deadline passes and nothing expires early. It also compares
// its clock with those of the other nodes and the stations. Until one of them or the operator
// confirms the time, the node corrects no healthy station's clock and deletes no expired data.
package hubclock
