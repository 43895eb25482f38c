// Package station assembles a station's process. It opens the store, connects the features to each
// other, to the pages and to the control port, and runs the background jobs. The rules are in the
// features' packages. It defines no flags.
package station
