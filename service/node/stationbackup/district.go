package stationbackup

import (
	"os"
	"path/filepath"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
)

// Files in the folder "backups" of a station's directory.
const (
	districtName = "district.json"
	rebuiltName  = "rebuilt.json"
)

func readFile(dir, name string, v any) bool {
	b, err := vfs.ReadFile(vfs.OS, filepath.Join(dir, "backups", name), 4<<10)
	return err == nil && crcjson.Decode(b, v) == nil
}

func writeFile(dir, name string, v any) error {
	b, err := crcjson.Encode(v)
	if err == nil {
		err = vfs.OS.MkdirAll(filepath.Join(dir, "backups"), 0o700)
	}
	if err != nil {
		return err
	}
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, "backups", name), b, 0o600)
}

// Values of District.Switch. The empty one means on, unless the connection is metered.
const (
	On  = "on"
	Off = "off"
)

// District holds a station's settings for backups at its district server.
type District struct {
	Switch string `json:"switch,omitempty"`
}

// ReadDistrict returns the settings of the station in dir, or the defaults if they are unreadable.
func ReadDistrict(dir string) (d District) {
	readFile(dir, districtName, &d)
	return d
}

// Write stores d for the station in dir.
func (d District) Write(dir string) error { return writeFile(dir, districtName, d) }

// Enabled reports whether the station backs up to its district.
func (d District) Enabled(metered bool) bool { return d.Switch == On || d.Switch != Off && !metered }

// Rebuilt describes a station that was rebuilt at its district, until the hub accepts the new PC.
type Rebuilt struct {
	Level uint8  `json:"level"` // the old PC's data level
	Later uint64 `json:"later"` // records of the old PC that only the hub can return
}

// ReadRebuilt reports whether the station in dir is such a station.
func ReadRebuilt(dir string) (r Rebuilt, ok bool) {
	ok = readFile(dir, rebuiltName, &r)
	return r, ok
}

// Write stores r for the station in dir.
func (r Rebuilt) Write(dir string) error { return writeFile(dir, rebuiltName, r) }

// ClearRebuilt records that the hub has accepted the station in dir.
func ClearRebuilt(dir string) {
	_ = os.Remove(filepath.Join(dir, "backups", rebuiltName)) // it rarely exists, and the next contact tries again
}

// Text says what the station waits for.
func (r Rebuilt) Text() i18n.Text {
	text := i18n.Text{Vi: "Máy này vừa dựng lại từ khu vực và dùng được ngay. Bản ghi mới chờ ở đây đến khi tỉnh cho thay máy: hãy gọi tỉnh.",
		En: "This PC was rebuilt at the district and is ready for use. New records wait until the province allows the replacement: call the province."}
	if r.Later > 0 {
		later := i18n.Sprintf(" Khi đó %d bản ghi máy cũ đã gửi sẽ tự về; đừng nhập lại.", " Then %d records that the old PC had sent return by themselves; do not enter them again.", r.Later)
		text.Vi, text.En = text.Vi+later.Vi, text.En+later.En
	}
	return text
}
