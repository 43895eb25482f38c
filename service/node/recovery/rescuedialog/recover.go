package rescuedialog

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/recovery"
	"tramxa/service/node/station"
)

// recoverBook is menu item 5.
func (m *Menu) recoverBook(ctx context.Context) error {
	q := recovery.Request{Dir: m.Base.Station(), KeyFile: m.Base.StationKey(), Roots: m.roots(ctx), Steps: m.Log, Log: cliout.NewLogger(m.Std.Err, slog.LevelError),
		Settings: config.Station{Listen: config.DefaultPage, LAN: config.DefaultLAN, LANHelp: config.DefaultLANHelp}}
	if store.InUse(q.Dir) {
		m.say(rtInUse)
		return ErrBack
	}
	if m.Keys.File != "" {
		q.KeyFiles = []string{m.Keys.File}
	}
	p, err := m.Plan(ctx, q)
	if err == nil {
		err = m.confirm("LAY LAI")
	}
	if err == nil {
		_, err = m.Apply(ctx, p)
	}
	return m.finishInstall(err)
}

// Plan finds the copies, asks for what is needed to open them, and prints them.
func (m *Menu) Plan(ctx context.Context, q recovery.Request) (*recovery.Plan, error) {
	m.say(rtLooking)
	p, err := recovery.Find(ctx, q)
	if err != nil {
		return nil, err
	}
	if p.NeedsSecret() {
		m.showCopies(p)
		if err := m.askSecret(ctx, p); err != nil {
			return nil, err
		}
	}
	if err := p.Examine(ctx); err != nil {
		return nil, err
	}
	if !p.NeedsSecret() {
		m.showCopies(p)
	}
	return p, nil
}

var rtRequest = i18n.Text{Vi: "Mất phiếu thì gửi dòng này cho tỉnh để xin mã:", En: "If the sheet is lost, send this request to the province for a code:"}

func (m *Menu) showCopies(p *recovery.Plan) {
	for _, l := range p.Lines() {
		if !l.Older {
			fmt.Fprintf(m.Out, "- %s\n    %s\n", m.text(l.Label), m.text(l.Detail))
			if l.Request != "" {
				fmt.Fprintf(m.Out, "    %s\n    %s\n", m.text(rtRequest), l.Request)
			}
		}
	}
}

// askSecret asks until a secret opens a copy or is worth trying at a server. After an empty line, Apply explains what is missing.
func (m *Menu) askSecret(ctx context.Context, p *recovery.Plan) error {
	if cliout.IsTerminal(m.Std.In) {
		m.say(rtSecretHidden) // other prompts show a code
	}
	for {
		secret, err := m.askPassword(rtSecret)
		if errors.Is(err, cliout.ErrInterrupted) { // the end of the input counts as an empty line
			return err
		}
		fmt.Fprintln(m.Out)
		_, notCode := backups.ParseRecoveryCode(secret)
		switch {
		case recovery.IsInvitation(secret):
			p.ForgetGuess()
			if p.Rekey, err = m.LookupRekey(ctx, p.Dir, secret, p.Servers()); err != nil || !p.NeedsSecret() {
				return err
			}
		case secret == "" && p.Rekey != nil:
			p.ForgetGuess()
			return nil
		case secret == "":
			return nil
		case p.Unlock(ctx, secret):
			if !p.NeedsSecret() {
				return nil
			}
			m.say(rtSecretOther)
		case notCode == nil:
			return m.askServer(p)
		default:
			m.say(rtSecretWrong)
		}
	}
}

// askServer asks for the lines of the recovery sheet that no copy supplies. They are optional, so only an interrupt is an error.
func (m *Menu) askServer(p *recovery.Plan) error {
	if !p.KnowsServer() && p.Station == 0 {
		typed, _ := m.ask(rtSheetStation)
		if n, err := strconv.ParseUint(typed, 10, 32); err == nil {
			p.Station = journal.Station(n)
		}
	}
	if !p.KnowsServer() && p.Station != 0 {
		p.Server, _ = m.ask(rtSheetServer)
	}
	if m.interrupted {
		return cliout.ErrInterrupted
	}
	return nil
}

// Apply carries out p, asks for the head's password if she has none, and prints the result.
func (m *Menu) Apply(ctx context.Context, p *recovery.Plan) (recovery.Result, error) {
	if err := m.offerReturn(ctx, p); err != nil {
		return recovery.Result{}, err
	}
	r, err := station.Recover(ctx, p, nil)
	if err != nil && p.CanAcceptGap() {
		fmt.Fprintf(m.Out, "%v\n%s\n", m.Localize(err), m.text(recovery.GapWarning))
		if p.AcceptGap = m.confirm("BO PHAN SAU") == nil; p.AcceptGap {
			r, err = station.Recover(ctx, p, nil)
		}
	}
	if err != nil {
		return r, err
	}
	todo := r.ToDo()
	if len(r.Heads) > 0 && m.askHeadPassword(ctx, p, r) {
		r.NoPassword = false
	}
	if r.NoPassword {
		todo = append(todo, rtNoPassword)
	}
	m.showList(rtCameBack, r.Back())
	m.showList(rtToDo, todo)
	return r, nil
}

func (m *Menu) showList(title i18n.Text, list []i18n.Text) {
	fmt.Fprintf(m.Out, "\n%s\n", m.text(title))
	for _, t := range list {
		fmt.Fprintf(m.Out, "- %s\n", m.text(t))
	}
}

var rtNotPassword = i18n.Text{Vi: "Không cần mã nữa. Hãy gõ mật khẩu mới.", En: "No code is needed here. Type a new password."}

// askHeadPassword reports whether it has set a password.
func (m *Menu) askHeadPassword(ctx context.Context, p *recovery.Plan, r recovery.Result) bool {
	for login := r.Heads[0]; ; {
		if len(r.Heads) > 1 {
			login, _ = m.ask(rtWhichHead, strings.Join(r.Heads, ", "))
		}
		password, _ := m.askNewPassword(rtHeadPassword, login)
		if password == "" {
			return false
		}
		if _, err := backups.ParseRecoveryCode(password); err == nil || recovery.IsInvitation(password) { // a script has sent a code that was not needed
			m.say(rtNotPassword)
			continue
		}
		again, err := m.askPassword(rtAgain)
		if err != nil && cliout.IsTerminal(m.Std.In) { // after an interrupt, the terminal cannot be read again
			return false
		}
		if again != password {
			m.say(rtDiffer)
			continue
		}
		err = station.SetHeadPassword(ctx, p.Dir, p.Log, r, login, password)
		if err == nil {
			return true
		}
		m.say(rtFailed, m.Localize(err))
	}
}

// Localize returns err in the dialog's language, if it has a text for users.
func (m *Menu) Localize(err error) error {
	if known, ok := err.(*i18n.Error); ok {
		return &cliout.ExitError{Code: cliout.ExitCode(err), Err: errors.New(m.text(known.Text))}
	}
	return err
}
