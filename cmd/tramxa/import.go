package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/tablereader"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/station"
)

func runStationImport(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("station import", std)
	dir := dirFlag(f, "station")
	as := f.String("as", "", "login of the user who imports")
	mapping := f.String("map", "", "file that says what the columns hold, as JSON or TOML: header = column")
	preview := f.Bool("preview", false, "say what would happen and write nothing")
	known := f.Bool("known-areas", false, "refuse lines of areas that are not in the book")
	date := f.String("date", "", "the day that the file describes, such as 2026-01-01; empty: this month for an empty book, else the first open month")
	lang := f.String("lang", "vi", "vi or en, of the reasons")
	asJSON := f.Bool("json", false, "answer as JSON lines, progress among them")
	var said columnmap.Mapping
	f.Func("column", `what a column holds, such as "HoTenKS=name"; may be repeated`, func(s string) error {
		i := strings.LastIndexByte(s, '=')
		return said.SetColumn(s[:max(i, 0)], columnmap.Column(s[i+1:]))
	})
	f.Func("answer", "answer to a question about the file, such as month-first=yes; may be repeated", pair(said.SetAnswer))
	f.Func("value", `what a value of the file means, such as "Jarai=Gia Rai" or "sex:1=Nam"; may be repeated`,
		pair(func(written, meant string) { said.SetValue("", written, meant) }))
	f.Func("hamlet", "the hamlet of a list that does not name it", func(s string) error { said.SetAnswer("hamlet", s); return nil })
	f.Func("area", "the number of the area (địa bàn) of a list that does not name it", func(s string) error { said.SetAnswer("area", s); return nil })
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	show := &importShow{asJSON: *asJSON, out: std.Out, progress: &cliout.ProgressPrinter{W: std.Err}}
	if f.given("lang") {
		show.in = station.Tongue(*lang)
	}
	if len(words) == 2 && words[0] == "undo" {
		q := url.Values{"as": {*as}, "op": {words[1]}, "lang": {*lang}}
		return stationVerbControl(ctx, *dir, std, func(c *control.Client) error {
			return show.finish(c.Call(ctx, http.MethodPost, "/v1/undo", q, nil, show))
		})
	}
	if len(words) != 1 {
		return cliout.Usagef("station import takes an Excel or CSV file, or: undo OPERATION")
	}
	q := url.Values{"as": {*as}, "source": {filepath.Base(words[0])}, "date": {*date}, "lang": {*lang},
		"preview": {strconv.FormatBool(*preview)}, "known": {strconv.FormatBool(*known)}}
	if err := sayMapping(q, *mapping, said); err != nil {
		return err
	}
	file, err := os.Open(words[0])
	if err != nil {
		return err
	}
	defer file.Close()
	if tooLarge, ok := errors.AsType[*tablereader.Error](tablereader.CheckSize(file)); ok {
		return errors.New(tooLarge.Text(*lang))
	}
	return stationVerbControl(ctx, *dir, std, func(c *control.Client) error {
		return show.finish(c.Call(ctx, http.MethodPost, "/v1/import", q, file, show))
	})
}

// pair reads "what=meaning".
func pair(set func(what, meaning string)) func(string) error {
	return func(s string) error {
		what, meaning, ok := strings.Cut(s, "=")
		if !ok || strings.TrimSpace(what) == "" {
			return errors.New("it is written as WHAT=MEANING")
		}
		set(strings.TrimSpace(what), strings.TrimSpace(meaning))
		return nil
	}
}

// sayMapping puts a mapping file, and what the flags say over it, into a query.
func sayMapping(q url.Values, name string, said columnmap.Mapping) error {
	if name != "" {
		b, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		m, err := columnmap.ParseMapping(b)
		if err != nil {
			return err
		}
		said = m.With(said)
	}
	b, err := json.Marshal(said)
	q.Set("map", string(b))
	return err
}

// importShow turns the answer's lines into what the user sees.
type importShow struct {
	asJSON   bool
	out      io.Writer
	progress *cliout.ProgressPrinter
	in       station.Tongue
	lines    cliout.LineSplitter
	last     station.ImportLine
}

func (s *importShow) Write(b []byte) (int, error) {
	if s.asJSON {
		if _, err := s.out.Write(b); err != nil {
			return 0, err
		}
	}
	s.lines.Add(b, func(line []byte) {
		s.last = station.ImportLine{}
		if json.Unmarshal(line, &s.last) != nil || s.asJSON {
			return
		}
		if s.last.Stage != "" {
			s.progress.Show(s.last.Stage, int64(s.last.Done), int64(s.last.Total))
		}
		station.ShowColumns(s.out, s.last.Columns, s.in)
		station.ShowQuestions(s.out, s.last.Questions, s.in)
		station.ShowRefusals(s.out, s.last.Refusals, s.in)
	})
	return len(b), nil
}

// finish tells the outcome, or why there is none.
func (s *importShow) finish(err error) error {
	if err != nil {
		return err
	}
	if len(s.last.Problem) > 0 {
		return control.ProblemIn(s.last.Problem)
	}
	if u := s.last.Undone; u != nil {
		return s.undone(u)
	}
	if o := s.last.Outcome; o != nil {
		if !s.asJSON {
			o.Show(s.out, s.in)
		}
		if o.Taken+o.Known == 0 {
			return cliout.Refusedf("no line of the file can be taken")
		}
		return nil
	}
	return errors.New("the station broke off without an outcome; the same file imported again goes on where it was")
}
