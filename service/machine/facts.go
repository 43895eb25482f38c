package machine

import "time"

// Facts describes a machine's hardware and operating system. A zero field is unknown; Unknown
// gives the reason for important ones. Sizes are in bytes.
type Facts struct {
	System  System        `json:"system"`
	Board   Board         `json:"board"`
	Virtual string        `json:"virtual,omitempty"` // kind of virtual machine; "": none detected
	CPU     CPU           `json:"cpu"`
	Memory  Memory        `json:"memory"`
	Disk    Disk          `json:"disk"` // the disk that holds the inspected directory
	Flush   SyncLatency   `json:"flush"`
	Boot    Boot          `json:"boot"`
	Clock   RTC           `json:"clock"`
	Power   Power         `json:"power"`
	Heat    float64       `json:"heat,omitempty"` // °C, the hottest sensor of the processor
	Unknown []UnknownFact `json:"unknown,omitempty"`
}

// System describes the operating system.
type System struct {
	OS      string `json:"os"`   // runtime.GOOS
	Arch    string `json:"arch"` // runtime.GOARCH
	Name    string `json:"name,omitempty"`
	Version string `json:"version,omitempty"` // of the kernel; major.minor.build on Windows
	Build   uint32 `json:"build,omitempty"`   // of Windows
}

// Board holds the vendor's identification from the firmware. Only administrators can read the
// serial numbers and UUID, which are never printed or encoded.
type Board struct {
	Vendor  string `json:"vendor,omitempty"`
	Product string `json:"product,omitempty"`
	Name    string `json:"board,omitempty"`
	BIOS    string `json:"bios,omitempty"` // version and date

	UUID          string `json:"-"`
	BoardSerial   string `json:"-"`
	ProductSerial string `json:"-"`
}

// CPU describes the processor.
type CPU struct {
	Model string `json:"model,omitempty"`
	Cores int    `json:"cores"`           // logical cores
	Level int    `json:"level,omitempty"` // x86-64-v1 … v4; 0 on others
}

// Memory describes the RAM that the system can use, which is less than is installed.
type Memory struct {
	Total     uint64 `json:"total"`
	Available uint64 `json:"available,omitempty"` // available without swapping
}

// Bus is how a disk is attached.
type Bus string

// The recognized buses.
const (
	BusUnknown Bus = ""
	BusATA     Bus = "ata"
	BusUSB     Bus = "usb"
	BusNVMe    Bus = "nvme"
	BusMMC     Bus = "mmc" // eMMC, soldered
	BusSD      Bus = "sd"  // an SD card
	BusSCSI    Bus = "scsi"
	BusRAID    Bus = "raid"
	BusVirtual Bus = "virtual"
)

// DiskKind is a disk's storage technology: rotating or solid-state.
type DiskKind string

// Kinds of disks.
const (
	KindUnknown  DiskKind = ""
	KindRotating DiskKind = "rotating"
	KindSolid    DiskKind = "solid"
)

// Disk describes a disk. The file system fields are set only for the disk that holds an
// inspected directory.
type Disk struct {
	Device    string   `json:"device,omitempty"` // /dev/sda, \\.\PhysicalDrive0
	Model     string   `json:"model,omitempty"`
	Serial    string   `json:"-"`
	Firmware  string   `json:"firmware,omitempty"`
	Size      uint64   `json:"size,omitempty"`
	Kind      DiskKind `json:"kind,omitempty"`
	Bus       Bus      `json:"bus,omitempty"`
	Removable bool     `json:"removable,omitempty"`
	// Cache is the write cache mode that the system reports: "write back", "write through", or
	// "" if unknown.
	Cache  string `json:"cache,omitempty"`
	Mapper bool   `json:"mapper,omitempty"` // reached through LUKS, LVM, RAID

	FileSystem string `json:"file_system,omitempty"`
	Mount      string `json:"mount,omitempty"`
	ReadOnly   bool   `json:"read_only,omitempty"`
	NoBarrier  bool   `json:"no_barrier,omitempty"` // mounted without write barriers, so no flush is sent
	Free       uint64 `json:"free,omitempty"`
	Total      uint64 `json:"total,omitempty"`
}

// SyncLatency is the measured latency of small synced writes.
type SyncLatency struct {
	Writes int           `json:"writes"` // 0: not measured
	Median time.Duration `json:"median"`
	Worst  time.Duration `json:"worst"`
}

// Boot identifies the current boot of the operating system.
type Boot struct {
	ID     string        `json:"id,omitempty"` // unique per boot; "": unknown
	Uptime time.Duration `json:"uptime,omitempty"`
}

// RTC compares the battery-backed hardware clock with the system clock.
type RTC struct {
	Now     time.Time     `json:"now"`
	RTC     time.Time     `json:"rtc"` // zero: none, or not readable
	Missing bool          `json:"missing,omitempty"`
	Drift   time.Duration `json:"drift"` // system clock minus RTC
}

// Power describes the power supply.
type Power struct {
	Battery bool `json:"battery"` // a laptop, or a UPS known to the system
	OnLine  bool `json:"on_line"` // on mains power; meaningless without a battery
	Percent int  `json:"percent,omitempty"`
}

// An UnknownFact is a hardware or system property that could not be read, with the reason.
type UnknownFact struct {
	What string `json:"what"` // "memory", "disk", "flush", …; its locale key is "what." + What
	Key  string `json:"key"`  // locale key of the reason
	Why  string `json:"why"`  // the system's error text
}

func (f *Facts) missing(what string, err error) {
	if err != nil {
		f.Unknown = append(f.Unknown, UnknownFact{What: what, Key: errorKey(err), Why: cut(err.Error())})
	}
}
