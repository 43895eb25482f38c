// Package backups makes a station's nightly backups, reads each back, and restores one a week. It
// writes to every available target: a folder on the station's disk, a second disk, or a USB
// drive. In each target a station has its own folder, named after its number and key, which
// holds the backups, their shared pool of files, the station's Info, and its keys encrypted
// with the recovery code. FORMAT.md specifies the files.
//
// A backup is encrypted like the station. With keys.sealed and the code on the recovery sheet
// it can be restored anywhere; without the code it is unreadable. No machine stores the code.
//
// The package never removes an older backup before a newer one is restored, never writes to a
// target that lacks space, and never modifies a folder that holds backups of a newer version.
// The caller supplies the targets and the clock. A [Remote] target gets copies of verified backups,
// and stores them in a [Folder].
package backups
