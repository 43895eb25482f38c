package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// makeAreas looks up the file's areas in the register and creates the missing ones.
func (r *run) makeAreas(ctx context.Context) error {
	r.areas = make([]population.ID, len(r.book.Areas))
	r.making = make([]population.AreaDefined, len(r.book.Areas))
	free := uint32(0)
	for i, a := range r.book.Areas {
		r.o.Progress(StageAreas, i, len(r.book.Areas))
		id, err := r.findArea(ctx, a, &free)
		switch {
		case err != nil:
			return err
		case id != 0:
			r.areas[i] = id
		case r.o.KnownAreas:
			r.refuseArea(i, Refusal{Column: "area", Reason: UnknownArea})
		default:
			number := cmp.Or(a.Number, max(free, 1))
			free = max(free, number+1)
			hamlet := cmp.Or(a.Hamlet, fmt.Sprintf("Địa bàn %d", number))
			r.res.Areas++
			r.making[i] = population.AreaDefined{Number: number, Unit: r.o.Unit, Hamlet: hamlet, Date: r.book.options.Date}
			if err := r.makeArea(ctx, i); err != nil {
				return err
			}
		}
	}
	return nil
}

// findArea looks up an area by number, or by hamlet if it has none. It raises *free above all used numbers.
func (r *run) findArea(ctx context.Context, a Area, free *uint32) (id population.ID, err error) {
	err = r.o.Store.View(ctx, func(v *register.View) error {
		var known []population.ID // the hamlet's areas, if the file uses a former name
		if m := v.Territory(); a.Number == 0 {
			h := m.FindHamlet(a.Hamlet, territory.Now)
			if known = m.AreasIn(h, territory.Now); h != nil && known == nil {
				known = m.AreasIn(h, h.LastDay())
			}
		}
		for _, have := range v.Areas() {
			*free = max(*free, have.Number+1)
			same := population.PlainNameKey(have.Hamlet) == population.PlainNameKey(a.Hamlet) || slices.Contains(known, have.ID)
			switch {
			case have.Closed:
			case a.Number == 0 && same && id == 0, a.Number != 0 && have.Number == a.Number:
				id = have.ID
			}
		}
		return nil
	})
	for _, x := range r.book.Areas {
		*free = max(*free, x.Number+1)
	}
	return id, err
}

func (r *run) makeArea(ctx context.Context, i int) error {
	if r.dry {
		return nil
	}
	ans, err := r.o.Registrar.Record(ctx, r.o.Actor, registrar.Command{
		Key: registrar.OperationKey(r.op, firstArea+uint64(i)), Op: r.op, ConfirmAll: reason, Entries: []population.Entry{r.making[i]},
	})
	if err != nil {
		return err
	}
	if ans.Status != registrar.StatusRecorded {
		r.making[i] = population.AreaDefined{}
		r.res.Areas--
		for _, f := range ans.Findings {
			if f.Hard {
				r.refuseArea(i, Refusal{Reason: RuleRefused, Finding: &f, Column: "area"})
				break
			}
		}
		return nil
	}
	r.areas[i] = ans.IDs[0]
	return nil
}

func (r *run) refuseArea(i int, why Refusal) {
	for _, h := range r.book.Households {
		if h.Area == i {
			r.refuse(h.Lines, why)
		}
	}
}
