// Package unmatched implements the station's side of the province's list of unmatched moves:
// moves that only one commune has recorded, and persons whom the registers do not count exactly once.
//
// It defines the message in which the hub sends these items, the list that the station stores,
// and the entries with which the officer accepts arrivals or answers an item. Only the
// officer's actions change persons. Answers reach the hub as ordinary journal records.
//
// A handover carries each person's ID, personal data (mục I) and current contraceptive method.
// Between the stations of one commune it also carries a pregnancy that is under way.
// The format has no fields for abortions or health checks. A handover from another
// province has no method, ethnic group or insurance number either.
//
// # Message format, version 1
//
//	u8 0x53 ‖ u8 1 ‖ deflate(JSON of Message)
//
// The list is split into 16 pages, and a message replaces the pages that it contains. A change
// therefore resends only one page, and duplicate messages are harmless. Unknown fields and
// items of unknown kinds are ignored. Older versions drop the message because its first byte is
// not that of a notice.
package unmatched
