package territorypages

import (
	"errors"
	"net/url"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/users"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// RenameQuestion is the data of the template "rename-question". It asks whether a name that was typed over
// a collaborator's is hers or a successor's.
type RenameQuestion struct {
	Old, New  string
	Answer    users.Answer
	Namesakes []localui.Link // other collaborators who have the new name; one of them may be the successor
}

// RenameAnswer returns the answer to the RenameQuestion in a posted form.
func RenameAnswer(form url.Values) users.Answer { return users.Answer(form.Get("la-ai")) }

// NewRenameQuestion returns the question about collaborator old for a posted form.
func NewRenameQuestion(w localui.Localizer, m *territory.Map, old territory.Collaborator, form url.Values) *RenameQuestion {
	q := &RenameQuestion{Old: old.Name, New: form.Get("name"), Answer: RenameAnswer(form)}
	for _, c := range m.Collaborators() {
		if c.Number != old.Number && population.SamePlainName(c.Name, q.New) {
			href := pagekit.CollaboratorsPath + "/" + strconv.Itoa(int(c.Number))
			q.Namesakes = append(q.Namesakes, localui.Link{Href: href, Label: pagekit.CollaboratorLabel(w, m, c)})
		}
	}
	return q
}

// EditRefusal returns the message for an error of an edit in package users. It returns "" for a [users.RenameError],
// which needs the RenameQuestion instead, and passes on the errors that it does not know.
func EditRefusal(w localui.Localizer, err error) (string, error) {
	if early, ok := errors.AsType[*users.EarlyHandoverError](err); ok {
		return w.Text("rename.early", "date", w.Date(early.Since)), nil
	}
	if errors.Is(err, users.ErrIncompleteHandover) {
		return w.Text("rename.incomplete"), nil
	}
	if _, ok := errors.AsType[*users.RenameError](err); ok {
		return "", nil
	}
	return "", err
}
