package importer_test

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"tramxa/appliance/exchange/export"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/synthetic"
)

var benchPersons = flag.Int("persons", 27000, "persons in the book of BenchmarkBook")

// BenchmarkBook imports a synthetic book, exports it and derives its facts, with the memory settings of a 2 GB PC.
// Its metric cpu-ms/op includes garbage collection, compactions and checkpoints.
func BenchmarkBook(b *testing.B) {
	file, err := os.Create(filepath.Join(b.TempDir(), "so.csv"))
	if err != nil {
		b.Fatal(err)
	}
	defer file.Close()
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: *benchPersons, Mint: mint, Start: population.Date{Year: 2026, Month: 12, Day: 1}})
	if _, _, err := c.WriteCSV(file, synthetic.CSVOptions{}); err != nil {
		b.Fatal(err)
	}
	opened := c.Options().Start
	defer debug.SetGCPercent(debug.SetGCPercent(50))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(128 << 20))
	s, measured := newStation(b), false
	load := func(s *station) error {
		book, err := importer.Read(io.NewSectionReader(file, 0, 1<<40), importer.ReadOptions{Today: today, Date: opened})
		if err == nil {
			o := s.options()
			o.Brief = true
			_, err = importer.Run(b.Context(), book, o)
		}
		return err
	}
	b.Run("import", func(b *testing.B) {
		measureCPU(b, func() error {
			if measured {
				return load(newStation(b))
			}
			measured = true
			return load(s)
		})
	})
	if !measured {
		if err := load(s); err != nil {
			b.Fatal(err)
		}
	}
	for _, format := range tablewriter.Formats {
		b.Run("export-"+format, func(b *testing.B) {
			measureCPU(b, func() error {
				out, err := tablewriter.New(format, io.Discard, "")
				if err != nil {
					return err
				}
				return s.App.View(b.Context(), func(v *register.View) error {
					if _, _, err := export.WriteRegisterWithHealth(v, out, today); err != nil {
						return err
					}
					return out.Close()
				})
			})
		})
	}
	b.Run("derive", func(b *testing.B) {
		measureCPU(b, func() error {
			return s.App.View(b.Context(), func(v *register.View) error {
				_, err := facts.Derive(v)
				return err
			})
		})
	})
}

// measureCPU runs the benchmark's loop and reports the CPU time of the whole process.
func measureCPU(b *testing.B, op func() error) {
	used := func() time.Duration {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	b.ReportAllocs()
	before := used()
	for b.Loop() {
		if err := op(); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric((used()-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
}
