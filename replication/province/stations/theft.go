package stations

import (
	"cmp"
	"context"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
)

const thefts docstore.Collection[Theft] = "thefts"

// A Theft holds the facts for a breach notice, as the hub knew them when the theft was reported.
type Theft struct {
	Reported    time.Time `json:"reported"`
	By          string    `json:"by"`
	LastContact time.Time `json:"last_contact,omitzero"`
	Generation  uint32    `json:"generation"` // of the stolen keys
	Locked      *bool     `json:"locked"`     // whether the station had a lock; nil if unknown
	Exposed     *Exposure `json:"exposed"`    // nil if the hub has no register of the station, or cannot read it
}

// Exposure counts the data in the hub's replica. The PC may have held more.
type Exposure struct {
	Persons         int `json:"persons"` // including those who have left or died
	Residents       int `json:"residents"`
	PersonalNumbers int `json:"personal_numbers"`
	Health          int `json:"health"`   // persons with health entries
	Accounts        int `json:"accounts"` // excluding disabled ones
	Phones          int `json:"phones"`
}

// ReportTheft revokes a station's access keys and invites its new PC. Until that has registered new keys, another call
// only renews the invitation.
func (o *Service) ReportTheft(ctx context.Context, by staff.Actor, s journal.Station) (NewInvitation, Theft, error) {
	_, err1 := o.row(ctx, by, s)
	status, err2 := o.Status(s)
	if err := cmp.Or(err1, err2); err != nil {
		return NewInvitation{}, Theft{}, err
	}
	var theft Theft
	letter, err := o.inviteNewKeys(ctx, by, s, "station.stolen", func(v *fsm.View, _ *keyInvitation) ([]docstore.Edit, error) {
		access, err1 := hub.AccessOf(v, s)
		last, err2 := thefts.Get(v, keyOf(s))
		a := &access.Value
		if theft = last.Value; !last.Found() || theft.Generation != a.Generation {
			theft = Theft{Reported: o.now(), By: by.Login, LastContact: status.LastContact, Generation: a.Generation, Exposed: exposure(v.Register(s))}
			health, _ := hub.HealthRecords.Get(v, hub.StationKey(s)) // without it the lock is unknown
			if has, known := health.Value.Decoded().HasLock(); known && !health.Value.At.IsZero() && !health.Value.Stale {
				theft.Locked = &has
			}
		}
		a.Revoked = cmp.Or(a.Revoked, o.now())
		return []docstore.Edit{hub.AccessRecords.Put(access), thefts.Set(keyOf(s), theft)}, cmp.Or(err1, err2)
	})
	return letter, theft, err
}

// exposure returns no error, because an unreadable register must not delay the revocation.
func exposure(book *register.View) *Exposure {
	var e Exposure
	for _, u := range book.Users() {
		if !u.Disabled {
			e.Accounts++
		}
	}
	err1 := book.Persons(func(p *population.Person) bool {
		if p.Same != 0 {
			return true
		}
		e.Persons++
		if p.Active() {
			e.Residents++
		}
		if p.Number != "" {
			e.PersonalNumbers++
		}
		return true
	})
	patients := map[population.ID]bool{}
	err2 := book.EachHealth(func(h *population.HealthState) bool {
		patients[cmp.Or(book.MergedInto(h.ID), h.ID)] = true
		return true
	})
	e.Health = len(patients)
	for _, phone := range book.Phones() {
		if !phone.Closed {
			e.Phones++
		}
	}
	if cmp.Or(err1, err2, book.Err()) != nil || book.Applied() == 0 {
		return nil
	}
	return &e
}

// A Fact is one line of a breach notice.
type Fact struct{ Label, Value i18n.Text }

// Facts returns the theft as text for the page and the command.
func (t Theft) Facts() (list []Fact) {
	add := func(vi, en string, known bool, value i18n.Text) {
		if !known {
			value = i18n.Text{Vi: "không rõ", En: "unknown"}
		}
		list = append(list, Fact{i18n.Text{Vi: vi, En: en}, value})
	}
	when := func(at time.Time) i18n.Text {
		return i18n.Text{Vi: at.In(clock.Country).Format("15:04 02/01/2006"), En: at.In(clock.Country).Format("2006-01-02 15:04")}
	}
	add("Báo mất và thu hồi khóa", "Reported and keys revoked", true, i18n.Sprintf("%s (%s)", "%s (%s)", when(t.Reported), t.By))
	add("Hạn thông báo", "Notice due", true, i18n.Sprintf("72 giờ từ lúc phát hiện, muộn nhất là %s; phát hiện trước lúc báo thì hạn sớm hơn",
		"72 hours after the discovery: %s at the latest, earlier if the discovery preceded this report", when(t.Reported.Add(72*time.Hour))))
	add("Máy liên lạc lần cuối", "Last contact", !t.LastContact.IsZero(), when(t.LastContact))
	lock := i18n.Text{Vi: "không: coi như sổ đã lộ", En: "none: treat the book as disclosed"}
	if t.Locked != nil && *t.Locked {
		lock = i18n.Text{Vi: "có; không bảo vệ nếu máy bị lấy lúc đang bật, hoặc mất cùng phiếu hay mật khẩu",
			En: "yes; it does not protect a PC that was taken while on, or with the sheet or a password"}
	}
	add("Khóa chống trộm", "Lock", t.Locked != nil, lock)
	count := func(vi, en string, n int) { add(vi, en, t.Exposed != nil, i18n.Sprintf("%d", "%d", n)) }
	e := cmp.Or(t.Exposed, &Exposure{})
	count("Số người trong sổ, kể cả đã đi, đã chết", "Persons, including former residents", e.Persons)
	count("Đang ở xã", "Residents", e.Residents)
	count("Có số định danh", "With a personal number", e.PersonalNumbers)
	count("Có dữ liệu sức khỏe", "With health data", e.Health)
	count("Tài khoản cần mật khẩu mới", "Accounts that need a new password", e.Accounts)
	count("Điện thoại cần ghép lại", "Phones to pair again", e.Phones)
	add("Loại dữ liệu", "Kinds of data", true, i18n.Text{
		Vi: "họ tên, ngày sinh, nơi ở, quan hệ, học vấn, hôn nhân, số định danh, số BHYT; nhạy cảm: dân tộc, sức khỏe sinh sản",
		En: "name, birth date, address, kin, schooling, marital status, personal and insurance numbers; sensitive: ethnicity, reproductive health"})
	add("Chưa tính", "Not counted", true, i18n.Text{Vi: "bản ghi tỉnh chưa nhận, mục đã hủy, phiếu thu tin, tệp đã tải về máy",
		En: "records that the hub lacked, annulled entries, slips and downloaded files"})
	return list
}
