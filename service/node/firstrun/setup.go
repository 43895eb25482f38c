// Package firstrun handles the first start of an installed station. It serves the setup pages until
// they have created or restored a station, or created a district server, and resumes after an interruption.
package firstrun

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"

	"tramxa/appliance/clock"
	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/lib/textenc"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/store"
	"tramxa/localui"
	"tramxa/localui/printout"
	"tramxa/localui/rekeyform"
	"tramxa/localui/setuppages"
	"tramxa/replication/identity"
	"tramxa/replication/province/communelist"
	"tramxa/service"
	"tramxa/service/boot/pcctl"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
	"tramxa/service/node/process/httpserver"
	"tramxa/service/node/recovery"
	"tramxa/service/node/recovery/repair"
	"tramxa/service/node/recovery/stationbackup"
	"tramxa/service/node/station"
	"tramxa/service/seed"
)

// Run serves the setup pages while an installation is empty, and then runs its station or district server.
func Run(ctx context.Context, r *station.Process) error {
	var d *httpserver.StationServer
	if r.Base != "" && !config.Exists(r.Dir) && !repair.WasOpened(r.Dir) {
		var err error
		if d, err = setup(ctx, r); err != nil || ctx.Err() != nil {
			return err
		}
	}
	if r.Base != "" && repair.IsDistrict(r.Dir) {
		return runDistrict(ctx, r, d)
	}
	if err := CompleteInterrupted(r); err != nil { // the next start retries
		r.Log.Error("setup is incomplete: the recovery sheet does not work yet", "error", err)
	}
	dir, _ := filepath.Abs(r.Dir) // without a working directory the station does not open either
	c := config.Station{Key: cmp.Or(r.Key, dir+".key"), Listen: config.DefaultPage}
	if r.Base != "" {
		c.LAN, c.LANHelp = config.DefaultLAN, config.DefaultLANHelp
	}
	try := func(ctx context.Context) error {
		n, err := station.Open(ctx, r.Dir, r.Log, r.Tune)
		if err != nil {
			return err
		}
		return n.Close()
	}
	return repair.Run(ctx, repair.Options{Dir: r.Dir, Defaults: config.File{Station: &c}, Launcher: r.Report, Log: r.Log, Out: r.Out, Try: try, Serve: r.Run,
		RecoveryPage: (&Wizard{Process: r}).recoveryPage}, d)
}

// Wizard implements the actions of the setup pages, which an installation serves until it has a
// station.
type Wizard struct {
	*station.Process
	server *httpserver.StationServer
	opened chan struct{}
	theft  atomic.Pointer[rekeyform.Form] // see useRekey

	open      func()          // closes opened
	recovered recovery.Result // set by Restore

	reading sync.Mutex // guards the fields below, and the temporary folder in which a plan builds a copy's book
	listed  []setuppages.BackupChoice
	counted []recovery.Line // the same copies, with their persons
}

// Names of the setup's files.
const (
	SecretFileName = "setup.secret" // in the key directory, until the station is created
	unitsFile      = "units.csv"    // an optional dated list of communes
)

// firstConfig returns the configuration that is used until the station has its own.
func firstConfig(r *station.Process) (config.Station, error) {
	c := config.File{Station: &config.Station{Key: r.Key, Listen: config.DefaultPage, LAN: config.DefaultLAN, LANHelp: config.DefaultLANHelp}}
	return *c.Station, c.ApplyEnv(os.Getenv)
}

// setup serves the setup pages until the station is created and its first page is requested. It
// returns the server with its listeners still open. An interrupted setup resumes at the same
// step.
func setup(ctx context.Context, r *station.Process) (*httpserver.StationServer, error) {
	for _, dir := range []string{r.Dir, filepath.Dir(r.Key)} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return nil, err
		}
	}
	c, err := firstConfig(r)
	if err != nil {
		return nil, err
	}
	d, err := httpserver.Open(c, r.Dir, "tramxa", r.Log, r.Out)
	if err != nil {
		return nil, err
	}
	r.PC.RecordStart(clock.New(clock.Options{}).Floor())
	f := &Wizard{Process: r, server: d, opened: make(chan struct{})}
	f.open = sync.OnceFunc(func() { close(f.opened) })
	if err := f.serve(ctx); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

func (f *Wizard) serve(ctx context.Context) error {
	code := httpserver.NewSetupCode()
	o, err := f.options(code)
	if err != nil {
		return err
	}
	h, err := setuppages.New(f.withRecovery(o))
	if err != nil {
		return err
	}
	f.server.SetHandler(h)
	again := make(chan struct{}, 1)
	stop, err := control.Serve(f.Dir, control.WithRestart(f.Report, f.control(code), again))
	if err != nil {
		return err
	}
	defer stop()
	fmt.Fprintf(f.Out, "setup: open http://%s on this machine\nfrom another machine: %s with the code %s\n", f.server.Page, strings.Join(f.server.Addresses(), " "), code)
	f.Report.Ready()
	healthy, unwell := context.WithCancel(ctx)
	defer unwell()
	runner.Go(func() {
		f.Report.Health(healthy, []service.Probe{{Name: "page", Check: httpserver.HealthCheck(f.server.Page)}}, service.HealthOptions{Log: f.Log.For("health", f.Dir)})
	})
	select {
	case <-ctx.Done():
	case <-again:
		return cliout.ErrRestart
	case <-f.opened:
	}
	return nil
}

func (f *Wizard) control(code string) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /v1/screen", func(w http.ResponseWriter, _ *http.Request) {
		_ = cliout.WriteJSON(w, control.ConsoleStatus{Stage: "setup", Code: code, Addresses: f.server.Addresses(), Mark: f.server.Fingerprint()})
	})
	mux.Handle("POST /v1/unlock", control.JSONHandler(f.handleRecovered))
	mux.Handle("/", control.HandlerFunc(func(http.ResponseWriter, *http.Request) error {
		return hint.Wrap(fmt.Errorf("%s holds no station yet", f.Dir),
			fmt.Sprintf("máy này chưa thiết lập xong: mở http://%s / the installation is not set up yet: open that page", f.server.Page))
	}))
	return mux
}

func (f *Wizard) options(code string) (setuppages.Options, error) {
	s, problem := f.seed()
	units, err := f.units()
	if err != nil {
		return setuppages.Options{}, err
	}
	state := f.Base.Setup()
	return setuppages.Options{
		Load:     func() ([]byte, error) { return config.ReadIfExists(state, 64<<10) },
		Save:     func(b []byte) error { return vfs.WriteFileAtomic(vfs.OS, state, b, 0o600) },
		Finish:   f.Finish,
		Recovery: f.recovery, LockedRecovery: f.lockedRecovery(),
		Prefill: prefillOf(s), SeedProblem: problem, Units: units, Clock: clock.New(clock.Options{}).Now, SetClock: clockSetter(f.Base),
		Machine: func() []localui.Section { return f.PC.SetupSections(context.Background()) }, DiskTest: f.PC.DiskTest,
		PC: pcctl.Open(func(_ context.Context, _ uint32, kind string) error {
			f.Log.Info("setup: changed the PC", "request", kind) // there is no access log yet
			return nil
		}),
		OnTool:           onUSBDrive(),
		CheckPin:         func(pin string) error { _, err := identity.ParsePin(pin); return err },
		LookupInvitation: f.acceptInvitation,
		CreateDistrict:   f.createDistrict, IsDistrictInvitation: isDistrictInvitation,
		Drives: f.driveChoices, UseDrive: f.useDrive,
		ImportFile: f.importFile, USBFiles: f.usbFiles, ImportUSBFile: f.importUSBFile,
		Addresses: f.server.Addresses, Fingerprint: f.server.Fingerprint,
		Opened:    f.open,
		SetupCode: code, Version: cliout.ReadVersion().Version, Log: f.Log.For("setup", f.Dir),
	}, nil
}

// seed reads the seed file from the installer or image, or says why it is invalid. That does not stop
// the setup, because the user can enter all values manually.
func (f *Wizard) seed() (s seed.Seed, problem string) {
	s, _, err := seed.ReadFile(f.Base.Seed())
	if err != nil {
		f.Log.Warn("ignoring invalid seed file", "error", err)
		return s, err.Error()
	}
	return s, bootSeedProblem()
}

func prefillOf(s seed.Seed) setuppages.Prefill {
	return setuppages.Prefill{Language: s.Language, Station: s.Station, Mint: s.Mint, Unit: s.Unit, Place: s.Name, Hub: s.Hub, HubPin: s.HubPin, Invitation: s.Invitation}
}

// units returns the installation's list of communes, or the built-in one if it has no valid list.
func (f *Wizard) units() (*codelist.Units, error) {
	file, err := os.Open(filepath.Join(string(f.Base), unitsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return communelist.Country()
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	u, bad, err := codelist.ReadUnits(file)
	if err == nil && len(bad) > 0 {
		err = bad[0]
	}
	if err != nil {
		f.Log.Warn("the list of communes is ignored; check it with 'tramxa hub units import FILE --preview'", "error", err, "bad_lines", len(bad))
		return communelist.Country()
	}
	f.Log.Info("read the list of communes", "units", u.Len(), "notes", u.Review().Notes("en"))
	return u, nil
}

// Secret holds a new station's recovery code and the seed of its keys. It is stored in the key
// directory, so that the recovery sheet can be printed before the station is created, and is
// removed afterwards.
type Secret struct {
	Version int      `json:"version"`
	Code    string   `json:"code"`
	Seed    [32]byte `json:"seed"`
}

// Secret returns the setup's secret, generating and storing it on first use.
func (f *Wizard) Secret() (Secret, error) {
	if s, err := readSecret(secretFile(f.Process)); s != nil || err != nil {
		return *cmp.Or(s, &Secret{}), err
	}
	s, b, err := newSecret()
	if err != nil {
		return s, err
	}
	return s, vfs.WriteFileAtomic(vfs.OS, secretFile(f.Process), b, 0o600)
}

// newSecret returns a random Secret and its encoding.
func newSecret() (Secret, []byte, error) {
	code, err := backups.NewRecoveryCode(rand.Reader)
	if err != nil {
		return Secret{}, nil, err
	}
	s := Secret{Version: 1, Code: code.Reveal()}
	rand.Read(s.Seed[:])
	b, err := store.EncodeJSON(s)
	return s, b, err
}

// readSecret reads a setup's secret. It returns nil if the file is missing or damaged.
func readSecret(name string) (*Secret, error) {
	b, err := config.ReadIfExists(name, 4<<10)
	if err != nil || b == nil {
		return nil, err
	}
	var s Secret
	if store.DecodeJSON(b, &s) != nil || s.Version != 1 {
		return nil, nil
	}
	return &s, nil
}

// Source returns the deterministic ChaCha8 stream from which the keys are generated.
func (s Secret) Source() io.Reader { return mathrand.NewChaCha8(s.Seed) }

func (f *Wizard) recovery(context.Context) (setuppages.Recovery, error) {
	return recoveryOf(f.Secret())
}

func recoveryOf(s Secret, err error) (setuppages.Recovery, error) {
	if err != nil {
		return setuppages.Recovery{}, err
	}
	k, err := store.NewKeys(1, 1, s.Source()) // the keys do not depend on station and epoch
	if err != nil {
		return setuppages.Recovery{}, err
	}
	return setuppages.Recovery{Code: s.Code, Fingerprint: printout.KeyFingerprint(k.Signer.Public().(ed25519.PublicKey))}, nil
}

// seedField tells a seed file with an error from an unrelated file.
var seedField = regexp.MustCompile(`(?im)^(version|station|unit|hub|invitation)\W?=`)

// importFile accepts a seed file or a station's key file.
func (f *Wizard) importFile(_ context.Context, b []byte) (setuppages.ImportedFile, error) {
	s, invalid := seed.Parse(b)
	if invalid == nil {
		return setuppages.ImportedFile{What: i18n.Text{Vi: "tệp của tỉnh", En: "the province's file"}, Prefill: prefillOf(s)}, nil
	}
	if k, err := store.ParseKeys(b); err == nil {
		if err := vfs.WriteFileAtomic(vfs.OS, ImportedKeyFile(f.Process), b, 0o600); err != nil {
			return setuppages.ImportedFile{}, err
		}
		return setuppages.ImportedFile{What: i18n.Text{Vi: "tệp khóa của trạm", En: "the station's key file"}, KeyFile: true,
			Prefill: setuppages.Prefill{Station: uint32(k.Station)}}, nil
	}
	if seedField.Match(textenc.UTF8(b)) {
		return setuppages.ImportedFile{}, i18n.NewError(
			fmt.Sprintf("Tệp seed.toml có lỗi. Xin tỉnh tệp mới, hoặc gõ tay. (%v)", invalid),
			fmt.Sprintf("seed.toml has an error. Ask the province for a new file, or type the values. (%v)", invalid))
	}
	return setuppages.ImportedFile{}, i18n.NewError(
		"Không phải tệp của tỉnh (seed.toml) hay tệp khóa của trạm. Xem lại trên USB, hoặc gõ tay.",
		"This is neither the province's file (seed.toml) nor a station's key file. Check the USB drive again, or type the values.")
}

// usbFiles lists the seed and key files in the root and the tramxa folder of each USB drive.
func (f *Wizard) usbFiles(ctx context.Context) []setuppages.USBFile {
	var list []setuppages.USBFile
	sticks, err := stationbackup.Volumes(ctx)
	if err != nil {
		f.Log.Warn("cannot list USB drives", "error", err)
	}
	for _, v := range sticks {
		for _, pattern := range []string{"*.toml", "*.toml.txt", "*.key", "tramxa/*.toml", "tramxa/*.toml.txt", "tramxa/*.key"} {
			names, err := fs.Glob(os.DirFS(v.Dir), pattern) // the drive's name is no pattern
			if err != nil {
				continue
			}
			for _, name := range names {
				label := filepath.FromSlash(name) + " (" + v.Label + ")"
				list = append(list, setuppages.USBFile{ID: filepath.Join(v.Dir, name), Label: i18n.Text{Vi: label, En: label}})
			}
		}
	}
	return list
}

// importUSBFile imports a file, but only one that usbFiles lists.
func (f *Wizard) importUSBFile(ctx context.Context, id string) (setuppages.ImportedFile, error) {
	for _, s := range f.usbFiles(ctx) {
		if s.ID != id {
			continue
		}
		b, err := config.ReadIfExists(id, seed.MaxSize)
		if err == nil && b != nil {
			return f.importFile(ctx, b)
		}
	}
	return setuppages.ImportedFile{}, i18n.NewError("Không đọc được tệp đó nữa. Cắm lại USB và thử lần nữa.", "That file cannot be read any more. Plug the USB drive in again and try once more.")
}
