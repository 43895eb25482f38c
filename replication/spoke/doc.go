// Package spoke is the station's replication client. A Spoke packs the journal records after the cursor
// into batches, sends them to the hub over a link, and advances the cursor when the hub has committed
// them. It resumes after any failure of the network, the hub or its own process. Courier does the same
// with files, Fetcher downloads records from the hub, UpdateClient downloads releases, and MailClient
// accesses mailboxes.
//
// The package does not decode entries. It sends nothing unless the hub's records are a prefix of the
// local journal, so a restored or cloned station never overwrites history.
package spoke
