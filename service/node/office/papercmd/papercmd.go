// Package papercmd declares and serves the commands 'hub paper' and 'nation paper'.
package papercmd

import (
	"errors"
	"io"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/staff"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// A Server is the first argument of the commands' actions.
type Server struct {
	Office  paperentry.Office
	Console staff.Actor // the actor of every command
}

// A level holds the words in which the commands of a hub and of the nation differ.
type level struct {
	server  string // takes the reports
	sender  string
	system  string // sends a sender's figures without paper
	example string // a sender's code

	dash func(io.Writer) string // returns --dash of the import that is being shown
}

var (
	hubLevel    = level{"hub", "commune", "station", "23764", func(w io.Writer) string { return op.Request[communeImport](w).Dash }}
	nationLevel = level{"nation", "province", "hub", "38", func(w io.Writer) string { return op.Request[provinceImport](w).Dash }}
)

// HubCommand is 'hub paper'.
var HubCommand = hubLevel.command(op.Op{Route: "POST /v1/paper/import", Action: op.Do(Server.importCommunes, hubLevel.showResults)},
	"Enter the forms 01-DSX, 02-DSX and 03-DSX of communes without a station.\nThe province's sums use them where a station's closed book and carried totals have no value.\n"+
		"For a former commune that a book lacks, write COMMUNE as CODE/NAME.\n"+
		"For the province's own total of a past year, which comparisons use, write COMMUNE as total.", bookCommands...)

// NationCommand is 'nation paper'.
var NationCommand = nationLevel.command(op.Op{Route: "POST /v1/paper/import", Action: op.Do(Server.importProvinces, nationLevel.showResults)},
	"Enter the totals of provinces without a hub, in the rows of the forms 01-DSX, 02-DSX and 03-DSX.\n"+
		"The nation's sums use them unless a hub's sum is complete. A sum of editions prefers the province's edition.\n"+
		"For the country's own total of a past year, which comparisons use, write PROVINCE as total.")

// command returns the level's command. importFiles has the route and the action of its import, whose flags differ by level.
func (l level) command(importFiles op.Op, long string, more ...op.Op) op.Op {
	arg := strings.ToUpper(l.sender)
	dir := " --dir " + l.server
	march := " --period 2026-03" + dir
	return op.Op{
		Use: "paper", Short: "Enter the reports of " + l.sender + "s on paper", Example: "--period 2026-03" + dir, Long: long,
		Sub: append([]op.Op{{
			Use: "list", Short: "List the " + l.sender + "s and their paper reports", Example: "--period 2026-03" + dir,
			Route: "GET /v1/paper", Action: op.Do(Server.listPaper, l.showList),
		}, {
			Use: "show " + arg, Short: "Show a paper report next to the " + l.system + "'s", Example: l.example + " --period 2026-Q1" + dir,
			Route: "GET /v1/paper/report", Action: op.Do(Server.comparePaper, op.Table(l.showForm)),
		}, {
			Use: "enter " + arg + " ROW=VALUE...", Short: "Enter or correct a report", Example: l.example + " 1=12 1.1=7 1.2=5" + march,
			Long:  "Enter or correct a report. ROW is a row's number on the form.\nAn empty VALUE means unknown. Other rows keep their saved values.",
			Route: "POST /v1/paper/enter", JSONWarns: true, Action: op.Do(Server.enterPaper, l.showResults),
		}, {
			Use: "import FILE...", Short: "Import reports from spreadsheets",
			Example: "thang-3 --preview" + dir + "\nbao-cao.xlsx --" + l.sender + " " + l.example + march,
			Long: "Import reports from spreadsheets, ZIP files, or all files in a folder.\nEach file's title and name give its " + l.sender + " and period.\n" +
				"--period is for files that name none; with --" + l.sender + ", it overrides the file.\n" +
				"Reports without faults or questions are saved; the command fails if others remain.",
			Route: importFiles.Route, JSONWarns: true, Action: importFiles.Action,
		}, {
			Use: "withdraw " + arg, Short: "Take a report out of all sums", Example: l.example + march,
			Route: "POST /v1/paper/withdraw", Action: l.withdraw(true),
		}, {
			Use: "restore " + arg, Short: "Put a withdrawn report back", Example: l.example + march,
			Route: "POST /v1/paper/restore", Action: l.withdraw(false),
		}, {
			Use: "subtract " + arg, Short: "Subtract changed months from a running total", Example: l.example + march,
			Long:  "Derive a report from its running totals again, after an earlier month has changed.\n'" + l.server + " paper list' names the reports that need this.",
			Route: "POST /v1/paper/subtract", Action: op.Do(Server.subtractPaper, l.showChanged),
		}}, more...),
	}
}

// Explain converts an error that the user can correct to a usage error.
func Explain(err error) error {
	if e, ok := errors.AsType[*i18n.Error](err); ok {
		return cliout.Usagef("%s", e.En)
	}
	return err
}
