package round

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// Receive is like Record for the answers of a device, which it records in the name of b.User. The caller must have
// verified that the device is open, and that the subjects are in its areas.
func (a Actions) Receive(ctx context.Context, b Batch) ([]Outcome, error) {
	if b.Part == "" {
		return nil, access.ErrForbidden
	}
	return a.save(ctx, b.User, b)
}

// DeviceAnswers lists the subjects of the answers from one user's devices in an area.
type DeviceAnswers struct {
	User            uint32
	Counted, Undone []Subject
}

// DeviceAnswers returns the lists of an area, by user number.
func (r *Roll) DeviceAnswers(v *register.View, area population.ID) (list []DeviceAnswers) {
	for _, id := range r.answeredIn(area) {
		s, _ := r.Find(id)
		for _, c := range r.read(v.Whole(), id).fromDevices() {
			i := slices.IndexFunc(list, func(d DeviceAnswers) bool { return d.User == c.User })
			if i < 0 {
				i, list = len(list), append(list, DeviceAnswers{User: c.User})
			}
			if c.Undone {
				list[i].Undone = append(list[i].Undone, s)
			} else {
				list[i].Counted = append(list[i].Counted, s)
			}
		}
	}
	slices.SortFunc(list, func(a, b DeviceAnswers) int { return cmp.Compare(a.User, b.User) })
	return list
}

func (r *Roll) answeredIn(area population.ID) (ids []population.ID) {
	for s := range r.Subjects() {
		if s.Area == area && s.flags&hasAnswers != 0 {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// fromDevices returns the active claims of devices, without their own withdrawals.
func (m *combined) fromDevices() []*claim {
	return slices.DeleteFunc(active(m.all), func(c *claim) bool { return c.Device == "" || c.state == Open && !c.Undone })
}

// UndoDevices withdraws the answers from a user's devices in an area, or with redo lets them count again. Other
// sources' answers remain. It does not annul the entries, because a device sends again what the register lacks.
func (a Actions) UndoDevices(ctx context.Context, by access.Caller, id string, area population.ID, user uint32, redo bool) error {
	return a.Registrar.RunUndo(ctx, by.Number, 0, func(ctx context.Context) error { return a.undoDevices(ctx, by, id, area, user, redo) })
}

func (a Actions) undoDevices(ctx context.Context, by access.Caller, id string, area population.ID, user uint32, redo bool) error {
	var roll *Roll
	err := a.Read(ctx, by, access.Write, func(v *register.View) (err error) {
		roll, err = a.Rolls.Of(ctx, v, id, a.Today)
		return err
	})
	if err != nil {
		return err
	}
	var refusal error
	ids := roll.answeredIn(area)
	err = a.whileOpen(context.WithoutCancel(ctx), by.Number, id, len(ids), func(tx registrar.Batch, i int) error {
		for _, c := range roll.read(tx.View(), ids[i]).fromDevices() {
			if c.User != user || c.Undone != redo {
				continue
			}
			m := roll.read(tx.View(), ids[i])
			next := claim{origin: origin{Device: c.Device, N: c.N, User: user, Undone: !redo}, day: c.day}
			if n := slices.IndexFunc(m.all, func(o *claim) bool { return o.Device == c.Device && o.N == c.N && !o.Undone }); redo && n >= 0 {
				next = *m.all[n]
			}
			out, err := m.write(tx, &next, registrar.Command{}, false)
			if err != nil {
				return err
			}
			if out.Status == Rejected {
				refusal = i18n.Errorf("Còn câu trả lời chưa đổi được: %s.", "Some answers could not be changed: %s.", out.Problems[0].Text)
			}
		}
		return nil
	})
	return cmp.Or(err, refusal)
}
