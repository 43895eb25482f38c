package editionpages

import (
	"context"
	"strconv"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/province/editions"
)

// A State is the data of the template "edition-state", which tells the page of a sum whether its period is signed.
type State struct {
	Latest   editions.Edition // zero if the period is not signed
	Shown    editions.Edition // zero if the page shows current figures
	Changes  Changes
	Links    []localui.Link // to the editions and the current figures that the page does not show
	SignHref string         // "" if the user cannot sign the period
	Related  []localui.Link // other periods that need a new edition

	PrintsSigned bool // the page shows current figures, but prints the edition
}

// Changes is the data of the template "edition-changes".
type Changes struct {
	Total []change
	Parts []partChange
}

// Due reports whether there are any.
func (c Changes) Due() bool { return len(c.Total)+len(c.Parts) > 0 }

type change struct{ Name, Was, Is string }

type partChange struct {
	Name, State string
	Changes     []change
}

// ReadState returns the State of the period m on a page that shows sum. It returns nil if no office signs such months.
// If related is set, it also compares the signed periods that overlap m.
func ReadState(ctx context.Context, w localui.Localizer, o editions.Office, m report.Months, sum *report.Report, maySign, related bool) (*State, error) {
	all, err := o.Of(m)
	if err != nil || m.TotalsForm() == "" {
		return nil, err
	}
	s := new(State)
	if maySign && o.Bar(m) == nil {
		s.SignHref = signHref(m)
	}
	if len(all) == 0 {
		return s, nil
	}
	status, err := o.Status(ctx, m)
	if err != nil {
		return nil, err
	}
	s.Latest, s.Changes = status.Latest(), changesOf(w, status.Difference)
	for _, e := range status.Editions {
		if shown := sum.Cover.Edition; shown != nil && shown.Number == e.Number {
			s.Shown = e
		} else {
			s.Links = append(s.Links, localui.Link{Href: Href(m, e.Number), Label: w.Text("edition.other", "n", e.Number, "date", w.Date(e.Date))})
		}
	}
	if s.Shown.Number != 0 && status.Due() {
		s.Links = append(s.Links, localui.Link{Href: SumPath + "?ky=" + m.String() + "&mau=" + sum.Form, Label: w.Text("edition.current")})
	}
	if related {
		s.Related, err = DueLinks(ctx, w, o, m, m)
	}
	return s, err
}

// A Signing is a link to a period's latest edition. It is zero if the period is not signed.
type Signing struct {
	localui.Link
	Number int
	Due    bool // the figures have changed since
}

// ReadSigning returns the Signing of the months m.
func ReadSigning(ctx context.Context, w localui.Localizer, o editions.Office, m report.Months) (Signing, error) {
	all, err := o.Of(m)
	if err != nil || len(all) == 0 {
		return Signing{}, err
	}
	status, err := o.Status(ctx, m)
	if err != nil {
		return Signing{}, err
	}
	s := Signing{Number: status.Latest().Number, Due: status.Due()}
	s.Href = Href(m, editions.Latest)
	s.Label = "✓ " + w.Text("edition.board", "n", s.Number, "date", w.Date(status.Latest().Date))
	if s.Due {
		s.Label = "⚠ " + w.Text("edition.due")
	}
	return s, nil
}

// DueLinks links to the signed periods that overlap the months m and need a new edition, except for shown.
func DueLinks(ctx context.Context, w localui.Localizer, o editions.Office, m, shown report.Months) (links []localui.Link, _ error) {
	for from := m.From; from <= m.To; from = report.YearOf(from).To + 1 {
		statuses, err := o.Statuses(ctx, report.Months{From: from, To: min(m.To, report.YearOf(from).To)})
		if err != nil {
			return nil, err
		}
		for _, s := range statuses {
			if s.Months != shown && s.Due() {
				links = append(links, localui.Link{Href: Href(s.Months, editions.Latest), Label: w.PeriodName(s.Months)})
			}
		}
	}
	return links, nil
}

func changesOf(w localui.Localizer, d editions.Difference) Changes {
	all := Changes{Total: changeLines(w, d.Total)}
	for _, p := range d.Parts {
		part := partChange{Name: p.Name, Changes: changeLines(w, p.Changes)}
		if p.IsComplete && !p.WasComplete {
			part.State = w.Text("edition.completed")
		} else if p.WasComplete && !p.IsComplete {
			part.State = w.Text("edition.uncompleted")
		}
		all.Parts = append(all.Parts, part)
	}
	return all
}

func changeLines(w localui.Localizer, changes []editions.Change) (lines []change) {
	cell := func(text string) string {
		n, err := strconv.Atoi(text)
		if err != nil {
			return "–"
		}
		return w.Num(n)
	}
	for _, c := range changes {
		name := i18n.Text{Vi: c.Vi, En: c.En}.In(w.Lang)
		if c.Code != "" {
			name = c.Code + " " + name
		}
		lines = append(lines, change{name, cell(c.Was), cell(c.Is)})
	}
	return lines
}
