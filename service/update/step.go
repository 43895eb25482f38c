package update

import (
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/lib/i18n"
)

// Event is an input to the update state machine, [Step].
type Event interface{ event() }

type (
	// LauncherSeen reports the launcher's own binary before each start.
	LauncherSeen struct {
		Program InstalledBinary
		Path    string
	}
	// Cleared reports that a slot is about to be overwritten.
	Cleared struct{ Slot Slot }
	// Staged reports that a verified binary is durably stored in a slot.
	Staged struct {
		Slot    Slot
		Program InstalledBinary
		Keys    KeySet // the current key set of its release
	}
	// Start asks which binary to start. Broken lists the slots whose binary failed verification
	// and could not be restored.
	Start struct{ Broken []Slot }
	// Confirmed reports that the binary with this hash passed its trial.
	Confirmed struct{ SHA256 Hash }
	// Failed reports that a start of the binary with this hash failed. Late is set if it ran
	// too long to be retried.
	Failed struct {
		SHA256 Hash
		Reason i18n.Text
		Late   bool
	}
	// Waiting reports that the version on trial has begun, or with Over has ceased, to wait for a locked station's
	// first login. A start that ends meanwhile says nothing about the version, and is not counted.
	Waiting struct{ Over bool }
	// Rollback is a user's request to return to the previous version.
	Rollback struct{}
	// Finalized is an operator's request to raise the data level and give up rollback to
	// versions that cannot read it.
	Finalized struct{ Level int }
	// SnapshotRestored reports that a RestoreSnapshot effect was performed.
	SnapshotRestored struct{}
	// Refused reports that an update offered by the hub was refused.
	Refused struct {
		Sequence uint64
		Version  string
		Reason   i18n.Text
	}
	// RootUpdated reports the result of a root update.
	RootUpdated struct{ Result RootResult }
	// ReportsAcked reports that the hub has received the reports up to Number.
	ReportsAcked struct{ Number uint64 }
)

func (LauncherSeen) event()     {}
func (Cleared) event()          {}
func (Staged) event()           {}
func (Start) event()            {}
func (Confirmed) event()        {}
func (Failed) event()           {}
func (Waiting) event()          {}
func (Rollback) event()         {}
func (Finalized) event()        {}
func (SnapshotRestored) event() {}
func (Refused) event()          {}
func (RootUpdated) event()      {}
func (ReportsAcked) event()     {}

// An Effect is an action that [Step] asks the [Store] to perform. Effects are performed in order: Run
// after the new slot state is saved, all others before.
type Effect interface{ effect() }

type (
	// Run tells the store to start the binary in Slot, writing at data level Level.
	Run struct {
		Slot  Slot
		Trial bool
		Level int
	}
	// Snapshot tells the store to copy the small files before the first trial start of a release.
	Snapshot struct{ Sequence uint64 }
	// RestoreSnapshot tells the store to restore any small files that the trial of a release
	// damaged, and then to apply SnapshotRestored.
	RestoreSnapshot struct{ Sequence uint64 }
	// Stuck reports that no intact binary can read the data.
	Stuck struct{ Text i18n.Text }
	// Reject reports that the event is not allowed and the state is unchanged.
	Reject struct{ Refusal *Refusal }
)

func (Run) effect()             {}
func (Snapshot) effect()        {}
func (RestoreSnapshot) effect() {}
func (Stuck) effect()           {}
func (Reject) effect()          {}

// NewState returns the slot state of a machine that has only the binary from the OS package, at path.
// The data level is the highest that this binary writes.
func NewState(factory InstalledBinary, path string) State {
	return State{
		Format: stateFormat, Version: 1,
		Level: factory.Formats.Writes, Highest: factory.Sequence,
		Current: Factory, Factory: &factory, Launcher: path, Marks: []RolledBackVersion{}, Reports: []Report{},
	}
}

// Step is the update state machine. It returns the state after event e at the given time, and
// the effects to perform. It is pure and does not modify s.
func Step(s State, at time.Time, e Event) (State, []Effect) {
	t := stepper{s.clone(), at.UTC().Truncate(time.Second)}
	var effects []Effect
	switch e := e.(type) {
	case LauncherSeen:
		t.s.Launcher = e.Path
		t.seen(e.Program)
	case Cleared:
		effects = t.cleared(e.Slot)
	case Staged:
		effects = t.staged(e)
	case Start:
		effects = t.start(e.Broken)
	case Confirmed:
		t.confirmed(e.SHA256)
	case Failed:
		t.failed(e)
	case Waiting:
		t.waiting(e.Over)
	case Rollback:
		effects = t.rollback()
	case Finalized:
		effects = t.finalized(e.Level)
	case SnapshotRestored:
		t.s.PutBack = 0
	case Refused:
		t.report(InstalledBinary{Sequence: e.Sequence, Version: e.Version}, OutcomeRefused, e.Reason)
	case RootUpdated:
		said := fmt.Sprintf("%d %s", e.Result.Sequence, e.Result.Outcome)
		if said != t.s.Root {
			t.s.Root = said
			t.report(InstalledBinary{Sequence: e.Result.Sequence, Version: e.Result.Release}, e.Result.Outcome, e.Result.Text)
		}
	case ReportsAcked:
		t.s.Reports = slices.DeleteFunc(t.s.Reports, func(r Report) bool { return r.Number <= e.Number })
	}
	if len(effects) == 1 {
		if _, no := effects[0].(Reject); no {
			return s, effects
		}
	}
	return t.s, effects
}

type stepper struct {
	s  State
	at time.Time
}

func (s State) clone() State {
	s.Marks, s.Reports = slices.Clone(s.Marks), slices.Clone(s.Reports)
	if s.Trial != nil {
		trial := *s.Trial
		s.Trial = &trial
	}
	return s
}

func (t *stepper) report(p InstalledBinary, outcome string, reason i18n.Text) {
	t.s.Count++
	t.s.Reports = append(t.s.Reports, Report{t.s.Count, p.Sequence, p.Version, outcome, truncate(reason), t.at})
	if n := len(t.s.Reports); n > maxReports {
		t.s.Reports = t.s.Reports[n-maxReports:]
	}
}

func (t *stepper) mark(p InstalledBinary, why string, reason i18n.Text) {
	m := RolledBackVersion{Sequence: p.Sequence, Version: p.Version, SHA256: p.SHA256, Why: why, Times: 1, Reason: truncate(reason), At: t.at}
	if old := t.s.mark(p.SHA256); old != nil && old.Why == why {
		m.Times += old.Times
	}
	t.unmark(p.SHA256)
	t.s.Marks = append(t.s.Marks, m)
	if n := len(t.s.Marks); n > maxMarks {
		t.s.Marks = t.s.Marks[n-maxMarks:]
	}
}

func (t *stepper) unmark(sum Hash) {
	t.s.Marks = slices.DeleteFunc(t.s.Marks, func(m RolledBackVersion) bool { return m.SHA256 == sum })
}

// seen records the launcher's binary, which a package upgrade may have replaced. A newer one
// goes on trial like any update. If it is the only binary it cannot be rolled back, but the
// data level still rises only after it is confirmed.
func (t *stepper) seen(p InstalledBinary) {
	if *t.s.Factory == p {
		return
	}
	same := t.s.Factory.SHA256 == p.SHA256
	t.s.Factory = &p
	if same {
		return
	}
	if t.s.Trial != nil && t.s.Trial.Slot == Factory {
		t.s.Trial = nil
	}
	if t.s.Previous == Factory && !p.Formats.CanRead(t.s.Level) {
		t.s.Previous = ""
	}
	newer := p.Sequence > t.s.Highest && t.s.mark(p.SHA256) == nil
	if t.s.Trial == nil && p.Formats.CanRead(t.s.Level) && (t.s.Current == Factory || newer) {
		t.s.Trial = &Trial{Slot: Factory}
	}
}

func (t *stepper) cleared(slot Slot) []Effect {
	if t.s.Trial != nil {
		return []Effect{Reject{errTrying(t.s)}}
	}
	if slot == t.s.Current || slot == Factory {
		return []Effect{Reject{refuse(ReasonTrying, i18n.Sprintf("Ngăn chứa đang được dùng.", "slot %s is in use", slot))}}
	}
	t.s.put(slot, nil)
	if t.s.Previous == slot {
		t.s.Previous = ""
	}
	return nil
}

func (t *stepper) staged(e Staged) []Effect {
	if effects := t.cleared(e.Slot); effects != nil {
		return effects
	}
	t.s.put(e.Slot, &e.Program)
	t.s.Trial = &Trial{Slot: e.Slot}
	if e.Keys.Number > t.s.KeySet {
		t.s.KeySet, t.s.KeysHash = e.Keys.Number, e.Keys.Hash()
	}
	t.report(e.Program, OutcomeStaged, i18n.Text{})
	return nil
}

// start selects the binary to start. Only starts on trial are counted.
func (t *stepper) start(broken []Slot) []Effect {
	if t.s.Trial != nil && slices.Contains(broken, t.s.Trial.Slot) {
		t.abandonTrial(MarkUnproven, lostText(*t.s.In(t.s.Trial.Slot)))
	}
	if t.s.Trial != nil && t.s.Trial.Tries >= MaxTries {
		t.abandonTrial(MarkUnproven, unprovenText(t.s.Trial))
	}
	var effects []Effect
	if t.s.PutBack != 0 {
		effects = append(effects, RestoreSnapshot{t.s.PutBack})
	}
	if trial := t.s.Trial; trial != nil {
		p := t.s.In(trial.Slot)
		if trial.Tries == 0 {
			effects = append(effects, Snapshot{p.Sequence})
			t.report(*p, OutcomeTrying, i18n.Text{})
		}
		trial.Tries++
		return append(effects, Run{trial.Slot, true, t.s.Level})
	}
	return append(effects, t.confirmedChoice(broken))
}

// confirmedChoice selects the current binary or, while that is broken, another one that can
// read the data. The fallback is not permanent: the next start checks again.
func (t *stepper) confirmedChoice(broken []Slot) Effect {
	for _, slot := range []Slot{t.s.Current, t.s.Previous, Factory} {
		p := t.s.In(slot)
		if p == nil || slices.Contains(broken, slot) || !p.Formats.CanRead(t.s.Level) {
			continue
		}
		if slot != t.s.Current {
			t.reportOnce(*t.s.In(t.s.Current), OutcomeFailed, insteadText(*t.s.In(t.s.Current), *p))
		}
		return Run{slot, false, t.s.Level}
	}
	return Stuck{stuckText(*t.s.In(t.s.Current))}
}

func (t *stepper) reportOnce(p InstalledBinary, outcome string, reason i18n.Text) {
	if n := len(t.s.Reports); n > 0 {
		last := t.s.Reports[n-1]
		if last.Sequence == p.Sequence && last.Outcome == outcome && last.Reason == truncate(reason) {
			return
		}
	}
	t.report(p, outcome, reason)
}

// confirmed makes the version on trial current. The data level rises to the one it writes, but
// no higher than the previous version reads.
func (t *stepper) confirmed(sum Hash) {
	trial := t.s.Trial
	if trial == nil || t.s.In(trial.Slot).SHA256 != sum {
		return
	}
	p := *t.s.In(trial.Slot)
	if t.s.Current != trial.Slot {
		t.s.Previous, t.s.Current = t.s.Current, trial.Slot
	}
	t.s.Trial = nil
	t.s.Highest = max(t.s.Highest, p.Sequence)
	level := p.Formats.Writes
	if t.s.Previous != "" {
		level = min(level, t.s.In(t.s.Previous).Formats.Reads[1])
	}
	t.s.Level = max(t.s.Level, level)
	t.unmark(sum)
	t.report(p, OutcomeConfirmed, i18n.Text{})
}

func (t *stepper) failed(e Failed) {
	trial := t.s.Trial
	if trial == nil || t.s.In(trial.Slot).SHA256 != e.SHA256 {
		return // a confirmed version; the launcher restarts it
	}
	trial.Failures++
	trial.Last = truncate(e.Reason)
	if trial.Failures >= maxFailures || e.Late {
		t.abandonTrial(MarkFailed, e.Reason)
	}
}

func (t *stepper) waiting(over bool) {
	switch trial := t.s.Trial; {
	case trial == nil || trial.Tries == 0:
	case over:
		trial.Tries = min(trial.Tries+1, MaxTries)
	default:
		trial.Tries = max(trial.Tries-1, 1) // 0 would mean that the trial has not begun
	}
}

// abandonTrial ends the trial, so that the current version starts next.
func (t *stepper) abandonTrial(why string, reason i18n.Text) {
	slot := t.s.Trial.Slot
	p := *t.s.In(slot)
	t.s.Trial = nil
	t.s.PutBack = p.Sequence
	if slot == t.s.Current { // the package's binary, with nothing to roll back to
		t.report(p, OutcomeFailed, reason)
		return
	}
	if slot != Factory {
		t.s.put(slot, nil)
	}
	t.mark(p, why, reason)
	t.report(p, OutcomeRolledBack, reason)
}

func (t *stepper) rollback() []Effect {
	if trial := t.s.Trial; trial != nil && trial.Slot != t.s.Current {
		t.abandonTrial(MarkUser, userRollbackText())
		return nil
	}
	p := t.s.In(t.s.Previous)
	switch {
	case p == nil:
		return []Effect{Reject{refuse(ReasonNoPrevious, i18n.Sprintf(
			"Không có phiên bản trước để quay lại. Hãy dùng gói cập nhật.",
			"there is no previous version to roll back to; apply a bundle instead"))}}
	case !p.Formats.CanRead(t.s.Level):
		return []Effect{Reject{refuse(ReasonFormats, i18n.Sprintf(
			"Phiên bản trước (%s) không đọc được dữ liệu hiện tại (mức %d) nên không thể quay lại.",
			"the previous version %s does not read the data, which is at level %d; keep this version or apply a bundle", p.Version, t.s.Level))}}
	}
	old := *t.s.In(t.s.Current)
	t.s.Current, t.s.Previous = t.s.Previous, t.s.Current
	t.s.Trial = nil
	t.unmark(t.s.In(t.s.Current).SHA256)
	t.mark(old, MarkUser, userRollbackText())
	t.report(old, OutcomeRolledBack, userRollbackText())
	return nil
}

// FreeSlot returns the slot for the next binary. It is never the current slot, and it is not the
// previous one if that can be avoided.
func (s State) FreeSlot() Slot {
	switch {
	case s.Current == SlotA:
		return SlotB
	case s.Current == SlotB:
		return SlotA
	case s.Previous == SlotA:
		return SlotB
	}
	return SlotA
}
