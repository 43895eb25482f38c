package stationbackup

import (
	"path/filepath"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
)

// Values of District.Switch. The empty one means on, unless the connection is metered.
const (
	On  = "on"
	Off = "off"
)

// District holds a station's settings for backups at its district server.
type District struct {
	Switch string `json:"switch,omitempty"`
	// Rebuilt is set in a station that was rebuilt from such a backup.
	Rebuilt *Rebuilt `json:"rebuilt,omitempty"`
}

// Rebuilt describes a station at the time when it was rebuilt at its district.
type Rebuilt struct {
	Acked   journal.Seq `json:"acked"` // its cursor
	AckedAt time.Time   `json:"acked_at"`
	Later   uint64      `json:"later"` // records of the old PC that only the hub can return
}

func districtFile(dir string) string { return filepath.Join(dir, "backups", "district.json") }

// ReadDistrict returns the settings of the station in dir, or the defaults if they are unreadable.
func ReadDistrict(dir string) (d District) {
	if b, err := vfs.ReadFile(vfs.OS, districtFile(dir), 4<<10); err != nil || crcjson.Decode(b, &d) != nil {
		return District{}
	}
	return d
}

// Write stores d for the station in dir.
func (d District) Write(dir string) error {
	b, err := crcjson.Encode(d)
	if err != nil {
		return err
	}
	if err := vfs.OS.MkdirAll(filepath.Dir(districtFile(dir)), 0o700); err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, districtFile(dir), b, 0o600)
}

// Enabled reports whether the station backs up to its district.
func (d District) Enabled(metered bool) bool { return d.Switch == On || d.Switch != Off && !metered }

// Text says what a rebuilt station waits for.
func (r *Rebuilt) Text() i18n.Text {
	text := i18n.Text{Vi: "Máy này vừa dựng lại từ khu vực và dùng được ngay. Bản ghi mới chờ ở đây đến khi tỉnh cho thay máy: hãy gọi tỉnh.",
		En: "This PC was rebuilt at the district and is ready for use. New records wait until the province allows the replacement: call the province."}
	if r.Later > 0 {
		later := i18n.Sprintf(" Khi đó %d bản ghi máy cũ đã gửi sẽ tự về; đừng nhập lại.", " Then %d records that the old PC had sent return by themselves; do not enter them again.", r.Later)
		text.Vi, text.En = text.Vi+later.Vi, text.En+later.En
	}
	return text
}
