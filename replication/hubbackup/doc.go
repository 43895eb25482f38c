// Package hubbackup creates, verifies and restores backups of a hub. A backup is one encrypted
// file with the whole state as one node had applied it, the list of nodes, and the accounts of
// the web pages. The format is in FORMAT.md.
//
// A backup can be decrypted with the node's key file or with the recovery code, which exists
// only on paper. It may contain the private key of the hub's CA, which only the recovery code
// decrypts. It contains neither node keys, which are created again, nor the files of releases,
// which must be published again.
//
// A backup gets its final name, and older ones are pruned, only after it has been read back and
// restored as a test. The package never fills a disk and never restores over an existing node.
package hubbackup
