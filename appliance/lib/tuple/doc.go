// Package tuple implements the binary encoding of journal record bodies: a sequence of unsigned
// integers, negative integers, byte strings and lists. Values are self-delimiting, and each has exactly
// one valid encoding; overlong headers, empty byte strings or lists, and trailing zero values are
// rejected.
//
// The encoding has no schema. Package population uses it to encode entries, and package batch walks the
// same bytes to arrange many bodies in columns.
//
// # Format (version 1, frozen)
//
// A value starts with a header, an unsigned LEB128 number of at most nine bytes in its shortest form.
// The two low bits of the header are the type, and the other bits are n:
//
//	0  unsigned integer n
//	1  negative integer -1-n
//	2  byte string of n bytes, which follow
//	3  list of n values, which follow
//
// A tuple is a sequence of values that extends to the end of the input. Trailing zero values (the
// single byte 0x00) are omitted, and reading past the end yields zero values. n is at most 2^60-1.
//
// A list is either read in full (List) or is a nested tuple (Begin … End), whose trailing zero values
// are also omitted. A nested tuple of only zeros is encoded as the integer 0. The encoding does not
// distinguish the two; the caller must know which to expect.
package tuple
