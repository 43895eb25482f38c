package access

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/questions"
	"tramxa/replication/province/staff"
)

var (
	errKind = i18n.Errorf("Không có loại này.", "the kinds are account, token, invitation, district-invitation, opendata, table, stations, districts, phones, dhis2, alerts, signers and acme")
	errFeed = i18n.Errorf("Việc này làm bằng lệnh “tramxa hub feed” trên máy chủ.", "resume the feed with 'tramxa hub feed start', or end it with 'tramxa hub feed stop'")
	errNone = i18n.Errorf("Hãy chọn ít nhất một mục.", "name at least one item; 'access list' lists them")

	errInvitation = i18n.Errorf("Giấy mời cũ không xác nhận được. Hãy bấm “Cấp lại” ở trang Trạm.",
		"an invitation may have been used after the backup and cannot be confirmed; renew it with 'tramxa hub invite --station N'")
	errDistrictInvitation = i18n.Errorf("Giấy mời cũ không xác nhận được. Hãy bấm “Cấp lại giấy mời” ở trang Máy chủ khu vực.",
		"an invitation may have been used after the backup and cannot be confirmed; renew it with 'tramxa hub districts replace N'")
	errNationKind  = i18n.Errorf("Không có loại này.", "the kinds are account and opendata")
	errReview      = i18n.Errorf("Loại này chỉ rà soát chung, không xét từng mục.", "this kind is confirmed as a whole, without keys, and cannot be revoked here")
	errNotRestored = i18n.Errorf("Máy chủ tỉnh chưa từng khôi phục.", "the hub was never restored, so nothing is suspended")
)

var shelves = map[Kind]docstore.Collection[map[string]json.RawMessage]{Token: hub.TokenCollection, OpenData: hub.OpenDataCollection}

// Confirm re-enables accounts, tokens, open data or tables that a restore suspended or, for a kind that
// is never suspended, marks the kind as reviewed. Invalid input returns an *i18n.Error and changes
// nothing.
func (o *Service) Confirm(ctx context.Context, by staff.Actor, kind Kind, keys []string) error {
	switch {
	case o.lacks(kind):
		return errNationKind
	case kind == Invitation:
		return errInvitation
	case kind == DistrictInvitation:
		return errDistrictInvitation
	case !kind.Suspended() && len(keys) == 0:
		return o.review(ctx, by, kind)
	}
	return o.each(ctx, kind, keys, func(office *staff.Service, key string) error {
		switch kind {
		case Account:
			return office.Confirm(ctx, by, key)
		case Table:
			return questions.Confirm(ctx, o.Agency.Hub, o.entry(by, "", ""), key)
		}
		return docstore.Update(ctx, o.store(), func(v docstore.Reader) ([]docstore.Edit, error) {
			d, err := shelves[kind].Get(v, key)
			if d.Value["suspended"] == nil {
				return nil, err
			}
			delete(d.Value, "suspended")
			return []docstore.Edit{shelves[kind].Put(d), o.entry(by, "access.confirm", string(kind)+" "+key).Edit()}, err
		})
	})
}

// Revoke disables suspended accounts, revokes tokens, or withdraws invitations, open data or tables.
func (o *Service) Revoke(ctx context.Context, by staff.Actor, kind Kind, keys []string) error {
	return o.each(ctx, kind, keys, func(office *staff.Service, key string) error {
		switch kind {
		case Account:
			return office.Change(ctx, by, key, func(p *staff.Profile) { p.Disabled = true })
		case Token:
			_, err := o.Agency.Revoke(ctx, by.Login, key)
			return err
		case Table:
			return questions.Withdraw(ctx, o.Agency.Hub, o.entry(by, "", ""), key)
		case OpenData:
			m, _ := opendata.ParsePeriod(key)
			if o.Nation != nil {
				return o.Nation.Withdraw(ctx, by.Login, m)
			}
			return opendata.Withdraw(ctx, o.Agency, by.Login, m)
		}
		number, _ := strconv.Atoi(key)
		if kind == DistrictInvitation {
			return o.Districts.WithdrawSuspended(ctx, by, districts.ID(number))
		}
		return o.Stations.WithdrawInvitation(ctx, by, journal.Station(number))
	})
}

// each calls do for every key, after checking that all of them are awaiting confirmation.
func (o *Service) each(ctx context.Context, kind Kind, keys []string, do func(*staff.Service, string) error) error {
	if o.lacks(kind) {
		return errNationKind
	} else if o.Nation == nil {
		o.Agency.Hub.CatchUp(ctx)
	}
	office, err1 := o.Staff()
	waiting, err2 := o.items(kind)
	switch err := cmp.Or(err1, err2); {
	case err != nil:
		return err
	case kind == Feed:
		return errFeed
	case !kind.Suspended():
		return errReview
	case len(keys) == 0:
		return errNone
	}
	var found []string
	for _, key := range keys {
		i := slices.IndexFunc(waiting, func(i Item) bool { return strings.EqualFold(i.Key, key) })
		if i < 0 {
			return i18n.Errorf("“%.40s” không còn chờ xác nhận. Hãy xem lại danh sách.", "%.40q is not awaiting confirmation; 'access list' lists the items that are", key)
		}
		found = append(found, waiting[i].Key)
	}
	slices.Sort(found)
	for _, key := range slices.Compact(found) {
		if err := do(office, key); err != nil {
			return err
		}
	}
	return nil
}

func (o *Service) review(ctx context.Context, by staff.Actor, kind Kind) error {
	return docstore.Change(ctx, o.Agency.Hub, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := hub.Restores.Get(v, hub.RestoreKey)
		switch {
		case err != nil || slices.Contains(d.Value.Reviewed, string(kind)):
			return nil, err
		case !d.Found():
			return nil, errNotRestored
		}
		d.Value.Reviewed = append(d.Value.Reviewed, string(kind))
		return []docstore.Edit{hub.Restores.Put(d), o.entry(by, "access.confirm", string(kind)).Edit()}, nil
	})
}

func (o *Service) entry(by staff.Actor, what, about string) staff.Entry {
	return staff.Entry{At: o.Agency.Now(), Who: by.Login, What: what, About: about, Why: by.Why, From: by.From}
}
