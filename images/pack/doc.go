// Package pack builds the files of a release: the binaries for every system, .deb packages,
// archives, the Windows installer, the SBOM (CycloneDX) and the checksums.
//
// The output is reproducible: the caller supplies every timestamp, lists are sorted, and files
// are owned by root. The package defines the contents of the OS packages and their install,
// upgrade and removal scripts. Sequence numbers and release signatures belong to service/update
// and cmd/mkimage. The caller passes in the unit files, which package service generates.
package pack
