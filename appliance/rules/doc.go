// Package rules validates entries before they are written to the register.
//
// Each rule checks one thing and has a stable id, such as "B03", that is never reused. A violation is a
// [Finding]. A hard finding rejects the entry; a soft finding requires the user to confirm it with a
// reason. Severities, Vietnamese and English messages, limits and start dates are data in dated rule
// sets (packs/), because regulations change.
//
// An entry is checked in two steps: [Validate] sees the register before the entry is folded, and
// [Validation.Finish] sees it afterwards. Rules therefore validate the resulting state, which works
// alike for a new entry, an amendment, an annulment and the annulment of an annulment.
//
// The package writes nothing, reads no clock (the caller passes the date) and never fails on an entry's
// content. It does not warn when a child's surname or clan differs from the head's. A finding contains
// only ids, dates and numbers that the form already shows, and never names.
package rules
