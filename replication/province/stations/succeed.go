package stations

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/report"
	"tramxa/replication/desk"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

var (
	errClosed    = Fault{"Trạm này đã đóng hẳn. Hãy mời một trạm kế nhiệm.", "this station is closed for good; invite a successor"}
	errSuccessor = Fault{"Trạm kế nhiệm phải là một trạm khác của cùng xã, chưa đóng.", "a successor is another station of the same commune that is not closed"}
	errEmpty     = Fault{"Sổ của trạm kế nhiệm chưa có ai trong tháng ấy. Chờ trạm nhập sổ và gửi lên tỉnh, rồi chọn tháng nhập sổ.",
		"the successor's book has nobody yet in that month; wait until it has imported and sent the book, and choose the month of the import"}
	errTwice = Fault{"Một trong hai trạm đã có trạm kế nhiệm hoặc đang kế nhiệm trạm khác. Xem trang của hai trạm.",
		"one of the two stations has a successor or succeeds another already; see their pages"}
	errMonth = Fault{"Tháng bắt đầu không được sau tháng này, cũng không trước tháng trạm cũ bắt đầu được tính.",
		"the first month is not after this month, and not before the old station began to count"}
)

// Replace lets the next PC that has the station's keys or its recovery code be the station.
func (o *Office) Replace(ctx context.Context, s journal.Station) error {
	row, err := o.row(ctx, s)
	if err != nil || row.Fenced {
		return cmp.Or[error](err, errClosed)
	}
	if !o.Hub.HasDesk() && o.Hub.Leads() { // a lost PC does not wait for the update of all nodes
		return o.Hub.Release(ctx, s, row.Epoch)
	}
	return o.Hub.Order(ctx, fsm.ReleaseInstall{At: o.Now().Unix(), Station: s, Epoch: row.Epoch})
}

// Close takes nothing more from a station and gives it nothing, for ever. Its book counts
// until it has a successor.
func (o *Office) Close(ctx context.Context, s journal.Station) error {
	row, err := o.row(ctx, s)
	if err != nil {
		return err
	}
	if !o.Hub.HasDesk() && o.Hub.Leads() {
		return o.Hub.Fence(ctx, s, row.Epoch)
	}
	return o.Hub.Order(ctx, fsm.FenceStation{At: o.Now().Unix(), Station: s, Epoch: row.Epoch})
}

func (o *Office) row(ctx context.Context, s journal.Station) (row fsm.StationRow, err error) {
	o.Hub.CatchUp(ctx)
	err = o.Hub.View(func(v *fsm.View) error {
		row, err = rowOf(v, s)
		return err
	})
	return row, err
}

// Month is this month in the country.
func (o *Office) Month() population.Period {
	return population.PeriodOf(population.DateOf(o.Now().In(clock.Country)))
}

// Succeed counts the new station in place of the old from a month on, and closes the old
// one. From 0 is this month. Doing it again changes the month.
func (o *Office) Succeed(ctx context.Context, s hub.Succession) error {
	if s.From = cmp.Or(s.From, o.Month()); s.From > o.Month() {
		return errMonth
	}
	o.Hub.CatchUp(ctx)
	err := desk.Change(ctx, o.Hub, func(v *fsm.View) ([]desk.Edit, error) {
		old, err1 := rowOf(v, s.Old)
		next, err2 := rowOf(v, s.New)
		if err := cmp.Or(err1, err2); err != nil {
			return nil, err
		}
		if s.Old == s.New || old.Unit != next.Unit || next.Fenced {
			return nil, errSuccessor
		}
		had, err1 := persons(v, s.Old, s.From)
		has, err2 := persons(v, s.New, s.From)
		if err := cmp.Or(err1, err2); err != nil || had > 0 && has == 0 {
			return nil, cmp.Or[error](err, errEmpty)
		}
		edit, err := succession(v, s)
		return []desk.Edit{edit}, err
	})
	if err != nil {
		return err
	}
	return o.Close(ctx, s.Old)
}

// succession adds one or changes its month. Those in force form lines without branches or
// circles; several stations may wait for the same place.
func succession(v *fsm.View, s hub.Succession) (desk.Edit, error) {
	doc, err := hub.Successions.Get(v, hub.SuccessionsKey)
	doc.Value = slices.DeleteFunc(doc.Value, func(x hub.Succession) bool { return x.Old == s.Old && x.New == s.New })
	for _, x := range doc.Value {
		switch {
		case x.New == s.New, x.Old == s.New, x.Old == s.Old && x.From != 0, x.New == s.Old && x.From == 0:
			err = errTwice
		case x.New == s.Old && s.From != 0 && s.From < x.From:
			err = errMonth
		}
	}
	doc.Value = append(doc.Value, s)
	return hub.Successions.Put(doc), err
}

// persons counts who is in a station's book at the end of a month.
func persons(v *fsm.View, s journal.Station, month population.Period) (int, error) {
	r, err := report.Compute(v.Register(s), report.Options{From: month})
	if err != nil {
		return 0, err
	}
	return r.Line("end").Total, nil
}
