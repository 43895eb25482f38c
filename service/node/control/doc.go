// Package control is the way of a verb to the process that runs a directory. It refuses
// to know what is asked.
package control
