package bookpages

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/exchange/export"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// soon is how long somebody who prints waits for the sheets before a page says how
// far they are. heldFor is how long sheets that are ready wait for her.
var (
	soon    = 2 * time.Second
	heldFor = 10 * time.Minute
)

// printing is the one job of sheets at a time. They stay in memory: they show
// persons, and the disk has those only encrypted.
type printing struct {
	mu      sync.Mutex
	running bool
	task    *localui.Task // the job now or last, for how far it is; nil: none yet
	by      uint32        // who asked
	made    printed
	drop    *time.Timer
}

// printed is what came of a job.
type printed struct {
	pdf    []byte
	sheets int
	err    error
}

// start has sheets made beside everything else, unless others are being made. The
// channel is closed when they are ready, or cannot be made.
func (p *printing) start(by uint32, work func(context.Context, localui.Progress) printed) (over <-chan struct{}, started bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running {
		return nil, false
	}
	end := make(chan struct{})
	p.running, p.task = true, new(localui.Task)
	p.hold(by, printed{})
	return end, p.task.Start(func(ctx context.Context, say localui.Progress) error {
		defer close(end)
		made := work(ctx, say)
		p.mu.Lock()
		defer p.mu.Unlock()
		p.running = false
		p.hold(by, made)
		return made.err
	}, nil)
}

// hold keeps what was made for a while; p.mu is held.
func (p *printing) hold(by uint32, made printed) {
	if p.drop != nil {
		p.drop.Stop()
		p.drop = nil
	}
	p.by, p.made = by, made
	if made.pdf == nil {
		return
	}
	var drop *time.Timer
	drop = time.AfterFunc(heldFor, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.drop == drop { // else it was late, and others are held by now
			p.hold(0, printed{})
		}
	})
	p.drop = drop
}

// view is how far the job is; not running when there is none.
func (p *printing) view(w localui.Words) localui.TaskView {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.running {
		return localui.TaskView{}
	}
	v := p.task.View(w)
	v.Running = true
	return v
}

// ready returns what came of the job that by asked for. An error is told once.
func (p *printing) ready(by uint32) printed {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.by != by {
		return printed{}
	}
	made := p.made
	p.made.err = nil
	return made
}

// printBody is the page on which sheets are asked for.
type printBody struct {
	Task     localui.TaskView
	Fault    string
	Places   []localui.OptionView // the commune, its hamlets and areas
	Purposes []localui.OptionView
	Kind     string // of sheets: one of the print… constants
	Since    string
	Blank    int
	Sheets   int // that are ready
}

// Kinds of sheets that the page offers.
const (
	printAll   = "du"
	printNew   = "moi"
	printBlank = "trong"
)

// maxBlankSheets bounds the empty sheets of one file.
const maxBlankSheets = 1000

func (s *Pages) printPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	today := s.Status().Today
	return s.showPrint(w, r, v, http.StatusOK, printBody{Kind: printAll, Blank: 10, Since: population.Date{Year: today.Year, Month: today.Month, Day: 1}.Vi()}, r.URL.Query().Get("noi"))
}

func (s *Pages) showPrint(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b printBody, place string) error {
	if b.Fault == "" {
		if b.Task = s.prints.view(v.Words); b.Task.Running {
			w.Header().Set("Refresh", "2; url="+pagekit.PrintPath)
		} else if made := s.prints.ready(v.User.Number); made.err != nil {
			b.Fault = printFault(v.Words, made.err)
		} else {
			b.Sheets = made.sheets
		}
	}
	b.Purposes = s.DownloadButton(v.Words, "", nil).Purposes
	for i := range b.Purposes {
		b.Purposes[i].On = b.Purposes[i].Value == r.FormValue("muc-dich")
	}
	err := s.View(r.Context(), func(book *register.View) error {
		b.Places = printPlaces(v.Words, book, place)
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, status, "print", v.Text("print.title"), b)
}

func printFault(w localui.Words, err error) string {
	if errors.Is(err, ErrNoSheets) {
		return w.Text("print.none")
	}
	return w.Text("print.broken")
}

// printPlaces are what sheets can be of: all, a hamlet with several areas, an area.
func printPlaces(w localui.Words, book *register.View, chosen string) []localui.OptionView {
	out := []localui.OptionView{{Value: "", Label: w.Text("print.commune"), On: chosen == ""}}
	areas := slices.DeleteFunc(book.Areas(), func(a *population.Area) bool { return a.Closed })
	seen := make(map[string]int)
	for _, a := range areas {
		if seen[a.Hamlet]++; a.Hamlet != "" && seen[a.Hamlet] == 2 {
			value := "thon:" + a.Hamlet
			out = append(out, localui.OptionView{Value: value, Label: w.Text("print.hamlet", "name", a.Hamlet), On: chosen == value})
		}
	}
	for _, a := range areas {
		out = append(out, localui.OptionView{Value: a.ID.String(), Label: w.AreaName(a), On: chosen == a.ID.String()})
	}
	return out
}

// printPost makes what the form asks for. What is ready soon comes at once, else
// the page says how far it is.
func (s *Pages) printPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, purpose := r.PostForm, r.PostForm.Get("muc-dich")
	o, fault, err := s.printOptions(v, f)
	if err != nil || !slices.Contains(export.Purposes(), purpose) {
		return errors.Join(err, localui.ErrBadInput)
	}
	if fault != "" {
		blank, _ := strconv.Atoi(f.Get("so-to"))
		return s.showPrint(w, r, v, http.StatusUnprocessableEntity, printBody{Fault: fault, Kind: f.Get("loai"), Since: f.Get("tu-ngay"), Blank: blank}, f.Get("noi"))
	}
	if o.Blank == 0 {
		if err := s.LogAccess(r.Context(), v, pagekit.LookExport+":a0:"+purpose, 0); err != nil {
			return err
		}
	}
	over, started := s.prints.start(v.User.Number, func(ctx context.Context, say localui.Progress) printed {
		o.Progress = func(done, total int) {
			say(i18n.Text{Vi: "Đang soạn các tờ Sổ A0", En: "Making the sheets of the A0 book"}, int64(done), int64(total))
		}
		made := s.sheetsOf(ctx, o)
		if made.err == nil && o.Covers && f.Get("noi") == "" {
			s.sheetsPrinted(ctx, v.User.Number)
		}
		return made
	})
	if started {
		select {
		case <-over:
			made := s.prints.ready(v.User.Number)
			if made.err == nil {
				localui.ServePDF(w, "so-a0.pdf", made.pdf)
				return nil
			}
			return s.showPrint(w, r, v, http.StatusUnprocessableEntity, printBody{Fault: printFault(v.Words, made.err), Kind: f.Get("loai"), Since: f.Get("tu-ngay"), Blank: max(o.Blank, 10)}, f.Get("noi"))
		case <-time.After(soon):
		}
	}
	http.Redirect(w, r, pagekit.PrintPath, http.StatusSeeOther)
	return nil
}

// printOptions reads the form; fault is what somebody should type anew.
func (s *Pages) printOptions(v *localui.Visit, f url.Values) (o A0Options, fault string, err error) {
	if hamlet, is := strings.CutPrefix(f.Get("noi"), "thon:"); is {
		o.Scope.Hamlet = hamlet
	} else if f.Get("noi") != "" {
		if o.Scope.Area, err = population.ParseID(f.Get("noi")); err != nil {
			return o, "", localui.ErrBadInput
		}
	}
	switch f.Get("loai") {
	case printAll:
		o.Covers = true
	case printNew:
		if o.Since, err = population.ParseViDate(f.Get("tu-ngay")); err != nil || !o.Since.Exact() {
			fault = v.Text("print.since_wrong")
		}
	case printBlank:
		if o.Blank, err = strconv.Atoi(strings.TrimSpace(f.Get("so-to"))); err != nil || o.Blank < 1 || o.Blank > maxBlankSheets {
			fault = v.Text("print.blank_wrong", "max", v.Num(maxBlankSheets))
		}
	default:
		return o, "", localui.ErrBadInput
	}
	return o, fault, nil
}

// sheetsOf makes a PDF of the book as it is now.
func (s *Pages) sheetsOf(ctx context.Context, o A0Options) (made printed) {
	o.Today, o.Place, o.Mark = s.Status().Today, s.Place, s.HeadCode
	var out bytes.Buffer
	made.err = s.View(ctx, func(book *register.View) (err error) {
		made.sheets, err = WriteA0(ctx, &out, book, o)
		return err
	})
	if made.err == nil {
		made.pdf = out.Bytes()
	}
	return made
}

// printHousehold answers the sheets of one household.
func (s *Pages) printHousehold(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil {
		return localui.ErrNotFound
	}
	if err := s.LogAccess(r.Context(), v, pagekit.LookPrint, id); err != nil {
		return err
	}
	made := s.sheetsOf(r.Context(), A0Options{Household: id})
	if errors.Is(made.err, ErrNoSheets) {
		return localui.ErrNotFound
	}
	if made.err == nil {
		localui.ServePDF(w, "so-a0.pdf", made.pdf)
	}
	return made.err
}

// printedFile answers the sheets that were not ready soon.
func (s *Pages) printedFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if made := s.prints.ready(v.User.Number); made.pdf != nil {
		localui.ServePDF(w, "so-a0.pdf", made.pdf)
		return nil
	}
	http.Redirect(w, r, pagekit.PrintPath, http.StatusSeeOther)
	return nil
}

// sheetsPrinted completes the last step to go live.
func (s *Pages) sheetsPrinted(ctx context.Context, user uint32) {
	var live bool
	err := s.View(ctx, func(book *register.View) error { live = book.LastClosed() != 0; return nil })
	if err == nil && !live && s.CanRecord(population.KindSettingChanged) {
		err = s.SetSetting(ctx, user, pagekit.StepSetting+"sheets", pagekit.StepDone)
	}
	if err != nil {
		s.Log.Warn("localui: recording that the sheets were printed", "error", err)
	}
}
