// Package restoresource finds what a station can come back from: copies, sealed keys, the
// province's records. It refuses to change what it finds.
package restoresource
