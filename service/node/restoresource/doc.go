// Package restoresource locates and opens the sources from which a station can be restored:
// backups, encrypted keys and the hub's records. It never modifies them.
package restoresource
