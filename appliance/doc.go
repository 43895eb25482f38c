// Package appliance runs a commune's station. It opens the store, initializes the clock from
// it, connects the registrar to both, and runs the nightly verification. It defines the order
// of startup and shutdown.
//
// The web pages, the link to the hub and the service installation are built on this package; it
// does not import them. DESIGN.md describes how a station works, its guarantees under each kind
// of fault, and the terms used.
package appliance
