// Package citest tests the scripts in .ci, a directory that the go command ignores.
package citest
