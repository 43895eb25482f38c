// Package access lets operators re-enable credentials after the hub is restored from a backup.
//
// A restored hub has lost the revocations made after the backup. So the restore suspends every
// account, token, invitation, year of open data and published table, and pauses the PostgreSQL feed.
// Each item stays suspended, even across further backups, until the console or a confirmed operator
// confirms or revokes it. Sessions are held only in memory and do not survive a restore.
//
// Stations, districts and phones are not suspended, because they must resend the data that the hub
// lost. They are listed for review, along with the DHIS2 address, the alert receivers, the
// signers' root certificates and the ACME certificate. A phone's mailbox is closed again as soon as
// the resent records show that its station closed the phone.
//
// At the nation, triggers of the database suspend the accounts and the open data when a backup is loaded.
package access
