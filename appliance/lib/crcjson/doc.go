// Package crcjson encodes small files as one JSON object followed by a line with its CRC32C.
// The files are human-readable, and any flipped bit makes them invalid.
//
//	{ … }
//	crc32c 1f2e3d4c
//
// Callers define a file's content, version, size limit and sentinel errors.
package crcjson
