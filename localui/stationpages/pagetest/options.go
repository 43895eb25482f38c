package pagetest

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/circular/adopt"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/slippages"
)

// WithLists enables importing and comparing lists.
func WithLists(w *Station, o *stationpages.Options) {
	w.T.Helper()
	key := bytes.Repeat([]byte{3}, 32)
	d, err := cryptfile.Open(filepath.Join(w.T.TempDir(), "drawer"), key, nil)
	w.check(err)
	ctx, stop := context.WithCancel(context.Background())
	w.StopWork = stop
	var works sync.WaitGroup
	w.T.Cleanup(func() { stop(); works.Wait() })
	o.Lists = &importpages.ListOptions{Uploads: d, Memory: &importer.MappingStore{Dir: w.T.TempDir(), Key: key}, Work: func(_ string, fn func(context.Context)) error {
		works.Go(func() { fn(ctx) })
		return nil
	}, Import: importer.Options{Registrar: w.App.Registrar(), Store: w.App.Store(), Unit: 23764}}
}

// WithDocuments enables storing signed documents.
func WithDocuments(w *Station, o *stationpages.Options) {
	d, err := cryptfile.Open(filepath.Join(w.T.TempDir(), "papers"), []byte("secret"), nil)
	w.check(err)
	o.Documents = d
}

// WithSlips enables the collaborators' monthly slips.
func WithSlips(w *Station, o *stationpages.Options) {
	key := w.App.Store().Keys().Data.Bytes
	slips, err := slip.Open(slip.Options{Dir: w.T.TempDir(), Key: key[:]})
	w.check(err)
	o.Slips = slips
}

// WithPhones enables the collaborators' phones and slips.
func WithPhones(w *Station, o *stationpages.Options) {
	if o.Slips == nil {
		WithSlips(w, o)
	}
	keys := w.App.Store().Keys()
	known, err := phones.Open(w.T.TempDir(), keys.Data.Bytes[:])
	w.check(err)
	seal, err := phonemsg.NewStation(keys.Signer)
	w.check(err)
	locales, err := localui.LoadLocales()
	w.check(err)
	post, err := phonesync.New(phonesync.Options{
		Approver: slipentry.Approver{View: w.App.View, Registrar: w.App.Registrar(), Slips: o.Slips, Today: func() population.Date { return w.App.Status().Today }},
		Phones:   known, Keys: seal, Station: 7, Epoch: 1, Commune: "Xã Ia Grai", Words: localui.Localizer{Locale: locales["vi"], Lang: "vi"},
		Now: func() time.Time { return w.App.Status().Now }, Health: func() bool { return true },
	})
	w.check(err)
	o.Phones = &slippages.Phones{Post: post, Site: func() string { return "https://phieu.gialai.gov.vn" }}
}

// WithNotice adds an unread notice from the province.
func WithNotice(w *Station, o *stationpages.Options) {
	board, err := notice.Open(w.T.TempDir())
	w.check(err)
	letter, err := notice.Notice{Title: "Tập huấn <mới>", Text: "Thứ ba tới, 8 giờ, tại Chi cục.\nMang theo sổ.", By: "Chi cục Dân số"}.Marshal()
	w.check(err)
	w.check(board.Add(Start, letter))
	o.Notices = board
}

// WithMovingSlips enables moving slips and stores the text of the latest in *text.
func WithMovingSlips(text *string) func(*Station, *stationpages.Options) {
	return func(_ *Station, o *stationpages.Options) {
		o.SignSlip = func(s handover.Slip) ([]byte, error) {
			b, err := s.Sign(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{3}, 32)))
			*text = handover.EncodeDigits(b)
			return b, err
		}
	}
}

// FakeMaintenance returns a Maintenance with a problem in every section. It appends the actions
// that the pages request to *asked.
func (w *Station) FakeMaintenance(asked *[]string) adminpages.Maintenance {
	do := func(what string) { *asked = append(*asked, what) }
	return adminpages.Maintenance{
		Machine: func(context.Context) []localui.Section {
			return []localui.Section{{Title: i18n.Text{Vi: "Ổ đĩa", En: "Disk"}, Rows: []localui.Row{
				{Label: i18n.Text{Vi: "Kiểu", En: "Kind"}, Value: i18n.Text{Vi: "đĩa cứng", En: "hard disk"}, State: "warn", Hint: i18n.Text{Vi: "thay ổ", En: "replace it"}}}}}
		},
		Addresses: func() ([]string, string) { return []string{"https://192.168.1.10:8443"}, "AB CD EF 01" },
		Backups: func() backups.Status {
			return backups.Status{Places: []backups.TargetStatus{
				{Made: Start.Add(-5 * time.Hour), Bytes: 31 << 20, Verified: backups.VerifiedByRestore},
				{Label: "USB KINGSTON", Made: Start.Add(-6 * 24 * time.Hour), Bytes: 300 << 10, Verified: backups.VerifiedByRestore, Kind: backups.USB},
				{Label: "USB CU", Made: Start, Bytes: 1, Problem: "damaged", Kind: backups.USB}}}
		},
		Moved:       func() bool { return true },
		ConfirmMove: func() error { do("moved"); return nil },
		BackupNow:   func() { do("backup") },
		Updates: func() adminpages.UpdateStatus {
			return adminpages.UpdateStatus{Version: "1.4.0", Commit: "abc1234", Build: strings.Repeat("ab", 32), Previous: "1.3.0", Offered: "1.5.0", Refused: "1.4.9", Why: i18n.Text{Vi: "Chương trình không trả lời trong 45 giây.", En: "no answer for 45 s"}}
		},
		UpdateCheck: func(context.Context) error { do("check"); return nil },
		UpdateApply: func(context.Context) error {
			return i18n.NewError("Ổ đĩa còn quá ít chỗ.", "The disk has too little room.")
		},
		UpdateRollback: func(context.Context) error { return errors.New("engine words") },
		Diagnosis:      func(_ context.Context, w io.Writer) error { _, err := io.WriteString(w, "PK"); return err },
	}
}

// PagesDuringUpdate returns the station's pages as they are at the given stage of an update, without warnings.
func (w *Station) PagesDuringUpdate(stage string) http.Handler {
	w.T.Helper()
	care := w.FakeMaintenance(new([]string))
	status := care.Updates
	care.Moved = nil
	care.Updates = func() adminpages.UpdateStatus {
		u := status()
		u.Stage, u.Refused, u.Why = stage, "", i18n.Text{}
		return u
	}
	h, err := stationpages.New(stationpages.Options{Book: w.App, Registrar: w.App.Registrar(), Auth: w.Auth, Status: w.Status,
		Changed: w.App.Changed, Place: "Xã Ia Grai", Maintenance: care})
	w.check(err)
	return h
}

// FakeProvince signs circulars and implements reportpages.Circulars for a test station.
type FakeProvince struct {
	key  ed25519.PrivateKey
	Sent []adopt.File // circulars that the station has received
}

func (p *FakeProvince) Pending(v *register.View) []adopt.File {
	if len(v.AdoptedCirculars()) > 0 {
		return nil
	}
	return p.Sent
}

func (p *FakeProvince) Province() ed25519.PublicKey { return p.key.Public().(ed25519.PublicKey) }

func (p *FakeProvince) Sign(t *testing.T, data string) string {
	t.Helper()
	file, err := circular.Sign([]byte(data), func(b []byte) []byte { return ed25519.Sign(p.key, b) })
	if err != nil {
		t.Fatal(err)
	}
	return string(file)
}

// WithProvince enables circulars, signed with a test key by p.
func WithProvince(p *FakeProvince) func(*Station, *stationpages.Options) {
	p.key = ed25519.NewKeyFromSeed(bytes.Repeat([]byte{3}, 32))
	return func(_ *Station, o *stationpages.Options) { o.Circulars = p }
}

// BookCSV is a book to import. It has a doubtful value, an unreadable value and a row without a name.
const BookCSV = "Thôn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh;Dân tộc\n" +
	"Làng Kép;1;Ksor H'Lan;Chủ hộ;Nữ;5/3/1980;Gia Rai\n" +
	"Làng Kép;1;Rơ Mah Hyuk;Chồng;Nam;31/2/1978;Jarai\n" +
	"Làng Kép;2;Nguyễn Văn An;Chủ hộ;Nam;1970;Người Kinh ta\n" +
	"Làng Kép;2;;Vợ;Nữ;1972;Kinh\n"

// FixedChecks is an adminpages.Checker whose results never change.
type FixedChecks check.List

func (l FixedChecks) Checks() check.List                             { return check.List(l) }
func (FixedChecks) RunChecks(context.Context)                        {}
func (FixedChecks) ConfirmSize(context.Context, access.Caller) error { return nil }

// DiskChecks has an urgent check, another bad one and a good one.
var DiskChecks = FixedChecks{
	{Name: "write", Result: check.Good, Title: i18n.Text{Vi: "Ghi sổ"}, Text: i18n.Text{Vi: "Ghi được."}},
	{Name: "space", Result: check.Bad, Title: i18n.Text{Vi: "Ổ đĩa"}, Text: i18n.Text{Vi: "Ổ đĩa sắp đầy."}, Detail: i18n.Text{Vi: "còn 700 MB"}},
	{Name: "machine.disk.failing", Result: check.Bad, Urgent: true, Title: i18n.Text{Vi: "Máy tính"}, Text: i18n.Text{Vi: "Ổ đĩa sắp hỏng."},
		Remedy: i18n.Text{Vi: "Sao lưu hôm nay."}, Link: "/ky-thuat"},
}
