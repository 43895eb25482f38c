package localui

import "fmt"

// A Confirm is the data of the template "confirm", which ends the form of an action that cannot be undone.
type Confirm struct {
	Consequence string
	Verb        string
	Back        string
	Name, Value string // of the button
	FocusBack   bool
}

// newConfirm is the template function "confirm". button is empty, or the button's name and value.
func newConfirm(consequence, verb, back string, button ...any) (Confirm, error) {
	c := Confirm{Consequence: consequence, Verb: verb, Back: back}
	switch len(button) {
	case 0:
	case 2:
		c.Name, c.Value = fmt.Sprint(button[0]), fmt.Sprint(button[1])
	default:
		return c, fmt.Errorf("confirm: got %d arguments for the button, want its name and value", len(button))
	}
	return c, nil
}

// Focused returns c with the focus on the way back, so that Enter changes nothing.
func (c Confirm) Focused() Confirm {
	c.FocusBack = true
	return c
}
