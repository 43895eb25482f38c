package agency

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/staff"
)

// TokenCheck is the name of a token's check.
const TokenCheck = "token"

// TokenChecks returns a check for each token that ends within check.MaxNotice of now, and for each that has
// ended that recently while it was in use. A revoked token has none. One more check fails while tokens await review.
func (o Service) TokenChecks(now time.Time) (list check.List, _ error) {
	all, err := o.Tokens()
	if n := len(slices.DeleteFunc(slices.Clone(all), func(t Token) bool { return !t.Review })); n > 0 {
		c := check.Check{Name: TokenCheck, Subject: "review", Title: i18n.Text{Vi: "Xem lại mã truy cập", En: "Review of tokens"}, Link: "/co-quan",
			Remedy: i18n.Text{Vi: "Chọn làm tròn hoặc giữ nguyên cho từng mã.", En: "Run 'tramxa hub token list', and round or keep each one."}}
		list = append(list, c.Failed(now, i18n.Sprintf("%d mã nhận số chưa làm tròn, nên có thể trừ ra số nhỏ.",
			"Tokens whose holders can derive small counts by subtraction: %d.", n)))
	}
	for _, t := range all {
		end := time.Date(int(t.Until.Year), time.Month(t.Until.Month), int(t.Until.Day)+1, 0, 0, 0, 0, clock.Country)
		c := check.Check{Name: TokenCheck, Subject: t.ID, Title: i18n.Sprintf("Mã truy cập %s", "Token %s", t.ID), Link: "/co-quan",
			Detail: i18n.Text{Vi: t.Agency, En: fmt.Sprintf("token %s (%s) has its last day on %s", t.ID, t.Agency, t.Until)},
			Remedy: i18n.Text{Vi: "Gia hạn, hoặc thu hồi nếu không cần nữa.", En: "Run 'tramxa hub token extend " + t.ID + "', or revoke it."}}
		text := i18n.Sprintf("Dùng đến hết ngày %[1]s.", "Valid through %[2]s.", t.Until.Vi(), t.Until)
		switch warn := check.WarnFrom(t.Issued, end); {
		case !t.Revoked.IsZero(), end.AddDate(0, 0, -1).Sub(now) > check.MaxNotice, now.Sub(end) > check.MaxNotice:
		case now.Before(warn):
			list = append(list, c.Passed(now, warn.Sub(now), text))
		case now.Before(end):
			list = append(list, c.Failed(now, text))
		case t.Requests > 0:
			c.Urgent = true
			list = append(list, c.Failed(now, i18n.Sprintf("Đã hết hạn sau ngày %[1]s.", "It expired after %[2]s.", t.Until.Vi(), t.Until)))
		}
	}
	return list, err
}

var errRevoked = i18n.Errorf("Mã đã thu hồi thì không gia hạn được. Hãy cấp mã mới.", "a revoked token cannot be extended; issue a new one")

// Extend moves a token's last day to until, with the default and the limits of Issue, and writes the audit
// log entry. The secret and the grant stay the same, and a suspended token stays suspended.
func (o Service) Extend(ctx context.Context, by, id string, until population.Date) (t Token, err error) {
	o.Hub.CatchUp(ctx)
	land, err := o.Map(o.Today())
	if err != nil {
		return t, err
	}
	until = cmp.Or(until, land.Day.AddDays(defaultDays))
	err = docstore.Change(ctx, o.Hub, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := tokens.Get(v, strings.ToUpper(id))
		if !d.Found() {
			return nil, cmp.Or[error](err, errNoToken)
		}
		before := d.Value.Until
		d.Value.Until = until
		switch err := cmp.Or(err, d.Value.check(land)); {
		case !d.Value.Revoked.IsZero():
			return nil, errRevoked
		case err != nil:
			return nil, err
		case until.Days() < before.Days():
			return nil, i18n.Errorf("Mã đã dùng được đến %[1]s. Hãy ghi một ngày muộn hơn.", "the token is already valid through %[2]s; give a later day", before.Vi(), before)
		}
		t = d.Value.on(land.Day)
		if err := t.readRule(v); err != nil || until == before { // a repeated request changes nothing
			return nil, err
		}
		line := staff.Entry{At: o.Now().UTC(), Who: by, What: "token.extend", About: fmt.Sprintf("%s %s: %s → %s", t.ID, t.Agency, before, until), Why: t.Purpose}
		return []docstore.Edit{tokens.Put(d), line.Edit()}, nil
	})
	return t, err
}
