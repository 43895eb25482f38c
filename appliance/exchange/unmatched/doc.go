// Package unmatched is a station's part of the province's suspense list: moves that only one
// commune has written, and persons who may stand in another commune's book too.
//
// It owns the letter in which the hub tells them, the list that the station keeps, and the
// entries by which the officer takes people in or answers. Nothing changes the book without
// the officer. Answers go back as records; there is no letter to the hub.
//
// A hand-over carries the id, mục I and the method in use. The format has no place for
// pregnancies, abortions and checks.
//
// # The letter, version 1
//
//	u8 0x53 ‖ u8 1 ‖ deflate(JSON of Letter)
//
// The list has 16 pages, and a letter replaces those that it has. So a change costs its page,
// and a letter that comes twice does no harm. Unknown fields and items of unknown kinds are
// passed over. Older programs drop the letter, because it does not begin like a notice.
package unmatched
