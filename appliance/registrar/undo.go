package registrar

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
)

// UndoResult is the result of [Registrar.UndoOperation].
type UndoResult struct {
	Op       journal.Seq     // the operation that holds the annulments; undoing it redoes the original
	Entries  int             // number of entries annulled
	Kept     int             // number of areas kept because other households now use them
	Findings []rules.Finding // why the undo was refused; if Op is 0, nothing was written
}

// UndoOperation annuls all entries of an operation, newest first. The annulments form a new operation,
// and each covers at most population.MaxEntities entities. Undoing that operation restores the original
// one. An interrupted undo resumes when called again.
//
// Nothing is written if a later entry depends on the operation or a closed period counts it. progress
// may be nil.
func (r *Registrar) UndoOperation(ctx context.Context, actor uint32, op journal.Seq, progress func(done, total int)) (UndoResult, error) {
	if progress == nil {
		progress = func(int, int) {}
	}
	o, err := r.operation(ctx, op)
	if err != nil {
		return UndoResult{}, err
	}
	if !o.Ended {
		return UndoResult{}, fmt.Errorf("%w: operation %d has not ended; end it first", ErrBadCommand, op)
	}
	under, err := r.openUndo(ctx, op)
	if err != nil {
		return UndoResult{}, err
	}
	if under == 0 {
		if undone, err := r.undone(ctx, op); err != nil || undone {
			return UndoResult{}, errors.Join(err, fmt.Errorf("%w: operation %d is undone already", ErrBadCommand, op))
		}
	}
	ranges, err := r.ranges(ctx, op)
	if err != nil {
		return UndoResult{}, err
	}
	if under == 0 {
		if err := r.checkHealth(ctx, op); err != nil {
			return UndoResult{}, err
		}
		if fs, err := r.checkUndo(ctx, actor, op, ranges, progress); err != nil || rules.AnyHard(fs) {
			return UndoResult{Findings: fs}, err
		}
		under, err = r.BeginOperation(ctx, actor, population.OperationBegun{What: "undo", Source: o.Source, Undoes: uint64(op), Rows: uint32(len(ranges))})
		if err != nil {
			return UndoResult{}, err
		}
	}
	return r.annul(ctx, actor, under, ranges, progress)
}

// ErrHealthRemains is returned by UndoOperation if persons added by the operation have health entries
// that are not part of it.
var ErrHealthRemains error = healthRemains{}

type healthRemains struct{}

func (e healthRemains) Error() string { return e.Text("en") }

func (healthRemains) Text(lang string) string {
	if lang == "en" {
		return "persons of this import have later entries in mục II; undo the later lists or annul those entries first"
	}
	return "Người của lần nhập này đã có thêm thông tin ở mục II. Hãy lấy lại các danh sách nhập sau, hoặc hủy các lần ghi đó, rồi làm lại."
}

// checkHealth returns ErrHealthRemains if undoing op would leave health entries without their person.
func (r *Registrar) checkHealth(ctx context.Context, op journal.Seq) error {
	return r.store.View(ctx, func(v *register.View) error {
		remains := false
		foreign := func(l population.LiveEntry) bool {
			m, _ := v.Meta(l.Seq)
			return m.Envelope.Op != op
		}
		err := v.OperationSeqs(uint64(op), func(seq uint64) bool {
			if e, live := v.Entry(seq); live {
				remains = slices.ContainsFunc(newIDs(e), func(id population.ID) bool {
					return slices.ContainsFunc(v.LiveEntries(population.Ref{Type: population.TypeHealth, ID: id}), foreign) ||
						slices.ContainsFunc(v.LiveEntries(population.Ref{Type: population.TypeChildren, ID: id}), foreign)
				})
			}
			return !remains
		})
		if remains {
			return ErrHealthRemains
		}
		return errors.Join(err, v.Err())
	})
}

// span is a range of an operation's sequence numbers that one annulment covers.
type span struct {
	first, last uint64
	entries     int
	isArea      bool          // the entry defines an area, which is annulled only once it is empty
	originOf    population.ID // the entry is the AreaOriginSet of this area, which the operation created
}

// ranges splits an operation into runs of consecutive records, newest first, each of which affects at
// most population.MaxEntities entities and so fits one annulment. The origins of the operation's own
// areas come last, because an area that is kept keeps its origin.
func (r *Registrar) ranges(ctx context.Context, op journal.Seq) ([]span, error) {
	var out, origins []span
	err := r.store.View(ctx, func(v *register.View) error {
		var cur span
		entities := 0
		flush := func() {
			if cur.entries > 0 {
				out = append(out, cur)
			}
			cur, entities = span{}, 0
		}
		err := v.OperationSeqs(uint64(op), func(seq uint64) bool {
			e := v.OriginalEntry(seq)
			n := weight(e)
			if n == 0 { // the OperationEnded, or another entry that cannot be annulled
				flush()
				return true
			}
			if o, ok := e.(population.AreaOriginSet); ok && createdBy(v, o.Area, op) {
				origins = append(origins, span{first: seq, last: seq, entries: 1, originOf: o.Area})
				return true
			}
			_, area := e.(population.AreaDefined)
			if cur.entries > 0 && (seq != cur.last+1 || entities+n > population.MaxEntities || area || cur.isArea) {
				flush()
			}
			if cur.entries == 0 {
				cur.first, cur.isArea = seq, area
			}
			cur.last = seq
			cur.entries++
			entities += n
			return true
		})
		flush()
		if err == nil {
			err = v.Err()
		}
		return err
	})
	slices.Reverse(out)
	return append(out, origins...), err
}

// createdBy reports whether operation op created an area. An area that is annulled counts as created by op.
func createdBy(v *register.View, area population.ID, op journal.Seq) bool {
	live := v.LiveEntries(population.Ref{Type: population.TypeArea, ID: area})
	if len(live) == 0 {
		return true
	}
	m, _ := v.Meta(live[0].Seq)
	return m.Envelope.Op == op
}

func (r *Registrar) hasArea(ctx context.Context, id population.ID) (yes bool, err error) {
	err = r.store.View(ctx, func(v *register.View) error {
		yes = v.Area(id) != nil
		return v.Err()
	})
	return yes, err
}

// weight returns the number of entities affected by annulling e, or 0 if an undo skips e.
func weight(e population.Entry) int {
	switch e.(type) {
	case nil, population.OperationBegun, population.OperationEnded, population.Unknown:
		return 0
	case population.Annulment:
		return population.MaxEntities // one at a time
	}
	return max(1, len(e.Refs()))
}

// checkUndo does a dry run of each annulment and returns the first hard findings. It skips
// areas, which become empty once their households are annulled.
func (r *Registrar) checkUndo(ctx context.Context, actor uint32, op journal.Seq, ranges []span, progress func(done, total int)) ([]rules.Finding, error) {
	for i, s := range ranges {
		progress(i, 2*len(ranges))
		if s.isArea {
			continue
		}
		a, err := r.DryRun(ctx, actor, s.command())
		if err != nil {
			return nil, err
		}
		if !rules.AnyHard(a.Findings) || alreadyAnnulled(a.Findings) {
			continue
		}
		// The obstacle may be later entries of the same operation, which will be annulled first.
		for seq := s.first; seq <= s.last; seq++ {
			if fs, err := r.checkUndoEntry(ctx, actor, op, seq); err != nil || fs != nil {
				return fs, err
			}
		}
	}
	return nil, nil
}

// checkUndoEntry returns the hard findings against annulling entry seq together with the
// operation's later entries about the same persons, or about persons named in a finding.
func (r *Registrar) checkUndoEntry(ctx context.Context, actor uint32, op journal.Seq, seq uint64) ([]rules.Finding, error) {
	seqs := []uint64{seq}
	var found []rules.Finding
	for tried := 0; ; tried = len(seqs) {
		err := r.store.View(ctx, func(v *register.View) error {
			var ids []population.ID
			for _, ref := range v.OriginalEntry(seq).Refs() {
				ids = append(ids, ref.ID)
				ids = append(ids, v.Children(ref.ID)...)
				if p := v.Person(ref.ID); p != nil && p.Spouse != 0 {
					ids = append(ids, p.Spouse)
				}
			}
			for _, f := range found {
				ids = append(ids, f.About...)
			}
			for _, id := range ids {
				for _, t := range []population.EntityType{population.TypePerson, population.TypeHousehold, population.TypeHealth, population.TypeChildren} {
					for _, l := range v.LiveEntries(population.Ref{Type: t, ID: id}) {
						if m, _ := v.Meta(l.Seq); l.Seq > seq && m.Envelope.Op == op && !slices.Contains(seqs, l.Seq) {
							seqs = append(seqs, l.Seq)
						}
					}
				}
			}
			return v.Err()
		})
		if err != nil || len(seqs) == tried {
			return found, err
		}
		if len(seqs) > MaxEntries {
			return nil, nil // too many for one dry run; the undo itself reports any conflict
		}
		slices.Sort(seqs)
		cmd := Command{ConfirmAll: "undo"}
		for _, s := range slices.Backward(seqs) {
			cmd.Entries = append(cmd.Entries, population.Annulment{First: s, Last: s})
		}
		a, err := r.DryRun(ctx, actor, cmd)
		if found = a.Findings; err != nil || !rules.AnyHard(found) || alreadyAnnulled(found) {
			return nil, err
		}
	}
}

func (s span) command() Command {
	return Command{Entries: []population.Entry{population.Annulment{First: s.first, Last: s.last}}, ConfirmAll: "undo"}
}

func alreadyAnnulled(fs []rules.Finding) bool {
	return len(fs) == 1 && fs[0].Rule == "A01"
}

func (r *Registrar) annul(ctx context.Context, actor uint32, under journal.Seq, ranges []span, progress func(done, total int)) (UndoResult, error) {
	out := UndoResult{Op: under}
	refused := 0
	for i, s := range ranges {
		progress(len(ranges)+i, 2*len(ranges))
		if s.originOf != 0 {
			kept, err := r.hasArea(ctx, s.originOf)
			if err != nil {
				return out, err
			}
			if kept {
				continue
			}
		}
		cmd := s.command()
		cmd.Op, cmd.Key = under, OperationKey(under, s.first)
		a, err := r.Record(ctx, actor, cmd)
		if err != nil {
			return out, err
		}
		switch {
		case a.Status == StatusRecorded:
			out.Entries += s.entries
		case alreadyAnnulled(a.Findings):
		case s.isArea:
			out.Kept += s.entries
		default:
			refused++
			out.Findings = append(out.Findings, a.Findings...)
		}
	}
	progress(2*len(ranges), 2*len(ranges))
	return out, r.EndOperation(ctx, actor, population.OperationEnded{
		Operation: uint64(under), Taken: uint32(out.Entries), Refused: uint32(refused), Broken: refused > 0,
	})
}

// openUndo returns the id of an interrupted undo of op, or 0.
func (r *Registrar) openUndo(ctx context.Context, op journal.Seq) (journal.Seq, error) {
	var under journal.Seq
	err := r.store.View(ctx, func(v *register.View) error {
		for _, o := range v.Operations() {
			if o.What != "undo" || o.Ended {
				continue
			}
			if b, ok := v.OriginalEntry(o.ID).(population.OperationBegun); ok && b.Undoes == uint64(op) {
				under = journal.Seq(o.ID)
			}
		}
		return nil
	})
	return under, err
}

func (r *Registrar) undone(ctx context.Context, op journal.Seq) (yes bool, err error) {
	err = r.store.View(ctx, func(v *register.View) error {
		yes = v.IsOperationUndone(uint64(op))
		return v.Err()
	})
	return yes, err
}
