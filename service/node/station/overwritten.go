package station

import (
	"context"
	"errors"
	"net/http"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/exchange/overwritten"
	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/service/node/cliout"
)

// OverwrittenRecord is a person record in which an import replaced one person with another.
type OverwrittenRecord struct {
	ID     population.ID       `json:"id"`
	File   string              `json:"file"`
	Date   population.Date     `json:"date"`
	Old    OverwrittenPerson   `json:"old"`
	Others []OverwrittenPerson `json:"new"`
	Since  []uint64            `json:"entries_since,omitempty"` // they stay with the old person
}

// OverwrittenPerson is one of the persons whom a record has described.
type OverwrittenPerson struct {
	Name   string          `json:"name"`
	Born   population.Date `json:"born"`
	Number string          `json:"number,omitempty"`
}

func (n *Node) repairer(r *http.Request) (overwritten.Repairer, error) {
	actor, err := n.actor(r.Context(), r.URL.Query().Get("as"))
	return overwritten.Repairer{View: n.View, Registrar: n.Registrar(), User: actor, LogList: func(ctx context.Context) error {
		return n.LogAccess(ctx, actor, appliance.AccessEvent{What: access.KindList})
	}}, err
}

func (n *Node) handleOverwritten(r *http.Request) ([]OverwrittenRecord, error) {
	repairer, err := n.repairer(r)
	if err != nil {
		return nil, err
	}
	cases, err := repairer.List(r.Context())
	list := []OverwrittenRecord{}
	for _, c := range cases {
		line := OverwrittenRecord{c.Person, c.File, c.Date, OverwrittenPerson{c.Old.Name, c.Old.Born, c.Old.Number}, []OverwrittenPerson{}, c.Since}
		for _, m := range c.Others {
			line.Others = append(line.Others, OverwrittenPerson{m.Name, m.Born, m.Number})
		}
		list = append(list, line)
	}
	return list, err
}

func (n *Node) handleOverwrittenAnswer(r *http.Request) (a registrar.Result, err error) {
	repairer, err := n.repairer(r)
	if err != nil {
		return a, err
	}
	q := r.URL.Query()
	answer, text := repairer.Separate, q.Get("separate")
	if text == "" {
		answer, text = repairer.Dismiss, q.Get("same")
	}
	id, err := population.ParseID(text)
	if err != nil {
		return a, cliout.Usagef("%q is not a person's id; 'tramxa station overwritten' lists them", text)
	}
	switch a, err = answer(r.Context(), id); {
	case errors.Is(err, overwritten.ErrNoCase):
		err = cliout.Refusedf("%s is not on the list of overwritten records", id)
	case err == nil && a.Status != registrar.StatusRecorded:
		err = cliout.Refusedf("%s", pagekit.FindingsText(a.Findings, "en"))
	}
	return a, err
}
