// Package httpserver opens the addresses that pages are served on, with and without TLS. It
// refuses to know what is shown behind them.
package httpserver
