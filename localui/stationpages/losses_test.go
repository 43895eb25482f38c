package stationpages_test

import (
	"context"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// lossCounter reports a loss of that many records of the register.
type lossCounter struct{ atomic.Uint64 }

func (c *lossCounter) Losses() []appliance.Loss {
	if n := c.Load(); n > 0 {
		return []appliance.Loss{{Lane: journal.LaneRegister, Records: n}}
	}
	return nil
}

func (c *lossCounter) AcknowledgeLosses(context.Context, access.Caller) error {
	c.Store(0)
	return nil
}

// driveBackups restores all but one of the lost records while its drive is connected.
type driveBackups struct {
	pagetest.FakeBackups
	lost  *lossCounter
	drive *atomic.Bool
}

func (b driveBackups) HasBackupDrive() bool { return b.drive.Load() }

func (b driveBackups) RepairItems(context.Context) error {
	if b.drive.Load() {
		b.lost.Store(1)
	}
	return nil
}

func TestLossIsShownUntilAcknowledged(t *testing.T) {
	var (
		lost  lossCounter
		drive atomic.Bool // a backup with two of the three records is connected
	)
	lost.Store(3)
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Losses, o.Maintenance.Backups = &lost, driveBackups{lost: &lost, drive: &drive}
	}).WithUsers()
	w.AddFamily()
	b := w.Login("huong")
	const signing, loss = "/thang/khoa?ky=2027-01", "Sổ bị mất ít nhất 3 bản ghi"
	b.Get(signing).Is(http.StatusOK).MustContain("Nên xem trước khi ký", loss)
	b.Get("/").MustContain(loss)

	search := url.Values{"viec": {"lay-lai"}}
	b.Post("/mat-ban-ghi", search).MustContain("Không thấy USB sao lưu")
	drive.Store(true)
	b.Post("/mat-ban-ghi", search).MustContain("Đã lấy lại 2, còn thiếu 1")
	home := b.Post("/mat-ban-ghi", search).MustContain("không có những bản ghi này")

	confirmation := regexp.MustCompile(`(?s)<details[^>]*><summary[^>]*>Tôi đã biết</summary>.*?</details>`).FindString(home.Body)
	if !strings.Contains(confirmation, "từ giấy tờ") || !strings.Contains(confirmation, "da-biet") || strings.Count(home.Body, "da-biet") != 1 {
		t.Errorf("got confirmation %q, want the advice to type from paper and the only button that acknowledges", confirmation)
	}
	b.Post("/mat-ban-ghi", url.Values{"viec": {"da-biet"}}).Is(http.StatusOK)
	if page := b.Get(signing); strings.Contains(page.Body, "bị mất") {
		t.Errorf("signing page after the acknowledgment: got %s, want no loss", page.Text())
	}
}
