package phones

import "time"

// InvitedAfter reports whether the invitation is dated more than a day after now. It was
// made under a clock that was ahead, and counts as expired: its last day means nothing.
func (p Phone) InvitedAfter(now time.Time) bool { return p.Invited.Sub(now) > 24*time.Hour }
