package localui

import (
	"fmt"
	"strings"
)

// A fileInput is the data of the template "file".
type fileInput struct {
	Name, ID string
	Label    string
	Help     string
	Accept   string
	Limit    int64 // bytes of one file
	Refusal  string

	Multiple, Folder, Optional, Focus, Send bool
}

// fileInput is the template function "upload". It describes the input for a path in uploads. The options are:
//
//	send      the input is the form's only field: it has the button, and a chosen file is sent at once
//	optional  the form may be sent without a file
//	focus     the input has the focus
//	folder    the user chooses a folder
//	name=N    the field's name, instead of "tep"
//	id=I      the element's id, instead of its name
func (w Localizer) fileInput(path, label string, options ...string) (*fileInput, error) {
	u, ok := uploads[path]
	if !ok {
		return nil, fmt.Errorf("upload: %s takes no file", path)
	}
	in := &fileInput{Name: "tep", Label: label, Accept: u.accept, Limit: u.file, Multiple: u.several, Refusal: w.uploadRefusal(path)}
	in.Help = w.Text("file.limit_any", "size", w.Size(u.file))
	if u.accept != "" {
		in.Help = w.Text("file.limit", "kinds", strings.ReplaceAll(u.accept, ",", ", "), "size", w.Size(u.file))
	}
	for _, option := range options {
		switch key, value, _ := strings.Cut(option, "="); key {
		case "send":
			in.Send = true
		case "optional":
			in.Optional = true
		case "focus":
			in.Focus = true
		case "folder":
			in.Folder = true
		case "name":
			in.Name = value
		case "id":
			in.ID = value
		case "": // an option that a template leaves out
		default:
			return nil, fmt.Errorf("upload: unknown option %q", option)
		}
	}
	if in.ID == "" {
		in.ID = in.Name
	}
	return in, nil
}

// A Preview is the data of the template "preview": what a file would change, before the user confirms it.
// The page's template "preview-rows" displays Rows, and "preview-actions" may add buttons.
type Preview struct {
	Accepted string // a sentence that says what is accepted
	Rows     any
	Refused  []Refusal
	Omitted  int    // refusals beyond those in Refused
	Advice   string // what to do about the refusals

	Verb         string // of the button that confirms; "" if there is nothing to confirm
	Name, Value  string // of that button
	Quiet, Focus bool   // that button is not the page's next step; it has the focus
	Back         string
}

// A Refusal is a file, or a row of one, that is not accepted.
type Refusal struct {
	Where, What, Why string
	Href             string // of What
	Detail           string // the refused value
}

// RefusedCount returns the number of all refusals.
func (p Preview) RefusedCount() int { return len(p.Refused) + p.Omitted }
