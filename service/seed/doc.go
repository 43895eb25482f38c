// Package seed reads and writes seed.toml (version 1), the file on a USB drive or image that
// preconfigures a station before its first start: station number, commune, hub and network.
//
// A seed prefills the setup pages. It holds no secret and no identity; a station generates its
// keys at its first start. The package rejects unknown fields, numbers out of range and
// malformed addresses.
package seed
