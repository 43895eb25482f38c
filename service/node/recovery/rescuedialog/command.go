package rescuedialog

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/recovery/rescue"
	"tramxa/appliance/store"
	"tramxa/replication/spoke"
	"tramxa/service/boot/guest"
	"tramxa/service/installdir"
	"tramxa/service/node/firstrun/join"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/recovery"
	"tramxa/service/node/recovery/diagnosis"
)

// Command holds the options and environment of one run of 'tramxa rescue'.
type Command struct {
	Base     installdir.Base
	Roots    []string
	Lang     string
	JSON     bool
	Dir      string // move: the destination
	SetAside bool
	From     string // move: a backup with the records that a damaged journal lacks
	Keys     recovery.KeySource
	KeyTo    string
	WithKey  bool // takeoff: also copy the key file
	Std      cliout.Stdio
	Log      *rescue.Log
	Now      func() time.Time
	Volume   func(context.Context) []Volume // lists the writable removable drives

	// LookupRekey checks an invitation for the station in dir, and shows the new recovery code when it is due.
	LookupRekey func(ctx context.Context, dir, invitation, addresses string) (*join.Rekey, error)

	destination string // the device that has Base in place of the boot drive, or ""
	onDrive     bool   // the user has chosen the boot drive as the station's disk
}

// Run runs a subcommand of 'tramxa rescue'. The caller must have checked the number of arguments.
func (c *Command) Run(ctx context.Context, command string, args []string) error {
	if command == "find" {
		return c.find(ctx)
	}
	found, err := recovery.FindAt(ctx, args[0])
	if err != nil {
		return err
	}
	switch command {
	case "check":
		return c.check(ctx, found)
	case "takeoff":
		return c.takeOff(ctx, found, args[1])
	case "rebuild":
		return c.rebuild(ctx, found)
	}
	return c.move(ctx, found)
}

// foundLine is one line of 'rescue find'.
type foundLine struct {
	What    rescue.Kind     `json:"what"`
	Path    string          `json:"path"`
	Station journal.Station `json:"station"`
	Epoch   journal.Epoch   `json:"epoch"`
	Unit    string          `json:"unit"`
	Copy    int             `json:"copy,omitempty"`
	Changed time.Time       `json:"changed,omitzero"`
	Bytes   int64           `json:"bytes"`
	Key     string          `json:"key,omitempty"`
	Sealed  string          `json:"sealed_keys,omitempty"`
	Problem string          `json:"problem,omitempty"`
}

func lineOfFound(f rescue.Found) foundLine {
	return foundLine{What: f.Kind, Path: f.Path, Station: f.Genesis.Origin.Station, Epoch: f.Genesis.Origin.Epoch, Unit: f.Genesis.Unit,
		Copy: f.Backup.Number, Changed: f.Changed, Bytes: f.Bytes, Key: f.KeyFile, Sealed: f.EncryptedKeys, Problem: f.Problem}
}

func (c *Command) roots(ctx context.Context) []string {
	if c.Roots != nil {
		return c.Roots
	}
	roots := rescueRoots(ctx, c.Base, c.destination)
	if i := slices.Index(roots, guest.Data); i >= 0 && (c.destination != "" || c.onDrive) {
		roots[i] = guest.Data + "/move" // outside Base, the rest of the boot drive may be another commune's
	}
	return roots
}

func (c *Command) search(ctx context.Context) ([]rescue.Found, error) {
	if c.Roots != nil { // the user has limited the search
		return recovery.List(ctx, "", c.Roots)
	}
	// The user chooses from this list, which names each commune, so it may have the backups of earlier stations.
	return recovery.List(ctx, c.Base.Station(), append(c.roots(ctx), existingDirs([]string{guest.KeptBackups})...))
}

func (c *Command) disk(f rescue.Found, keys store.Keys, others []rescue.Found) recovery.Disk {
	return recovery.Disk{Found: f, Keys: keys, Others: others, Steps: c.Log, Log: cliout.NewLogger(c.Std.Err, slog.LevelInfo)}
}

func (c *Command) find(ctx context.Context) error {
	list, err := c.search(ctx)
	if err != nil {
		return err
	}
	lines := make([]foundLine, 0, len(list))
	for _, f := range list {
		lines = append(lines, lineOfFound(f))
	}
	if c.JSON {
		return cliout.WriteJSON(c.Std.Out, lines)
	}
	for _, l := range lines {
		fmt.Fprintf(c.Std.Out, "%s %d, unit %s: %s", l.What, l.Station, l.Unit, l.Path)
		if l.Copy > 0 {
			fmt.Fprintf(c.Std.Out, " (copy %d)", l.Copy)
		}
		fmt.Fprintf(c.Std.Out, ", %d MB, %s\n", l.Bytes>>20, l.Changed.In(clock.Country).Format("2006-01-02 15:04"))
	}
	if len(lines) == 0 {
		fmt.Fprintln(c.Std.Out, "no station and no copy found")
	}
	return nil
}

func (c *Command) printResult(v any) error {
	if c.JSON {
		return cliout.WriteJSON(c.Std.Out, v)
	}
	_, err := c.Log.WriteTo(c.Std.Out)
	return err
}

var errLockedKey = hint.New("sổ có khóa chống trộm / the station's key file is locked",
	"give --code, and type the recovery code or the head's password")

func (c *Command) check(ctx context.Context, f rescue.Found) error {
	keyFile := c.Keys.File
	if c.Keys.Code && keyFile == "" && f.KeyFile == "" {
		keys, err := c.keysOf(f)
		if err != nil {
			return err
		}
		var forget func()
		if keyFile, forget, err = recovery.KeyOnDisk(f, keys); err != nil {
			return err
		}
		defer forget()
	}
	r := rescue.Check(ctx, f, rescue.CheckOptions{KeyFile: keyFile, Log: c.Log, Progress: cliout.StoreProgress(&cliout.ProgressPrinter{W: c.Std.Err})})
	d := diagnosis.Report{Whole: r.Intact, Items: r.Items}
	for _, l := range r.Lanes {
		d.Records += l.Records
		d.Lanes = append(d.Lanes, diagnosis.Lane{Lane: l.Lane, Records: l.Records})
	}
	for _, bad := range r.Damage {
		d.Damage = append(d.Damage, diagnosis.DamagedRange{Segment: bad.Segment, From: bad.From, To: bad.To, Offset: bad.Offset, Length: bad.Length})
	}
	if err := c.printResult(d); err != nil {
		return err
	}
	switch {
	case r.NoKey && f.HasLockedKey():
		return errLockedKey
	case r.NoKey:
		return hint.New("the station's key file was not found", "give --key FILE")
	case r.Err != nil:
		return recovery.ExplainNewerBackup(r.Err, f.Backup)
	case len(r.Items) > 0 && len(r.Damage) == 0:
		return hint.Wrap(r.Items, "nothing was changed; the journal is intact, and 'tramxa recover' repairs these files in a station")
	case !r.Intact:
		return hint.New("the station or backup failed verification: it is damaged", "nothing was changed; attach every backup drive, then run 'tramxa recover'")
	}
	return nil
}

func (c *Command) takeOff(ctx context.Context, f rescue.Found, to string) error {
	to, err := filepath.Abs(to)
	if err != nil {
		return err
	}
	t, err := rescue.ExtractStation(ctx, f, rescue.ExtractOptions{To: to, WithKey: c.WithKey, Log: c.Log})
	if err != nil {
		return err
	}
	return c.printResult(t)
}

func (c *Command) rebuild(ctx context.Context, f rescue.Found) error {
	if f.Kind != rescue.Station {
		return cliout.Usagef("only a station has a register to rebuild")
	}
	key := cmp.Or(c.Keys.File, f.KeyFile)
	if key == "" && f.Locked() {
		return hint.Wrap(store.ErrKeysLocked, "run 'tramxa station unlock', then give its --key FILE")
	}
	state, err := rescue.Rebuild(ctx, f, key, cliout.StoreProgress(&cliout.ProgressPrinter{W: c.Std.Err}), c.Log)
	if err != nil {
		return recovery.ExplainRepairError(err)
	}
	return c.printResult(map[string]any{"rows": state.Rows, "state": fmt.Sprintf("%x", state.Hash[:])})
}

func (c *Command) move(ctx context.Context, f rescue.Found) error {
	if c.Dir == "" {
		return cliout.Usagef("--dir must name the station's new directory")
	}
	dir, err := filepath.Abs(c.Dir)
	if err != nil {
		return err
	}
	keys, err := c.keysOf(f)
	if err != nil {
		return err
	}
	c.KeyTo = cmp.Or(c.KeyTo, dir+".key")
	keyTo, err := filepath.Abs(c.KeyTo)
	if err != nil {
		return err
	}
	t := rescue.Target{Dir: dir, KeyFile: keyTo, SetAside: c.SetAside, Log: c.Log, Progress: cliout.StoreProgress(&cliout.ProgressPrinter{W: c.Std.Err})}
	disk := c.disk(f, keys, nil)
	if c.From != "" {
		if disk.Named, err = recovery.FindBackups(c.From, keys); err != nil {
			return err
		}
	}
	s, err := disk.Move(ctx, t, false)
	if err != nil {
		return explainMove(err, f)
	}
	return c.printResult(map[string]any{"sequence": s.Seq, "rows": s.State.Rows, "state": fmt.Sprintf("%x", s.State.Hash[:]), "aside": s.Aside, "unreadable": s.Bad})
}

// explainMove replaces the advice for a damaged disk, because a repair in place would write to that disk,
// and 'rescue move' takes no invitation.
func explainMove(err error, f rescue.Found) error {
	lacksRecords := errors.Is(err, store.ErrLost) || errors.Is(err, store.ErrGap)
	if !lacksRecords && !errors.Is(err, spoke.ErrFenced) && !errors.Is(err, journal.ErrForked) {
		return recovery.ExplainRepairError(err)
	}
	text, _ := hint.Split(err)
	return &cliout.ExitError{Code: cliout.ExitCode(err),
		Err: hint.New(text, "cắm mọi USB sao lưu rồi chạy / attach every backup drive, then run: tramxa recover "+f.Path)}
}

// keysOf returns the keys of the station or backup f from the --key file, the recovery code, or a key
// file found near f. It fails if f is unreadable.
func (c *Command) keysOf(f rescue.Found) (store.Keys, error) {
	if err := f.NewerGenesisErr(); err != nil {
		return store.Keys{}, recovery.ExplainNewerBackup(err, f.Backup)
	}
	k := c.Keys
	if k.File == "" && !k.Code {
		k.File = f.KeyFile
		if f.HasLockedKey() {
			return store.Keys{}, errLockedKey
		}
		if k.File == "" {
			return store.Keys{}, hint.New("no key file was found near the station", "give --key FILE, or --code and the code from the recovery sheet")
		}
	}
	return k.Open(f)
}

// Menu runs the interactive menu until the user leaves or the input ends.
func (c *Command) Menu(ctx context.Context) error {
	m := Menu{Command: c, In: bufio.NewReader(cliout.NewTextReader(c.Std.In)), Out: c.Std.Out}
	return m.run(ctx)
}
