// Package cost measures the CPU time, memory and disk writes of a running station. It runs each binary through
// the same pages and commands on the same synthetic book, and compares them with SQLite. It needs Linux.
package cost

import (
	"io"
	"time"
)

// DefaultSettle is the value of Options.Settle that misses no background work.
const DefaultSettle = 8 * time.Second

// Options configures Measure.
type Options struct {
	Dir        string // an empty directory
	Persons    int
	Port       int           // 0 selects a free one
	Idle       time.Duration // how long to measure the idle station
	Settle     time.Duration // limits the pause after which background work counts as finished
	XLSX       bool          // also import the exported workbook
	OnlyImport bool          // measure only the import page
	OnlyRound  bool          // measure a round, which released binaries lack, instead of most other steps
	OnlyBackup bool          // measure several daily backups instead of most other steps
	OwnMemory  bool          // do not simulate a PC with 2 GB
	Log        io.Writer     // receives each step's CPU time as it ends

	Years        int      // if not 0, measure books with one and with this many years of history, not an imported one
	OnlyLastYear bool     // with Years: leave out the book of one year
	Work         string   // with Years: the directory that keeps the books; "" means Dir
	Steps        []string // with Years: the steps to run
}
