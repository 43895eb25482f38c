package station

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/auth"
	"tramxa/appliance/clock"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/pagecache"
	"tramxa/appliance/lib/spare"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
	"tramxa/replication/identity"
	"tramxa/service/node/config"
	"tramxa/service/update"
)

// fileInterval is how long the results of the checks that read files are reused.
const fileInterval = 10 * time.Second

// fileState caches the checks that read files.
type fileState struct {
	last atomic.Pointer[fileResults]

	mu         sync.Mutex  // held while the files are read
	sameKeyDir func() bool // reports whether the key file's directory is that of the start
	rollback   check.List  // changes only with a restart
	keyWritten bool        // this process has rewritten the key file
}

type fileResults struct {
	list check.List
	read time.Time // by the monotonic clock
}

// fileChecks returns the checks that read files. Unless force is set, it reuses recent results.
func (n *Node) fileChecks(force bool) check.List {
	s, now := &n.files, n.now()
	last := s.last.Load()
	if force = force || last == nil; force {
		s.mu.Lock()
	}
	if force || time.Since(last.read) >= fileInterval && s.mu.TryLock() { // the key's drive may hang
		defer s.mu.Unlock()
		if last == nil {
			if s.rollback = n.rollbackChecks(now); !n.Serving() {
				n.report(sizeLoop, n.measureSize(context.Background()))
			}
		}
		last = &fileResults{slices.Concat(n.startChecks(now), n.bookChecks(now), n.certificateChecks(), s.rollback), time.Now()}
		s.last.Store(last)
	}
	list := slices.Clone(last.list)
	for i, c := range list {
		if c.Result == check.Good { // the station's clock may have been set since
			list[i] = c.Passed(now.Add(-time.Since(last.read)), checkLife, c.Text)
		}
	}
	return list
}

// startChecks reads what the next start needs. It returns the check "key", and "start" if another file is unusable.
func (n *Node) startChecks(now time.Time) check.List {
	settings, err := config.ReadStation(n.Dir)
	if err != nil {
		settings.Key = n.Config.Key
	} else if _, _, err = net.SplitHostPort(settings.Listen); err == nil && len(settings.Hub) > 0 {
		_, err = identity.ParsePin(config.WithDistrict(n.Dir, settings).HubPin)
	}
	for _, f := range []spare.File{config.InstallID(n.Dir), auth.Spare(filepath.Join(n.Dir, config.AccountsFile))} {
		err = errors.Join(err, unusable(f))
	}
	list := check.List{n.keyCheck(settings.Key, now)}
	if err != nil {
		c := check.Check{Name: "start", Title: i18n.Text{Vi: "Tệp cài đặt", En: "Settings"}, Urgent: true, Remedy: keepRunning, Detail: errorText(err)}
		list = append(list, c.Failed(now, i18n.Text{Vi: "Có lỗi: lần bật máy sau trạm có thể không mở.", En: "A file that the next start needs is unusable."}))
	}
	return list
}

var keepRunning = i18n.Text{Vi: "Đừng tắt máy; gọi kỹ thuật viên ngay.", En: "Do not switch off; call the technician at once."}

// unusable returns an error if f exists, and the next start could neither read it nor restore it from its copy.
func unusable(f spare.File) error {
	b, err := os.ReadFile(f.Name)
	if err == nil {
		err = f.Verify(b)
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) || !errors.Is(err, fs.ErrPermission) && f.Copy() != nil {
		return nil
	}
	return fmt.Errorf("%s: %w", filepath.Base(f.Name), err)
}

var errOtherKeys = errors.New("the key file is another station's; move it away, and the station writes its own again")

// keyCheck verifies that the named file has the keys that opened the journal. The process may hold the
// last copy of them, so it rewrites a missing or damaged file. It never overwrites other keys, and never
// writes below the mount point of a key drive that was removed.
func (n *Node) keyCheck(name string, now time.Time) check.Check {
	own, _ := n.keys().Marshal() // they were parsed from this form
	file := spare.File{Name: name, Verify: func(b []byte) error {
		keys, err := store.OpenKeyFile(b, n.lock.accounts.Key)
		if err != nil {
			return err
		}
		if b, _ = keys.Marshal(); !bytes.Equal(b, own) {
			return errOtherKeys
		}
		return nil
	}}
	read := func() error {
		if f, err := vfs.OS.OpenFile(name, os.O_RDONLY, 0); err == nil {
			pagecache.Drop(f)
			f.Close()
		}
		b, err := vfs.ReadFile(vfs.OS, name, 64<<10)
		if err != nil {
			return err
		}
		return file.Verify(b)
	}
	err := read()
	lost := errors.Is(err, fs.ErrNotExist) || errors.Is(err, store.ErrBadKeys)
	if lost && name == n.Config.Key && (n.files.sameKeyDir() || file.Copy() != nil) {
		if failed := rewriteKeys(file, n.keys()); failed != nil {
			err = errors.Join(err, failed)
		} else {
			n.log.Warn("the key file was written again; if this recurs, check the disk", "cause", err)
			n.files.keyWritten, err = true, read()
		}
	}
	c := check.Check{Name: "key", Title: i18n.Text{Vi: "Tệp khóa", En: "Key file"}, Urgent: true, Remedy: keepRunning}
	if err == nil {
		if n.files.keyWritten {
			c.Detail = i18n.Text{Vi: "Trạm đã tự tạo lại tệp khóa.", En: "It was missing or damaged, and the station has written it again."}
		}
		return c.Passed(now, checkLife, i18n.Text{Vi: "Mở được sổ.", En: "It opens the book."})
	}
	if c.Detail = errorText(fmt.Errorf("%s: %w", name, err)); errors.Is(err, fs.ErrNotExist) {
		c.Remedy = i18n.Sprintf("Cắm lại ổ chứa khóa, nếu có. %s", "Plug in its drive, if it has one. %s", keepRunning)
		return c.Failed(now, i18n.Text{Vi: "Không thấy tệp khóa.", En: "The key file is missing."})
	}
	return c.Failed(now, i18n.Text{Vi: "Không mở được sổ này.", En: "The key file does not open this book."})
}

// rewriteKeys writes own to f and its copy, unless either has other keys. It keeps content that it cannot
// parse, which may be another station's keys with one wrong byte or in a newer format.
func rewriteKeys(f spare.File, own store.Keys) error {
	for _, name := range []string{f.Name + spare.Suffix, f.Name} {
		b, err := vfs.ReadFile(vfs.OS, name, 64<<10)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			err = f.Verify(b)
		}
		if errors.Is(err, store.ErrBadKeys) {
			err = vfs.WriteFileAtomic(vfs.OS, fmt.Sprintf("%s.damaged-%.4x", f.Name, sha256.Sum256(b)), b, 0o600)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", filepath.Base(name), err)
		}
	}
	b, err := own.FileContent()
	if err != nil {
		return err
	}
	return f.Write(b)
}

// bookChecks reports records that the register leaves out, and counts that were wrong.
func (n *Node) bookChecks(now time.Time) (list check.List) {
	var invalid, pending int
	err := n.View(context.Background(), func(v *register.View) error {
		invalid, pending = v.CountUnfolded()
		return v.Err()
	})
	c := check.Check{Name: "book", Title: i18n.Text{Vi: "Số liệu", En: "Figures"}, Remedy: callTechnician}
	switch {
	case err != nil && !errors.Is(err, store.ErrRebuilding):
		c.Urgent, c.Detail = true, errorText(err)
		list = append(list, c.Failed(now, i18n.Text{Vi: "Không đọc được sổ.", En: "The book cannot be read."}))
	case invalid+pending > 0:
		c.Detail = i18n.Sprintf("%d bản ghi không đọc được, %d chờ chương trình mới", "%d entries cannot be read, %d need a newer version", invalid, pending)
		list = append(list, c.Failed(now, i18n.Text{Vi: "Có bản ghi chưa tính được.", En: "Some entries are not counted."}))
	}
	if n.facts.Repaired() || n.worklists.Repaired() {
		c := check.Check{Name: "facts", Title: i18n.Text{Vi: "Số liệu đếm sẵn", En: "Cached counts"},
			Remedy: i18n.Text{Vi: "Xem lại các báo cáo vừa in hoặc ký, và báo kỹ thuật viên.", En: "Check the reports that you printed or signed recently, and tell the technician."}}
		list = append(list, c.Failed(now, i18n.Text{Vi: "Lệch với sổ; trạm đã đếm lại.", En: "They differed from the book and were computed again."}))
	}
	return list
}

// certificateChecks warns before the LAN certificate expires. The station's certificate for the hub and
// the phones' pairings do not expire.
func (n *Node) certificateChecks() check.List {
	name := filepath.Join(n.Dir, "lan.pem")
	pair, err := tls.LoadX509KeyPair(name, name)
	now, trusted := n.Clock().Time()
	if err != nil || !trusted || now.Before(check.WarnFrom(pair.Leaf.NotBefore, pair.Leaf.NotAfter)) { // a start replaces a damaged file
		return nil
	}
	c := check.Check{Name: "certificate", Title: i18n.Text{Vi: "Chứng thư cho máy khác", En: "LAN certificate"},
		Remedy: i18n.Text{Vi: "Nhờ kỹ thuật viên thay hoặc xóa lan.pem rồi khởi động lại.", En: "Have the technician replace or delete lan.pem, and restart."}}
	return check.List{c.Failed(now, i18n.Sprintf("Hết hạn ngày %s.", "It is valid until %s.", pair.Leaf.NotAfter.In(clock.Country).Format("02/01/2006")))}
}

// rollbackChecks reports a newer version that has failed its trial.
func (n *Node) rollbackChecks(now time.Time) check.List {
	slots, err := config.OpenSlots(n.Dir)
	if err != nil || slots == nil { // not installed, or the updater reports the error
		return nil
	}
	st, err := slots.Status()
	if err != nil || !slices.ContainsFunc(st.Left, func(v update.RolledBackVersion) bool {
		return v.Sequence > st.Current.Sequence && v.Why != update.MarkUser
	}) {
		return nil
	}
	c := check.Check{Name: "update", Title: i18n.Text{Vi: "Cập nhật", En: "Update"}, Link: "/ky-thuat",
		Remedy: i18n.Text{Vi: "Gửi gói chẩn đoán cho tỉnh.", En: "Send the diagnosis bundle to the province."}}
	return check.List{c.Failed(now, i18n.Text{Vi: "Bản mới không chạy được; trạm vẫn dùng bản cũ.", En: "The new version failed, so the station runs the previous one."})}
}
