// Package phones keeps what a station knows of its collaborators' phones beside the
// register: invitations, which letters came and went, and rows that came too late for
// their slip. The register says which phones are paired and which are closed.
//
// Each phone is one file, encrypted, written anew with each change and synced before the
// change is answered. The files go with every copy of the station. Lost, they are begun
// anew from the register; then letters are read once more, which is harmless.
//
// It refuses to know what is in a letter.
package phones
