package papercmd

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/replication/province/paperentry"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// ImportFlags are the parameters of an import, for embedding in a request.
type ImportFlags struct {
	PaperFlags
	Paths   []string          `arg:""`
	Period  string            `name:"period" help:"the {period}: 2026-03, 2026-Q1 or 2026"`
	Preview bool              `name:"preview" help:"check the files, but save nothing"`
	Files   []paperentry.File `body:""`

	Dash      string   `name:"dash" help:"the {meaning} of a dash in a cell: zero or unknown (default: unknown, with a warning)"`
	Running   string   `name:"running" help:"the {answer} about running totals: yes subtracts and accepts a negative difference as unknown, no subtracts nothing"`
	HeaderRow int      `name:"header-row" help:"the {line} of the headings; -1 if there is none"`
	Columns   []string `name:"column" verbatim:"" help:"a column as {HEADING=MEANING}, such as D=value; the meanings are label, code, value, ignore, commune and row:FORMULA"`
	Rows      []string `name:"row" verbatim:"" help:"a line as {LABEL=ROW}: its label or line number, and the row's name in the printed form, row:FORMULA or ignore"`
}

var (
	dashAnswers    = map[string]paperentry.YesNo{"zero": paperentry.Yes, "unknown": paperentry.No}
	runningAnswers = map[string]paperentry.YesNo{"yes": paperentry.Yes, "no": paperentry.No}
)

func (q *ImportFlags) pointing() (formtotals.Pointing, error) {
	p := formtotals.Pointing{HeaderRow: q.HeaderRow, Columns: make(map[string]string), Lines: make(map[string]string)}
	for _, arg := range q.Rows {
		i := strings.LastIndex(arg, "=")
		if i <= 0 {
			return p, cliout.Usagef("--row %q: write LABEL=ROW, such as '21=Số người tảo hôn'", arg)
		}
		p.Lines[arg[:i]] = arg[i+1:]
	}
	for _, arg := range q.Columns {
		i := strings.LastIndex(arg, "=")
		if i <= 0 {
			return p, cliout.Usagef("--column %q: write HEADING=MEANING, such as D=value", arg)
		}
		p.Columns[arg[:i]] = arg[i+1:]
	}
	return p, nil
}

func (q *ImportFlags) checkFlags() error {
	switch {
	case q.Dash != "" && dashAnswers[q.Dash] == "":
		return cliout.Usagef("--dash takes zero or unknown")
	case q.Running != "" && runningAnswers[q.Running] == "":
		return cliout.Usagef("--running takes yes or no")
	case q.HeaderRow < formtotals.NoHeader:
		return cliout.Usagef("--header-row takes a line number, or -1")
	}
	_, err := q.pointing()
	return err
}

type communeImport struct {
	ImportFlags
	Commune string `name:"commune" help:"the commune's {code}, whatever the file says; only with one file"`
}

type provinceImport struct {
	ImportFlags
	Province string `name:"province" help:"the province's {code}, whatever the file says; only with one file"`
}

func (q *communeImport) Prepare(op.Client) error { return q.readFiles("--commune", q.Commune) }

func (q *provinceImport) Prepare(op.Client) error { return q.readFiles("--province", q.Province) }

// readFiles runs in the client, because the node may have no access to the files. code is the value of the flag
// that names their sender.
func (q *ImportFlags) readFiles(flag, code string) error {
	if err := q.checkFlags(); err != nil {
		return err
	}
	var names []string
	for _, path := range q.Paths {
		entries, err := os.ReadDir(path)
		if err != nil { // not a folder; opening it reports any other cause
			names = append(names, path)
		}
		for _, e := range entries {
			if name := e.Name(); !e.IsDir() && !strings.HasPrefix(name, "~$") && !strings.HasPrefix(name, ".") { // not an editor's lock file
				names = append(names, filepath.Join(path, name))
			}
		}
	}
	if len(names) == 0 {
		return cliout.Usagef("there are no files to import")
	}
	if code != "" && len(names) > 1 {
		return cliout.Usagef("%s takes only one file", flag)
	}
	left := int64(paperentry.MaxBytes)
	for _, name := range names {
		f, err := os.Open(name)
		if err != nil {
			return err
		}
		data, err := bounded.ReadAll(f, left, paperentry.ErrTooMany)
		if err := cmp.Or(err, f.Close()); err != nil {
			return Explain(err)
		}
		left -= int64(len(data))
		q.Files = append(q.Files, paperentry.File{Name: filepath.Base(name), Data: data})
	}
	return nil
}

func (s Server) importCommunes(ctx context.Context, q communeImport) ([]paperentry.Result, error) {
	return s.importPaper(ctx, q.ImportFlags, q.Commune)
}

func (s Server) importProvinces(ctx context.Context, q provinceImport) ([]paperentry.Result, error) {
	return s.importPaper(ctx, q.ImportFlags, q.Province)
}

func (s Server) importPaper(ctx context.Context, q ImportFlags, code string) (_ []paperentry.Result, err error) {
	u := paperentry.Upload{Files: q.Files, Received: q.Received, Preview: q.Preview, ZeroDashes: dashAnswers[q.Dash]}
	pointing, err := q.pointing()
	if err != nil {
		return nil, err
	}
	if q.HeaderRow != 0 || len(q.Columns) > 0 || len(q.Rows) > 0 {
		u.Point = func(*paperentry.Sheet) formtotals.Pointing { return pointing }
	}
	if q.Period != "" {
		if u.Months, err = s.paperMonths(q.Period); err != nil {
			return nil, err
		}
	}
	u.Collecting = u.Months
	answer := paperentry.Answer{Commune: code, Confirm: q.confirmation(), Running: runningAnswers[q.Running]}
	if code != "" {
		answer.Months = u.Months
	}
	u.Answer = func(string) paperentry.Answer { return answer }
	return paperentry.Import(ctx, s.Office, s.Console, u)
}
