// Package rescue finds stations and backups on the attached disks and recovers them. It can
// verify a station read-only, copy it off a failing disk, rebuild its register, move it to this
// PC, or restore a backup.
//
// Checking, copying, moving and restoring never write to the source and delete nothing at the
// destination: existing files are set aside by renaming, and a station gets its final name only
// when it is complete. Each step is recorded in a Log, in Vietnamese and English.
//
// The package never merges diverged histories, guesses lost records, or installs a station that
// fails verification. It does not contact the hub; the hub's records are supplied as a
// store.Source.
package rescue
