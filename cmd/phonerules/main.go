//go:build js && wasm

// Command phonerules is what the app on a collaborator's phone runs to read and judge her
// slip as the station does (package onphone). Command mkrules builds it. The app finds one
// function, tramxaRules:
//
//	tramxaRules("load", entries, forms)   Uint8Array, Uint8Array → ""
//	tramxaRules("judge", slip)            JSON → JSON
//	tramxaRules("examine", entry)         JSON → JSON
//
// An Error is answered where something goes wrong.
package main

import (
	"errors"
	"syscall/js"

	"tramxa/appliance/fieldwork/phonecheck"
)

func main() {
	var phone *phonecheck.Phone
	answer := func(what string, args []js.Value) (out []byte, err error) {
		switch {
		case what == "load" && len(args) == 2:
			phone, err = phonecheck.Open(bytesOf(args[0]), bytesOf(args[1]))
			return nil, err
		case phone == nil:
			return nil, errors.New("no book is loaded")
		case what == "judge" && len(args) == 1:
			return phone.Judge([]byte(args[0].String()))
		case what == "examine" && len(args) == 1:
			return phone.Examine([]byte(args[0].String()))
		}
		return nil, errors.New("not understood: " + what)
	}
	js.Global().Set("tramxaRules", js.FuncOf(func(_ js.Value, args []js.Value) any {
		out, err := answer(args[0].String(), args[1:])
		if err != nil {
			return js.Global().Get("Error").New(err.Error())
		}
		return string(out)
	}))
	select {}
}

func bytesOf(v js.Value) []byte {
	b := make([]byte, v.Get("length").Int())
	js.CopyBytesToGo(b, v)
	return b
}
