// Package machine inspects the hardware and health of the PC. It reads memory, processor, disk
// and clock facts ([Inspect]), derives tuning settings from them ([Profile]), tests whether the
// disk keeps synced writes ([DiskTest]), reads SMART data ([Smart]), records a health history
// ([HistoryFile]), and detects a move to another machine ([Fingerprint]).
//
// It defines three small formats: the history (machine.json), the state of a disk test, and
// that test's blocks and ledger. All are versioned and disposable: a damaged file is recreated,
// and no station data depends on it.
//
// Inspection never fails as a whole, so that a station starts on any PC: facts that cannot be
// read are listed with the reason in Facts.Unknown. The package only measures and advises; its
// callers act. Serial numbers stay in [Facts] and are never logged.
package machine
