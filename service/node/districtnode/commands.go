package districtnode

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
	"tramxa/localui/districtpages"
	"tramxa/replication/district"
	"tramxa/replication/province/staff"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// Commands of 'tramxa district'.
var (
	StatusCommand = op.Op{Use: "status", Short: "Show the connection to the province, and what waits for each station", Example: "--dir district", Route: "GET /v1/district/status",
		Action: op.Do(func(n *Node, _ context.Context, _ struct{}) (districtpages.Status, error) { return n.Status(), nil }, ShowStatus)}
	SyncCommand = op.Op{Use: "sync", Short: "Forward the waiting files to the province now", Example: "--dir district",
		Route: "POST /v1/district/sync", Action: op.Do((*Node).sync, ShowStatus)}
	ImportCommand = op.Op{Use: "import FILE", Short: "Import the province's response to a bundle", Example: "/media/usb/tra-loi.tramxa-goi --dir district",
		Route: "POST /v1/district/import", Action: op.Do((*Node).importBundle, showImported)}
	RefusedCommand = op.Op{Use: "refused", Short: "Save or delete the files that the province has refused", NoDefault: true, Sub: []op.Op{
		{Use: "save FOLDER", Short: "Write them to a folder, for 'tramxa courier import' on the station's new PC", Example: "/media/usb --dir district",
			Route: "GET /v1/district/refused", Action: op.Do((*Node).exportRefused, nil)},
		{Use: "discard STATION", Short: "Delete those of one station", Example: "7 --dir district",
			Route: "POST /v1/district/discard", Action: op.Do((*Node).discard, showDiscarded)},
	}}
)

func (n *Node) sync(ctx context.Context, _ struct{}) (districtpages.Status, error) {
	err := n.relay().Sync(ctx, staff.AtConsole)
	if errors.Is(err, district.ErrNoDistrict) {
		err = &cliout.ExitError{Code: cliout.ExitRefused, Err: err}
	} else if err != nil {
		err = cliout.UnreachableError(err, "nothing is lost; the server retries by itself, and 'tramxa district export' takes the files by USB drive")
	}
	return n.Status(), err
}

// ImportResult is the output of 'district import'.
type ImportResult struct {
	Confirmed int `json:"confirmed"` // waiting files that the bundle confirmed
	Files     int `json:"files"`     // files that still wait
}

func (n *Node) importBundle(ctx context.Context, q struct {
	File op.File `arg:""`
}) (ImportResult, error) {
	confirmed, err := n.relay().ImportBundle(ctx, staff.AtConsole, q.File)
	if errors.As(err, new(*i18n.Error)) {
		err = &cliout.ExitError{Code: cliout.ExitRefused, Err: err}
	}
	return ImportResult{confirmed, n.Server.Status().Files}, err
}

func showImported(w io.Writer, r ImportResult) error {
	if r.Confirmed == 0 {
		_, err := fmt.Fprintf(w, "nothing new: the bundle confirms no waiting file; %d wait\n", r.Files)
		return err
	}
	_, err := fmt.Fprintf(w, "the province confirmed %d files; %d wait\n", r.Confirmed, r.Files)
	return err
}

func (n *Node) discard(ctx context.Context, q struct {
	Station journal.Station `name:"station" arg:""`
}) (map[string]int, error) {
	files, err := n.relay().DiscardRefused(ctx, staff.AtConsole, q.Station)
	return map[string]int{"discarded": files}, err
}

func showDiscarded(w io.Writer, r map[string]int) error {
	_, err := fmt.Fprintf(w, "deleted %d files\n", r["discarded"])
	return err
}

// RefusedFile is a courier file that the province has refused.
type RefusedFile struct {
	Name    string `json:"name"`
	Content []byte `json:"content"`
}

func (n *Node) exportRefused(ctx context.Context, _ saveRequest) ([]RefusedFile, error) {
	list := []RefusedFile{}
	err := n.relay().ExportRefused(ctx, staff.AtConsole, func(name string, content []byte) error {
		list = append(list, RefusedFile{name, bytes.Clone(content)})
		return nil
	})
	return list, err
}

type saveRequest struct {
	Folder string `arg:"" saves:""`
}

func (q *saveRequest) Prepare(op.Client) error {
	q.Folder = filepath.Clean(q.Folder) // "." for an empty argument, which would not be saved
	return nil
}

func (q *saveRequest) Save(c op.Client, send func() ([]byte, error)) error {
	var files []RefusedFile
	response, err := send()
	if err := cmp.Or(err, json.Unmarshal(response, &files)); err != nil {
		return err
	}
	// The folder is not created, because it may be where a drive should be mounted.
	if _, err := os.Stat(q.Folder); len(files) > 0 && errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the folder %s does not exist; connect the drive, or create the folder", q.Folder)
	}
	names, lines := []string{}, ""
	for _, file := range files {
		name := filepath.Join(q.Folder, filepath.Base(file.Name))
		if err := vfs.WriteOutputFile(name, file.Content, 0o600); err != nil {
			return err
		}
		names, lines = append(names, name), lines+name+"\n"
	}
	return c.Print(map[string][]string{"files": names}, "%ssaved %d files; import them in this order\n", lines, len(names))
}

func showTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.In(clock.Country).Format("2006-01-02 15:04")
}

// ShowStatus prints the output of 'district status'.
func ShowStatus(w io.Writer, s districtpages.Status) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintf(t, "district %d: %s\nstations connect to: %s\nlast exchange with the province: %s\n", s.District, s.Name, s.Address, showTime(s.LastSync))
	if !s.CutOff.IsZero() {
		fmt.Fprintf(t, "cut off since: %s\n", showTime(s.CutOff))
	}
	if s.Error.En != "" {
		fmt.Fprintf(t, "problem: %s\n", s.Error.En)
	}
	for _, p := range s.Problems {
		fmt.Fprintf(t, "problem: %s\n", p.Text.En)
	}
	if err := cliout.WriteChecks(t, slices.DeleteFunc(slices.Clone(s.Checks), func(c check.Check) bool { return problemCode(c) != "" })); err != nil {
		return err
	}
	fmt.Fprintf(t, "waiting: %d records in %d files, %d bytes\nfree disk: %d MB\n", s.Waiting, s.Files, s.Bytes, s.FreeMB)
	if len(s.Stations) == 0 {
		fmt.Fprintln(t, "hint: there is no station yet; the province assigns them with 'tramxa hub districts assign'")
		return t.Flush()
	}
	fmt.Fprintln(t, "station\tcommune\tlast contact\twaiting\tsince\tthe province has\tfigures up to")
	for _, m := range s.Stations {
		month := "none"
		if m.Summary != 0 {
			month = m.Summary.String()
		}
		fmt.Fprintf(t, "%d\t%s\t%s\t%d\t%s\t%d\t%s\n", m.Station, m.Commune, showTime(m.Contact), m.Waiting, showTime(m.Oldest), m.Confirmed.Seq, month)
	}
	for _, m := range s.Stations {
		if m.Refused != "" {
			fmt.Fprintf(t, "refused, station %d: %s\n", m.Station, m.Refused.Err().En)
		}
	}
	for _, m := range slices.SortedFunc(slices.Values(s.Stations), func(a, b districtpages.Station) int { return a.Rank - b.Rank }) {
		if len(m.Findings) > 0 {
			fmt.Fprintf(t, "station %d: %s: %s\n", m.Station, m.Assessment.Problems(), m.Findings[0].Advice)
			for _, f := range m.Findings[1:] {
				fmt.Fprintf(t, "  %s: %s\n", f.Problem, f.Advice)
			}
		}
	}
	return t.Flush()
}
