package phones

import "time"

// InvitedAfter reports whether the invitation is dated more than a day after now. Such an
// invitation was created while the clock was ahead, so its expiry date is meaningless and it
// counts as expired.
func (p Phone) InvitedAfter(now time.Time) bool { return p.Invited.Sub(now) > 24*time.Hour }
