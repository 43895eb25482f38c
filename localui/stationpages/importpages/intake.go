package importpages

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/localui"
)

// intake holds an uploaded list of persons. A station has one intake for imports and one for
// comparisons, shared by all users. The file is stored encrypted. Its parsed form is cached in
// memory while in use, and parsed again on demand, also after a restart.
type intake struct {
	kind  string // name of the stored file
	o     *ListOptions
	today func() population.Date
	log   *slog.Logger
	// options adjusts the parsing options using the book and the user's answers. It may be nil.
	options func(ctx context.Context, o *columnmap.Options, said columnmap.Mapping) error
	// analyze computes the preview or comparison once the plan has no open questions.
	study func(ctx context.Context, v intakeView, say localui.Progress) (any, error)

	task localui.Task // the background task; one at a time

	mu     sync.Mutex
	loaded bool // state has been loaded
	kept   kept
	plan   *columnmap.Plan
	found  any // result of analyze
	seen   time.Time
}

// intakeState is the persistent state stored with the uploaded file.
type kept struct {
	File    string            `json:"file,omitempty"` // name of the file; "" if there is none
	By      uint32            `json:"by,omitempty"`   // user who uploaded it
	Mapping columnmap.Mapping `json:"mapping"`        // the user's corrections
	Begun   bool              `json:"begun,omitempty"`
	Aside   []int             `json:"aside,omitempty"`  // dismissed lines
	Result  json.RawMessage   `json:"result,omitempty"` // if set, the file has been deleted
}

// intakeView is a snapshot of an intake.
type intakeView struct {
	kept
	Plan  *columnmap.Plan
	Found any
}

const (
	maxKept    = 16 << 20
	idleIntake = 30 * time.Minute // the parsed list is then evicted from memory
)

// errBusy means that a background task on the list must end first.
var errBusy = errors.New("a list is being processed")

// snapshot returns the current state, and starts parsing the file if it is not in memory.
func (in *intake) look() intakeView {
	in.mu.Lock()
	in.load()
	in.seen = time.Now()
	v := intakeView{kept: in.kept, Plan: in.plan, Found: in.found}
	in.mu.Unlock()
	if _, err := in.task.State(); err == nil && v.File != "" && v.Plan == nil && len(v.Result) == 0 {
		in.read()
	}
	return v
}

// load reads the persistent state once. The caller must hold in.mu.
func (in *intake) load() {
	if in.loaded {
		return
	}
	in.loaded = true
	if err := fromDrawer(in.o.Drawer, in.kind+"-state", &in.kept); err != nil {
		in.kept = kept{} // missing or expired
	}
}

func (in *intake) keep() error { return toDrawer(in.o.Drawer, in.kind+"-state", in.kept) }

func toDrawer(d *cryptfile.Drawer, name string, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return d.Put(name, strings.NewReader(string(b)), maxKept)
}

func fromDrawer(d *cryptfile.Drawer, name string, v any) error {
	r, err := d.Get(name)
	if err != nil {
		return err
	}
	defer r.Close()
	return json.NewDecoder(r).Decode(v)
}

// upload replaces the stored file and starts parsing it.
func (in *intake) take(name string, r io.Reader, by uint32) error {
	if running, _ := in.task.State(); running {
		return errBusy
	}
	if err := in.o.Drawer.Put(in.kind, r, tablereader.MaxFile); err != nil {
		return err
	}
	if err := in.change(func(k *kept) { *k = kept{File: name, By: by} }); err != nil {
		return err
	}
	in.read()
	return nil
}

// correct adds the user's corrections and parses the list again.
func (in *intake) correct(said columnmap.Mapping) error {
	if err := in.change(func(k *kept) { k.Mapping = k.Mapping.With(said) }); err != nil {
		return err
	}
	in.read()
	return nil
}

// change updates the persistent state and discards the parsed list.
func (in *intake) change(fn func(k *kept)) error {
	if running, _ := in.task.State(); running {
		return errBusy
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.load()
	fn(&in.kept)
	in.plan, in.found = nil, nil
	return in.keep()
}

// update updates the persistent state and retains the parsed list.
func (in *intake) note(fn func(k *kept)) error {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.load()
	fn(&in.kept)
	return in.keep()
}

// setDismissed dismisses a line or restores it.
func (in *intake) putAside(line int, aside bool) error {
	return in.note(func(k *kept) {
		k.Aside = slices.DeleteFunc(slices.Clone(k.Aside), func(n int) bool { return n == line })
		if aside {
			k.Aside = append(k.Aside, line)
		}
	})
}

// finish stores the result and deletes the file.
func (in *intake) end(result any) error {
	b, err := json.Marshal(result)
	if err != nil {
		return err
	}
	err = in.note(func(k *kept) { k.Result = b })
	in.mu.Lock()
	in.plan, in.found = nil, nil
	in.mu.Unlock()
	return errors.Join(err, in.o.Drawer.Remove(in.kind))
}

// drop deletes the list and its state.
func (in *intake) drop() error {
	if err := in.change(func(k *kept) { *k = kept{} }); err != nil {
		return err
	}
	return errors.Join(in.o.Drawer.Remove(in.kind), in.o.Drawer.Remove(in.kind+"-state"))
}

// read starts parsing the file in the background.
func (in *intake) read() {
	in.work(func(ctx context.Context, say localui.Progress) error {
		in.mu.Lock()
		v := intakeView{kept: in.kept}
		in.mu.Unlock()
		f, err := in.o.Drawer.Get(in.kind)
		if err != nil {
			return err
		}
		t, err := tablereader.Read(f)
		_ = f.Close()
		if err != nil {
			return err
		}
		o := columnmap.Options{Today: in.today()}
		if in.options != nil {
			if err := in.options(ctx, &o, v.Mapping); err != nil {
				return err
			}
		}
		if v.Plan, _, err = in.o.Memory.Understand(t, v.Mapping, o); err != nil {
			return err
		}
		if len(v.Plan.Questions) == 0 { // otherwise the user must answer first
			if v.Found, err = in.study(ctx, v, say); err != nil {
				return err
			}
			if err := in.o.Memory.Keep(v.Plan.Shape, v.Plan.Mapping()); err != nil {
				in.log.Warn("localui: cannot save the column mapping", "error", err)
			}
		}
		in.mu.Lock()
		defer in.mu.Unlock()
		in.plan, in.found, in.seen = v.Plan, v.Found, time.Now()
		time.AfterFunc(idleIntake, in.tidy)
		return nil
	})
}

// work runs fn in the background. It returns false if a task is already running.
func (in *intake) work(fn func(ctx context.Context, say localui.Progress) error) bool {
	return in.task.Start(func(_ context.Context, say localui.Progress) error {
		ended := make(chan error, 1)
		err := in.o.Work(in.kind, func(ctx context.Context) { ended <- fn(ctx, say) })
		if err == nil {
			err = <-ended
		}
		if err != nil && !saidOfFile(err) {
			in.log.Error("localui: cannot process a list", "what", in.kind, "error", err)
		}
		return err
	}, nil)
}

// evictIdle drops the parsed list from memory once it has been unused for idleIntake.
func (in *intake) tidy() {
	running, _ := in.task.State()
	in.mu.Lock()
	defer in.mu.Unlock()
	switch left := idleIntake - time.Since(in.seen); {
	case in.plan == nil:
	case running || left > 0:
		time.AfterFunc(max(left, time.Minute), in.tidy)
	default:
		in.plan, in.found = nil, nil
	}
}
