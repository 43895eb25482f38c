// Package config is what makes a directory that of a station or of a hub node:
// tramxa.toml, the registration, the installation's number. It refuses to open a book.
package config
