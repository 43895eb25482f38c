package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/tablereader"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
	"tramxa/service/node/station/importapi"
)

func stationImportCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("import FILE", "Import a register or a health list (mục II) from XLSX, XLS or text",
		"so.xlsx --preview --dir station", "so.xlsx --answer month-first=yes --dir station",
		"so-moi.xlsx --plan --dir station", "so-moi.xlsx --accept birth --reject move:17 --dir station")
	cmd.Long = "docs/formats.md lists the questions about a file, their defaults, and the groups of differences."
	dir := nodecli.DirFlag(f, "station")
	as := f.String("as", "", "login of the user who imports")
	preview := f.Bool("preview", false, "show what would happen and write nothing")
	plan := f.Bool("plan", false, "like --preview, and print every difference between the file and the register")
	known := f.Bool("known-areas", false, "reject rows whose area is not in the register")
	date := f.String("date", "", "day that the file describes, such as 2026-01-01 (default: this month for an empty register, otherwise the first open month)")
	ownYear := f.Bool("own-year", false, ownYearHelp)
	lang := f.String("lang", "vi", "language of the messages: vi or en (default: English, with column names, questions and reasons in Vietnamese)")
	f.Lookup("lang").DefValue = "" // the help would otherwise promise Vietnamese throughout
	asJSON := f.Bool("json", false, "print JSON lines, including progress")
	mapping, overrides := mappingFlags(f)
	f.Func("hamlet", "`name` of the hamlet, if the file lacks it", func(s string) error { overrides.SetAnswer("hamlet", s); return nil })
	f.Func("area", "`number` of the area (địa bàn), if the file lacks it", func(s string) error { overrides.SetAnswer("area", s); return nil })
	f.Func("former", "`name` of the former commune that the file describes, or same for the register's own places",
		func(s string) error { overrides.SetAnswer(columnmap.AskFormer, s); return nil })
	var decisions []string
	f.Func("accept", "write a group of differences or one of them, as `GROUP[:LINE][=CHOICE]`, such as birth or birth:17=arrival; may be repeated", func(s string) error {
		if !strings.Contains(s, "=") {
			s += "=accept"
		}
		decisions = append(decisions, s)
		return nil
	})
	f.Func("reject", "do not write a group of differences or one of them, as `GROUP[:LINE]`; may be repeated", func(s string) error {
		if strings.Contains(s, "=") {
			return errors.New("the value must have the form GROUP[:LINE]")
		}
		decisions = append(decisions, s+"=reject")
		return nil
	})
	cli.LimitFlagsTo(f, "import", "map", "preview", "plan", "known-areas", "date", "header-row", "column", "fill", "answer", "value", "hamlet", "area", "former", "accept", "reject", "own-year")
	cmd.Args = func(_ *cobra.Command, args []string) error {
		if len(args) != 1 {
			return cliout.Usagef("station import takes an Excel or CSV file, or: undo OPERATION")
		}
		return nil
	}
	show := &importOutput{out: std.Out, errOut: std.Err, progress: &cliout.ProgressPrinter{W: std.Err}}
	cmd.PersistentPreRun = func(*cobra.Command, []string) {
		show.asJSON = *asJSON
		if f.Changed("lang") {
			show.in = importapi.Language(*lang)
		}
	}
	cli.AddSubcommand(cmd, "undo OPERATION", "Undo a whole import", "2 --dir station", func(ctx context.Context, args []string) error {
		return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
			return show.finish(c.Call(ctx, http.MethodPost, "/v1/undo", url.Values{"as": {*as}, "op": args, "lang": {*lang}}, nil, show))
		})
	})
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		q := url.Values{"as": {*as}, "source": {filepath.Base(args[0])}, "date": {*date}, "lang": {*lang},
			"preview": {strconv.FormatBool(*preview || *plan)}, "known": {strconv.FormatBool(*known)},
			"whole": {strconv.FormatBool(*plan || *asJSON)}, "decide": decisions, "own-year": {strconv.FormatBool(*ownYear)}}
		if err := setMapping(q, *mapping, *overrides); err != nil {
			return err
		}
		file, err := os.Open(args[0])
		if err != nil {
			return err
		}
		defer file.Close()
		if tooLarge, ok := errors.AsType[*tablereader.Error](tablereader.CheckSize(file)); ok {
			return errors.New(tooLarge.Text(*lang))
		}
		return nodecli.WithStation(ctx, *dir, std, func(c *control.Client) error {
			return show.finish(c.Call(ctx, http.MethodPost, "/v1/import", q, file, show))
		})
	})
}

// mappingFlags defines the flags that say how to read a file. The results are for setMapping.
func mappingFlags(f *pflag.FlagSet) (file *string, overrides *columnmap.Mapping) {
	file = f.String("map", "", "JSON or TOML file that maps headings to columns")
	overrides = new(columnmap.Mapping)
	f.Func("column", "meaning of a column as `HEADING=MEANING`, such as HoTenKS=name or, by its letter, C=name; may be repeated", func(s string) error {
		i := strings.LastIndexByte(s, '=')
		return overrides.SetColumn(s[:max(i, 0)], columnmap.Column(s[i+1:]))
	})
	f.Func("header-row", "`line` that has the headings, or 0 if there are none (default: detected or remembered)", func(s string) error {
		line, err := strconv.Atoi(s)
		if err != nil || line < 0 {
			return errors.New("the value must be a line number, or 0")
		}
		overrides.SetHeaderRow(line)
		return nil
	})
	f.Func("fill", "value for all rows that lack one as `MEANING=VALUE`, such as sex=Nữ; may be repeated", func(s string) error {
		meaning, value, _ := strings.Cut(s, "=")
		value = strings.TrimSpace(value)
		if value == "" {
			return errors.New("the value must have the form MEANING=VALUE")
		}
		return overrides.SetFill(columnmap.Column(strings.TrimSpace(meaning)), value)
	})
	f.Func("answer", "answer to a question about the file as `QUESTION=ANSWER`, such as month-first=yes; may be repeated", keyValue(overrides.SetAnswer))
	f.Func("value", "meaning of a value as `WORD=MEANING`, such as 'Jarai=Gia Rai' or sex:1=Nam; may be repeated",
		keyValue(func(written, meant string) { overrides.SetValue("", written, meant) }))
	return file, overrides
}

func keyValue(set func(what, meaning string)) func(string) error {
	return func(s string) error {
		what, meaning, ok := strings.Cut(s, "=")
		if !ok || strings.TrimSpace(what) == "" {
			return errors.New("the value must have the form KEY=VALUE")
		}
		set(strings.TrimSpace(what), strings.TrimSpace(meaning))
		return nil
	}
}

// setMapping reads a column mapping from the named file, applies overrides, and adds the result to q.
func setMapping(q url.Values, name string, overrides columnmap.Mapping) error {
	if name != "" {
		b, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		m, err := columnmap.ParseMapping(b)
		if err != nil {
			return err
		}
		overrides = m.With(overrides)
	}
	b, err := json.Marshal(overrides)
	q.Set("map", string(b))
	return err
}

// importOutput formats the JSON lines of an import's response.
type importOutput struct {
	asJSON   bool
	out      io.Writer
	errOut   io.Writer
	progress *cliout.ProgressPrinter
	in       importapi.Language
	lines    cliout.LineSplitter
	last     importapi.ImportLine
}

func (s *importOutput) Write(b []byte) (int, error) {
	if s.asJSON {
		if _, err := s.out.Write(b); err != nil {
			return 0, err
		}
	}
	s.lines.Add(b, func(line []byte) {
		s.last = importapi.ImportLine{}
		if json.Unmarshal(line, &s.last) != nil || s.asJSON {
			return
		}
		if stage := s.last.Stage; stage != "" {
			s.progress.Show(importapi.StageLabel(stage), int64(s.last.Done), int64(s.last.Total))
		}
		importapi.ShowColumns(s.out, s.last.Columns, s.in)
		importapi.ShowQuestions(s.out, s.last.Questions, s.in)
		if s.last.Grid != "" {
			fmt.Fprintln(s.out, s.last.Grid)
		}
		importapi.ShowBlocks(s.out, s.last.Blocks, s.in)
		s.last.ShowPlan(s.out, s.in)
		importapi.ShowRejectedRows(s.out, s.last.Refusals, s.in)
	})
	return len(b), nil
}

func (s *importOutput) finish(err error) error {
	if err != nil {
		return err
	}
	if len(s.last.Problem) > 0 {
		return control.DecodeProblem(s.last.Problem)
	}
	if u := s.last.Undone; u != nil {
		return s.undone(u)
	}
	if o := s.last.Outcome; o != nil {
		if !s.asJSON {
			o.Show(s.out, s.in)
		}
		o.WarnOfNames(s.errOut, s.in)
		if o.Taken+o.Known == 0 && o.Undecided > 0 {
			return cliout.Refusedf("no line of the file can be taken without a decision")
		}
		if o.Taken+o.Known == 0 {
			return cliout.Refusedf("no line of the file can be taken")
		}
		return nil
	}
	return errors.New("the import ended without a result; import the same file again to resume")
}

func (s *importOutput) undone(u *importapi.UndoOutcome) error {
	if err := u.Err(); err != nil {
		return err
	}
	if !s.asJSON {
		fmt.Fprintf(s.out, "taken back: %d entries, %.1f s\nhint: 'tramxa station import undo %d' does it again\n", u.Entries, u.Seconds, u.Operation)
		u.Removed.Show(s.out)
	}
	return nil
}
