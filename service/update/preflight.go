package update

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/lib/i18n"
)

// margin is the disk space that must remain free after an update, in bytes.
const margin = 96 << 20

// PreflightInput holds everything that [Preflight] checks other than the release.
type PreflightInput struct {
	State   State
	Machine Machine
	Free    uint64 // free bytes on the disk of the slots
	Channel string
	Now     time.Time
	Manual  bool // a user chose this bundle; ignore MarkUser and MarkUnproven
	Again   bool // --again was given; ignore all marks
}

// Preflight checks whether a release may be installed and returns a *Refusal if not. It has no side
// effects. Warnings are for display and do not block the update.
func Preflight(r Release, q PreflightInput) (warnings []i18n.Text, _ *Refusal) {
	f, ok := r.File(q.Machine.System, KindProgram)
	if !ok {
		return nil, refuse(ReasonSystem, i18n.Sprintf(
			"Gói cập nhật %s không có chương trình cho máy này (%s). Không có gì bị thay đổi. Hãy lấy gói dành cho máy này.",
			"bundle %s has no program for this machine (%s); nothing was changed; get the bundle for this system", r.Version, q.Machine.System))
	}
	for _, check := range []func(Release, ManifestFile, PreflightInput) *Refusal{
		checkChannel, checkOS, checkMemory, checkDisk, checkOrder, checkFormats, checkMarks,
	} {
		if no := check(r, f, q); no != nil {
			return nil, no
		}
	}
	if q.Now.After(r.Expires) {
		warnings = append(warnings, i18n.Sprintf(
			"Gói cập nhật đã quá hạn từ %s (theo đồng hồ máy này). Vẫn cài được; hãy hỏi tỉnh xem có gói mới hơn không.",
			"the bundle expired on %s by this machine's clock; it is installed anyway; ask the province for a newer one", r.Expires.Format("2006-01-02")))
	}
	return warnings, nil
}

func checkChannel(r Release, _ ManifestFile, q PreflightInput) *Refusal {
	if r.Channel == q.Channel {
		return nil
	}
	return refuse(ReasonChannel, i18n.Sprintf(
		"Gói cập nhật thuộc kênh %q, máy này nhận kênh %q. Không có gì bị thay đổi.",
		"the bundle is for channel %q, this machine uses %q; nothing was changed", r.Channel, q.Channel))
}

func checkOS(r Release, _ ManifestFile, q PreflightInput) *Refusal {
	system, _, _ := strings.Cut(q.Machine.System, "/")
	for _, o := range r.Requires.OSMin {
		if o.System != system || q.Machine.OSVersion == "" || compareVersions(q.Machine.OSVersion, o.Version) >= 0 {
			continue
		}
		return refuse(ReasonOS, i18n.Sprintf(
			"Phiên bản %s cần hệ điều hành %s %s trở lên, máy này là %s. Không có gì bị thay đổi. Hãy dùng USB cài hệ điều hành trạm.",
			"version %s needs %s %s or later, this machine has %s; nothing was changed; install the station's bootable image from a USB drive", r.Version, o.System, o.Version, q.Machine.OSVersion))
	}
	return nil
}

func checkMemory(r Release, _ ManifestFile, q PreflightInput) *Refusal {
	// Allow for memory that the hardware reserves, which the system does not report.
	if q.Machine.RAM == 0 || q.Machine.RAM >= r.Requires.RAM-r.Requires.RAM/8 {
		return nil
	}
	return refuse(ReasonMemory, i18n.Sprintf(
		"Phiên bản %s cần %s bộ nhớ, máy này có %s. Không có gì bị thay đổi. Hãy thêm RAM hoặc giữ phiên bản đang chạy.",
		"version %s needs %s of memory, this machine has %s; nothing was changed; add memory or stay with the running version", r.Version, bytesText(r.Requires.RAM), bytesText(q.Machine.RAM)))
}

func checkDisk(r Release, f ManifestFile, q PreflightInput) *Refusal {
	need := diskNeeded(f) + r.Requires.FreeDisk
	if q.Free >= uint64(need) {
		return nil
	}
	return errDiskFull(need, int64(q.Free))
}

// diskNeeded returns the disk space needed to install f: download, binary, compressed copy and a margin.
func diskNeeded(f ManifestFile) int64 { return f.Size + 2*f.Packings[0].Size + margin }

func errDiskFull(need, free int64) *Refusal {
	return refuse(ReasonDisk, i18n.Sprintf(
		"Ổ đĩa còn %s, cần %s để cập nhật. Không có gì bị thay đổi. Hãy dọn bớt ổ đĩa.",
		"the disk has %s free, the update needs %s; nothing was changed; free some space first", bytesText(free), bytesText(need)))
}

func checkOrder(r Release, f ManifestFile, q PreflightInput) *Refusal {
	cur := q.State.In(q.State.Current)
	if q.State.Trial != nil {
		return errTrying(q.State)
	}
	switch {
	case f.SHA256 == cur.SHA256:
		return refuse(ReasonCurrent, i18n.Sprintf("Máy đang chạy phiên bản %s rồi.", "version %s is already running", r.Version))
	case r.Sequence < q.State.Highest && !keptPrevious(q.State, f):
		return refuse(ReasonOlder, i18n.Sprintf(
			"Gói cập nhật %s (số %d) cũ hơn phiên bản đã chạy (số %d). Không có gì bị thay đổi. Hãy lấy gói mới hơn.",
			"bundle %s (number %d) is older than a release that has run here (number %d); nothing was changed; get a newer one", r.Version, r.Sequence, q.State.Highest))
	case cur.Sequence < r.MinFrom:
		return refuse(ReasonMinFrom, i18n.Sprintf(
			"Không thể lên thẳng phiên bản %s từ phiên bản đang chạy (số %d): cần cài gói số %d trước. Không có gì bị thay đổi.",
			"version %s cannot be installed directly over release number %d: install number %d first; nothing was changed", r.Version, cur.Sequence, r.MinFrom))
	}
	return nil
}

func keptPrevious(s State, f ManifestFile) bool {
	p := s.In(s.Previous)
	return p != nil && p.SHA256 == f.SHA256
}

func checkFormats(r Release, _ ManifestFile, q PreflightInput) *Refusal {
	if r.Formats.CanRead(q.State.Level) {
		return nil
	}
	return refuse(ReasonFormats, i18n.Sprintf(
		"Phiên bản %s không đọc được dữ liệu của máy này (mức %d). Không có gì bị thay đổi. Hãy lấy gói khác từ tỉnh.",
		"version %s does not read this machine's data (level %d, it reads %d to %d); nothing was changed; ask the province for another bundle", r.Version, q.State.Level, r.Formats.Reads[0], r.Formats.Reads[1]))
}

// maxUnproven is the number of interrupted trials after which a release is no longer installed
// automatically.
const maxUnproven = 2

func checkMarks(r Release, f ManifestFile, q PreflightInput) *Refusal {
	m := q.State.mark(f.SHA256)
	if m == nil || q.Again || m.Why == MarkUser && q.Manual || m.Why == MarkUnproven && (q.Manual || m.Times < maxUnproven) {
		return nil
	}
	return refuse(ReasonFailed, i18n.Text{
		Vi: fmt.Sprintf("Phiên bản %s đã thử trên máy này và phải quay lại: %s Không có gì bị thay đổi. Muốn thử lại thì thêm --again.", r.Version, m.Reason.Vi),
		En: fmt.Sprintf("version %s was tried on this machine and rolled back: %s; nothing was changed; use --again to retry", r.Version, m.Reason.En)})
}

// compareVersions compares dotted version numbers. Missing fields count as 0.
func compareVersions(a, b string) int {
	as, bs := strings.Split(a, "."), strings.Split(b, ".")
	for i := range max(len(as), len(bs)) {
		if d := versionField(as, i) - versionField(bs, i); d != 0 {
			return d
		}
	}
	return 0
}

func versionField(fields []string, i int) int {
	if i >= len(fields) {
		return 0
	}
	n, _ := strconv.Atoi(fields[i]) // a field that is not a number counts as 0
	return n
}
