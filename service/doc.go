// Package service runs tramxa as an operating system service. It registers a launcher with
// systemd or the Windows service manager. The launcher starts the station or hub as a child
// process, monitors it, and restarts it when it exits, hangs or requests a restart.
//
// The launcher ([Supervise]) and the child ([Supervised], [Reporter.Health]) communicate over
// two pipes with supervision protocol 1, described in protocol.go. A [Source] decides which
// version to start.
//
// The package rejects relative paths, directories that the service cannot access, Linux without
// systemd and Windows older than 10. It never overwrites a unit installed by a package or an
// administrator, and it never removes data.
package service
