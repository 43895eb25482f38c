// Package adopt puts a circular that the province signed in force at a station, and says
// before that what would change: the lines of forms, the codes, and whose record has a
// code that ends.
//
// It refuses a file that changes what a signed report says, and one that this program
// cannot count whole.
package adopt
