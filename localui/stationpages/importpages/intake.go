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

// intake is a list of persons that somebody handed in. A station works on one book
// to be imported and on one list to be compared at a time, whoever looks at the
// page. The file lies in the drawer; what was read of it is kept in memory while it
// is looked at, and read again when it is wanted later, after a power cut too.
type intake struct {
	kind  string // names it in the drawer
	o     *ListOptions
	today func() population.Date
	log   *slog.Logger
	// options adds to the options of reading what the book and the answers say; nil adds nothing.
	options func(ctx context.Context, o *columnmap.Options, said columnmap.Mapping) error
	// study finds out what the page shows beside the plan, once nothing must be asked.
	study func(ctx context.Context, v intakeView, say localui.Progress) (any, error)

	task localui.Task // what is being done beside the pages; one thing at a time

	mu     sync.Mutex
	loaded bool // kept was read from the drawer
	kept   kept
	plan   *columnmap.Plan
	found  any // by study
	seen   time.Time
}

// kept is what the drawer has beside the file.
type kept struct {
	File    string            `json:"file,omitempty"` // its name; "" when there is none
	By      uint32            `json:"by,omitempty"`   // who handed it in
	Mapping columnmap.Mapping `json:"mapping"`        // what was said of it on the page
	Begun   bool              `json:"begun,omitempty"`
	Aside   []int             `json:"aside,omitempty"`  // lines that need nothing more
	Result  json.RawMessage   `json:"result,omitempty"` // then the file is gone
}

// intakeView is an intake at one moment.
type intakeView struct {
	kept
	Plan  *columnmap.Plan
	Found any
}

const (
	maxKept    = 16 << 20
	idleIntake = 30 * time.Minute // then what was read is dropped from memory
)

// errBusy: something is being done with the list that must end first.
var errBusy = errors.New("a list is being worked on")

// look returns how it stands, and begins to read what is not in memory.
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

// load reads what was kept before the last start. The lock is held.
func (in *intake) load() {
	if in.loaded {
		return
	}
	in.loaded = true
	if err := fromDrawer(in.o.Drawer, in.kind+"-state", &in.kept); err != nil {
		in.kept = kept{} // there is nothing, or a day has gone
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

// take keeps a file in the place of the one before, and begins to read it.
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

// correct reads the list again with what a person has said of it.
func (in *intake) correct(said columnmap.Mapping) error {
	if err := in.change(func(k *kept) { k.Mapping = k.Mapping.With(said) }); err != nil {
		return err
	}
	in.read()
	return nil
}

// change changes what is kept; what was read is read again.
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

// note changes what is kept; what was read stays.
func (in *intake) note(fn func(k *kept)) error {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.load()
	fn(&in.kept)
	return in.keep()
}

// putAside notes that a line needs nothing more, or that it does.
func (in *intake) putAside(line int, aside bool) error {
	return in.note(func(k *kept) {
		k.Aside = slices.DeleteFunc(slices.Clone(k.Aside), func(n int) bool { return n == line })
		if aside {
			k.Aside = append(k.Aside, line)
		}
	})
}

// end keeps what came of the list and removes the file.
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

// drop takes the list away.
func (in *intake) drop() error {
	if err := in.change(func(k *kept) { *k = kept{} }); err != nil {
		return err
	}
	return errors.Join(in.o.Drawer.Remove(in.kind), in.o.Drawer.Remove(in.kind+"-state"))
}

// read begins to read the file.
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
		if len(v.Plan.Questions) == 0 { // else there is nothing yet to be looked at
			if v.Found, err = in.study(ctx, v, say); err != nil {
				return err
			}
			if err := in.o.Memory.Keep(v.Plan.Shape, v.Plan.Mapping()); err != nil {
				in.log.Warn("localui: what was said of a list is not remembered", "error", err)
			}
		}
		in.mu.Lock()
		defer in.mu.Unlock()
		in.plan, in.found, in.seen = v.Plan, v.Found, time.Now()
		time.AfterFunc(idleIntake, in.tidy)
		return nil
	})
}

// work does fn beside the pages; false: something is being done already.
func (in *intake) work(fn func(ctx context.Context, say localui.Progress) error) bool {
	return in.task.Start(func(_ context.Context, say localui.Progress) error {
		ended := make(chan error, 1)
		err := in.o.Work(in.kind, func(ctx context.Context) { ended <- fn(ctx, say) })
		if err == nil {
			err = <-ended
		}
		if err != nil && !saidOfFile(err) {
			in.log.Error("localui: a list was not taken", "what", in.kind, "error", err)
		}
		return err
	}, nil)
}

// tidy drops from memory what nobody has looked at for a while.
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
