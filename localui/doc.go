// Package localui is what all pages have in common: the station's for the officer and
// the LAN, the hub's for the province, and those of the first start. They are rendered
// on the server and work without script; one small script of our own makes them
// quicker. The pages themselves are in the packages below.
//
// It owns the frame: login, guard, languages, certificates, styles, the script, and the
// shared templates and texts; a page package adds its own with Register (findings of
// rules come worded from their pack). No page decides anything about the book: what may
// be written is the registrar's and the rules' business, what is counted the report's.
//
// It refuses to know a page, to open a store (badger, raft and the store are not
// imported below it either: data come through Book, Board and the registrar), to answer
// in the clear anybody but this machine, and to let a name or number of a person reach a
// log line or an address, but for what the officer herself typed into the search box.
// Numbers are masked in lists. Drafts of forms lie in the browser's tab and go with it.
package localui
