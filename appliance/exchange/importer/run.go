package importer

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"slices"
	"sync"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/store"
)

// Options configures Run and Preview.
type Options struct {
	Registrar *registrar.Registrar // required
	Store     *store.Store         // required; the registrar's store
	Actor     uint32               // the importing user: an officer or the station head
	Source    string               // base name of the file
	Unit      uint32               // commune code for new areas
	// KnownAreas rejects the rows of areas that are not in the register. By default such areas
	// are created.
	KnownAreas bool
	Progress   func(stage string, done, total int) // may be nil
	Decisions  Decisions                           // may be nil
	// Shown, if not nil, is the preview that the user saw. Run writes exactly that, or returns ErrPlanChanged.
	Shown *Result
}

// Stages passed to Options.Progress.
const (
	StageAreas      = "areas"
	StageHouseholds = "households" // done and total count lines
	StageHealth     = "health"     // done and total count persons
)

// Result summarizes an import.
type Result struct {
	Op         journal.Seq // 0 if nothing was written
	Lines      int
	Taken      int              // persons added
	Known      int              // persons already in the register, including matched rows of health lists
	Changed    int              // of these, with new values
	Refused    []Refusal        // by line; a line may have several
	Lost       []DroppedValue   // dropped values, by line
	Duplicates []Duplicate      // imported persons who may be duplicates
	Doubts     []UncertainMatch // uncertain matches in health lists, by line
	Health     HealthCounts
	Households int            // new ones
	Areas      int            // created
	Confirmed  map[string]int // soft findings that the import confirmed, by rule
	Resumed    bool           // an interrupted import was resumed

	Items  []*Item         // the differences between the file and the register, by line
	Places []Place         // indexed like Book.Areas
	Former *FormerQuestion // nil if no places collide, or the question is answered
}

// RefusedLines returns the number of rows that were not imported.
func (r *Result) RefusedLines() int { return r.Lines - r.Taken - r.Known }

// ErrAlreadyImported is returned for a file that was imported before, has not been undone, and
// adds nothing new.
var ErrAlreadyImported error = alreadyImportedError{}

type alreadyImportedError struct{}

func (alreadyImportedError) Error() string { return "this file is in the book already" }

func (alreadyImportedError) Text(lang string) string { return ReasonText(AlreadyIn, lang) }

// reason is the justification that is stored with every soft finding that an import confirms.
const reason = "import"

// inFlight is the number of households submitted concurrently. It fills one journal group,
// which takes one fsync.
const inFlight = journal.MaxGroup

// Bases for the idempotency keys of the commands that create areas, link relatives and record health
// data. A household's command is keyed by its row number.
const (
	firstArea = 1 << 40
	firstLink = 1 << 41
	firstFact = 1 << 48
)

type run struct {
	o      Options
	book   *Book
	dry    bool
	op     journal.Seq
	before []journal.Seq   // finished imports of the same file
	opened population.Date // the opening date of the book

	areas  []population.ID // indexed like Book.Areas; 0 if rejected or not created
	making []population.AreaDefined
	people bool // the register already has persons

	mu      sync.Mutex
	res     Result
	done    int
	ids     map[int]population.ID // the person of each imported line; 0 if new in a preview
	changed map[int]bool          // lines that are counted as taken or changed
}

func newRun(b *Book, o Options) *run {
	if o.Progress == nil {
		o.Progress = func(string, int, int) {}
	}
	b.open()
	r := &run{o: o, book: b, ids: make(map[int]population.ID), changed: make(map[int]bool)}
	r.res = Result{Lines: b.Count, Refused: slices.Clone(b.Refused), Confirmed: make(map[string]int)}
	return r
}

// Run imports b into the register and leaves b.Households empty. After an error, calling Run
// again with the same file or Book resumes the import. If the error is ErrAlreadyImported,
// nothing was written and the Result lists the rejected rows.
func Run(ctx context.Context, b *Book, o Options) (*Result, error) {
	r := newRun(b, o)
	if err := r.begin(ctx); errors.Is(err, ErrAlreadyImported) {
		return &r.res, err
	} else if err != nil {
		return nil, err
	}
	if err := r.all(ctx); err != nil {
		return nil, err
	}
	return &r.res, o.Registrar.EndOperation(ctx, o.Actor, population.OperationEnded{
		Operation: uint64(r.op), Taken: uint32(r.res.Taken + r.res.Changed), Refused: uint32(r.res.RefusedLines()),
	})
}

func (r *run) all(ctx context.Context) error {
	defer limitMemory(r.book.Count)()
	err := r.o.Store.View(ctx, func(v *register.View) error {
		return v.Persons(func(p *population.Person) bool { r.people = p.Exists(); return !r.people })
	})
	if err != nil {
		return err
	}
	for _, step := range []func(context.Context) error{r.findMarked, r.makeAreas, r.households, r.link, r.health} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	sortRefused(r.res.Refused)
	sortLost(r.res.Lost)
	return nil
}

func (r *run) begin(ctx context.Context) (err error) {
	r.op, err = r.earlier(ctx)
	if r.res.Resumed = r.op != 0; err == nil && !r.res.Resumed {
		if err := r.requireChanges(ctx); err != nil {
			return err
		}
		r.op, err = r.o.Registrar.BeginOperation(ctx, r.o.Actor, population.OperationBegun{
			What: "import", Source: r.o.Source, Digest: r.book.Digest[:], Rows: uint32(r.book.Count),
		})
	}
	r.res.Op = r.op
	return err
}

// earlier returns the interrupted import of the same file, or 0. It appends finished imports
// that were not undone to r.before.
func (r *run) earlier(ctx context.Context) (op journal.Seq, err error) {
	err = r.o.Store.View(ctx, func(v *register.View) error {
		for _, o := range v.Operations() {
			switch {
			case o.What != "import" || v.IsOperationUndone(o.ID) || !bytes.Equal(o.Digest, r.book.Digest[:]):
			case o.Ended:
				r.before = append(r.before, journal.Seq(o.ID))
			default:
				op = journal.Seq(o.ID)
			}
		}
		return nil
	})
	return op, err
}

// households imports all households concurrently. They are committed in any order, so in an
// empty register their IDs are reserved in file order first.
func (r *run) households(ctx context.Context) error {
	total := r.book.NumPersons()
	var next population.ID
	if !r.dry {
		if err := r.book.pack(); err != nil {
			return err
		}
	}
	if !r.dry && !r.people {
		if _, err := r.o.Store.Update(ctx, func(tx *store.Tx) error { next = tx.NextID(); return nil }); err != nil {
			return err
		}
	}
	feed := func(list []Household, yield func(Household) bool) bool {
		for _, h := range list {
			if r.areas[h.Area] == 0 && r.making[h.Area].Number == 0 {
				continue
			}
			if after := next + population.ID(1+len(h.Members)); next != 0 && after.Mint() == next.Mint() {
				for i := range h.Members {
					h.Members[i].ID = next + population.ID(1+i)
				}
				h.id, next = next, after
			}
			r.mu.Lock()
			done := r.done
			r.mu.Unlock()
			if r.o.Progress(StageHouseholds, done, total); !yield(h) {
				return false
			}
		}
		return true
	}
	err := inParallel(ctx, func(yield func(Household) bool) {
		more := feed(r.book.Households, yield)
		for _, p := range r.book.packed {
			more = more && feed(unpack(p), yield)
		}
	}, r.household)
	r.o.Progress(StageHouseholds, r.done, total)
	return err
}

// inParallel calls do for each item, inFlight at a time, until one fails.
func inParallel[T any](ctx context.Context, items iter.Seq[T], do func(context.Context, T) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	work := make(chan T)
	var wg sync.WaitGroup
	for range inFlight {
		wg.Go(func() {
			for item := range work {
				if err := do(ctx, item); err != nil {
					cancel(err)
				}
			}
		})
	}
	for item := range items {
		if ctx.Err() != nil {
			break
		}
		work <- item
	}
	close(work)
	wg.Wait()
	return context.Cause(ctx)
}

// markTaken counts a row that added a new person. The caller holds r.mu.
func (r *run) markTaken(line int, id population.ID) {
	r.res.Taken++
	if r.book.followsUp() {
		r.ids[line], r.changed[line] = id, true
	}
}

// markChanged counts, at most once, a row that updated an existing person. The caller holds r.mu.
func (r *run) markChanged(line int) {
	if !r.changed[line] {
		r.changed[line] = true
		r.res.Changed++
	}
}

// followsUp reports whether the file has relatives or health data, which are imported after households.
func (b *Book) followsUp() bool { return len(b.named)+len(b.health) > 0 }

func (r *run) refuse(lines []int, why Refusal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, n := range lines {
		why.Line = n
		r.res.Refused = append(r.res.Refused, why)
	}
}
