package round

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"math/rand/v2"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
)

// A Round is a definition that a station has opened.
type Round struct {
	*Definition
	Opened population.Date
	Closed population.Date // zero while the round takes answers, even after Definition.Closes
	Frame  int             // the number of subjects from which the sample was drawn

	openSeq, closeSeq uint64
	corrections       [][]byte // encoded, in the order of the journal
	correctionSeq     uint64   // of the last one

	only *register.RoundSpan // if not nil, the entries outside it are not read; see Roll.in
}

// steps identifies the entries that have opened, closed and corrected the round.
func (r *Round) steps() [3]uint64 { return [3]uint64{r.openSeq, r.closeSeq, r.correctionSeq} }

// IsOpen reports whether the round takes answers.
func (r *Round) IsOpen() bool { return r.closeSeq == 0 }

// Errors of the actions.
var (
	ErrNotFound = i18n.NewError("Không có đợt này.", "There is no such round.")
	ErrClosed   = i18n.NewError("Đợt đã kết thúc. Hãy mở lại đợt để ghi tiếp.", "The round is closed. Reopen it to record answers.")
	ErrExists   = i18n.NewError("Đã có một đợt khác mang mã này.", "Another round has this id.")
)

// fold returns the rounds of v in the order of their opening, with their encoded definitions.
func fold(v *register.View) (list []*Round, encoded map[string][]byte) {
	encoded = make(map[string][]byte)
	for _, l := range v.LiveEntries(population.RoundsRef) {
		e, _ := l.Entry.(population.RoundChanged)
		switch i := slices.IndexFunc(list, func(r *Round) bool { return r.ID == e.Round }); {
		case bytes.HasPrefix(e.Definition, correctionMagic):
			if i >= 0 {
				list[i].corrections, list[i].correctionSeq = append(list[i].corrections, e.Definition), l.Seq
			}
		case i < 0 && e.Step == population.RoundOpened: // a replay may open a round again
			list = append(list, &Round{Definition: &Definition{ID: e.Round}, Opened: e.Date, Frame: int(e.Frame), openSeq: l.Seq})
			encoded[e.Round] = e.Definition
		case i >= 0 && e.Step == population.RoundClosed:
			list[i].Closed, list[i].closeSeq = e.Date, l.Seq
		case i >= 0 && e.Step == population.RoundReopened:
			list[i].Closed, list[i].closeSeq = population.Date{}, 0
		}
	}
	return list, encoded
}

// status returns a round without its definition, or nil.
func status(v *register.View, id string) (*Round, []byte) {
	list, encoded := fold(v)
	if i := slices.IndexFunc(list, func(r *Round) bool { return r.ID == id }); i >= 0 {
		return list[i], encoded[id]
	}
	return nil, nil
}

// List returns the rounds of a register, newest first, and the ids of those that it cannot decode.
func List(v *register.View) (list []*Round, unreadable []string) {
	all, encoded := fold(v)
	for _, r := range slices.Backward(all) {
		if r.decode(encoded[r.ID]) != nil {
			unreadable = append(unreadable, r.ID)
		} else {
			list = append(list, r)
		}
	}
	return list, unreadable
}

// Find returns the round with the given id, or [ErrNotFound].
func Find(v *register.View, id string) (r *Round, err error) {
	r, encoded := status(v, id)
	if r == nil {
		return nil, cmp.Or[error](v.Err(), ErrNotFound)
	}
	if err = r.decode(encoded); err != nil {
		return nil, err
	}
	return r, nil
}

// Actions holds what a station's actions on rounds need during one request.
type Actions struct {
	access.Station
	Registrar *registrar.Registrar
	Rolls     *Rolls
}

// Open opens a round and fixes its sample. If the register already has that definition, open or closed, Open
// does nothing and returns false. [access.Console] opens a round on behalf of the province.
func (a Actions) Open(ctx context.Context, by access.Caller, d *Definition) (opened bool, err error) {
	e := population.RoundChanged{Round: d.ID, Step: population.RoundOpened, Date: a.Today}
	if e.Definition, err = d.Encode(); err != nil {
		return false, err
	}
	var ids []population.ID
	var had *Round
	err = a.Read(ctx, by, access.Write, func(v *register.View) (err error) {
		if had, err = Find(v, d.ID); err == ErrNotFound {
			ids, err = a.Rolls.Select(ctx, v, d, a.Today)
		}
		return err
	})
	if err != nil {
		return false, err
	}
	if had != nil {
		was, _ := json.Marshal(had.Original()) // both were encoded before
		if is, _ := json.Marshal(d.Original()); !bytes.Equal(was, is) {
			return false, ErrExists
		}
		return false, nil
	}
	if d.Sample > 0 {
		e.Frame = uint32(len(ids))
		ids = sample.Pick(ids, d.Sample, func(id population.ID) string { return cmp.Or(d.Seed, d.ID) + "/" + id.String() })
	}
	return a.change(ctx, by, e, ids, func(r *Round) bool { return r == nil })
}

// Close ends a round and fixes its roll: that of the opening, if its condition cannot be evaluated.
// Closing a closed round does nothing.
func (a Actions) Close(ctx context.Context, by access.Caller, id string) error {
	var ids []population.ID
	err := a.Read(ctx, by, access.Write, func(v *register.View) error {
		r, err := Find(v, id)
		if err == nil && r.Sample == 0 {
			if ids, err = a.Rolls.Select(ctx, v, r.Definition, a.Today); IsBadCondition(err) {
				ids, err = listed(v, r.openSeq), v.Err()
			}
		}
		return err
	})
	if err == nil {
		_, err = a.change(ctx, by, population.RoundChanged{Round: id, Step: population.RoundClosed, Date: a.Today}, ids, (*Round).IsOpen)
	}
	return err
}

// Reopen lets a closed round take answers again.
func (a Actions) Reopen(ctx context.Context, by access.Caller, id string) error {
	err := a.Read(ctx, by, access.Write, func(v *register.View) error {
		_, err := Find(v, id)
		return err
	})
	if err == nil {
		_, err = a.change(ctx, by, population.RoundChanged{Round: id, Step: population.RoundReopened, Date: a.Today}, nil, func(r *Round) bool { return !r.IsOpen() })
	}
	return err
}

// change records e and a roll in one command, if the round's status still calls for it.
func (a Actions) change(ctx context.Context, by access.Caller, e population.RoundChanged, roll []population.ID, needed func(*Round) bool) (done bool, err error) {
	if err := a.Registrar.RequireLevel(e.Kind()); err != nil {
		return false, err
	}
	cmd := registrar.Command{Key: newKey(), Entries: []population.Entry{e}, ConfirmAll: confirmation}
	var parts []population.RollPart
	for ids := range slices.Chunk(roll, population.MaxRoundSubjects) {
		parts = append(parts, population.RollPart{Subjects: ids})
	}
	for some := range slices.Chunk(parts, population.MaxRoundParts) {
		cmd.Entries = append(cmd.Entries, population.RoundChanged{Round: e.Round, Step: population.RoundListed, Date: e.Date, Parts: some})
	}
	err = a.Registrar.RunSteps(ctx, by.Number, 1, func(b registrar.Batch, _ int) error {
		r, _ := status(b.View(), e.Round)
		if done = needed(r); !done {
			return nil
		}
		res, err := b.Record(cmd)
		if err == nil && res.Status != registrar.StatusRecorded {
			err = &i18n.Error{Text: Refusal(res)}
		}
		return err
	})
	return done && err == nil, err
}

// confirmation is the reason with which a round's commands confirm soft findings.
const confirmation = "đợt rà soát"

// newKey returns a key for a command, without which a restored station would not replay it. Repeats are
// recognized by their content instead.
func newKey() registrar.Key { return registrar.OperationKey(0, 1+rand.Uint64N(1<<55)) }

// Refusal says why the rules refused a command.
func Refusal(res registrar.Result) i18n.Text {
	f := res.Findings[max(0, slices.IndexFunc(res.Findings, func(f rules.Finding) bool { return f.Hard }))]
	return i18n.Text{Vi: rules.FindingText(f, "vi"), En: rules.FindingText(f, "en")}
}

// listed returns the sorted roll that was stored with the opening or closing entry seq.
func listed(v *register.View, seq uint64) (ids []population.ID) {
	for _, n := range v.CommandSeqs(seq) {
		e, _ := v.OriginalEntry(n).(population.RoundChanged)
		for _, part := range e.Parts {
			ids = append(ids, part.Subjects...)
		}
	}
	slices.Sort(ids)
	return slices.Clone(ids) // without the spare capacity
}
