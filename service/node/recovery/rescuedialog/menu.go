package rescuedialog

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/rescue"
	"tramxa/appliance/store"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/recovery"
)

// Menu is the interactive rescue dialog: numbered choices in plain text, without a shell.
// Before it writes to a book, it describes the action and asks the user to type a confirmation
// word.
type Menu struct {
	*Command
	In      *bufio.Reader
	Out     io.Writer
	logName string // one log file for the whole dialog

	// An interrupt leaves a read pending, so all later prompts must fail too.
	interrupted bool
}

// ErrBack returns to the main menu. errEndOfInput ends the dialog.
var (
	ErrBack       = errors.New("back")
	errEndOfInput = errors.New("the input has ended")
)

func (m *Menu) text(t i18n.Text) string { return t.In(m.Lang) }

func (m *Menu) say(t i18n.Text, args ...any) { fmt.Fprintln(m.Out, m.textf(t, args...)) }

func (m *Menu) textf(t i18n.Text, args ...any) string {
	if len(args) == 0 {
		return m.text(t)
	}
	return fmt.Sprintf(m.text(t), args...)
}

// ask prints a prompt and reads a line. It returns errEndOfInput if the input has ended,
// and cliout.ErrInterrupted after Ctrl+C at a terminal.
func (m *Menu) ask(t i18n.Text, args ...any) (string, error) {
	line, err := m.askVerbatim(t, args...)
	return strings.TrimSpace(line), err
}

// askPassword is like askVerbatim but hides the input at a terminal. It accepts any bytes, because releases
// before 0.7.0 could store a password in a code page.
func (m *Menu) askPassword(t i18n.Text, args ...any) (string, error) {
	if m.interrupted || !cliout.IsTerminal(m.Std.In) {
		return m.askVerbatim(t, args...)
	}
	spellings, err := cliout.Stdio{In: m.Std.In, Err: m.Out}.AskExistingSecret(m.textf(t, args...), cliout.Hidden)
	if errors.Is(err, cliout.ErrInterrupted) {
		m.interrupted = true
		return "", err
	}
	if err != nil {
		return "", errEndOfInput
	}
	return spellings[0], nil
}

// askNewPassword is like askPassword, but refuses a password that fails [cliout.CheckSecret].
func (m *Menu) askNewPassword(t i18n.Text, args ...any) (string, error) {
	password, err := m.askPassword(t, args...)
	if err := cliout.CheckSecret(password); err != nil {
		m.say(rtFailed, err)
		return "", errEndOfInput // a script's next lines would answer the wrong prompts
	}
	return password, err
}

// askVerbatim is like ask but keeps spaces, which may be part of a password.
func (m *Menu) askVerbatim(t i18n.Text, args ...any) (string, error) {
	if m.interrupted {
		return "", cliout.ErrInterrupted
	}
	fmt.Fprint(m.Out, m.textf(t, args...))
	in := m.In
	if cliout.IsTerminal(m.Std.In) {
		typed, err := m.Std.Ask("", cliout.Shown) // Ask would end the prompt's line
		if err != nil {
			m.interrupted = true
			fmt.Fprintln(m.Out)
			return "", err
		}
		in = bufio.NewReader(typed)
	}
	line, err := in.ReadString('\n')
	if err != nil && line == "" {
		return "", errEndOfInput
	}
	return cliout.TrimLine(line), nil
}

// number prompts until the user enters a number from 0 to most. It returns ErrBack for 0.
func (m *Menu) number(most int) (int, error) {
	for {
		s, err := m.ask(rtNumber)
		if err != nil {
			return 0, err
		}
		n, err := strconv.Atoi(s)
		switch {
		case err != nil || n < 0 || n > most:
			m.say(rtWhat)
		case n == 0:
			return 0, ErrBack
		default:
			return n, nil
		}
	}
}

// confirm asks the user to type word. It returns ErrBack for any other input.
func (m *Menu) confirm(word string) error {
	s, err := m.ask(rtConfirm, word)
	if err != nil {
		return err
	}
	if strings.ToUpper(s) != word {
		m.say(rtNotDone)
		return ErrBack
	}
	return nil
}

func (m *Menu) run(ctx context.Context) error {
	defer unmountRescued()
	m.Log.Show = func(t i18n.Text) { fmt.Fprintln(m.Out, "  "+m.text(t)) }
	restore := func(ctx context.Context) error { return m.atDestination(ctx, m.restoreStation) }
	recoverBook := func(ctx context.Context) error { return m.atDestination(ctx, m.recoverBook) }
	for ctx.Err() == nil {
		fmt.Fprintf(m.Out, "\n%s\n", m.text(rtTitle))
		m.showDrive(ctx)
		fmt.Fprintln(m.Out)
		acts := append([]func(context.Context) error{m.checkAll, m.repair, m.moveStation, restore, recoverBook}, m.offerForeign(ctx)...)
		fmt.Fprintf(m.Out, "%s\n\n", m.text(rtMain))
		n, err := m.number(len(acts))
		if errors.Is(err, ErrBack) {
			if err = m.leave(ctx); err == nil {
				return nil
			}
			continue
		}
		if err == nil {
			err = m.act(ctx, acts[n-1])
		}
		if err != nil {
			return nil // the input has ended, or the user has interrupted it
		}
	}
	return ctx.Err()
}

// act runs a menu item, prints its error and saves the log. It fails only if the dialog must end.
func (m *Menu) act(ctx context.Context, fn func(context.Context) error) error {
	before := len(m.Log.Text())
	err := fn(ctx)
	switch {
	case errors.Is(err, errEndOfInput), errors.Is(err, cliout.ErrInterrupted):
		return errEndOfInput
	case errors.Is(err, ErrBack):
		return nil
	case err != nil:
		err = recovery.ExplainRepairError(m.Localize(err))
		text, advice := hint.Split(err)
		m.say(rtFailed, text)
		if advice != "" {
			fmt.Fprintln(m.Out, "  "+advice)
		}
		m.Log.Add(i18n.Sprintf(rtFailed.Vi, rtFailed.En, err))
	}
	if len(m.Log.Text()) > before {
		m.saveLog(ctx)
	}
	_, err = m.ask(rtEnter)
	return err
}

// leave ends the dialog. In rescue mode it also reboots or powers off the PC.
func (m *Menu) leave(ctx context.Context) error {
	if !rescueMode() {
		return nil
	}
	m.say(rtOff)
	n, err := m.number(2)
	if err != nil {
		return err
	}
	unmountRescued()
	return RestartMachine(ctx, []string{"reboot", "poweroff"}[n-1])
}

// saveLog writes the log to the first USB drive that accepts it.
func (m *Menu) saveLog(ctx context.Context) {
	m.logName = cmp.Or(m.logName, "tramxa-cuu-ho-"+m.Now().Format("20060102-150405")+".txt")
	for _, v := range m.Volume(ctx) {
		at := filepath.Join(v.Dir, m.logName)
		if vfs.WriteOutputFile(at, []byte("\ufeff"+strings.ReplaceAll(m.Log.Text(), "\n", "\r\n")), 0o600) == nil { // BOM and CRLF for old Windows Notepad
			m.say(rtLog, at)
			return
		}
	}
	m.say(rtNoLog)
}

func (m *Menu) found(ctx context.Context) ([]rescue.Found, error) {
	m.say(rtLooking)
	list, err := m.search(ctx)
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		m.say(rtNothing)
		return nil, ErrBack
	}
	return list, nil
}

// Describe returns a one-line description of a station or backup: its number, commune, date and path.
func (m *Menu) Describe(f rescue.Found) string {
	var s string
	g := f.Genesis
	when := f.Changed.In(clock.Country).Format("02/01/2006 15:04")
	if f.Changed.IsZero() {
		when = m.text(rtNever)
	}
	if f.Kind == rescue.Backup {
		s = m.textf(rtBackup, g.Origin.Station, g.Unit, when, f.Backup.Manifest.Seq, f.Path)
	} else {
		s = m.textf(rtStation, g.Origin.Station, g.Unit, when, f.Path)
	}
	if f.NewerGenesisErr() != nil {
		s += " " + m.textf(rtNewerOne, cliout.Version)
	} else if f.NewerVersionErr() != nil {
		s += " " + m.text(rtNewer)
	} else if f.Problem != "" {
		s += " " + m.textf(rtBroken, f.Problem)
	}
	return s
}

func (m *Menu) choose(list []rescue.Found) (rescue.Found, error) {
	m.say(rtWhich)
	const most = 30
	list = list[:min(len(list), most)]
	for i, f := range list {
		fmt.Fprintf(m.Out, "%3d  %s\n", i+1, m.Describe(f))
	}
	m.say(rtBack)
	n, err := m.number(len(list))
	if err != nil {
		return rescue.Found{}, err
	}
	return list[n-1], nil
}

// askKeys returns the keys of a station or backup from a nearby key file, or prompts for the recovery code.
func (m *Menu) askKeys(f rescue.Found) (store.Keys, error) {
	if f.KeyFile != "" {
		return store.ReadKeys(vfs.OS, f.KeyFile)
	}
	if f.EncryptedKeys == "" && !f.Locked() {
		m.say(rtNoKeys)
		return store.Keys{}, ErrBack
	}
	ask, prompt := m.ask, rtCode
	if f.HasLockedKey() {
		ask, prompt = m.askPassword, rtCodeLocked
	}
	for {
		s, err := ask(prompt)
		if err != nil {
			return store.Keys{}, err
		}
		if s == "0" {
			return store.Keys{}, ErrBack
		}
		keys, err := recovery.DecryptKeys(f, s)
		if err == nil {
			return keys, nil
		}
		m.say(rtCodeWrong, err)
	}
}

// checkAll is menu item 1: it verifies all stations and backups found, and writes nothing.
func (m *Menu) checkAll(ctx context.Context) error {
	list, err := m.found(ctx)
	if err != nil {
		return err
	}
	seen := map[string]bool{}
	for _, f := range list {
		if f.Kind == rescue.Backup && seen[f.Path] {
			continue // check only the newest backup in each folder
		}
		seen[f.Path] = true
		fmt.Fprintln(m.Out, m.Describe(f))
		rescue.Check(ctx, f, rescue.CheckOptions{Log: m.Log})
	}
	return ctx.Err()
}
