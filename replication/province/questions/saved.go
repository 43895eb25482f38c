// Package questions stores the province's saved questions, sends them to the stations, and publishes their
// tables to other agencies. Every change is committed together with its audit log entry.
package questions

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	"tramxa/appliance/reporting/savedquery"
	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/province/staff"
)

// saved holds one document per question, under keyOf its name.
const saved docstore.Collection[savedquery.Saved] = "saved-question"

// sent holds the questions that the stations receive, as one document.
var sent = downlink.Questions.Collection

func keyOf(name string) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(savedquery.Key(name))))
}

// List returns the saved questions, sorted by name.
func List(h docstore.Hub) (list savedquery.List, err error) {
	err = h.View(func(v *fsm.View) error {
		list, err = listIn(v)
		return err
	})
	return list, err
}

func listIn(v *fsm.View) (list savedquery.List, err error) {
	docs, err := saved.List(v, docstore.Range{})
	for _, d := range docs {
		list = append(list, d.Value)
	}
	list.Sort()
	return list, err
}

// Find returns the saved question with the given name; see savedquery.List.Find.
func Find(h docstore.Hub, name string) (savedquery.Saved, error) {
	list, err := List(h)
	if err != nil {
		return savedquery.Saved{}, err
	}
	return list.Find(name)
}

// Sent returns the questions that the stations receive.
func Sent(h docstore.Hub) (savedquery.List, error) {
	d, err := sent.Read(h, hub.StationDocumentKey)
	return d.Value, err
}

// audited returns the edit that logs an action of the user named in by.
func audited(by staff.Entry, what, about string) docstore.Edit {
	by.What, by.About = what, about
	return by.Edit()
}

// Save adds a question. The entry by gives the user and the time for the audit log.
func Save(ctx context.Context, h docstore.Hub, by staff.Entry, q savedquery.Saved) error {
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		list, err := listIn(v)
		if err != nil {
			return nil, err
		}
		if _, err := list.Add(q); err != nil || list.Has(q.Name) {
			return nil, err
		}
		return []docstore.Edit{saved.Put(docstore.Doc[savedquery.Saved]{Key: keyOf(q.Name), Value: q}), audited(by, "question.save", q.Name)}, nil
	})
}

// Rename renames a question, also at the stations if it was sent. A published table keeps its title.
func Rename(ctx context.Context, h docstore.Hub, by staff.Entry, name, newName string) error {
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		list, err1 := listIn(v)
		old, err2 := saved.Get(v, keyOf(name))
		stations, err3 := sent.Get(v, hub.StationDocumentKey)
		if err := errors.Join(err1, err2, err3); err != nil {
			return nil, err
		}
		list, err := list.Rename(name, newName)
		if err != nil {
			return nil, err
		}
		q, err := list.Find(newName)
		if err != nil {
			return nil, savedquery.ErrName
		}
		renamed := docstore.Doc[savedquery.Saved]{Key: keyOf(q.Name), Value: q}
		edits := []docstore.Edit{audited(by, "question.rename", old.Value.Name+" → "+q.Name)}
		if renamed.Key == old.Key {
			renamed.Version = old.Version
		} else {
			edits = append(edits, saved.Remove(old))
		}
		if stations.Value.Has(name) {
			if stations.Value, err = stations.Value.Rename(name, newName); err != nil {
				return nil, err
			}
			edits = append(edits, sent.Put(stations))
			err = checkSize(stations.Value)
		}
		return append(edits, saved.Put(renamed)), err
	})
}

// Delete deletes a question, also at the stations if it was sent. An unknown name is not an error.
func Delete(ctx context.Context, h docstore.Hub, by staff.Entry, name string) error {
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err1 := saved.Get(v, keyOf(name))
		edits, err2 := recall(v, name)
		if err := errors.Join(err1, err2); err != nil || !d.Found() {
			return nil, err
		}
		return append(edits, saved.Remove(d), audited(by, "question.delete", d.Value.Name)), nil
	})
}

// Send adds q to the questions that every station receives at its next contact, by link or courier.
func Send(ctx context.Context, h docstore.Hub, by staff.Entry, q savedquery.Saved) error {
	q.By = ""
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := sent.Get(v, hub.StationDocumentKey)
		if err != nil {
			return nil, err
		}
		if d.Value, err = d.Value.Remove(q.Name).Add(q); err != nil {
			return nil, err
		}
		return []docstore.Edit{sent.Put(d), audited(by, "question.send", q.Name)}, checkSize(d.Value)
	})
}

func checkSize(list savedquery.List) error {
	b, err := json.Marshal(list)
	if err == nil && len(b) > link.MaxDocument {
		return savedquery.ErrTooMany
	}
	return err
}

// Recall removes a question from those that the stations receive. An unknown name is not an error.
func Recall(ctx context.Context, h docstore.Hub, by staff.Entry, name string) error {
	return docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		edits, err := recall(v, name)
		if edits == nil {
			return nil, err
		}
		return append(edits, audited(by, "question.recall", name)), nil
	})
}

// recall keeps the document when it becomes empty, so that the welcome still announces its version.
func recall(v *fsm.View, name string) ([]docstore.Edit, error) {
	d, err := sent.Get(v, hub.StationDocumentKey)
	if err != nil || !d.Value.Has(name) {
		return nil, err
	}
	d.Value = d.Value.Remove(name)
	return []docstore.Edit{sent.Put(d)}, nil
}
