package submissions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
)

type reminder struct {
	Month population.Period `json:"month"`
	At    time.Time         `json:"at"`
}

const reminders docstore.Collection[reminder] = "reminder"

// shownDays is the number of working days for which a station shows an unread reminder.
const shownDays = 10

// RemindResult lists the stations that were reminded, and those that could not be because their
// mailbox is full or they are fenced.
type RemindResult struct {
	Sent    []journal.Station `json:"sent"`
	Refused []journal.Station `json:"refused"`
}

// Remindable reports whether a station may be reminded: the month is over and unsigned, and no
// reminder was sent today.
func (b *Board) Remindable(s Station) bool {
	return s.State != Signed && b.Month < population.PeriodOf(b.Today) && VietnamDate(s.Reminded) != b.Today
}

// Remind sends a reminder to each Remindable station of the communes with the given codes, or
// of all communes if there are none.
func Remind(ctx context.Context, h *hub.Hub, by staff.Actor, month population.Period, now time.Time, codes ...string) (RemindResult, error) {
	done := RemindResult{[]journal.Station{}, []journal.Station{}}
	if err := by.MayManage(); err != nil {
		return done, err
	}
	b, err := ReadBoard(ctx, FromHub(h), month, now)
	if err != nil {
		return done, err
	}
	list, err := b.toRemind(codes)
	if err != nil {
		return done, err
	}
	err = b.remind(ctx, h, list, now, &done)
	if err == nil || len(done.Sent) > 0 {
		err = cmp.Or(err, by.Record(ctx, h, "month.remind", fmt.Sprintf("%s %v", month, done.Sent)))
	}
	return done, err
}

func (b *Board) remind(ctx context.Context, h *hub.Hub, list []Station, now time.Time, done *RemindResult) error {
	for _, s := range list {
		letter, err := b.reminder(s).Marshal()
		if err != nil {
			return err
		}
		if _, err = h.NotifyStations(ctx, letter, s.Station); errors.Is(err, hub.ErrRefused) {
			done.Refused = append(done.Refused, s.Station)
			continue
		}
		if err == nil {
			done.Sent = append(done.Sent, s.Station)
			err = docstore.Write(ctx, h, reminders.Set(keyOf(s.Station), reminder{b.Month, now.UTC()}))
		}
		if err != nil && !errors.Is(err, hub.ErrOldNodes) { // reminders also work without a document store
			return err
		}
	}
	return nil
}

// NumRemindable returns how many stations may be sent a reminder today.
func (b *Board) NumRemindable() int {
	list, _ := b.toRemind(nil) // cannot fail without codes
	return len(list)
}

func (b *Board) toRemind(codes []string) (list []Station, err error) {
	for _, code := range codes {
		if !slices.ContainsFunc(b.Rows, func(r Row) bool { return r.Code == code }) {
			return nil, fmt.Errorf("%w: %q", ErrCommune, code)
		}
	}
	seen := make(map[journal.Station]bool) // a station may appear in several communes
	for _, row := range b.Rows {
		for _, s := range row.Stations {
			if (len(codes) == 0 || slices.Contains(codes, row.Code)) && b.Remindable(s) && !seen[s.Station] {
				list, seen[s.Station] = append(list, s), true
			}
		}
	}
	return list, nil
}

func (b *Board) reminder(s Station) notice.Notice {
	todo, due := "Đề nghị trạm nhập nốt phiếu, chốt và ký báo cáo.", "Hạn nộp là ngày"
	if s.State == Closed {
		todo = "Tháng đã chốt, đề nghị trạm ký báo cáo."
	}
	if b.Overdue() {
		due = "Đã quá hạn nộp ngày"
	}
	return notice.Notice{Title: "Nhắc nộp báo cáo tháng " + b.Month.Vi(), By: SenderName, Until: b.Today.AddWorkingDays(shownDays).String(),
		Text: fmt.Sprintf("Đến ngày %s tỉnh chưa nhận được báo cáo đã ký. %s %s. %s", b.Today.Vi(), due, b.Due.Vi(), todo)}
}
