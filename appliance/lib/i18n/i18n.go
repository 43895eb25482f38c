// Package i18n provides messages and errors in Vietnamese and English.
package i18n

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// A Text is a message in Vietnamese and English. Its JSON form is used in stored files and API responses.
type Text struct {
	Vi string `json:"vi"`
	En string `json:"en"`
}

// In returns the English text if lang is "en" and there is one, and otherwise the Vietnamese text.
func (t Text) In(lang string) string {
	if lang == "en" && t.En != "" {
		return t.En
	}
	return t.Vi
}

func (t Text) String() string { return t.En }

// IsZero reports whether t is empty in both languages.
func (t Text) IsZero() bool { return t == Text{} }

// Table returns a function that returns the texts of data, an embedded JSON object. The first call
// parses data, and panics if it is invalid.
func Table[K ~string](data []byte) func() map[K]Text {
	return sync.OnceValue(func() (texts map[K]Text) {
		if err := json.Unmarshal(data, &texts); err != nil {
			panic("i18n: invalid embedded texts: " + err.Error())
		}
		return texts
	})
}

// Sprintf formats the same arguments in both languages. An argument of type Text is
// inserted in the language of each format. A format may leave arguments unused.
func Sprintf(vi, en string, args ...any) Text {
	return Text{Vi: sprintf("vi", vi, args), En: sprintf("en", en, args)}
}

func sprintf(lang, format string, args []any) string {
	if !strings.Contains(format, "%[") { // with explicit indexes, fmt accepts unused arguments
		args = args[:min(len(args), strings.Count(strings.ReplaceAll(format, "%%", ""), "%"))]
	}
	args = slices.Clone(args)
	for i, arg := range args {
		if t, ok := arg.(Text); ok {
			args[i] = t.In(lang)
		}
	}
	return fmt.Sprintf(format, args...)
}

// An Error is an error that pages and commands show to the user unchanged.
// Its text should say what to do.
type Error struct {
	Text
	Err error // optional cause for errors.Is and errors.As; not part of the text
}

// NewError returns an Error with the given texts.
func NewError(vi, en string) *Error { return &Error{Text: Text{Vi: vi, En: en}} }

// Errorf returns an Error whose texts are formatted by [Sprintf].
func Errorf(vi, en string, args ...any) *Error { return &Error{Text: Sprintf(vi, en, args...)} }

func (e *Error) Error() string { return e.En }

func (e *Error) Unwrap() error { return e.Err }
