//go:build js && wasm

// Command phonerules is the WebAssembly module with which the phone app parses and validates a
// slip by the station's rules (package phonecheck). Command mkrules builds it. It exports one
// JavaScript function:
//
//	tramxaRules("load", entries, forms)   Uint8Array, Uint8Array → ""
//	tramxaRules("judge", slip)            JSON → JSON
//	tramxaRules("examine", entry)         JSON → JSON
//
// On failure the function returns an Error.
package main

import (
	"errors"
	"syscall/js"

	"tramxa/appliance/fieldwork/phonecheck"
)

func main() {
	var phone *phonecheck.Validator
	answer := func(what string, args []js.Value) (out []byte, err error) {
		switch {
		case what == "load" && len(args) == 2:
			phone, err = phonecheck.Open(bytesOf(args[0]), bytesOf(args[1]))
			return nil, err
		case phone == nil:
			return nil, errors.New("no book is loaded")
		case what == "judge" && len(args) == 1:
			return phone.Validate([]byte(args[0].String()))
		case what == "examine" && len(args) == 1:
			return phone.CheckEntry([]byte(args[0].String()))
		}
		return nil, errors.New("unknown operation or wrong number of arguments: " + what)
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
