package station

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/exchange/export"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/service/node/cliout"
)

// UnsureHeader is the HTTP response header with the number of persons who may belong on a list
// but lack the data to decide.
const UnsureHeader = "Tramxa-Unsure"

// handleList serves a list for another agency. It first records the access and its purpose in
// the access log, and buffers the list so that a failure sends nothing.
func (n *Node) handleList(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	list, day, err := parseListQuery(q)
	if err != nil {
		return err
	}
	var b bytes.Buffer
	doc := &listJSON{List: list.Name, Date: day, Rows: [][]string{}, out: &b}
	var table tablewriter.Writer = doc
	if format := q.Get("format"); format != "json" {
		if table, err = tablewriter.New(format, &b, list.Vi); err != nil {
			return cliout.Usagef("%v, json", err)
		}
	}
	if err := n.logAccess(r.Context(), 0, access.Export(list.Name, q.Get("purpose")), 0); err != nil {
		return err
	}
	var found agencylist.Selection
	err = n.View(r.Context(), func(v *register.View) error {
		found, err = list.Write(v, day, table)
		for _, u := range found.Unsure {
			doc.Unsure = append(doc.Unsure, unsureLine{personOf(v, u.Person), u.Missing.En})
		}
		return errors.Join(err, v.Err())
	})
	if err == nil {
		err = table.Close()
	}
	if err != nil {
		return err
	}
	w.Header().Set(PersonsHeader, strconv.Itoa(len(found.Persons)))
	w.Header().Set(UnsureHeader, strconv.Itoa(len(found.Unsure)))
	w.Header().Set("Content-Length", strconv.Itoa(b.Len()))
	_, _ = io.Copy(w, &b)
	return nil
}

// parseListQuery parses the list's name and date, and requires a valid purpose.
func parseListQuery(q url.Values) (list agencylist.List, day population.Date, err error) {
	list, ok := agencylist.Lookup(q.Get("name"))
	if !ok {
		var names []string
		for _, l := range agencylist.Lists() {
			names = append(names, l.Name)
		}
		return list, day, cliout.Usagef("unknown list; the lists are: %s", strings.Join(names, ", "))
	}
	if day, err = population.ParseDate(q.Get("date")); err != nil || !day.Exact() {
		return list, day, cliout.Usagef("--date is a day such as 2026-12-31")
	}
	if !slices.Contains(export.Purposes(), q.Get("purpose")) {
		return list, day, cliout.Usagef("--purpose says what the list is for, the access log keeps it: one of %s", strings.Join(export.Purposes(), ", "))
	}
	return list, day, nil
}

// listJSON is a list for another office as JSON.
type listJSON struct {
	List   string          `json:"list"`
	Date   population.Date `json:"date"`
	Heads  []string        `json:"heads"`
	Rows   [][]string      `json:"rows"`
	Unsure []unsureLine    `json:"unsure,omitempty"` // persons who may belong on the list but are not in Rows
	out    io.Writer
}

type unsureLine struct {
	personLine
	Missing string `json:"missing"` // the data needed to decide
}

func (l *listJSON) Row(cells ...string) error {
	if l.Heads == nil {
		l.Heads = cells
	} else {
		l.Rows = append(l.Rows, cells)
	}
	return nil
}

func (l *listJSON) Close() error { return cliout.WriteJSON(l.out, l) }
