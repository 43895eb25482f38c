//go:build !js

package slipentry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"slices"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// colCorrected holds the fingerprint of a row's entries after a Correction, or "-" if it has none.
const colCorrected = "phone.corrected"

// A Correction is a device's change to a row that is in the register.
type Correction struct {
	Row    slip.Row          // the new version as sent, under the recorded row's Ref
	Month  population.Period // completes the row's abbreviated dates
	N      uint64            // the device's change number
	Remove bool
	Reason string // stored with annulments and confirmed warnings
}

// Corrected is the outcome of a Correction.
type Corrected struct {
	CheckedRow
	Row       *slip.Row // as the slip stores it; nil after a removal
	Duplicate bool      // another writer's row has recorded the new version, so the old one is only annulled
}

// ErrCannotCorrect means that the rules refuse a Correction.
var ErrCannotCorrect = errors.New("the register does not accept the correction")

// Correct changes the register in one commit so that it has the new version of a row of the slip k, and then stores
// that version in the slip. It confirms the warnings, which TryCorrection reports. It starts from the row's
// current entries, so calling it again after an error records nothing twice.
// One writer's correction leaves the others' reports of the event standing.
func (d Approver) Correct(ctx context.Context, actor uint32, k slip.Key, c Correction) (slip.Slip, error) {
	now, err := d.Slips.Get(k)
	if err != nil {
		return now, err
	}
	var lead uint64
	err = d.View(ctx, func(v *register.View) error {
		if old, ok := now.Row(c.Row.Ref); ok {
			lead, _ = v.MainEntry(currentAct(v, approvedSeqs(v, now, old)))
		}
		return v.Err()
	})
	if err != nil {
		return now, err
	}
	_, err = d.KeepReports(ctx, actor, lead, AllStand, func() (err error) {
		now, err = d.correct(ctx, actor, k, c)
		return err
	})
	return now, err
}

func (d Approver) correct(ctx context.Context, actor uint32, k slip.Key, c Correction) (slip.Slip, error) {
	return d.Slips.Correct(k, actor, c.Row.Ref, func(now slip.Slip) (*slip.Row, error) {
		var out Corrected
		near := d.Neighbors(now)
		err := d.Registrar.RunSteps(ctx, actor, 1, func(batch registrar.Batch, _ int) (err error) {
			out, err = d.TryCorrection(batch, near, c)
			return err
		})
		return out.Row, err
	})
}

// TryCorrection records c in batch, which the caller must discard after an error. near is the result of Neighbors for the row's slip.
func (d Approver) TryCorrection(batch registrar.Batch, near []slip.Slip, c Correction) (out Corrected, err error) {
	now := near[0]
	old, _ := now.Row(c.Row.Ref)
	w := corrector{batch: batch, now: now, row: old, reason: c.Reason, ownYear: d.OwnYear, out: &out}
	w.act, out.ParsedRow = currentAct(batch.View(), approvedSeqs(batch.View(), now, old)), new(ParsedRow)
	if o := batch.View().Operation(now.Op()); o == nil || o.Source != now.Source() { // the register was restored from an older backup
		return out, ErrCannotCorrect
	}
	// A repeat only fills gaps, so the old version's details must go before the new version is parsed.
	details, nextDetails := detailsOfRow(batch.View(), now.Op(), uint64(old.No))
	for _, seq := range slices.Backward(details) {
		if err := revertDetails(batch, seq, c.Reason); err != nil {
			return out, err
		}
	}
	if c.Remove {
		err = w.replace(nil)
		return out, err
	}
	row, before := keepAnswers(old, c.Row), new(ParsedRow)
	// The right person's spouse or successor may be the one who was recorded as dead, so parse without the act.
	err = batch.DryRun(func() error {
		err := registrar.Trial{Batch: batch}.Annul(w.act)
		b := Book{V: batch.View(), Today: d.Today()}
		b.family = Book{V: b.V, Today: b.Today, Rows: now.Rows}.forRow(now.Key, old).family
		row = b.Resolve(slip.Key{Area: now.Area, Month: c.Month}, row)
		if answer, ok := old.Values[ColAnother]; ok && sameValues(b.Resolve(now.Key, old), row, ColHome, ColPerson) {
			row.Values[ColAnother] = answer // it decides what the row records
		}
		before, out.ParsedRow = b.Parse(now.Key, old), b.Parse(now.Key, row)
		return err
	})
	if err != nil {
		return out, err
	}
	row = MarkFromPhone(KeepPhoneMark(old, row), max(c.N, ChangeNumber(old)))
	if answer, ok := old.Values[colDistinct]; ok {
		row.Values[colDistinct] = answer
	}
	if d.CommuneCode != nil {
		communes.SetCodes(before.Entries, d.CommuneCode)
		communes.SetCodes(out.Entries, d.CommuneCode)
	}
	original, found := d.OriginalOf(batch.View(), near, row)
	out.Duplicate = found && newcomer(row) == "" && d.InRegister(batch.View(), original.Slip, original.Row) // a similar newcomer may be a twin
	// A row that was recorded beside a similar event stays another event.
	_, lead := batch.View().MainEntry(liveSeqs(batch.View(), w.act))
	another := lead != nil && !register.IsSecondary(lead) && (before.Recorded || before.Another || newcomer(row) != "")
	switch repeat := out.Repeat; {
	case out.Duplicate, lead == nil && out.IsRecordedMove(batch.View()):
		out.ParsedRow = new(ParsedRow)
		err = w.replace(nil)
	case out.IsDistantFitting() && !another: // only a row on the slip can ask
		err = ErrCannotCorrect
	case repeat != nil && !another:
		out.ParsedRow = new(ParsedRow)
		if err = w.replace(repeat.Rest); err == nil {
			err = w.record(registrar.Command{Key: nextDetails, Entries: repeat.Amendments})
		}
	case len(out.Entries) == 0:
		err = ErrCannotCorrect
	case len(w.act) == 2 && lead != nil && registrar.ReplacesArrival(batch.View(), w.act[0]):
		err = w.amendBirth(before, out.ParsedRow)
	case w.canAmend(out.ParsedRow):
		err = w.amend(before.Entries, out.Entries)
	default:
		err = w.replace(out.Entries)
	}
	v := batch.View()
	row.Values[colCorrected] = []string{cmp.Or(fingerprint(v, currentAct(v, approvedSeqs(v, now, old))), "-")}
	out.Row = &row
	return out, cmp.Or(err, row.Check(), v.Err())
}

// Withdraw removes a row that no approval has recorded. For a report, it first annuls the entry from its form.
func (d Approver) Withdraw(ctx context.Context, actor uint32, k slip.Key, r slip.Row, reason string) error {
	var seq uint64
	if err := d.View(ctx, func(v *register.View) error { seq = EntryFromReport(v, k, r); return v.Err() }); err != nil {
		return err
	}
	if seq != 0 {
		if a, err := d.Registrar.AnnulAct(ctx, actor, registrar.Key{}, seq, reason); err != nil || a.Status != registrar.StatusRecorded {
			return cmp.Or(err, ErrCannotCorrect)
		}
	}
	_, err := d.Slips.Remove(k, actor, r.Ref, r.Seen)
	return err
}

// EntryFromReport returns the live entry that the form of any version of r has recorded, or 0.
// Unlike EntryOfReport, it ignores the entries that others have reported.
func EntryFromReport(v *register.View, k slip.Key, r slip.Row) uint64 {
	for _, r.Values = range append(slices.Clone(r.Earlier), r.Values) {
		if _, seq := ReportKey(v, k, r); seq != 0 {
			return seq
		}
	}
	return 0
}

// keepAnswers returns r with the officer's answers about the row old, as far as they still apply.
func keepAnswers(old, r slip.Row) slip.Row {
	r.Values = UserValues(r)
	for answer, column := range map[string]string{ColSpouse: colValue, ColReturns: "member.name"} {
		if cell(old, answer) != "" && population.PlainNameKey(cell(old, column)) == population.PlainNameKey(cell(r, column)) {
			r.Values[answer] = old.Values[answer]
		}
	}

	// The collaborator has learned that the groom is not the resident whom the officer chose for his name.
	if IsSpouseFromElsewhere(r) && !IsSpouseFromElsewhere(old) && cell(r, ColSpouse) != Outside {
		delete(r.Values, ColSpouse)
	}
	return r
}

// A corrector records the commands of a Correction.
type corrector struct {
	batch   registrar.Batch
	now     slip.Slip
	row     slip.Row // as recorded
	act     []uint64 // its current entries, which may be annulled
	reason  string
	ownYear bool
	out     *Corrected
}

func (w corrector) record(cmd registrar.Command) error {
	if len(cmd.Entries) == 0 {
		return nil
	}
	cmd.ConfirmAll, cmd.OwnYear = w.reason, w.ownYear
	a, err := w.batch.Record(cmd)
	w.out.Findings, w.out.Period = append(w.out.Findings, a.Findings...), a.Period
	if errors.Is(err, registrar.ErrBadCommand) || err == nil && a.Status != registrar.StatusRecorded {
		return errors.Join(ErrCannotCorrect, err)
	}
	return err
}

// canAmend reports whether the act can be amended entry by entry. That keeps the IDs of a newborn
// or a new household, to which later entries refer.
func (w corrector) canAmend(row *ParsedRow) bool {
	return slices.EqualFunc(w.act, row.Entries, func(seq uint64, e population.Entry) bool {
		old, live := w.batch.View().Entry(seq)
		return live && old.Kind() == e.Kind() && (!row.form.HasConsequences() || slices.Equal(population.Subjects(old), population.Subjects(e)))
	})
}

// amend amends the act to the entries after. before are the entries that the recorded row yields.
func (w corrector) amend(before, after []population.Entry) error {
	cmd := registrar.Command{Key: successorKey(w.act)}
	cmd.Key.Seq += w.batch.View().NewestSeq() // an act can be amended many times
	first, _ := w.batch.View().Entry(w.act[0])
	for i, seq := range w.act {
		current, _ := w.batch.View().Entry(seq)
		if a, ok := first.(population.Arrival); ok { // her wedding refers to the newcomer, who keeps her ID
			after[i] = population.MapIDs(after[i], func(id population.ID) population.ID {
				if id == population.PlaceholderID(1) {
					return a.Member.ID
				}
				return id
			})
		}
		stated := after[i]
		if j := slices.IndexFunc(before, func(e population.Entry) bool { return e.Kind() == current.Kind() }); j >= 0 {
			stated = before[j]
		}
		if opened, ok := after[i].(population.HouseholdOpened); ok && opened.Number == stated.(population.HouseholdOpened).Number {
			opened.Number = current.(population.HouseholdOpened).Number // the household may have got another than it requested
			after[i] = opened
		}
		after[i] = withRecordedResidence(after[i], current)

		var trees [3]map[string]any
		for j, e := range []population.Entry{after[i], stated, current} {
			if a, ok := e.(population.Arrival); ok && a.Household == population.PlaceholderID(1) {
				a.Household = 0 // the household that the row has opened keeps its ID
				e = a
			}
			b, err := population.MarshalEntry(e)
			if err = cmp.Or(err, json.Unmarshal(b, &trees[j])); err != nil {
				return err
			}
		}
		keepUnstated(trees[0], trees[1], trees[2])
		if reflect.DeepEqual(trees[0], trees[2]) {
			continue
		}
		b, err := json.Marshal(trees[0])
		if err != nil {
			return err
		}
		by, err := population.UnmarshalEntry(b)
		if err != nil {
			return errors.Join(ErrCannotCorrect, err)
		}
		cmd.Entries = append(cmd.Entries, population.Amendment{Target: seq, By: by})
	}
	return w.record(cmd)
}

// withRecordedResidence returns the corrected entry e. A birth keeps the recorded baby's residence, unless it names another
// mother. A row has no column for it, so e has the residence that the mother has today, and the officer may have given another.
func withRecordedResidence(e, recorded population.Entry) population.Entry {
	birth, isBirth := e.(population.Birth)
	was, wasBirth := recorded.(population.Birth)
	if !isBirth || !wasBirth || birth.Child.Mother != was.Child.Mother {
		return e
	}

	birth.Child.Residence = was.Child.Residence
	return birth
}

// amendBirth is amend for a birth that has replaced the baby's arrival. Both rows were parsed with the arrival restored.
func (w corrector) amendBirth(before, after *ParsedRow) error {
	birth := func(row *ParsedRow) []population.Entry {
		if row.Repeat != nil && row.Repeat.Replaces {
			return row.Repeat.Rest[:1]
		}
		return row.Entries
	}
	w.act = w.act[:1]
	return w.amend(birth(before), birth(after))
}

// keepUnstated copies to after the fields of the current entry that neither version of the row states,
// such as minted IDs or a personal number that the officer has added.
func keepUnstated(after, before, current map[string]any) {
	for name, value := range current {
		switch is := after[name].(type) {
		case nil:
			if before[name] == nil {
				after[name] = value
			}
		case map[string]any:
			was, _ := before[name].(map[string]any)
			fields, _ := value.(map[string]any)
			keepUnstated(is, was, fields)
		}
	}
}

// replace annuls what is left of the act and records entries, which may be empty, in its place.
func (w corrector) replace(entries []population.Entry) error {
	// The entries join the approval, so that a restored station does not replay them without it.
	cmd := registrar.Command{Entries: entries, Op: journal.Seq(w.now.Op())}
	cmd.Key = registrar.OperationKey(cmd.Op, uint64(w.row.No))
	if len(w.act) > 0 {
		cmd.Key = successorKey(w.act)
	}
	if live := liveSeqs(w.batch.View(), w.act); len(live) > 0 {
		annul := []population.Entry{population.Annulment{Common: population.Common{Note: w.reason}, First: live[0], Last: live[len(live)-1]}}
		if both := slices.Concat(annul, entries); register.IsReplacement(both) {
			return w.record(registrar.Command{Key: cmd.Key, Entries: both})
		}
		if err := w.record(registrar.Command{Entries: annul}); err != nil {
			return err
		}
	}
	return w.record(cmd)
}
