package machine

import (
	"strconv"
	"time"
)

// Profile holds a station's tuning settings for one machine. Sizes are in bytes; zero selects
// the library's default.
type Profile struct {
	MemoryLimit int64 `json:"memory_limit"` // GOMEMLIMIT
	GCPercent   int   `json:"gc_percent"`   // GOGC
	MaxProcs    int   `json:"max_procs"`    // GOMAXPROCS
	// ServiceMemory is the memory limit for the service manager, including the page cache
	// charged to the service.
	ServiceMemory int64 `json:"service_memory"`

	// Memory of the view database; see store.ViewOptions.
	BlockCache int64 `json:"block_cache"`
	IndexCache int64 `json:"index_cache"`
	MemTable   int64 `json:"mem_table"`

	// CheckpointEvery is the number of records between checkpoints; 0 selects the store's default.
	CheckpointEvery int `json:"checkpoint_every"`
	// Zstd is the compression level for backups and updates, as in klauspost/compress: 1
	// fastest, 2 default, 3 better.
	Zstd int `json:"zstd"`
	// NightlyHalves splits the nightly backup verification into a restore phase and a compare
	// phase, so that two registers are never in memory at once.
	NightlyHalves bool `json:"nightly_halves"`

	Choices []SettingExplanation `json:"choices"` // explanations, in health sheet order
}

// A SettingExplanation explains one setting of a [Profile], as locale keys and placeholder values.
type SettingExplanation struct {
	Key    string            `json:"key"` // "profile.memory", …
	Why    string            `json:"why"` // "why.memory.small", …
	Values map[string]string `json:"values,omitempty"`
}

// Memory classes by the RAM that the system reports. Integrated graphics can take 512 MB of 2 GiB.
const (
	tinyMemory   = 1200 << 20 // below this: 1 GB installed
	smallMemory  = 3 << 30    // below this: 2 GB
	mediumMemory = 6 << 30    // below this: 4 GB
)

// slowFlush is the sync latency at which a user notices the delay.
const slowFlush = 60 * time.Millisecond

// NewProfile chooses the settings for a machine. For unknown facts it assumes the weakest
// supported machine: 2 GB, two cores and a hard disk. The settings keep a station under 256 MB
// on such a machine. With more memory, a large ward spends less time collecting garbage.
func NewProfile(f Facts) Profile {
	p := Profile{}
	p.memory(f)
	p.cores(f)
	p.disk(f)
	return p
}

// Profile returns NewProfile(f).
func (f Facts) Profile() Profile { return NewProfile(f) }

func (p *Profile) memory(f Facts) {
	const mib = 1 << 20
	why := "why.memory.small"
	switch total := f.Memory.Total; {
	case total == 0:
		why = "why.memory.unknown"
		fallthrough
	case total >= tinyMemory && total < smallMemory:
		p.set(128*mib, 50, 384*mib, 8*mib, 8*mib)
	case total < tinyMemory:
		why = "why.memory.tiny"
		p.set(96*mib, 40, 320*mib, 4*mib, 4*mib)
	case total < mediumMemory:
		why = "why.memory.medium"
		p.set(384*mib, 75, 768*mib, 16*mib, 8*mib)
	default:
		why = "why.memory.large"
		p.set(768*mib, 100, 1536*mib, 24*mib, 16*mib)
	}
	p.MemTable = 8 * mib
	p.NightlyHalves = f.Memory.Total < mediumMemory
	p.choose("profile.memory", why, "limit", mebi(p.MemoryLimit), "ram", mebi(int64(f.Memory.Total)))
	p.choose("profile.caches", "why.caches", "caches", mebi(p.BlockCache+p.IndexCache))
	night := "why.nightly.whole"
	if p.NightlyHalves {
		night = "why.nightly.halves"
	}
	p.choose("profile.nightly", night)
}

func (p *Profile) set(limit int64, gc int, service, block, index int64) {
	p.MemoryLimit, p.GCPercent, p.ServiceMemory = limit, gc, service
	p.BlockCache, p.IndexCache = block, index
}

// mostProcs limits GOMAXPROCS. One writer and a few readers gain nothing from more threads, and
// each thread costs memory.
const mostProcs = 4

func (p *Profile) cores(f Facts) {
	cores := f.CPU.Cores
	p.MaxProcs = min(max(cores, 1), mostProcs)
	why := "why.cores.all"
	switch {
	case cores < 1:
		p.MaxProcs, why = 2, "why.cores.unknown"
	case cores > mostProcs:
		why = "why.cores.bounded"
	}
	p.choose("profile.cores", why, "use", strconv.Itoa(p.MaxProcs), "cores", strconv.Itoa(cores))

	// Level 1 takes a third of the time of level 2 and gives 10% more bytes; level 3 also needs
	// more memory. The CPU level indicates age: v2 predates 2013.
	p.Zstd, why = 2, "why.zstd.normal"
	switch old := f.CPU.Level == 1 || f.CPU.Level == 2; {
	case cores == 1 || (old && cores <= 2) || (f.Memory.Total > 0 && f.Memory.Total < tinyMemory):
		p.Zstd, why = 1, "why.zstd.weak"
	case cores >= mostProcs && !old && f.Memory.Total >= smallMemory:
		p.Zstd, why = 3, "why.zstd.strong"
	}
	p.choose("profile.zstd", why, "level", strconv.Itoa(p.Zstd))
}

func (p *Profile) disk(f Facts) {
	why := "why.checkpoint.normal"
	switch d := f.Disk; {
	case d.Bus == BusUSB || d.Bus == BusSD || d.Removable:
		p.CheckpointEvery, why = 20_000, "why.checkpoint.flash"
	case f.Flush.Median > slowFlush:
		p.CheckpointEvery, why = 10_000, "why.checkpoint.slow"
	}
	p.choose("profile.checkpoint", why, "every", strconv.Itoa(p.CheckpointEvery))
}

// choose appends the explanation of a tuning setting; pairs alternates placeholder names and values.
func (p *Profile) choose(key, why string, pairs ...string) {
	c := SettingExplanation{Key: key, Why: why}
	for i := 0; i+1 < len(pairs); i += 2 {
		if c.Values == nil {
			c.Values = map[string]string{}
		}
		c.Values[pairs[i]] = pairs[i+1]
	}
	p.Choices = append(p.Choices, c)
}

func mebi(n int64) string { return strconv.FormatInt(n>>20, 10) }
