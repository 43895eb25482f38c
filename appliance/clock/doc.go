// Package clock provides the current time and reports whether it can be trusted.
//
// PCs in the field have dead CMOS batteries, and users set the wrong year. A Clock therefore
// tracks a floor, the latest time known to have passed, and distrusts a system clock that is
// before the floor or more than MaxGap after it. A distrusted clock never moves the floor, so
// trust returns as soon as the system clock is right again. It also returns when the hub's time
// is plausible or a user confirms the time; both can lower the floor. The package never sets
// the system clock: it stores an offset.
//
// Records are ordered by their journal sequence, never by their timestamps.
package clock
