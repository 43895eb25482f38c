package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"tramxa/appliance/reporting/circular"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

func stationVerb() verb {
	return verb{name: "station", sub: []verb{
		{name: "init", args: "--dir D --station N --unit CODE [--hub HOST:PORT,… --hub-pin PIN] [--json]", about: "make a new station and its registration file", run: runStationInit},
		{name: "join", args: "CODE|- [--hub HOST:PORT] --dir D [--json]", about: "make a station by the province's invitation, or make the one in D known by it", run: runStationJoin},
		{name: "return", args: "--station N --hub HOST:PORT --dir D [--set-aside] [--json] < CODE", about: "bring a lost station back from the province by its recovery sheet", run: runStationReturn},
		{name: "run", args: "--dir D", about: "serve the pages and exchange with the hub until stopped", run: runStationRun},
		{name: "status", args: "--dir D [--json]", about: "say what is saved, what waits and what the province has", run: runStationStatus},
		{name: "record", args: "--dir D [--as LOGIN] < COMMANDS", about: "write commands given as JSON lines; an answer a line", run: runStationRecord},
		{name: "import", args: "BOOK.csv|undo OPERATION --dir D [--preview] [--map FILE] [--json]", about: "take in a commune's existing book; take an import back", run: runStationImport},
		{name: "certificates", args: "FILE.xml|FILE.zip… --dir D [--confirm ready|--confirm ID,… --reason WHY] [--as LOGIN] [--json]",
			about: "hold electronic birth and death certificates against the book; write those confirmed", run: runStationCertificates},
		{name: "report", args: "--period 2026-03|2026-Q1|2026 --dir D [--form 02-DSX] [--area ID|--hamlet NAME] [--json|--csv|--format xlsx|pdf]", about: "a form of the commune and the balance", run: runStationReport},
		{name: "export", args: "--out FILE.xlsx|FILE.csv --dir D [--json]", about: "write the book as a table that the import reads", run: runStationExport},
		{name: "list", args: "NAME --date 2026-12-31 --purpose WHAT --dir D [--format csv|xlsx|json] > FILE", about: "who another office asks for, with the columns of its form", run: runStationList},
		{name: "print", args: "a0 --out FILE.pdf|check CODE --dir D [--hamlet NAME|--area N|--household 3-100] [--changed-since 2026-03-31|--blank N] [--json]",
			about: "the sheets of the A0 book as a PDF; whether a printed sheet is of this book", run: runStationPrint},
		{name: "adopt", args: "FILE" + circular.Extension + " --dir D [--preview]", about: "put forms and code lists in force that the province signed", run: runStationAdopt},
		{name: "doubles", args: "--dir D [--less-sure] [--json]", about: "who may stand in the book twice, with likeness and reasons", run: runStationDoubles},
		{name: "user", args: "list|add LOGIN|reset LOGIN --dir D [--name N --role R] [--json]", about: "who may use the station; passwords are read from the standard input", run: runStationUser},
		{name: "phone", args: "list|invite LOGIN|close ID|take FILE --dir D [--health] [--as LOGIN] [--json]", about: "the collaborators' phones: invite, close a lost one, take a slip that came as a file", run: runStationPhone},
		{name: "clock", args: clockArgs, about: "show the station's time and whether it is trusted; confirm or correct it", run: runStationClock},
		{name: "sync", args: "--dir D [--json]", about: "exchange with the hub now, wait, and say what moved", run: runStationSync},
	}}
}

func runStationInit(_ context.Context, args []string, io cliout.Stdio) error {
	f := newFlags("station init", io)
	dir := dirFlag(f, "station")
	key := f.String("key", "", "file for the station's keys, outside the directory; empty: beside it")
	number := f.Uint("station", 0, "station number granted by the hub (not the unit code)")
	mint := f.Uint("mint", 0, "mint number granted by the hub; 0: the station number")
	unit := f.String("unit", "", "code of the commune, five digits")
	name := f.String("name", "", "what the pages call this place")
	listen := f.String("listen", config.DefaultPage, "address of the pages on this machine")
	hubAddr := f.String("hub", "", "host:port of the servers of the province's hub, with commas between; one is enough to begin")
	pin := f.String("hub-pin", "", "public key of the hub, as 'tramxa hub init' prints it")
	asJSON := f.Bool("json", false, "answer as JSON")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	if *number == 0 || *number > 1<<31 {
		return cliout.Usagef("--station is the number the hub granted, from 1")
	}
	if code, err := strconv.ParseUint(*unit, 10, 32); err != nil || code == 0 || len(*unit) != 5 {
		return cliout.Usagef("--unit is the code of the commune, five digits")
	}
	c := config.Station{Key: *key, Listen: *listen, Name: *name, HubPin: *pin}
	if *hubAddr != "" {
		c.Hub = strings.Split(*hubAddr, ",")
	}
	if _, err := config.InitStation(*dir, c, uint32(*number), uint32(*mint), *unit); err != nil {
		return err
	}
	if *asJSON {
		return cliout.WriteJSON(io.Out, map[string]any{"station": *number, "dir": *dir, "registration": filepath.Join(*dir, config.RegistrationFile)})
	}
	_, err := fmt.Fprintf(io.Out, "station %d is ready in %s\nhint: give %s to the province, then 'tramxa station run --dir %s'\n",
		*number, *dir, filepath.Join(*dir, config.RegistrationFile), *dir)
	return err
}
