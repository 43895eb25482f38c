//go:build !js

package slipentry

import (
	"context"
	"errors"
	"slices"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
)

// Approver validates slips, writes them to the register and reverts them.
type Approver struct {
	View      func(context.Context, func(*register.View) error) error
	Registrar *registrar.Registrar
	Slips     *slip.Store
	Today     func() population.Date
	// CommuneCode, if not nil, returns the code of the commune that an address names, or 0.
	CommuneCode func(address string) uint32
}

// Validate parses and checks the rows of a slip that are not yet in the register, without
// writing. See Book.ParseAll and the function Validate.
func (d Approver) Validate(ctx context.Context, actor uint32, now slip.Slip, was FindingCache) (rows map[int]CheckedRow, is FindingCache, err error) {
	err = d.View(ctx, func(v *register.View) error {
		rows, is = Book{V: v, Today: d.Today(), Rows: now.Rows}.ParseAll(now)
		return v.Err()
	})
	if err != nil {
		return nil, is, err
	}
	Validate(now, rows, is, was, func(es []population.Entry) ([]rules.Finding, error) {
		a, err := d.Registrar.DryRun(ctx, actor, registrar.Command{Entries: es})
		return a.Findings, err
	})
	return rows, is, nil
}

// Operation is the name of the register operation that approves a slip.
const Operation = slip.Operation

// NoReason is the placeholder reason for a soft finding that the officer confirmed without giving one.
const NoReason = "slip"

// ErrAlreadyRecorded means that the register has the slip's entries although the slip, restored
// from an older backup, is not marked as approved. Approving it again would duplicate them.
var ErrAlreadyRecorded = errors.New("the slip is already in the register")

// UntrackedOp returns an operation that wrote the slip to the register but that the slip's own
// state does not reflect, or 0.
func UntrackedOp(v *register.View, now slip.Slip) uint64 {
	for _, o := range slices.Backward(v.Operations()) {
		under := o.ID == now.Op() && (!o.Ended || now.State() == slip.Approved || now.State() == slip.Approving)
		if o.What != Operation || o.Source != now.Key.Source() || under || v.IsOperationUndone(o.ID) {
			continue
		}
		wrote := false
		err := v.OperationSeqs(o.ID, func(seq uint64) bool {
			_, end := v.OriginalEntry(seq).(population.OperationEnded)
			wrote = !end
			return !wrote
		})
		if wrote || err != nil {
			return o.ID
		}
	}
	return 0
}

// Approve writes a submitted slip to the register as one operation. reason confirms the soft
// findings that the slip's page shows; a finding that appears only after an earlier row is
// written gets NoReason. Rows that the rules reject stay in the slip, which then remains
// unapproved. After an error, calling Approve again resumes the work.
func (d Approver) Approve(ctx context.Context, actor uint32, k slip.Key, reason string) (slip.Slip, error) {
	begin := func(now slip.Slip) (uint64, error) {
		var there uint64
		err := d.View(ctx, func(v *register.View) error { there = UntrackedOp(v, now); return v.Err() })
		switch {
		case err != nil:
			return 0, err
		case there != 0:
			return 0, ErrAlreadyRecorded
		case now.Op() != 0:
			return now.Op(), nil
		}
		op, err := d.Registrar.BeginOperation(ctx, actor, population.OperationBegun{What: Operation, Source: k.Source(), Rows: uint32(len(now.Rows))})
		return uint64(op), err
	}
	write := func(now slip.Slip, op uint64) ([]string, error) {
		var taken []string
		var shown map[int]CheckedRow
		if reason != "" {
			var err error
			if shown, _, err = d.Validate(ctx, actor, now, FindingCache{}); err != nil {
				return nil, err
			}
		}
		rows := slices.Clone(now.Rows)
		slices.SortStableFunc(rows, inOrder)
		for _, r := range rows {
			if now.Taken[r.Ref] || held(r) {
				continue
			}
			var confirm []population.Confirmation
			for _, f := range shown[r.Seen].Findings {
				confirm = append(confirm, population.Confirmation{Rule: f.Rule, Reason: reason})
			}
			ok, err := d.write(ctx, actor, now, r, journal.Seq(op), confirm)
			if err != nil {
				return nil, err
			}
			if ok {
				taken = append(taken, r.Ref)
			}
		}
		if len(taken)+len(now.Taken) < len(rows) {
			return taken, nil
		}
		return taken, d.Registrar.EndOperation(ctx, actor, population.OperationEnded{Operation: op, Taken: uint32(len(rows))})
	}
	return d.Slips.Approve(k, actor, begin, write)
}

// write records one row and reports whether it was accepted.
func (d Approver) write(ctx context.Context, actor uint32, now slip.Slip, r slip.Row, op journal.Seq, confirm []population.Confirmation) (ok bool, err error) {
	cmd := registrar.Command{Key: registrar.OperationKey(op, uint64(r.No)), Op: op, Confirm: confirm, ConfirmAll: NoReason}
	err = d.View(ctx, func(v *register.View) error {
		if _, ok = v.LookupKey(cmd.Key.Device, cmd.Key.Seq); !ok { // else it was written before a power cut
			read := Book{V: v, Today: d.Today(), Rows: now.Rows}.Parse(now.Key, r)
			cmd.Entries, ok = read.Entries, read.Recorded && len(read.Faults) == 1
		}
		return v.Err()
	})
	if err != nil || ok || len(cmd.Entries) == 0 {
		return ok, err
	}
	if d.CommuneCode != nil {
		communes.SetCodes(cmd.Entries, d.CommuneCode)
	}
	a, err := d.Registrar.Record(ctx, actor, cmd)
	if errors.Is(err, registrar.ErrBadCommand) {
		return false, nil
	}
	return a.Status == registrar.StatusRecorded, err
}

// EntriesOfRow returns the live entries that an approved row wrote.
func EntriesOfRow(v *register.View, now slip.Slip, r slip.Row) (entries []population.Entry) {
	key := registrar.OperationKey(journal.Seq(now.Op()), uint64(r.No))
	seqs, _ := v.LookupKey(key.Device, key.Seq)
	for _, seq := range seqs {
		if e, live := v.Entry(uint64(seq)); live {
			entries = append(entries, e)
		}
	}
	return entries
}

// ErrCannotUndo means that later entries depend on the slip or that its month is closed.
var ErrCannotUndo = errors.New("the slip's approval cannot be undone")

// Undo reverts all entries that a fully or partly approved slip wrote.
func (d Approver) Undo(ctx context.Context, actor uint32, k slip.Key) (slip.Slip, error) {
	now, err := d.Slips.Get(k)
	if err != nil {
		return now, err
	}
	var there uint64
	err = d.View(ctx, func(v *register.View) error { there = UntrackedOp(v, now); return v.Err() })
	if err != nil || there != 0 && there != now.Op() {
		return now, errors.Join(err, d.undoOp(ctx, actor, there))
	}
	return d.Slips.Undo(k, actor, func(op uint64) error { return d.undoOp(ctx, actor, op) })
}

// undoOp reverts an operation, unless that was already done before a power cut.
func (d Approver) undoOp(ctx context.Context, actor uint32, op uint64) error {
	var undone, ended bool
	err := d.View(ctx, func(v *register.View) error {
		o := v.Operation(op)
		undone, ended = v.IsOperationUndone(op), o != nil && o.Ended
		return v.Err()
	})
	if err != nil || undone {
		return err
	}
	if !ended {
		if err := d.Registrar.EndOperation(ctx, actor, population.OperationEnded{Operation: op}); err != nil {
			return err
		}
	}
	u, err := d.Registrar.UndoOperation(ctx, actor, journal.Seq(op), nil)
	if err == nil && len(u.Findings) > 0 {
		err = ErrCannotUndo
	}
	return err
}
